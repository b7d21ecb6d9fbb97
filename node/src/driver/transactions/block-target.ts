// Estimates the block target: how many bytes of transactions a height can finalize within its time budget. A leader
// builds blocks of that size, and the admission windows are shares of it (docs/design/payments.md#flow-control).
//
// A sample is the time from entering the deciding round to the commit. So it includes building, sending, verifying
// and storing the block, and excludes the wait before the height and the rounds of dead leaders. No consensus state
// depends on the estimate.
//
// The estimate is always for the default budget, and a longer one (`consensus.blockBudgetMs`) scales it. No wait of any
// node reads that setting. So a leader uses it only as far as the others' timeouts have already followed.

import type { Genesis } from "@timecoin/protocol/genesis";
import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import type { Height, Round } from "@timecoin/protocol/types/chain";
import type { Clock } from "../../ports.ts";
import { isLargeSet } from "../peers/all-to-all.ts";
import { MAX_PROPOSE_MS } from "../timing/timing.ts";

/** Divided by the number of validators, as they may all share a few cores. */
const INITIAL_BYTES = 512 * 1024;
const MIN_BYTES = 8 * 1024;
/** The time of a block up to this size counts as the fixed cost of a height. */
const SMALL_BYTES = 2 * MIN_BYTES;
/** The fixed cost is the least of this many samples, so that slow leaders cannot raise it. */
const FIXED_COST_SAMPLES = 8;
const MIN_FIXED_COST_SAMPLES = 3;
const MAX_FIXED_COST_MS = 5_000;
/** A longer height was an outage, and predicts nothing. */
const MAX_HEIGHT_BUDGETS = 3;
/** The least time that a height has for transactions by default, beyond its fixed cost. */
const LOAD_MS = 1_000;
/** Up to this budget, transactions get three quarters of a height's time. */
const LONG_BUDGET_MS = 2_000;
/** The windows follow the targets of other nodes. With this margin a leader rarely leaves a payment out. */
const LEADER_MARGIN = 1.75;
/** A longer block takes at most this many rounds of a quorum of leaders: half of what is free (timing/slow-leaders.ts). */
const QUORUM_ROUNDS = 1.5;
/** A longer block is sized by the rate of this many heights too, because an estimate that is too high would multiply. */
const RATE_SAMPLES = 8;
/** Probes and the operator take a chain for halted after two empty-block intervals and 3 s. */
const BEYOND_INTERVAL_MS = 2_000;
/** A payment with one input and two outputs. */
export const PAYMENT_BYTES = 210;

export interface BlockBudget {
  /** Replaces LOAD_MS. */
  readonly loadMs: number;
  /** It makes no height longer than this. */
  readonly longestMs: number;
}

/** The limit follows from the genesis, which all parties and releases share. A later proposal would not be timely. */
export const blockBudgetOf = (
  genesis: Pick<Genesis["parameters"], "emptyBlockIntervalMs" | "messageDelayMs">,
  loadMs: number = LOAD_MS,
): BlockBudget => ({
  loadMs,
  longestMs: Math.min(
    genesis.emptyBlockIntervalMs + BEYOND_INTERVAL_MS,
    genesis.messageDelayMs,
    MAX_PROPOSE_MS,
  ),
});

export interface BlockTargetOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly params: Pick<LedgerParams, "maxBlockBytes" | "maxBlockTxs">;
  readonly pacing: { readonly minBlockMs: number };
  readonly budget: BlockBudget;
  readonly slowLeaders: { readonly quorumRoundMs: number };
}

export interface BlockSize {
  readonly height: Height;
  /** The round that decided it. */
  readonly round: Round;
  readonly txs: number;
  readonly txBytes: number;
}

export class BlockTarget {
  readonly #options: BlockTargetOptions;
  #estimateBytes: number;
  #bytesPerTx = PAYMENT_BYTES;
  #fixedCostsMs: readonly number[] = [];
  #entered = { height: 0, round: 0, atMs: 0 };
  /** The fixed cost of a height; 0 until it is measured. */
  #fixedMs = 0;
  #heightMs = 0;
  #recent: readonly { readonly txBytes: number; readonly tookMs: number }[] = [];
  /** Of the recent heights. A node that has timed none has only its estimate. */
  #bytesPerMs = Infinity;
  /**
   * The first payments of a process cost several times as much as later ones, because V8 has not optimized their code
   * yet. Other transactions do not show that, so the target begins low and grows only by each final transaction.
   */
  #limitBytes: number;

