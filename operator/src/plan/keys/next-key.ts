/** The Secret of a validator's next key (docs/design/custody.md#rotation). */

import { keysName, withNextKey } from "../../desired/names.ts";
import type { Facts, IdentityFacts, MemberFacts } from "../facts.ts";
import { healthOf, quorateState } from "../health/health.ts";
import { isInVault } from "../signers/signer-state.ts";
import { hasRun } from "./lost-keys.ts";

/** Why this Secret must not be mounted, nor its key sent to the chain; undefined if it is usable. */
export function nextKeyFault(
  { network }: Facts,
  { member, identity }: MemberFacts,
  next: IdentityFacts | undefined,
): string | undefined {
  const text = `Secret ${keysName(network.name, withNextKey(member))}`;
  if (next?.state === "Missing") return `${text} is gone`;
  if (next?.state === "Damaged") return `${text} ${next.reason}`;
  if (next?.state !== "Present") return undefined;
  if (next.deleting === true) return `${text} is being deleted`;
  if (isInVault(next) && network.spec.validators.signer?.vault === undefined)
    return `${text} names a key in Vault, and the spec has no Vault`;
  const isOther = identity.state === "Present" && identity.identity.nodeID !== next.identity.nodeID;
  return isOther ? `${text} has another node key` : undefined;
}

/** One sentence if the pod may have the last copy of a next key that votes, or may yet vote. */
export function nextKeyRisk(facts: Facts, subject: MemberFacts): readonly string[] {
  const { member, pod, nextIdentity } = subject;
  const next = withNextKey(member);
  if (pod?.nextKey?.number !== next.keyNumber) return [];
  const saved = nextIdentity?.state === "Present" ? nextIdentity.identity.keyHash : undefined;
  const isOther = saved !== undefined && saved !== (pod.nextKey.keyHash ?? saved);
  const fault = isOther
    ? `Secret ${keysName(facts.network.name, next)} holds another key than before`
    : nextKeyFault(facts, subject, nextIdentity);
  return fault !== undefined && mayHaveSuccessor(facts, subject) ? [fault] : [];
}

function mayHaveSuccessor(facts: Facts, { member, pod, isKeyCurrent }: MemberFacts): boolean {
  const { task } = facts.network.status;
  if (isKeyCurrent !== true) return true;
  if (task?.isRotating === true && task.members.includes(member.name)) return true;
  // While no block is decided, the transaction may wait in a mempool. None is sent for a pod that has never run.
  return hasRun(pod) && quorateState(facts, healthOf(facts)).status !== "True";
}
