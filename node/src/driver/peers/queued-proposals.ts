// A proposal is sent again at each rebroadcast. On a slow link the first copy may not have left by then, and each
// further copy delays all that follows it: with 1 MiB at 2.6 Mbit/s, by 3.3 s. So a proposal is not given to a link
// whose queue still holds it. Once it has left the queue it may be sent again.
//
// The queue is taken to be first in, first out. Example: 500 bytes were given to the link after the proposal. While
// more than 500 bytes wait, the proposal counts as queued. If frames overtake each other, a repeat goes a little too
// early or too late. It always goes in the end, because the bytes that were there before it leave.
//
// Bound: MAX_PROPOSALS for each peer.

import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Transport } from "../../ports.ts";

const MAX_PROPOSALS = 8;

interface Queued {
  readonly key: string;
  /** Bytes queued on the link after it. */
  laterBytes: number;
}

/** Undefined unless it is a proposal. The signature identifies height, round and block. */
const keyOf = (message: Message): string | undefined =>
  message.type === "proposal" || message.type === "compactProposal"
    ? `${message.type} ${toHex(message.proposal.proposal.signature)}`
    : undefined;

export class QueuedProposals {
  readonly #transport: Pick<Transport, "queuedBytes">;
  readonly #byPeer = new Map<string, readonly Queued[]>();

  constructor(transport: Pick<Transport, "queuedBytes">) {
    this.#transport = transport;
  }

  /** Whether the message is a proposal that waits in the queue of this peer's link. */
  has(peerId: string, message: Message): boolean {
    const key = keyOf(message);
    if (key === undefined) return false;
    const last = this.#byPeer.get(peerId)?.findLast((each) => each.key === key);
    return last !== undefined && this.#transport.queuedBytes(peerId) > last.laterBytes;
  }

  /** The link has taken this message. */
  sent(peerId: string, message: Message, sizeBytes: number): void {
    const known = this.#byPeer.get(peerId) ?? [];
    // A compact proposal counts as queued until its parts have left too.
    const earlier = message.type === "blockPart" ? known.slice(0, -1) : known;
    for (const each of earlier) each.laterBytes += sizeBytes;
    const key = keyOf(message);
    if (key === undefined) return;
    this.#byPeer.set(peerId, [...known.slice(1 - MAX_PROPOSALS), { key, laterBytes: 0 }]);
  }

  disconnected(peerId: string): void {
    this.#byPeer.delete(peerId);
  }
}
