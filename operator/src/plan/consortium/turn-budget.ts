/**
 * Evictions by others bypass the arbiter. So a party's disruption budget is closed, except in its turn while a drain
 * waits for a validator that the arbiter would let go. An operator that fails between turns leaves it closed.
 */

import type { ConditionState } from "../../api/condition.ts";
import { outsideBudget, type ValidatorBudgetInput } from "../../desired/drain/budgets.ts";
import { budgetFigures } from "../drain/budget.ts";
import { drainedValidators, replacesOnDrain } from "../drain/drain.ts";
import { type Facts, isValidator, type MemberFacts } from "../facts.ts";
import type { Health } from "../health/health.ts";
import { quorateState, signersOf } from "../health/health.ts";
import { stopRuleOf } from "../membership/gap.ts";
import { mayStop } from "../permits/arbiter.ts";
import { partiesOf } from "./parties.ts";
import { isTurnNear, takesTurns, windowWait } from "./turns.ts";

interface TurnInput {
  readonly health: Health;
  readonly budget: ValidatorBudgetInput;
  /** The operator itself stops a member, or has the permit to. */
  readonly isDisrupted: boolean;
}

interface TurnPlan {
  /** A drain may evict a validator now. */
  readonly isOpen: boolean;
  /** A drain waits, and the party's turn has begun or is about to. */
  readonly isNear?: boolean;
  readonly wait?: ConditionState | undefined;
}

/** Undefined if the budget does not depend on turns. */
export function planTurn(
  facts: Facts,
  { health, budget, isDisrupted }: TurnInput,
): TurnPlan | undefined {
  // With Replace, the budget is always closed and the operator moves the validator itself.
  if (!takesTurns(facts) || replacesOnDrain(facts)) return undefined;
  const drained = findDrained(facts, budget);
  const [first] = drained;
  if (first === undefined) return { isOpen: false };
  const wait = facts.cordonFault === undefined ? whyDrainWaits(facts, health, first) : undefined;
  if (!isTurnNear(facts)) return { isOpen: false, wait };
  const quorate = quorateState(facts, health);
  const isOpen =
    windowWait(facts, first) === undefined &&
    !isDisrupted &&
    drained.every((each) => mayStop(facts, each, quorate).allowed);
  return { isOpen, isNear: true, wait };
}

/**
 * The budget of a party whose operator takes no action. It admits no eviction of the decision, and also covers the
 * members whose data is at risk, because their own budget is not written then.
 */
export function closedBudget(facts: Facts, health: Health): ValidatorBudgetInput {
  const budget = budgetFigures(facts, health);
  return { ...budget, needed: budget.active, kept: [], keptSigning: 0 };
}

/** No turn helps while the chain cannot spare the validator. drain.ts reports the causes other than a partner. */
function whyDrainWaits(
  facts: Facts,
  health: Health,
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
function findDrained(facts: Facts, budget: ValidatorBudgetInput): readonly MemberFacts[] {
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
