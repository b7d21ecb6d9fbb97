// Sends messages to one peer, to all validators or to a list of peers. A frame is encoded once for all receivers.

import { encodeBlocksFrame } from "@timecoin/protocol/codec/encoded-blocks";
import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import type { Metrics, Transport } from "../../ports.ts";
import { OpenRequests } from "./open-requests.ts";
import type { PeerBook, PeerState } from "./peer-book.ts";
import { QueuedProposals } from "./queued-proposals.ts";

export class Outbound {
  readonly requests = new OpenRequests();
  readonly #transport: Transport;
  readonly #peers: PeerBook;
  readonly #metrics: Metrics;
  readonly #queued: QueuedProposals;

  constructor(transport: Transport, peers: PeerBook, metrics: Metrics) {
    this.#transport = transport;
    this.#peers = peers;
    this.#metrics = metrics;
    this.#queued = new QueuedProposals(transport);
  }

  disconnected(peerId: string): void {
    this.requests.disconnected(peerId);
    this.#queued.disconnected(peerId);
  }

  /** False if the peer is gone, its buffer is full, or the buffer holds this proposal already. */
  to(peerId: string, message: Message): boolean {
    return this.measured(peerId, message) > 0;
  }

  /** Like `to`, but returns the bytes sent, or 0. */
  measured(peerId: string, message: Message): number {
    const frame = encodeFrame(message);
    if (!this.#send(peerId, frame, message)) return 0;
    this.requests.asked(peerId, message);
    return frame.length;
  }

  /** A `blocks` message, from certified blocks that are encoded already. */
  blocksTo(peerId: string, requestId: number, encoded: Uint8Array[]): void {
    const frame = encodeBlocksFrame(requestId, encoded);
    this.#send(peerId, frame, { type: "blocks", requestId, blocks: [] });
  }

  /** To the validators of the current and the next height: one that is about to vote must not lag. */
  toValidators(message: Message): void {
    const frame = encodeFrame(message);
    for (const { peer, isVoter } of this.#peers.all())
      if (isVoter) this.#send(peer.id, frame, message);
  }

  toEach(peers: readonly PeerState[], message: Message): void {
    if (peers.length === 0) return;
    const frame = encodeFrame(message);
    for (const { peer } of peers) this.#send(peer.id, frame, message);
  }

  #send(peerId: string, frame: Uint8Array, message: Message): boolean {
    if (this.#queued.has(peerId, message)) return false;
    const { type } = message;
    const sent = this.#transport.send(peerId, frame);
    if (sent) {
      this.#queued.sent(peerId, message, frame.length);
      this.#metrics.count("p2p_messages_total", { direction: "out", type });
      this.#metrics.count("p2p_bytes_total", { direction: "out", type }, frame.length);
    } else this.#metrics.count("p2p_dropped_total", { reason: "sendBuffer" });
    return sent;
  }
}

/** A large response is started only while at most this much is queued for its peer. */
const MAX_QUEUED_BYTES = 512 * 1024;
/** The same for all untrusted peers together. */
const MAX_UNTRUSTED_BYTES = 32 * 1024 * 1024;

export interface SendCapacityOptions {
  readonly peers: PeerBook;
  readonly transport: Pick<Transport, "queuedBytes">;
  readonly metrics: Pick<Metrics, "count">;
}

/** Whether a link can take a response of up to MAX_SYNC_ANSWER_BYTES. If not, the request counts as dropped. */
export function hasSendCapacity(options: SendCapacityOptions, peerId: string): boolean {
  const isFull = isSendQueueFull(options, peerId);
  if (isFull) options.metrics.count("p2p_dropped_total", { reason: "answerRoom" });
  return !isFull;
}

function isSendQueueFull({ peers, transport }: SendCapacityOptions, peerId: string): boolean {
  if (transport.queuedBytes(peerId) > MAX_QUEUED_BYTES) return true;
  if (peers.get(peerId)?.validatorIndex !== undefined) return false;
  let queuedBytes = 0;
  for (const { peer, validatorIndex } of peers.all())
    if (validatorIndex === undefined) queuedBytes += transport.queuedBytes(peer.id);
  return queuedBytes > MAX_UNTRUSTED_BYTES;
}
