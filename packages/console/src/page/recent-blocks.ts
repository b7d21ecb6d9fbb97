// The newest blocks with their signers, and the pace of the last minutes. Both are bounded. Pure.

import type { EventOf } from "@timecoin/sdk";

export const KEPT_BLOCKS = 120;
/** One sample for each second that had a block. */
const KEPT_SAMPLES = 300;

export interface RecentBlock {
  readonly height: number;
  readonly hash: string;
  readonly timeMs: number;
  readonly round: number;
  readonly leader: string;
  readonly payments: number;
  /** The keys of its validators, in the order of `signed`. */
  readonly validators: readonly string[];
  /** By its own certificate, by the one in the next block, or by a late precommit. */
  readonly signed: boolean[];
  /** The next block has arrived. Before that, a signature that is missing may only be late. */
  isSettled: boolean;
}

export interface PaceSample {
  /** The time of the block before its first. */
  readonly fromMs: number;
  toMs: number;
  blocks: number;
  payments: number;
}

export class RecentBlocks {
  /** Consecutive, the oldest first. */
  readonly blocks: RecentBlock[] = [];
  readonly samples: PaceSample[] = [];

  add(event: EventOf<"blocks">, validators: readonly string[]): void {
    const { height, hash, timeMs, round, proposer: leader, nTx: payments } = event;
    if (this.blocks.at(-1)?.height !== height - 1) this.blocks.length = 0;
    const parent = this.blocks.at(-1);
    if (parent !== undefined) {
      parent.isSettled = true;
      for (const index of parent.signed.keys())
        parent.signed[index] ||= event.parentSigned[index] === "1";
      this.#count(parent.timeMs, event);
    }
    for (const [at, index] of event.late) {
      const { signed } = this.blocks[at - (this.blocks[0]?.height ?? 0)] ?? {};
      if (signed !== undefined && index < signed.length) signed[index] = true;
    }
    const signed = validators.map((_, index) => event.signed[index] === "1");
    const block = {
      height,
      hash,
      timeMs,
      round,
      leader,
      payments,
      validators,
      signed,
      isSettled: false,
    };
    if (this.blocks.push(block) > KEPT_BLOCKS) this.blocks.shift();
  }

  #count(parentMs: number, { timeMs, nTx }: EventOf<"blocks">): void {
    const last = this.samples.at(-1);
    if (last?.toMs === parentMs && last.toMs - last.fromMs < 1_000) {
      [last.toMs, last.blocks, last.payments] = [timeMs, last.blocks + 1, last.payments + nTx];
    } else if (
      this.samples.push({ fromMs: parentMs, toMs: timeMs, blocks: 1, payments: nTx }) > KEPT_SAMPLES
    )
      this.samples.shift();
  }
}

export const missingIn = ({ validators, signed, isSettled }: RecentBlock): readonly string[] =>
  isSettled ? validators.filter((_, index) => !signed[index]) : [];
