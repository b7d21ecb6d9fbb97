// What the protocol promises while faults last: safety always, and progress as long as members with a quorum of the
// voting power run, are honest, and reach each other. The verdict holds the network to exactly that. Pure.

import { quorumPower } from "../../crypto/certificate.ts";
import type { Fault } from "./experiment.ts";
import { type Member, powerOf } from "./member.ts";

export type Prediction = "SafeAndLive" | "SafeMayHalt";

/** A fault and whom it hits. */
export interface Hit {
  readonly fault: Fault;
  readonly members: readonly Member[];
}

/** Who answers this late is of no use to the others. */
const TOO_SLOW_MS = 1_000;

/** Whether whom it hits counts as failed. */
function takesAway({ fault }: Hit): boolean {
  const { process, byzantine, clock, network, latency, disk } = fault;
  // Whose clock is wrong signs nothing.
  if (process !== undefined || byzantine !== undefined || clock !== undefined) return true;
  const links = latency?.links.map(({ delay }) => delay) ?? [];
  return Math.max(network?.delay ?? 0, disk?.delay ?? 0, ...links) >= TOO_SLOW_MS;
}

/** The members that a partition parts one of its targets from. */
export function cutOff(
  { fault, members }: Hit,
  target: Member,
  all: readonly Member[],
): readonly Member[] {
  if (fault.partition === undefined || !members.includes(target)) return [];
  return all.filter((member) => !members.includes(member));
}

/** Faults that last at the same time. */
export function predict(hits: readonly Hit[], members: readonly Member[]): Prediction {
  const away = new Set(hits.filter(takesAway).flatMap((hit) => hit.members));
  const present = members.filter((member) => !away.has(member));
  const cuts = hits.filter(({ fault }) => fault.partition !== undefined);
  /** Members reach each other where every cut has both on the same side. */
  const sideOf = (member: Member): string =>
    cuts.map((cut) => (cut.members.includes(member) ? "in" : "out")).join();
  const sides = [...Map.groupBy(present, sideOf).values()];
  const needed = quorumPower(powerOf(members));
  return sides.some((side) => powerOf(side) >= needed) ? "SafeAndLive" : "SafeMayHalt";
}
