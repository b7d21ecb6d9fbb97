// Answers are read only where a question is open: blocks, transactions and pongs that nobody asked for cost
// nothing but their first byte. Noted by Outbound for each question that a link took; asked by the intake.
//
// Bound: MAX_OPEN questions of a kind for each peer are remembered.

import type { Message, MessageType } from "@timecoin/protocol/codec/frames";

const MAX_OPEN = 32;

/** The answer that each question brings. */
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
  /** By peer and type of the answer. */
  readonly #open = new Map<string, Map<MessageType, number>>();

  /** A peer was sent this. */
  asked(peerId: string, message: Message): void {
    const type = responseTo(message);
    if (type === undefined) return;
    const ofPeer = this.#open.get(peerId) ?? new Map<MessageType, number>();
    ofPeer.set(type, Math.min(MAX_OPEN, (ofPeer.get(type) ?? 0) + 1));
    this.#open.set(peerId, ofPeer);
  }

  /** Whether an answer of this type was asked for; it closes one question. */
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
