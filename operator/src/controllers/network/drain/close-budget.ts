/**
 * A party's open budget would outlast its turn while the operator is idle, so it is closed even then
 * (docs/design/parties.md#turns).
 */

import { validatorBudget } from "../../../desired/drain/budgets.ts";
import { withIntentHash } from "../../../desired/intent-hash.ts";
import { validatorBudgetName } from "../../../desired/names.ts";
import { childOf } from "../../../observe/stores.ts";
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
  if (decision.closeBudget === undefined) return;
  const name = validatorBudgetName(facts.network.name);
  if (childOf(options.reflectors.PodDisruptionBudget, facts.network, name) === undefined) return;
  const budget = validatorBudget(contextOf(options, view), decision.closeBudget);
  await applyOne(options, object, withIntentHash(budget));
}
