// The measurements of a fault before, during and after it, and the shape of a proof built on them. Pure.

import type { DiskState } from "../plan/fault-spec.ts";
import type { Member } from "../plan/member.ts";

export interface RoundTrip {
  readonly from: Member;
  readonly to: Member;
  /** The fastest of several pings. */
  readonly rttMs: number;
  readonly slowestMs: number;
  readonly pings: number;
}

/** A node's counters for one fault. */
export interface Tally {
  /** How often each setting fired. `frames` is the number of frames that matched the rule. */
  readonly counts: Readonly<Record<string, number>>;
  /** As sent to the node. A latency map becomes one fault per region. */
  readonly lossPermille?: number | undefined;
}

/** The measured effect of a fault on its targets. */
export interface Reading {
  /** Targets that respond. */
  readonly answering: number;
  /** Affected links that carry messages in both directions. */
  readonly links: number;
  /** Targets among the latest signers, according to another member. */
  readonly signing: number;
  /** Targets that blocks hold evidence against. */
  readonly convicted: number;
  /** Targets that report that this fault fired. */
  readonly acting: number;
  /** Each target's counters for this fault. */
  readonly tallies: readonly (readonly Tally[])[];
  /** Targets that list a fault of an experiment. */
  readonly faulty: number;
  /** One for each of these links. */
  readonly trips: readonly RoundTrip[];
  /** The median round trip of these links; NaN if there are none. */
  readonly rttMs: number;
  /** From the responding targets; only for Wipe and Damage. */
  readonly disks?: readonly DiskState[];
}

export interface Readings {
  readonly before: Reading;
  readonly during: Reading;
  readonly after: Reading;
}

export interface Proof {
  readonly metric: string;
  readonly format: (reading: Reading, all: Readings) => string;
  readonly hasBitten: (readings: Readings) => boolean;
  readonly isCleared: (readings: Readings) => boolean;
  /** Absent if the network has nothing to restore. */
  readonly isHealed?: (readings: Readings) => boolean;
}

export const isListedNoMore = ({ after }: Readings): boolean => after.faulty === 0;

/** If this many events are expected, the probability of seeing none is below one in a million. */
export const SURE_COUNT = 14;

/** The fewest events that are plausible for an expected count (Chernoff bound, at the same probability). */
export const fewestOf = (expected: number): number =>
  Math.max(expected >= SURE_COUNT ? 1 : 0, expected - Math.sqrt(2 * SURE_COUNT * expected));
