/**
 * An old manifest brings back old rules. The next vote undoes most of them, but not what a stolen admission key does
 * meanwhile, nor the removal of a silent validator. So a Mainnet returns to such rules only with a new
 * activationHeight, which no old manifest has.
 */

import { type ChangeView, NO_ADMISSION_KEY } from "@timecoin/sdk/validators/rules";
import { MAX_RULES_HISTORY, type RulesStatus } from "../../api/rules-spec.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import type { Facts } from "../facts.ts";
import { awaitsRemoval } from "../membership/keyless-removal.ts";

/** Adds the rules that were reached before this reconcile, and those that are reached now. */
export function rulesHistory(
  { network: { spec, status } }: Facts,
  genesis: GenesisFacts,
  reached: string | undefined,
): Pick<RulesStatus, "history"> {
  if (spec.chain.profile !== "Mainnet") return {};
  const before = status.chain?.genesisHash === genesis.hash ? status.rules : undefined;
  const ids = [...(before?.history ?? []), before?.reached, reached];
  const history = [...new Set(ids.filter((id) => id !== undefined))].slice(-MAX_RULES_HISTORY);
  return history.length === 0 ? {} : { history };
}

/** Why the operator does not vote for `wish` a second time; undefined if it may. */
export function whyNotAgain(
  facts: Facts,
  current: Pick<ChangeView, "parameters" | "admissionKey">,
  wish: ChangeView,
): string | undefined {
  if (facts.network.status.rules?.history?.includes(wish.id) !== true) return undefined;
  const { admissionKey = NO_ADMISSION_KEY } = current;
  const refusal = (effect: string): string =>
    `spec.rules are earlier rules of this Mainnet, and would ${effect}. Apply the current manifest. To return to these rules, set a new spec.rules.activationHeight`;
  if ((wish.admissionKey ?? admissionKey) !== admissionKey)
    return refusal("change who admits validators");
  // The remedy for a lost key lowers the limit, and may be needed twice.
  const isStricter = silenceLimit(wish) < silenceLimit(current) && !awaitsRemoval(facts);
  return isStricter ? refusal("remove silent validators sooner") : undefined;
}

const silenceLimit = ({ parameters }: Pick<ChangeView, "parameters">): number =>
  Number(parameters.maxSilentBlocks ?? 0) || Number.POSITIVE_INFINITY;
