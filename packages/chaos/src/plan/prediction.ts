// Predicts what the protocol guarantees under a set of faults: always safety, and liveness as long as a quorum of the
// voting power is running, honest and connected. The verdict requires exactly that. Pure.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { absenceOf, type Fault } from "./experiment.ts";
import { type Member, powerOf } from "./member.ts";

export type Prediction = "SafeAndLive" | "SafeMayHalt";

/** A fault and its targets. */
export interface Hit {
  readonly fault: Fault;
  readonly members: readonly Member[];
}

/** Without duplicates. */
export const targetsOf = (hits: readonly Hit[]): readonly Member[] => [
  ...new Set(hits.flatMap((hit) => hit.members)),
];

/** The members that are down while these faults are active. */
export const downBy = (hits: readonly Hit[]): readonly Member[] =>
  targetsOf(hits.filter(({ fault }) => absenceOf(fault) !== undefined));

/** A member that responds this slowly is of no use to the others. */
const TOO_SLOW_MS = 1_000;

/** Whether the targets count as faulty. */
export function takesAway({ fault }: Hit): boolean {
  const { byzantine, clock, network, latency, disk } = fault;
  // A member with a skewed clock does not sign.
  if (absenceOf(fault) !== undefined || byzantine !== undefined || clock !== undefined) return true;
  const links = latency?.links.map(({ delay }) => delay) ?? [];
  return Math.max(network?.delay ?? 0, disk?.delay ?? 0, ...links) >= TOO_SLOW_MS;
}

/** The members that a partition separates from one of its targets. */
export function cutOff(
  { fault, members }: Hit,
  target: Member,
  all: readonly Member[],
): readonly Member[] {
  if (fault.partition === undefined || !members.includes(target)) return [];
  if (fault.partition.from === "Rest") return all.filter((member) => !members.includes(member));
  // Validators and full nodes form separate rings.
  const ring = all.filter(({ power }) => (power === 0) === (target.power === 0));
  const near = [0, 1, ring.length - 1];
  return ring.filter((_, position) => !near.includes(Math.abs(position - ring.indexOf(target))));
}

/** For faults that are active at the same time. */
export function predict(hits: readonly Hit[], members: readonly Member[]): Prediction {
  const away = new Set(hits.filter(takesAway).flatMap((hit) => hit.members));
  const present = members.filter((member) => member.power > 0 && !away.has(member));
  const lost = new Map(
    present.map((one) => [one, new Set(hits.flatMap((hit) => cutOff(hit, one, members)))]),
  );
  const isLinked = (a: Member, b: Member): boolean => !lost.get(a)?.has(b) && !lost.get(b)?.has(a);
  const needed = quorumPower(powerOf(members));
  // Members forward messages for each other, so a connected quorum is enough.
  const unseen = new Set(present);
  for (const first of unseen) {
    unseen.delete(first);
    const side = [first];
    for (const member of side)
      for (const other of unseen)
        if (isLinked(member, other) && unseen.delete(other)) side.push(other);
    if (powerOf(side) >= needed) return "SafeAndLive";
  }
  return "SafeMayHalt";
}
