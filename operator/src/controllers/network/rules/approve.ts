/** Sends the approval of spec.rules that the plan has chosen. The treasury pays. */

import { changeView } from "@timecoin/sdk/validators/rules";
import { changeOfSpec } from "../../../desired/rules/rule-change.ts";
import { signingKeysOf } from "../../../observe/keys/signing-keys.ts";
import { differencesOf, differenceText } from "../../../plan/rules/parameters.ts";
import { wantedRules } from "../../../plan/rules/vote.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { sendApproval } from "../../shared/member-requests.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { openTreasury } from "../../shared/treasury.ts";
import type { Work } from "../apply.ts";
import { isStillWanted } from "../membership/scale.ts";
import { withTreasuryAdvice } from "../membership/treasury-advice.ts";

/** @throws ScaleRefusal if the treasury or the chain refuses. */
export async function approveRules(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: Work,
): Promise<void> {
  const { network, members } = view.facts;
  const rules = wantedRules(view.facts);
  const member = members.find((each) => each.member.name === decision.approveRules)?.member;
  if (rules === undefined || member === undefined) return;
  const client = options.collector.clientOf(view.key);
  if (client === undefined || !(await isStillWanted(options, view))) return;
  using keys = await signingKeysOf(options, view.facts, member);
  if (keys === undefined) return;
  const treasury = await openTreasury(options, contextOf(options, view));
  try {
    const change = changeOfSpec(rules);
    const txid = await sendApproval(client, { key: keys.validator, change, treasury });
    if (txid === undefined) return;
    const active = network.status.rules;
    const changes = active === undefined ? [] : differencesOf(active, rules).map(differenceText);
    options.events.record({
      regarding: object,
      type: "Normal",
      reason: "RulesApproved",
      action: "Vote",
      note: [
        `${member.name} approves proposal ${changeView(change).id}: transaction ${txid}`,
        ...changes,
      ].join("; "),
    });
  } catch (error) {
    throw withTreasuryAdvice(view.facts, treasury, error);
  } finally {
    treasury.key.seed.fill(0);
  }
}
