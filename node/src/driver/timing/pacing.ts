// When the next height begins: a fixed cadence of empty blocks, or as soon as minBlockMs allows where
// transactions wait. Counted from the start of the last height, so that a slow height does not push all
// later ones back: what it took beyond its time is made up by the next one, which does not wait. No more
// than that: a chain that stood still does not run through empty blocks to catch up.
//
// Validators should begin together, and no validator should control the pace of empty blocks. So only three things end
// the wait early:
// - a transaction in this node's pool;
// - a valid proposal of round 0 that holds a transaction;
// - votes of more than f power at this height (CoreView.othersPower). One of those voters is honest and began in time.
// An empty proposal does not end the wait, nor does a proposal of a later round. So while no transaction waits, two
// starts of the first honest validator are at least emptyBlockIntervalMs apart.
//
// A node that began before the leader counts from the leader's start, which is the block's timestamp (Pace.received).
// Otherwise it would always stay early, and give up each round before the proposal arrives. This only moves the node's
// start later, and never into the future. Called by the driver.

import type { UnixMs } from "@timecoin/protocol/types/chain";
import type { Input } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock } from "../../ports.ts";
import type { ConsensusTimers } from "../core/timers.ts";

export interface PacingParams {
  readonly minBlockMs: number;
  readonly emptyBlockIntervalMs: number;
}

const CURRENT_MS = 10_000;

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
  readonly core: Pick<CoreView, "round" | "step" | "othersPower" | "faultyPower">;
}

/** When the last height began here, on the monotonic clock, and so when the next one may. */
export class Pace {
  readonly #options: PaceOptions;
  #startedAtMs: number;

  constructor(options: PaceOptions) {
    this.#options = options;
    this.#startedAtMs = options.clock.monotonicMs();
  }

  /** How long the height that is entered now has to wait. */
  delayMs(transactionsWait: boolean): number {
    const sinceStartMs = this.#options.clock.monotonicMs() - this.#startedAtMs;
    return startDelayMs(this.#options.pacing, sinceStartMs, transactionsWait);
  }

  /** A height begins now. */
  begun(): void {
    this.#startedAtMs = this.#options.clock.monotonicMs();
  }

  /**
   * A height is decided, and `more` after it are with it. Where the last of them had not begun here, others
   * began it: the next one has its time, too.
   */
  decided(more: boolean): void {
    if (more || this.#options.core.step === "newHeight") this.begun();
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
    if (step !== "newHeight") this.#beganWith(block.header.timestampMs);
    else if (block.transactions.length > 0) this.hurry();
  }

  /** The core has taken an input that was news. */
  onNewInput(): void {
    const { timers, core } = this.#options;
    // Of more than f power one is honest, and has begun.
    if (timers.waitsForHeight && core.othersPower > core.faultyPower) this.hurry();
  }

  /** The leader stamped its block as it began the height that has begun here, too. */
  #beganWith(stampMs: UnixMs): void {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const stampedAtMs = nowMs - (clock.nowMs() - stampMs);
    this.#startedAtMs = Math.max(this.#startedAtMs, Math.min(stampedAtMs, nowMs));
  }
}
