/**
 * Evictions by others bypass the arbiter. So a party's disruption budget is closed, except in its turn while a drain
 * waits for a validator that the arbiter would let go. An operator that fails between turns leaves it closed.
 */

import type { ConditionState } from "../../api/condition.ts";
import { outsideBudget, type ValidatorBudgetInput } from "../../desired/drain/budgets.ts";
import type { Decision } from "../decision.ts";
import { budgetFigures } from "../drain/budget.ts";
import { drainedValidators, withBudgetHeld } from "../drain/drain.ts";
import { type Facts, isValidator, type MemberFacts } from "../facts.ts";
import { quorateState, signersOf } from "../health/health.ts";
import { stopRuleOf } from "../membership/gap.ts";
import { mayStop } from "../permits/arbiter.ts";
import { partiesOf } from "./parties.ts";
import { isTurnNear, takesTurns, windowWait } from "./turns.ts";

/** The budget must close soon after the window does. */
const TURN_CHECK_MS = 1_000;

export function withTurnBudget(facts: Facts, decision: Decision): Decision {
  // With Replace, the budget is always closed and the operator moves the validator itself.
  if (!takesTurns(facts) || facts.network.spec.disruption.onDrain === "Replace") return decision;
  const held = withBudgetHeld(decision);
  const drained = drainedOf(facts, decision);
  const [first] = drained;
  if (first === undefined) return held;
  const wait = windowWait(facts, first);
  const isKnown = facts.cordonFault === undefined;
  const findings = {
    ...decision.findings,
    drainTurn: isKnown ? whyDrainWaits(facts, decision, first) : undefined,
  };
  if (!isTurnNear(facts)) return { ...held, findings };
  const quorate = quorateState(facts, decision.health);
  const isOpen =
    wait === undefined &&
    decision.evict === undefined &&
    decision.disruptions.length === 0 &&
    drained.every((each) => mayStop(facts, each, quorate).allowed);
  return {
    ...(isOpen ? decision : held),
    findings,
    needsFreshResponses: true,
    requeueAfterMs: Math.min(decision.requeueAfterMs, TURN_CHECK_MS),
  };
}

/**
 * The budget of a party whose operator takes no action. It admits no eviction of the decision, and also covers the
 * members whose data is at risk, because their own budget is not written then.
 */
export function closedBudget(facts: Facts, { health }: Decision): ValidatorBudgetInput {
  const budget = budgetFigures(facts, health);
  return { ...budget, needed: budget.active, kept: [], keptSigning: 0 };
}

/** No turn helps while the chain cannot spare the validator. drain.ts reports the causes other than a partner. */
function whyDrainWaits(
  facts: Facts,
  { health }: Decision,
  subject: MemberFacts,
): ConditionState | undefined {
  if (quorateState(facts, health).status !== "True") return undefined;
  const { name } = subject.member;
  const others = signersOf(health) - Number(health.signing.has(name));
  if (others >= stopRuleOf(facts, health, health.reserve).needed) return windowWait(facts, subject);
  const silent = partiesOf(facts).find(
    ({ kind, validators }) => kind !== "Own" && validators.some(({ isSigning }) => !isSigning),
  );
  if (silent === undefined) return undefined;
  const message = `no drain may evict ${name} while a validator of party ${silent.name} does not sign: docs/runbooks/partner-silent.md`;
  return { status: "True", reason: "DrainWaits", message };
}

/** The validators of the budget that a drain may be waiting for: all, if the cordons are unknown. */
function drainedOf(facts: Facts, { budget }: Decision): readonly MemberFacts[] {
  const { members, cordonFault } = facts;
  const cordons = drainedValidators(facts);
  const outside = outsideBudget(budget);
  return members
    .filter((each) => isValidator(each) && each.pod?.ready === true)
    .filter(({ member: { name } }) => !outside.includes(name))
    .filter(
      ({ member: { name } }) =>
        cordonFault !== undefined || cordons.some(({ member }) => member === name),
    );
}
