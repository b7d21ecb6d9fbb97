// Records when the leader of each round last made progress: when the newest piece of its proposal first reached an
// honest node. A piece is the signed proposal, or one part of its block. Repeating a piece is no progress.

import type { Message } from "@timecoin/protocol/codec/frames";
import type { Position } from "../../src/driver/timing/position.ts";

/** By the index of a part's first transaction, or -1 for the proposal: its first arrival. */
type Arrivals = Map<number, number>;

export class LeaderProgress {
  readonly #byRound = new Map<string, Arrivals>();
  /** A part names no round, so it belongs to its sender's last proposal. */
  readonly #bySender = new Map<string, Arrivals>();

  /** A message is on its way to an honest node. */
  sent(senderId: string, message: Message, arrivesAtMs: number): void {
    if (message.type === "proposal" || message.type === "compactProposal") {
      const key = keyOf(message.proposal.proposal);
      const ofRound = this.#byRound.get(key) ?? new Map<number, number>();
      this.#byRound.set(key, ofRound);
      this.#bySender.set(senderId, ofRound);
    } else if (message.type !== "blockPart") return;
    const piece = message.type === "blockPart" ? (message.indices[0] ?? 0) : -1;
    const arrivals = this.#bySender.get(senderId);
    arrivals?.set(piece, Math.min(arrivesAtMs, arrivals.get(piece) ?? Infinity));
  }

  timesMs(position: Position): readonly number[] {
    return [...(this.#byRound.get(keyOf(position))?.values() ?? [])];
  }
}

const keyOf = ({ height, round }: Position): string => `${height}/${round}`;