  constructor(options: BlockTargetOptions, validators: number) {
    this.#options = options;
    // The fixed cost of a large set fills most of its budget, so an estimate that is too low would grow for minutes.
    const paceMs = isLargeSet({ length: validators }) ? options.pacing.minBlockMs : 0;
    this.#estimateBytes = this.#bounded(
      (INITIAL_BYTES / validators) * Math.max(1, paceMs / LOAD_MS),
    );
    this.#limitBytes = this.#estimateBytes;
  }

  /** The target, within the ledger's limits. */
  get bytes(): number {
    const { loadMs, longestMs } = this.#options.budget;
    return this.#bytesFor(Math.min(this.#fixedMs + loadMs, longestMs));
  }

  /** The default budget: how long a height with a block of the estimate's size should take. */
  get budgetMs(): number {
    const fixedMs = this.#fixedMs;
    const scaledMs = Math.min(4 * fixedMs, LONG_BUDGET_MS);
    return Math.max(fixedMs + LOAD_MS, scaledMs, this.#options.pacing.minBlockMs);
  }

  /** How long the next height is expected to take while transactions are pending. */
  get heightMs(): number {
    return Math.max(this.#heightMs, this.#options.pacing.minBlockMs);
  }

  /**
   * The size for a new block. Round 1 usually follows a dead leader; later rounds may have failed by their size. No
   * round fails by the least size, and a chain on slow links may need many rounds for every height. Only round 0 uses
   * a longer budget, so that budget can cost a height one round at most.
   */
  bytesIn(round: Round): number {
    const { budget, slowLeaders } = this.#options;
    const defaultBytes = this.#bytesFor(this.budgetMs);
    const halvedBytes = (LEADER_MARGIN * defaultBytes) / 2 ** Math.max(0, round - 1);
    const leastBytes = Math.max(halvedBytes, Math.min(MIN_BYTES, defaultBytes));
    if (round > 0) return leastBytes;
    const awaitedMs = Math.min(QUORUM_ROUNDS * slowLeaders.quorumRoundMs, budget.longestMs);
    return Math.max(leastBytes, Math.min(LEADER_MARGIN * this.bytes, this.#bytesFor(awaitedMs)));
  }

  entered(height: Height, round: Round): void {
    this.#entered = { height, round, atMs: this.#options.clock.monotonicMs() };
  }

  committed({ height, round, txs, txBytes }: BlockSize): void {
    if (txs > 0) this.#bytesPerTx = txBytes / txs;
    this.#limitBytes += txs * PAYMENT_BYTES;
    // A block from catch-up was not timed here.
    if (height !== this.#entered.height || round !== this.#entered.round) return;
    const tookMs = Math.max(1, this.#options.clock.monotonicMs() - this.#entered.atMs);
    this.#heightMs = Math.min(tookMs, MAX_HEIGHT_BUDGETS * this.budgetMs);
    if (txBytes <= SMALL_BYTES) this.#noteFixedCost(tookMs);
    this.#noteRate(txBytes, tookMs);
    const fitsBytes = (txBytes * this.budgetMs) / tookMs;
    const current = this.#estimateBytes;
    // Fixed costs make a small block look expensive, so only a late height with a real load lowers the estimate.
    const isTooLarge = tookMs > this.budgetMs && txBytes > SMALL_BYTES;
    if (fitsBytes > current || isTooLarge)
      this.#estimateBytes = this.#bounded((current + Math.min(fitsBytes, 3 * current)) / 2);
  }

  #noteFixedCost(tookMs: number): void {
    this.#fixedCostsMs = [...this.#fixedCostsMs, tookMs].slice(-FIXED_COST_SAMPLES);
    if (this.#fixedCostsMs.length >= MIN_FIXED_COST_SAMPLES)
      this.#fixedMs = Math.min(MAX_FIXED_COST_MS, ...this.#fixedCostsMs);
  }

  #noteRate(txBytes: number, tookMs: number): void {
    this.#recent = [...this.#recent, { txBytes, tookMs }].slice(-RATE_SAMPLES);
    const bytes = this.#recent.reduce((sum, one) => sum + one.txBytes, 0);
    this.#bytesPerMs = bytes / this.#recent.reduce((sum, one) => sum + one.tookMs, 0);
  }

  /** What a height of this time holds, and no less than in the default budget. */
  #bytesFor(heightMs: number): number {
    const countedBytes = this.#options.params.maxBlockTxs * this.#bytesPerTx;
    const bytesPerMs = Math.min(this.#estimateBytes / this.budgetMs, this.#bytesPerMs);
    const scaledBytes = this.#bounded(bytesPerMs * heightMs);
    return Math.min(Math.max(this.#estimateBytes, scaledBytes), countedBytes, this.#limitBytes);
  }

  #bounded(bytes: number): number {
    return Math.min(this.#options.params.maxBlockBytes, Math.max(MIN_BYTES, Math.round(bytes)));
  }
}
