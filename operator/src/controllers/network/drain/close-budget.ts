/**
 * A party's open budget would outlast its turn while the operator is idle, so it is closed even then
 * (docs/design/parties.md#turns).
 */

import { validatorBudget } from "../../../desired/drain/budgets.ts";
import { withIntentHash } from "../../../desired/intent-hash.ts";
import { validatorBudgetName } from "../../../desired/names.ts";
import { childOf } from "../../../observe/stores.ts";
import { closedBudget } from "../../../plan/consortium/turn-budget.ts";
import { takesTurns } from "../../../plan/consortium/turns.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";

/** A budget that the user has deleted stays deleted. */
export async function closeBudget(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: Work,
): Promise<void> {
  const { facts } = view;
  if (!takesTurns(facts) || facts.leftovers.length > 0) return;
  const name = validatorBudgetName(facts.network.name);
  if (childOf(options.reflectors.PodDisruptionBudget, facts.network, name) === undefined) return;
  const budget = validatorBudget(contextOf(options, view), closedBudget(facts, decision));
  await applyOne(options, object, withIntentHash(budget));
}
