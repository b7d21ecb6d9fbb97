// Proves delay and loss by pings between members (docs/design/experiments.md#proofs). A busy machine only lengthens a
// round trip, so the fastest ping counts. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import { SENT_AGAIN_MS } from "../plan/fault-spec.ts";
import type { Member } from "../plan/member.ts";
import type { Hit } from "../plan/prediction.ts";
import { oneWay } from "../plan/regions.ts";
import {
  fewestOf,
  type Proof,
  type Reading,
  type Readings,
  type RoundTrip,
  SURE_COUNT,
} from "./reading.ts";

/** This share of the configured effect must be measured. */
const MIN_SHARE = 0.8;
/** A node may release a delayed frame up to half of this early, in each direction. */
const EARLY_MS = 1;

interface Way {
  readonly delay?: number | undefined;
  readonly jitter?: number | undefined;
  readonly lossPermille?: number | undefined;
}

/** The fault's effects on a ping and its reply: one entry for each time that it applies. */
function waysOf(
  { fault: { network, latency }, members }: Hit,
  { from, to }: RoundTrip,
): readonly Way[] {
  const at = (self: Member, peer: Member): readonly Way[] => {
    if (!members.includes(self)) return [];
    if (network !== undefined) return network.direction === "Both" ? [network, network] : [network];
    const way = latency && oneWay(latency, self.region, peer.region);
    return way === undefined || way.delay === 0 ? [] : [way];
  };
  return [...at(from, to), ...at(to, from)];
}

/** The minimum that the fault adds to a round trip. */
const addedMs = (hit: Hit, trip: RoundTrip): number =>
  waysOf(hit, trip).reduce(
    (sum, { delay, jitter = 0 }) => sum + (delay === undefined ? 0 : Math.max(1, delay - jitter)),
    0,
  );

const keyOf = ({ from, to }: RoundTrip): string => `${from.name} ${to.name}`;

/** The fastest round trip of each link in these readings; Infinity if the link is in none. */
function fastestIn(...readings: readonly Reading[]): (trip: RoundTrip) => number {
  const known = Map.groupBy(
    readings.flatMap(({ trips }) => trips),
    keyOf,
  );
  return (trip) => Math.min(...(known.get(keyOf(trip)) ?? []).map(({ rttMs }) => rttMs));
}

/**
 * No link may be faster than its delay allows, and most links must be slower than their baseline by the added delay.
 */
function delayProof(hit: Hit): Proof {
  const shareShown = (now: Reading, ...without: readonly Reading[]): number => {
    const usualMs = fastestIn(...without);
    const shares = now.trips.map((trip) => (trip.rttMs - usualMs(trip)) / addedMs(hit, trip));
    return quantile(shares.filter(Number.isFinite), 0.5);
  };
  return {
    metric: "round trips",
    format: ({ trips }) => {
      const all = trips.map(({ rttMs }) => rttMs);
      return all.length === 0 ? "no answer" : `${Math.min(...all)} to ${Math.max(...all)} ms`;
    },
    // The machine may have been busy before the fault, so the later reading, which is repeated until quiet, is a
    // baseline too.
    hasBitten: ({ before, during, after }) =>
      during.trips.every((trip) => trip.rttMs + EARLY_MS >= MIN_SHARE * addedMs(hit, trip)) &&
      shareShown(during, before, after) >= MIN_SHARE,
    isCleared: ({ before, after }) => after.faulty === 0 && shareShown(after, before) < 0.5,
  };
}

/** A lost packet is retransmitted, so its ping is late. Requires a statistically significant number of late links. */
function lossProof(hit: Hit): Proof {
  /** The probability that the link loses no ping is exp(-weight). */
  const weightOf = (trip: RoundTrip): number =>
    waysOf(hit, trip).reduce(
      (sum, { lossPermille = 0 }) => sum - trip.pings * Math.log(1 - lossPermille / 1_000),
      0,
    );
  const fewestLate = ({ trips }: Reading): number => {
    const weights = trips.map(weightOf);
    if (weights.reduce((sum, weight) => sum + weight, 0) < SURE_COUNT) return 0;
    return Math.max(1, fewestOf(weights.reduce((sum, weight) => sum + 1 - Math.exp(-weight), 0)));
  };
  const lateIn = (now: Reading, { before, during, after }: Readings): number => {
    const usualMs = fastestIn(before, during, after);
    const isLate = (trip: RoundTrip): boolean =>
      trip.slowestMs - usualMs(trip) - (now === during ? addedMs(hit, trip) : 0) >=
      MIN_SHARE * SENT_AGAIN_MS;
    return now.trips.filter(isLate).length;
  };
  return {
    metric: "links with a late ping",
    format: (now, readings) => {
      const isTooFew = now === readings.during && fewestLate(now) === 0;
      return `${lateIn(now, readings)} of ${now.trips.length}${isTooFew ? " (too few pings to tell)" : ""}`;
    },
    hasBitten: (readings) => lateIn(readings.during, readings) >= fewestLate(readings.during),
    // A busy machine also delays pings, so the nodes' counters decide whether the fault is cleared.
    isCleared: () => true,
  };
}

export function pingProofs(hit: Hit): readonly Proof[] {
  const { network, latency } = hit.fault;
  const ways = [network, ...(latency?.links ?? [])];
  return [
    ...((latency ?? network?.delay) === undefined ? [] : [delayProof(hit)]),
    ...(ways.some((way) => way?.lossPermille !== undefined) ? [lossProof(hit)] : []),
  ];
}
