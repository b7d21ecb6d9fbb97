// What is read of a fault before, during and after it, and the form of a proof that is made of that. Pure.

import type { DiskState } from "../../faults/fault-spec.ts";
import type { Member } from "../plan/member.ts";

export interface RoundTrip {
  readonly from: Member;
  readonly to: Member;
  /** The fastest of some pings. */
  readonly rttMs: number;
  readonly slowestMs: number;
  readonly pings: number;
}

/** What a node has counted of one fault. */
export interface Tally {
  /** How often each setting has acted, and under `frames` how many frames came by. */
  readonly counts: Readonly<Record<string, number>>;
  /** As the node was told. A latency map tells it one fault for each region. */
  readonly lossPermille?: number | undefined;
}

/** What shows of a fault at the members that it hits. */
export interface Reading {
  /** How many of them answer. */
  readonly answering: number;
  /** Links of theirs that the fault is about and that carry messages both ways. */
  readonly links: number;
  /** Targets that are among the latest signers, as another member says. */
  readonly signing: number;
  /** Targets that blocks hold evidence against. */
  readonly convicted: number;
  /** Targets that say that this fault has acted. */
  readonly acting: number;
  /** For each target, what it has counted of this fault. */
  readonly tallies: readonly (readonly Tally[])[];
  /** Targets that say that they have a fault. */
  readonly faulty: number;
  /** Of each of these links. */
  readonly trips: readonly RoundTrip[];
  /** The median round trip of these links; NaN where there are none. */
  readonly rttMs: number;
  /** Of the targets that answer; only for a fault that wipes or damages. */
  readonly disks?: readonly DiskState[];
}

export interface Readings {
  readonly before: Reading;
  readonly during: Reading;
  readonly after: Reading;
}

export interface Proof {
  readonly metric: string;
  readonly told: (reading: Reading, all: Readings) => string;
  readonly hasBitten: (readings: Readings) => boolean;
  readonly isCleared: (readings: Readings) => boolean;
  /** Absent where the network has nothing to mend. */
  readonly isHealed?: (readings: Readings) => boolean;
}

export const isListedNoMore = ({ after }: Readings): boolean => after.faulty === 0;

/** Where so many events are expected, none at all happens less than once in a million times. */
export const SURE_COUNT = 14;

/** The fewest events that chance explains where so many are expected (Chernoff's bound, with the same odds). */
export const fewestOf = (expected: number): number =>
  Math.max(expected >= SURE_COUNT ? 1 : 0, expected - Math.sqrt(2 * SURE_COUNT * expected));
