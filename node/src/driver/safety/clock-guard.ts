// Checks whether this node's clock can be trusted with block times, without a time server. Beyond half the precision
// the node warns. Beyond the precision it signs nothing until the clock is corrected.
//
// Each pong carries a validator's clock, read at an unknown moment of the round trip: a link may take 1 s one way and
// 1 ms back. So only the part of an offset that no delay explains counts (provenOffsetMs). This node's clock is
// compared with the median of the others. Of a validator's last SAMPLES pongs, the one with the shortest round trip
// counts. Samples are stored against the monotonic clock, so a jump of this node's wall clock shows at once. A jump
// of theirs shows with their next pong, and discards their earlier samples.
//
// There is no verdict unless twice the faulty power is heard. Then up to f Byzantine validators
// - never stop a clock that is within the precision of every honest one, whatever the delays;
// - never hide a clock that is off by more than precision + round trip from every honest validator heard, in the same
//   direction, as long as more honest power is heard than theirs. With all links up that always holds. With symmetric
//   delays it shows from precision + half a round trip. Only the response to the latest ping counts, so no round trip
//   is longer than the ping interval.
// Bound: SAMPLES per connected validator.

import { faultyPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import type { UnixMs, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Clock, Log, Metrics } from "../../ports.ts";
import { pingIntervalMs } from "../peers/heartbeat.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { SignHold } from "./sign-hold.ts";

const SAMPLES = 4;
/**
 * A sample counts this long, or for two ping intervals if that is longer, so a lost pong costs no verdict. In the
 * longest time, two minutes, a bad quartz (100 ppm) drifts by 12 ms.
 */
const SAMPLE_AGE_MS = 30_000;

export interface ClockOffset {
  readonly power: number;
  /** Their clock less ours. */
  readonly offsetMs: number;
}

/**
 * The part of an offset that no delay explains: the other clock is at least so far ahead (below 0: behind).
 * @param middleMs their clock less ours, had theirs been read in the middle of the round trip.
 */
export function provenOffsetMs(middleMs: number, roundTripMs: number): number {
  const provenMs = Math.max(0, Math.abs(middleMs) - roundTripMs / 2);
  return middleMs < 0 && provenMs > 0 ? -provenMs : provenMs;
}

/**
 * The weighted median, or undefined below `neededPower`. Of two middle values the one nearer to 0.
 */
export function medianOffsetMs(
  offsets: readonly ClockOffset[],
  neededPower: number,
): number | undefined {
  const total = offsets.reduce((sum, { power }) => sum + power, 0);
  if (total === 0 || total < neededPower) return undefined;
  const ascending = offsets.toSorted((a, b) => a.offsetMs - b.offsetMs);
  const low = middleOf(ascending, total);
  const high = middleOf(ascending.reverse(), total);
  return Math.abs(low) <= Math.abs(high) ? low : high;
}

/** The first value by which half of the power is reached. */
function middleOf(sorted: readonly ClockOffset[], total: number): number {
  let power = 0;
  for (const offset of sorted) {
    power += offset.power;
    if (2 * power >= total) return offset.offsetMs;
  }
  return 0;
}

/**
 * Power of others that must be heard for a verdict: twice what may lie, so that at least half is honest,
 * and more than this node's own power, as one clock against one says nothing.
 */
export const othersNeeded = (totalPower: number, ownPower: number): number =>
  Math.max(2 * faultyPower(totalPower), ownPower + 1);

export type ClockVerdict = "good" | "warn" | "off";

/** Off beyond the precision, a warning beyond half of it. */
export function judgeClock(offsetMs: number, precisionMs: number): ClockVerdict {
  const distanceMs = Math.abs(offsetMs);
  if (distanceMs > precisionMs) return "off";
  return 2 * distanceMs > precisionMs ? "warn" : "good";
}

interface Sample {
  readonly roundTripMs: number;
  /** Their wall clock less our monotonic one, read in the middle of the round trip. */
  readonly aheadMs: number;
  /** Our monotonic clock when it came. */
  readonly atMs: number;
}

/** Drift, and the clock being slowly corrected, between samples. */
const SLEW_MS = 20;

/** False if the delays do not explain how far the two are apart: the clock was set between them. */
const isOneClock = (a: Sample, b: Sample): boolean =>
  Math.abs(a.aheadMs - b.aheadMs) <= (a.roundTripMs + b.roundTripMs) / 2 + SLEW_MS;

/** The first of those with the shortest round trip that came at `sinceMs` or later. */
function quickest(samples: readonly Sample[], sinceMs: number): Sample | undefined {
  let best: Sample | undefined;
  for (const sample of samples) {
    if (sample.atMs < sinceMs) continue;
    if (best === undefined || sample.roundTripMs < best.roundTripMs) best = sample;
  }
  return best;
}

export interface ClockGuardOptions {
  readonly clock: Clock;
  readonly peers: PeerBook;
  readonly hold: Pick<SignHold, "pause">;
  readonly metrics: Metrics;
  readonly log: Log;
  readonly precisionMs: number;
  /** The set of the current height, and this node's index in it. */
  readonly voters: () => { readonly validators: ValidatorSet; readonly self: number | undefined };
}

export class ClockGuard {
  readonly #options: ClockGuardOptions;
  readonly #samples = new Map<string, readonly Sample[]>();
  #verdict: ClockVerdict = "good";
  #offsetMs: number | undefined;

  constructor(options: ClockGuardOptions) {
    this.#options = options;
  }

  /** The median of the proven offsets; undefined while too few validators are heard. */
  get offsetMs(): number | undefined {
    return this.#offsetMs;
  }

  /** False once the clock is far enough off for a warning. */
  get isGood(): boolean {
    return this.#verdict === "good";
  }

  /** A pong that has just arrived, and what it says of the peer's clock. */
  heard(peerId: string, roundTripMs: number, theirNowMs: UnixMs): void {
    const { clock, peers } = this.#options;
    if (peers.get(peerId)?.validatorIndex === undefined) return;
    const atMs = clock.monotonicMs();
    const sample = { roundTripMs, aheadMs: theirNowMs - (atMs - roundTripMs / 2), atMs };
    const samples = (this.#samples.get(peerId) ?? []).filter((one) => isOneClock(one, sample));
    this.#samples.set(peerId, [...samples.slice(1 - SAMPLES), sample]);
    // Only a first sample, or one after a jump, is judged at once. The next tick judges all others together.
    if (samples.length === 0) this.check();
  }

  disconnected(peerId: string): void {
    this.#samples.delete(peerId);
  }

  check(): void {
    const { metrics, precisionMs } = this.#options;
    const { validators, self } = this.#options.voters();
    const own = self === undefined ? 0 : (validators[self]?.power ?? 0);
    const needed = othersNeeded(totalPowerOf(validators), own);
    this.#offsetMs = medianOffsetMs(this.#offsets(validators), needed);
    metrics.gauge("clock_offset_seconds", (this.#offsetMs ?? 0) / 1_000);
    const verdict = this.#offsetMs === undefined ? "good" : judgeClock(this.#offsetMs, precisionMs);
    if (verdict !== this.#verdict) this.#turn(verdict);
  }

  #offsets(validators: ValidatorSet): readonly ClockOffset[] {
    const { clock, peers } = this.#options;
    const nowMs = clock.monotonicMs();
    const wallMs = clock.nowMs() - nowMs;
    const maxAgeMs = Math.max(SAMPLE_AGE_MS, 2 * pingIntervalMs(peers.validators().length));
    const offsets: ClockOffset[] = [];
    for (const [peerId, samples] of this.#samples) {
      const index = peers.get(peerId)?.validatorIndex;
      const power = index === undefined ? 0 : (validators[index]?.power ?? 0);
      const best = quickest(samples, nowMs - maxAgeMs);
      if (best === undefined || power === 0) continue;
      const offsetMs = Math.round(provenOffsetMs(best.aheadMs - wallMs, best.roundTripMs));
      offsets.push({ power, offsetMs });
    }
    return offsets;
  }

  #turn(verdict: ClockVerdict): void {
    const { hold, log, precisionMs } = this.#options;
    const fields = { offsetMs: this.#offsetMs, precisionMs };
    this.#verdict = verdict;
    hold.pause(
      verdict === "off"
        ? `its clock is at least ${Math.abs(this.#offsetMs ?? 0)} ms off the median of the other validators', ${precisionMs} ms are allowed: it signs again once that is so`
        : undefined,
    );
    if (verdict === "off") log.error(fields, "the clock is off: not signing until it is corrected");
    else if (verdict === "warn")
      log.warn(
        fields,
        "the clock is almost too far off to sign: check this machine's time service",
      );
    else log.info(fields, "the clock is good again");
  }
}
