// Decides when the next height begins: at a fixed interval for empty blocks, or after minBlockMs if transactions are
// pending. Both count from the start of the previous height, so after a slow height the next one begins at once. No
// more than that is made up: a chain that was halted does not race through empty blocks.
//
// Validators should begin together, and none should control the pace of empty blocks. So only three things end the
// wait early:
// - a transaction in this node's mempool, or a last block with many (transactions/tx-flow.ts);
// - a valid proposal of round 0 that holds a transaction;
// - votes of more than f power at this height (CoreView.othersPower). One of those voters is honest and began in
//   time.
// So while no transaction is pending, two starts of the first honest validator are at least emptyBlockIntervalMs
// apart.
//
// A node that began before the leader counts from the leader's start, which is the block's timestamp (Pace.received).
// Otherwise it would always stay early, and give up each round before the proposal arrives. This only moves the
// node's start later, and never into the future.
//
// If a height was decided before it began here, this node lags, and the others may already wait for its proposal. So if
// it leads one of the next two heights and transactions are pending, it begins up to T_propose / 4 sooner. The others
// keep their own pace.
//
// If minBlockMs is long, a node that has caught up would stay late, and miss the votes of every
// height. There it begins once a quorum has voted without it, and counts from the arrival of the proposal. That moves at
// most f honest nodes, and each by at most a quarter of minBlockMs before those votes.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { UnixMs } from "@timecoin/protocol/types/chain";
import type { HeightContext, Input } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock } from "../../ports.ts";
import type { ConsensusTimers } from "../core/timers.ts";

export interface PacingParams {
  readonly minBlockMs: number;
  readonly emptyBlockIntervalMs: number;
}

const CURRENT_MS = 10_000;
const SHORT_BLOCK_MS = 100;
/** For this many heights after one that it missed, a leader begins sooner. */
const LATE_HEIGHTS = 2;
/** A leader that was not late after all is early by this share of T_propose, which costs it no vote. */
const HEAD_START_SHARE = 1 / 4;

/** Whether a head of this age is about as new as the chain. An older one may lie far behind it. */
export const isCurrent = ({ emptyBlockIntervalMs }: PacingParams, headAgeMs: number): boolean =>
  headAgeMs < CURRENT_MS + 2 * emptyBlockIntervalMs;

/** Milliseconds from now until the next height may start; `sinceStartMs` = age of the last start. */
export function startDelayMs(
  params: PacingParams,
  sinceStartMs: number,
  transactionsWait: boolean,
): number {
  const intervalMs = transactionsWait ? params.minBlockMs : params.emptyBlockIntervalMs;
  return Math.max(0, intervalMs - sinceStartMs);
}

export interface PaceOptions {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly pacing: PacingParams;
  readonly timers: Pick<ConsensusTimers, "waitsForHeight" | "hurry">;
  readonly core: Pick<CoreView, "round" | "step" | "proposeMs" | "othersPower" | "faultyPower">;
}

/** When the last height began here, on the monotonic clock, and so when the next one may. */
export class Pace {
  readonly #options: PaceOptions;
  #startedAtMs: number;
  /** Heights decided since the last one that never began here, that one included. */
  #heightsSinceMissed = Infinity;
  #headStartMs = 0;
  /** The power whose votes show that this node is late for the current height; Infinity if minBlockMs is short. */
  #latePower = Infinity;
  #isOvertaken = false;
  /** When the proposal came, if the current height had not begun. */
  #proposedAtMs = Infinity;

  constructor(options: PaceOptions) {
    this.#options = options;
    this.#startedAtMs = options.clock.monotonicMs();
  }

  /** This height is about to be entered. */
  entering(context: HeightContext): void {
    const isLate = this.#heightsSinceMissed <= LATE_HEIGHTS;
    const isLateLeader = isLate && leaderOf(context, 0) === context.self;
    this.#headStartMs = isLateLeader ? HEAD_START_SHARE * this.#options.core.proposeMs : 0;
    const { validators } = context;
    this.#latePower =
      this.#options.pacing.minBlockMs > SHORT_BLOCK_MS
        ? quorumPower(totalPowerOf(validators))
        : Infinity;
    this.#isOvertaken = false;
    this.#proposedAtMs = Infinity;
  }

  /** How long the height that is entered now has to wait. */
  delayMs(transactionsWait: boolean): number {
    const sinceStartMs = this.#options.clock.monotonicMs() - this.#startedAtMs;
    const headStartMs = transactionsWait ? this.#headStartMs : 0;
    return startDelayMs(this.#options.pacing, sinceStartMs + headStartMs, transactionsWait);
  }

  /** A height begins now. */
  begun(): void {
    const { clock, pacing } = this.#options;
    const nowMs = clock.monotonicMs();
    const lateMs = this.#isOvertaken ? Math.max(0, nowMs - this.#proposedAtMs) : 0;
    this.#startedAtMs = nowMs - Math.min(lateMs, pacing.minBlockMs / 4);
  }

  /**
   * A height is decided; `more` if later ones are written with it. If the last of them never began here, the next
   * interval counts from now.
   */
  decided(more: boolean): void {
    const wasMissed = more || this.#options.core.step === "newHeight";
    this.#heightsSinceMissed = wasMissed ? 1 : this.#heightsSinceMissed + 1;
    if (wasMissed) this.begun();
  }

  /** There is work: the height need not wait for its empty-block time. */
  hurry(): void {
    this.#options.timers.hurry(this.delayMs(true));
  }

  /** A verified input from a peer that the core is about to take. */
  received(input: Input): void {
    const { round, step } = this.#options.core;
    if (input.type !== "proposal" || !input.valid || round !== 0) return;
    const { proposal, block } = input.message;
    if (proposal.round !== 0) return;
    if (step !== "newHeight") return this.#beganWith(block.header.timestampMs);
    this.#proposedAtMs = Math.min(this.#proposedAtMs, this.#options.clock.monotonicMs());
    if (block.transactions.length > 0) this.hurry();
  }

  /** An input changed the core's state. */
  onNewInput(): void {
    const { timers, core } = this.#options;
    if (timers.waitsForHeight && !this.#isOvertaken && core.othersPower >= this.#latePower) {
      this.#isOvertaken = true;
      timers.hurry(0, true);
    }
    // More than f power includes an honest validator, which has begun.
    if (timers.waitsForHeight && core.othersPower > core.faultyPower) this.hurry();
  }

  /** The block's timestamp is when the leader began this height. */
  #beganWith(stampMs: UnixMs): void {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const stampedAtMs = nowMs - (clock.nowMs() - stampMs);
    this.#startedAtMs = Math.max(this.#startedAtMs, Math.min(stampedAtMs, nowMs));
  }
}
