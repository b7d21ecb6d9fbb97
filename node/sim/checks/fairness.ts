// Checks what Byzantine validators must not take from honest ones, on a network whose links all work:
// - pay: over the judged heights, each honest validator gets at least MIN_PAY of the best one's signature count;
// - membership: no honest validator is removed, or skipped as a leader.
// Pay is counted from the signatures in decided blocks. Rules version 1 has no late precommits, and is not judged by it.

import type { Block, Height } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { type Chain, indexOfKey } from "../world/chain.ts";

const MIN_PAY = 0.9;
/** A precommit may still be counted this many blocks after its own. */
export const PAY_BLOCKS = 21;

/** The checks whose failure makes a run unfair, and not unsafe. */
const UNFAIR = /^(pay|membership|inclusion|pace):/;
export const isUnfair = (violation: string): boolean => UNFAIR.test(violation);

export interface FairnessOptions {
  readonly chain: Chain;
  readonly honest: readonly number[];
  /** The judged range of heights: above the first, up to and including the second. */
  readonly heights: readonly [Height, Height];
  /** The set of a height, as indices into `chain.set`. */
  readonly votersAt: (height: Height) => readonly number[];
  readonly report: (what: string) => void;
}

export class Fairness {
  readonly #options: FairnessOptions;
  /** By validator index. */
  readonly #shares = new Map<number | undefined, number>();

  constructor(options: FairnessOptions) {
    this.#options = options;
  }

  /** The worst honest validator's pay, as a share of the best one's. */
  get payShare(): number {
    const shares = this.#options.honest.map((index) => this.#shares.get(index) ?? 0);
    return Math.min(...shares) / Math.max(...shares);
  }

  /** Must be called once for each block, in order. */
  decided({ header, lastCommit, latePrecommits = [] }: Block, head: ChainHead): void {
    const { heights, chain } = this.#options;
    for (const [index, hasSigned] of lastCommit?.signers.entries() ?? [])
      if (hasSigned) this.#count(header.height - 1, index);
    for (const { height, validatorIndex } of latePrecommits) this.#count(height, validatorIndex);
    if (header.height > heights[0]) this.#checkMembers(head);
    if (
      header.height === heights[1] + PAY_BLOCKS &&
      (chain.genesis.parameters.rulesVersion ?? 1) >= 2
    )
      this.#checkPay();
  }

  #count(height: Height, indexInSet: number): void {
    const { heights, votersAt } = this.#options;
    if (height <= heights[0] || height > heights[1]) return;
    const index = votersAt(height)[indexInSet];
    this.#shares.set(index, (this.#shares.get(index) ?? 0) + 1);
  }

  #checkMembers({ height, validatorState }: ChainHead): void {
    const { chain, honest, votersAt, report } = this.#options;
    const removed = honest.find((index) => !votersAt(height + 2).includes(index));
    if (removed !== undefined)
      report(`membership: block ${height} removes honest validator ${removed}`);
    for (const { publicKey, skippedThrough } of validatorState.failedSlots) {
      const index = indexOfKey(chain, publicKey);
      if (skippedThrough > height && honest.includes(index))
        report(`membership: honest validator ${index} is skipped after block ${height}`);
    }
  }

  #checkPay(): void {
    const { honest, report } = this.#options;
    if (this.payShare >= MIN_PAY) return;
    const shares = honest.map((index) => `${index}: ${this.#shares.get(index) ?? 0}`);
    report(`pay: the honest validators have these shares: ${shares.join(", ")}`);
  }
}
