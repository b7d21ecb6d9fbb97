// A rollout, upgrade or validator set change during a step (docs/design/experiments.md#changes), and whether a quorum survives
// it together with the step's faults. Pure.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import * as z from "zod";
import { type Member, powerOf } from "./member.ts";

export const Change = z.enum(["Rollout", "Join", "Leave", "Upgrade"]);
export type Change = z.output<typeof Change>;

/** Each join locks a bond from the treasury. */
export const MAX_JOINS = 8;

interface Repeated {
  readonly change?: Change | undefined;
  readonly repeat: number;
}

/** The change's name after "a" or "an". */
export const aChange = (change: Change): string => `${change === "Upgrade" ? "an" : "a"} ${change}`;

/** The change gives every running member a new process. */
export const restartsMembers = (change: Change | undefined): boolean =>
  change === "Rollout" || change === "Upgrade";

/** How often these steps make this change. */
export const timesOf = (steps: readonly Repeated[], change: Change): number =>
  steps.reduce((sum, step) => sum + (step.change === change ? step.repeat : 0), 0);

/** The members after a change. A joining member gets a placeholder name. */
export function membersAfter(
  change: Change | undefined,
  members: readonly Member[],
): readonly Member[] {
  const name = `guest-${members.length}`;
  if (change === "Join")
    return [...members, { name, publicKey: name, nodeId: name, power: 1, isGuest: true }];
  const leaving = change === "Leave" ? members.findLast(({ isGuest }) => isGuest) : undefined;
  return members.filter((member) => member !== leaving);
}

/**
 * Why the operator would refuse this change while these members are down; undefined if it would not. The member that
 * restarts, joins or leaves does not count, and the others must be a quorum of the resulting set.
 */
export function whyNoQuorum(
  change: Change,
  members: readonly Member[],
  down: readonly Member[],
): string | undefined {
  const others = powerOf(members) - powerOf(down) - (change === "Join" ? 0 : 1);
  const needed = quorumPower(powerOf(membersAfter(change, members)));
  if (others >= needed) return undefined;
  return `${aChange(change)} needs ${needed} other validators that sign, and the faults leave ${others}. allowQuorumLoss does not change that`;
}
