/**
 * The statement of spec.restore in a network that has lost all its PVCs, but not its status
 * (docs/design/backups.md#lost-quorum). The statement only makes the status forget the lost blocks. No validator signs
 * until the user has also approved the plan of a RecoverQuorum task.
 */

import { isRestoreOpen, RESTORE_VALID_MS, STATEMENT } from "../../api/backup-spec.ts";
import { type Facts, isVoter } from "../facts.ts";
import { othersOf } from "../keys/external-validators.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { healthOf, lostStates } from "./health.ts";

/** The members have the last backup's blocks, and no validator has a sign state that forbids the lost heights. */
export function canGiveUpBlocks(facts: Facts): boolean {
  const { spec, status } = facts.network;
  if (spec.backup === undefined || isRestoreOpen(status.restore) || othersOf(facts) > 0)
    return false;
  const { height = 0, needed } = healthOf(facts);
  const lost = lostStates(facts);
  return (
    height >= (status.backup?.last?.height ?? 1) &&
    lost.length >= needed &&
    facts.members.filter(isVoter).every((each) => lost.includes(each) || isKeyLost(facts, each))
  );
}

/** The statement must be from this halt of the chain, so a statement that has stayed in Git gives up nothing. */
export function hasGivenUpBlocks(facts: Facts): boolean {
  const { spec, status } = facts.network;
  if (spec.restore?.statement !== STATEMENT) return false;
  const quorate = status.conditions?.find(({ type }) => type === "Quorate");
  if (quorate?.status !== "False") return false;
  const atMs = Date.parse(spec.restore.requestedAt);
  const earliestMs = Math.max(
    Date.parse(quorate.lastTransitionTime),
    facts.nowMs - RESTORE_VALID_MS,
  );
  return atMs > earliestMs && atMs <= facts.nowMs && canGiveUpBlocks(facts);
}
