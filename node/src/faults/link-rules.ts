// Combines a node's network faults into the rules for one direction of one link: delays add up, the
// lowest bandwidth wins, and any partition cuts it.

import type { SpecOf } from "@timecoin/chaos/plan/fault-spec";

export interface LinkFaults {
  readonly network: readonly SpecOf<"network">[];
  readonly partition: readonly SpecOf<"partition">[];
}

export type Direction = "Egress" | "Ingress";

export interface LinkRules {
  readonly delayMs: number;
  readonly jitterMs: number;
  /** Probabilities from 0 to 1. */
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** Infinity: no bound. */
  readonly bytesPerSecond: number;
  /** Nothing comes through. */
  readonly isCut: boolean;
}

/** A link without faults. */
export const CLEAR: LinkRules = {
  delayMs: 0,
  jitterMs: 0,
  loss: 0,
  duplicate: 0,
  reorder: 0,
  bytesPerSecond: Infinity,
  isCut: false,
};

type Scope = Pick<SpecOf<"partition">, "peers" | "direction">;

const isFor = ({ peers }: Scope, peerId: string): boolean => peers?.includes(peerId) ?? true;

export const fits = (scope: Scope, peerId: string, direction: Direction): boolean =>
  isFor(scope, peerId) && (scope.direction === "Both" || scope.direction === direction);

/** The probability of at least one of two independent events. */
const either = (a: number, permille = 0): number => 1 - (1 - a) * (1 - permille / 1_000);

/** Returns CLEAR itself if no fault applies. */
export function rulesOf(faults: LinkFaults, peerId: string, direction: Direction): LinkRules {
  let rules = CLEAR;
  for (const fault of faults.network) {
    if (!fits(fault, peerId, direction)) continue;
    const { delayMs = 0, jitterMs = 0, bytesPerSecond = Infinity } = fault;
    rules = {
      ...rules,
      delayMs: rules.delayMs + delayMs,
      jitterMs: rules.jitterMs + jitterMs,
      loss: either(rules.loss, fault.lossPermille),
      duplicate: either(rules.duplicate, fault.duplicatePermille),
      reorder: either(rules.reorder, fault.reorderPermille),
      bytesPerSecond: Math.min(rules.bytesPerSecond, bytesPerSecond),
    };
  }
  const isCut = faults.partition.some((fault) => fits(fault, peerId, direction));
  return isCut ? { ...rules, isCut } : rules;
}

/** A lane's effect on a frame, named by the setting that causes it. */
export type LinkAct =
  | "delayMs"
  | "jitterMs"
  | "lossPermille"
  | "duplicatePermille"
  | "reorderPermille"
  | "bytesPerSecond"
  | "isCut";

/** The faults that cause this effect on this link. */
export function causesOf(
  faults: LinkFaults,
  peerId: string,
  direction: Direction,
  act: LinkAct,
): readonly object[] {
  if (act === "isCut") return faults.partition.filter((fault) => fits(fault, peerId, direction));
  return faults.network.filter(
    (fault) => fault[act] !== undefined && fits(fault, peerId, direction),
  );
}

/**
 * Whether new links are impossible. A handshake needs both directions, so cutting one is enough.
 */
export const isPartitioned = (faults: LinkFaults, peerId: string): boolean =>
  faults.partition.some((fault) => isFor(fault, peerId));
