// Counts the open requests of each peer, so that an unsolicited response is dropped by its first byte, without
// decoding.
//
// Bound: MAX_OPEN requests per type and peer.

import type { Message, MessageType } from "@timecoin/protocol/codec/frames";

const MAX_OPEN = 32;

/** The response type of each request type. */
const RESPONSES = {
  getBlocks: "blocks",
  getTxs: "txs",
  getBlockTxs: "blockTxs",
  getSnapshot: "snapshot",
  getSnapshotChunk: "snapshotChunk",
  ping: "pong",
} as const satisfies Partial<Record<MessageType, MessageType>>;

const RESPONSE_TYPES: ReadonlySet<MessageType | undefined> = new Set(Object.values(RESPONSES));

export const isResponse = (type: MessageType | undefined): type is MessageType =>
  RESPONSE_TYPES.has(type);

const responseTo = ({ type }: Message): MessageType | undefined =>
  Object.hasOwn(RESPONSES, type) ? RESPONSES[type as keyof typeof RESPONSES] : undefined;

export class OpenRequests {
  /** By peer and type of the response. */
  readonly #open = new Map<string, Map<MessageType, number>>();

  /** Counts a sent message if it is a request. */
  asked(peerId: string, message: Message): void {
    const type = responseTo(message);
    if (type === undefined) return;
    const ofPeer = this.#open.get(peerId) ?? new Map<MessageType, number>();
    ofPeer.set(type, Math.min(MAX_OPEN, (ofPeer.get(type) ?? 0) + 1));
    this.#open.set(peerId, ofPeer);
  }

  /** Closes one request for this response type. False if none is open. */
  answered(peerId: string, type: MessageType): boolean {
    const ofPeer = this.#open.get(peerId);
    const open = ofPeer?.get(type) ?? 0;
    if (open > 0) ofPeer?.set(type, open - 1);
    return open > 0;
  }

  disconnected(peerId: string): void {
    this.#open.delete(peerId);
  }
}
