/**
 * Computes the validators' disruption budget (desired/drain/budgets.ts), that is, which members a drain may evict. An idle
 * validator (ready, but not signing while the others decide blocks) may always be evicted. Otherwise it would block
 * every drain and every rollout, including its own repair.
 */
import type { ValidatorBudgetInput } from "../../desired/drain/budgets.ts";
import {
  type Facts,
  hasStoppedAtHeight,
  isStopped,
  isValidator,
  isVoter,
  type MemberFacts,
  RECENT_MS,
  runsRetiredKey,
} from "../facts.ts";
import { isIdle } from "../health/failing.ts";
import { type Health, quorateState, signersOf } from "../health/health.ts";
import { isAtRisk } from "../keys/at-risk.ts";
import { stopRuleOf } from "../membership/gap.ts";
import { lacksSigner, usesSigner } from "../signers/signer-state.ts";

const nameOf = ({ member }: MemberFacts): string => member.name;

export function budgetFigures(facts: Facts, health: Health): ValidatorBudgetInput {
  const { needed, signing } = health;
  const rule = stopRuleOf(facts, health, health.reserve);
  // On a halted chain, the last certificates name validators that may have failed since.
  const othersSigning = quorateState(facts, health).status === "True" ? health.othersSigning : 0;
  const validators = facts.members.filter(isVoter);
  const withoutVote = facts.members.filter(
    (each) => isValidator(each) && !isVoter(each) && each !== rule.joiner,
  );
  const kept = validators.filter((each) => isAtRisk(facts, each)).map(nameOf);
  const others = validators.filter((each) => !kept.includes(nameOf(each)));
  const isDeciding = signersOf(health) >= needed;
  const idle = others
    .filter(
      (each) =>
        isStopped(facts, each) ||
        hasStoppedAtHeight(each) ||
        runsRetiredKey(each) ||
        (isDeciding && isIdle(facts, health, each)),
    )
    .map(nameOf);
  // During creation, members count before they are ready. Otherwise the budget would be written twice for each of them.
  const isStarting = facts.network.status.conditions?.some(
    ({ type, reason }) => type === "Progressing" && reason === "Creating",
  );
  // Stricter than the status, because an eviction cannot be undone.
  const signs = (each: MemberFacts) =>
    signing.has(nameOf(each)) && (each.response?.signedAgeMs ?? 0) <= RECENT_MS;
  const signers = signerFigures(facts, kept);
  const readyNotSigning = others
    .filter((each) => signers?.down.includes(nameOf(each)) !== true)
    .filter(
      (each) =>
        (isStarting === true || each.pod?.ready === true) &&
        !signs(each) &&
        !idle.includes(nameOf(each)),
    ).length;
  const keptSigning = kept.filter((name) => signing.has(name)).length;
  return {
    active: validators.length + Number(rule.joiner !== undefined),
    needed: rule.needed - othersSigning,
    readyNotSigning,
    kept,
    keptSigning,
    idle,
    withoutVote: withoutVote.map(nameOf),
    ...(signers && { signers }),
    stoppedFullNodes: facts.members
      .filter((each) => !isValidator(each) && hasStoppedAtHeight(each) && !isAtRisk(facts, each))
      .map(nameOf),
  };
}

function signerFigures(
  { members }: Facts,
  kept: readonly string[],
): ValidatorBudgetInput["signers"] {
  const users = members.filter(usesSigner);
  if (users.length === 0) return undefined;
  const down = users.filter((each) => each.pod?.ready !== true || lacksSigner(each)).map(nameOf);
  return {
    validators: members.filter(isValidator).map(nameOf),
    users: users.map(nameOf),
    down: down.filter((name) => !kept.includes(name)),
  };
}
