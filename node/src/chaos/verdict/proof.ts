// The proof that a fault did what it should: the same thing is measured before, during and after it, from outside of
// what injects it. Pure.

import type { DiskState } from "../../faults/fault-spec.ts";
import { absenceOf, harmsData, kindOf, signsTwice } from "../plan/experiment.ts";
import { type Member, powerOf } from "../plan/member.ts";
import type { Hit, Prediction } from "../plan/prediction.ts";
import { type LatencyMap, oneWay } from "../plan/regions.ts";
import type { Injection } from "./observations.ts";
import { quantile } from "./timeline.ts";

export interface RoundTrip {
  readonly from: Member;
  readonly to: Member;
  readonly rttMs: number;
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

interface Proof {
  readonly metric: string;
  readonly told: (reading: Reading) => string;
  readonly hasBitten: (readings: Readings) => boolean;
  readonly isCleared: (readings: Readings) => boolean;
  /** Absent where the network has nothing to mend. */
  readonly isHealed?: (readings: Readings) => boolean;
}

const isListedNoMore = ({ after }: Readings): boolean => after.faulty === 0;

/** So much of what was asked for must show; the rest is noise of the machine. */
const LEAST_SHARE = 0.8;

/**
 * Members that are away answer nobody. The runner itself starts or wakes their processes afterwards: whoever stays away
 * then has a fault of its own, which is for the checks to find.
 */
const awayProof = (targets: number): Proof => ({
  metric: "members that answer",
  told: ({ answering }) => `${answering} of ${targets}`,
  hasBitten: ({ before, during }) => before.answering === targets && during.answering === 0,
  isCleared: () => true,
});

/**
 * The targets were away, and the start after that has found what the fault should leave. One that does not start at
 * all is for the checks to find.
 */
function harmProof(targets: number, wanted: DiskState["found"]): Proof {
  const count = ({ disks = [] }: Reading): number =>
    disks.filter(({ found }) => found === wanted).length;
  return {
    metric: "what the members found on their disks at their start",
    told: ({ disks = [] }) => [...new Set(disks.map(({ found }) => found))].join() || "no answer",
    hasBitten: (readings) =>
      awayProof(targets).hasBitten(readings) && count(readings.after) === targets,
    isCleared: () => true,
    isHealed: ({ after: { disks = [] } }) => disks.every(({ lostBlocks }) => lostBlocks === 0),
  };
}

const CUT_PROOF: Proof = {
  metric: "links to the rest",
  told: ({ links }) => String(links),
  hasBitten: ({ before, during }) => before.links > 0 && during.links === 0,
  isCleared: isListedNoMore,
  isHealed: ({ before, after }) => after.links >= before.links,
};

const silentProof = (targets: number): Proof => ({
  metric: "members that sign",
  told: ({ signing }) => `${signing} of ${targets}`,
  hasBitten: ({ before, during }) => before.signing === targets && during.signing === 0,
  isCleared: isListedNoMore,
  isHealed: ({ after }) => after.signing === targets,
});

/** The evidence may reach a block after the step; it stays there. */
const liarProof = (targets: number): Proof => ({
  metric: "members with evidence against them",
  told: ({ convicted }) => `${convicted} of ${targets}`,
  hasBitten: ({ before, after }) => before.convicted === 0 && after.convicted === targets,
  isCleared: isListedNoMore,
});

/** Nobody else sees it: the node's own count must do. */
const ownProof = (targets: number): Proof => ({
  metric: "members where it has acted",
  told: ({ acting }) => `${acting} of ${targets}`,
  hasBitten: ({ before, during }) => before.acting === 0 && during.acting === targets,
  isCleared: isListedNoMore,
});

/** @param addedMs what a round trip takes longer by this fault alone. */
function delayProof(addedMs: number): Proof {
  const isLater = ({ before, during }: Readings): boolean =>
    during.rttMs - before.rttMs >= LEAST_SHARE * addedMs;
  return {
    metric: "median round trip",
    told: ({ rttMs }) => (Number.isNaN(rttMs) ? "no answer" : `${rttMs.toFixed(1)} ms`),
    // The median does not show one member that has lost the fault.
    hasBitten: (readings) =>
      isLater(readings) && readings.during.faulty === readings.during.answering,
    isCleared: ({ before, after }) => after.rttMs - before.rttMs < addedMs / 2,
  };
}

/** No link may be faster than its delay allows, and most must be slower than before by what the map adds. */
function latencyProof(map: LatencyMap, targets: readonly Member[]): Proof {
  const leastMs = (from: Member, to: Member): number => {
    const { delay, jitter = 0 } = oneWay(map, from.region, to.region);
    return targets.includes(from) && delay > 0 ? Math.max(1, delay - jitter) : 0;
  };
  const addedMs = ({ from, to }: RoundTrip): number => leastMs(from, to) + leastMs(to, from);
  const shareShown = (before: Reading, now: Reading): number => {
    const keyOf = ({ from, to }: RoundTrip): string => `${from.name} ${to.name}`;
    const known = new Map(before.trips.map((trip) => [keyOf(trip), trip.rttMs]));
    const shares = now.trips.flatMap((trip) => {
      const beforeMs = known.get(keyOf(trip));
      return beforeMs === undefined || addedMs(trip) === 0
        ? []
        : [(trip.rttMs - beforeMs) / addedMs(trip)];
    });
    return quantile(shares, 0.5);
  };
  return {
    metric: "round trips",
    told: ({ trips }) => {
      const all = trips.map(({ rttMs }) => rttMs);
      return all.length === 0 ? "no answer" : `${Math.min(...all)} to ${Math.max(...all)} ms`;
    },
    hasBitten: ({ before, during }) =>
      during.trips.every((trip) => trip.rttMs >= LEAST_SHARE * addedMs(trip)) &&
      shareShown(before, during) >= LEAST_SHARE,
    isCleared: ({ before, after }) => after.faulty === 0 && shareShown(before, after) < 0.5,
  };
}

function proofOf({ fault, members }: Hit, prediction: Prediction): Proof {
  if (fault.latency !== undefined) return latencyProof(fault.latency, members);
  const { delay, direction } = fault.network ?? {};
  if (delay !== undefined) return delayProof(direction === "Both" ? 2 * delay : delay);
  if (signsTwice(fault)) return liarProof(members.length);
  // A chain that stands still has no new certificate that could lack a signature.
  if (fault.byzantine?.behaviour === "Silent" && prediction === "SafeAndLive")
    return silentProof(members.length);
  if (fault.partition !== undefined) return CUT_PROOF;
  if (harmsData(fault))
    return harmProof(members.length, fault.disk?.action === "Wipe" ? "Empty" : "Damaged");
  return absenceOf(fault) === undefined ? ownProof(members.length) : awayProof(members.length);
}

export function injectionOf(
  hit: Hit,
  readings: Readings,
  prediction: Prediction = "SafeAndLive",
): Injection {
  const { metric, told, hasBitten, isCleared, isHealed } = proofOf(hit, prediction);
  return {
    kind: kindOf(hit.fault),
    members: hit.members.map(({ name }) => name),
    power: powerOf(hit.members),
    metric,
    before: told(readings.before),
    during: told(readings.during),
    after: told(readings.after),
    hasBitten: hasBitten(readings),
    isCleared: isCleared(readings),
    isHealed: isHealed?.(readings) ?? true,
  };
}
