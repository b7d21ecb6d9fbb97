/** The checks of Accepted for the members' key Secrets, with the steps that bring a key back or give it up. */

import type { ConditionState } from "../../api/condition.ts";
import { advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import { keysName } from "../../desired/names.ts";
import { type Facts, type MemberFacts, usableIdentity } from "../facts.ts";
import { withBlocksFirst } from "../health/repairs.ts";
import {
  hasQuorumOfKeys,
  isGivenUp,
  isKeyLost,
  lacksKey,
  podWithLastCopy,
  stepWithoutKey,
} from "./lost-keys.ts";

export function keysDistinct(facts: Facts): ConditionState | undefined {
  const seen = new Map<string, MemberFacts>();
  for (const subject of facts.members) {
    const { member, identity } = subject;
    if (identity.state !== "Present") continue;
    const { keyHash, nodeID } = identity.identity;
    const other = seen.get(keyHash) ?? seen.get(nodeID);
    if (other !== undefined) {
      const which = seen.has(keyHash) ? "key" : "node key";
      const cause = `${other.member.name} and ${member.name} hold the same ${which}, and each needs its own`;
      const step = deletionOf(facts, lacksKey(facts, other) ? other : subject);
      return { status: "False", reason: "DuplicateKey", ...advice(cause, step) };
    }
    seen.set(keyHash, subject).set(nodeID, subject);
  }
  return undefined;
}

/** A key Secret is immutable, so a wrong one must be deleted before the right one can be restored. */
const deletionOf = ({ network }: Facts, { member }: MemberFacts): NextStep =>
  nextStep(network, "DeleteSecret", {
    member: member.name,
    object: keysName(network.name, member),
  });

export function keysOfGenesis(facts: Facts): ConditionState | undefined {
  const { genesis, members } = facts;
  if (genesis.state !== "Present") return undefined;
  const wrong = members
    .filter((each) => each.identity.state === "Present" && !isKeyLost(facts, each))
    .find((each) => usableIdentity(genesis.genesis, each) === undefined);
  if (wrong === undefined) return undefined;
  const cause = `${wrong.member.name} holds another key than the genesis names`;
  return { status: "False", reason: "GenesisMismatch", ...advice(cause, deletionOf(facts, wrong)) };
}

export function keysPresent(facts: Facts): ConditionState | undefined {
  const subject = facts.members.find((each) => awaitsKey(facts, each));
  if (subject === undefined) return undefined;
  const { member, identity } = subject;
  const secret = `Secret ${keysName(facts.network.name, member)}`;
  const state = { status: "False", reason: "KeyMissing" } as const;
  if (identity.state === "Damaged")
    return { ...state, ...advice(`${secret}: ${identity.reason}`, deletionOf(facts, subject)) };
  const loss =
    identity.state === "Missing"
      ? `${secret} is gone, and a validator's key is never regenerated`
      : `the key of ${member.name} is declared lost`;
  const cause = hasQuorumOfKeys(facts) ? loss : `${loss}. The remaining keys are not a quorum`;
  return { ...state, ...advice(cause, ...stepsForMissingKey(facts, subject)) };
}

/** Scaling replaces a validator without its key if it is new, has left, or is declared lost. */
function awaitsKey(facts: Facts, subject: MemberFacts): boolean {
  const { chainState, identity } = subject;
  if (chainState === "New") return false;
  if (!lacksKey(facts, subject)) return identity.state === "Damaged";
  if (chainState === "Left") return podWithLastCopy(facts, subject) !== undefined;
  return !(isKeyLost(facts, subject) && hasQuorumOfKeys(facts));
}

function stepsForMissingKey(facts: Facts, subject: MemberFacts): readonly NextStep[] {
  const { network } = facts;
  const restore = nextStep(network, "RestoreKeys");
  // Any key that a pod still has may complete the quorum.
  const candidates = hasQuorumOfKeys(facts)
    ? [subject]
    : facts.members.filter((each) => lacksKey(facts, each));
  const holder = candidates.find((each) => podWithLastCopy(facts, each) !== undefined);
  if (holder === undefined)
    return [restore, ...withBlocksFirst(facts, stepWithoutKey(facts, subject))];
  const target = { member: holder.member.name, object: podWithLastCopy(facts, holder) };
  const mayDeclare = hasQuorumOfKeys(facts) && !isGivenUp(facts, holder);
  const last = mayDeclare ? stepWithoutKey(facts, holder) : nextStep(network, "DiscardKey", target);
  return [restore, nextStep(network, "CopyKey", target), last];
}
