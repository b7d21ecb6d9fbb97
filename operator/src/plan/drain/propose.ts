/** Decides the validators' disruption budget, and reports why a drain waits. */

import type { ValidatorBudgetInput } from "../../desired/drain/budgets.ts";
import { outsideBudget } from "../../desired/drain/budgets.ts";
import type { Eviction } from "../actions.ts";
import { closedBudget, planTurn } from "../consortium/turn-budget.ts";
import { takesTurns } from "../consortium/turns.ts";
import type { Proposal } from "../decision.ts";
import { awaitsCrd, listNames } from "../facts.ts";
import { budgetUnder } from "../permits/experiments.ts";
import { dependsOnSigner } from "../signers/signer-state.ts";
import type { Situation } from "../situation.ts";
import { budgetFigures } from "./budget.ts";
import { replacesOnDrain, reportDrain } from "./drain.ts";

/** The budget must close soon after the party's turn does. */
const TURN_CHECK_MS = 1_000;

export function proposeBudget(situation: Situation): Proposal {
  const { facts, health, rolloutPermits, eviction, scaling } = situation;
  const figures = budgetFigures(situation.factsWithMoves, health);
  const open = budgetUnder(situation.experiment.permit, figures, rolloutPermits);
  const isDisrupted = eviction !== undefined || rolloutPermits.length > 0;
  const turn = planTurn(facts, { health, budget: open, isDisrupted });
  const isClosed = replacesOnDrain(facts) || turn?.isOpen === false;
  const budget = isClosed ? closeExceptFor(eviction, open) : open;
  const isIdle = facts.network.spec.paused || awaitsCrd(facts.network);
  const watchesTurn = turn?.isNear === true && !situation.isDormant;
  return {
    actions: { closeBudget: isIdle && takesTurns(facts) ? closedBudget(facts, health) : undefined },
    state: { budget: admitSigners(situation, reserveForTask(situation, budget)) },
    findings: {
      drainTurn: turn?.wait,
      drain: reportDrain(facts, { health, budget, scaleWait: scaling.refused }),
    },
    needsFreshResponses: watchesTurn,
    requeueAfterMs: watchesTurn ? TURN_CHECK_MS : undefined,
  };
}

/**
 * `kubectl drain` evicts immediately after it cordons. So the budget is closed in advance, and admits only the eviction
 * that the operator makes in this reconcile.
 */
function closeExceptFor(
  eviction: Eviction | undefined,
  budget: ValidatorBudgetInput,
): ValidatorBudgetInput {
  const isAdmitted = eviction === undefined || outsideBudget(budget).includes(eviction.member);
  const withoutVote = isAdmitted ? budget.withoutVote : [...budget.withoutVote, eviction.member];
  return { ...budget, needed: budget.active, withoutVote };
}

/** A task has the whole budget, so no drain takes a second member. */
const reserveForTask = (
  { hasTask }: Situation,
  budget: ValidatorBudgetInput,
): ValidatorBudgetInput => (hasTask ? { ...budget, needed: budget.active } : budget);

/** The budget of a network that can spare no validator would refuse the eviction of a signer. */
function admitSigners(
  { facts, signersToEvict }: Situation,
  budget: ValidatorBudgetInput,
): ValidatorBudgetInput {
  const inUse = listNames(facts.members.filter(dependsOnSigner));
  const admitted = signersToEvict.filter((name) => inUse.includes(name));
  return { ...budget, withoutVote: [...new Set([...budget.withoutVote, ...admitted])] };
}
