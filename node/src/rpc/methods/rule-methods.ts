// The RPC method about the chain's rules and the vote on them. A vote is a transaction (`time-cli governance`).

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { proposalsOf } from "@timecoin/protocol/ledger/rule-changes";
import { NEWEST_RULES, PARAMETER_NAMES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import { changeView, type Rules, RulesSchema } from "@timecoin/sdk/rules";
import { defineMethod, noParams } from "../method.ts";
import { currentParams } from "../node-api.ts";

const getRules = defineMethod({
  name: "getrules",
  summary: "The active rules, a scheduled change, and the proposals with their approvals.",
  params: noParams,
  result: RulesSchema,
  handle(api) {
    const { height, validatorState } = api.head();
    const { rules, nextValidators } = validatorState;
    const params = currentParams(api);
    const missing = api.missingRuleSupport();
    const values = PARAMETER_NAMES.map((name) => [name, String(params[name])]);
    return {
      height,
      active: {
        version: rulesVersionOf(validatorState),
        since: rules?.active.since ?? 0,
        parameters: Object.fromEntries(values) as Rules["active"]["parameters"],
        ...(params.admissionKey && { admissionKey: toHex(params.admissionKey) }),
      },
      ...(rules?.scheduled && { scheduled: changeView(rules.scheduled) }),
      proposals: proposalsOf(rules?.approvals ?? [], nextValidators).map((proposal) => ({
        ...changeView(proposal.change),
        power: proposal.power,
        approvals: proposal.approvals.map(({ publicKey, expiresAtMs }) => ({
          publicKey: toHex(publicKey),
          expiresAtMs,
        })),
      })),
      quorum: quorumPower(totalPowerOf(nextValidators)),
      newestVersion: NEWEST_RULES,
      missingSupport: missing.length,
      missingValidators: missing.map(({ publicKey, nodeKey }) => ({
        publicKey: toHex(publicKey),
        connected: api.peers().some(({ peer }) => equalBytes(peer.nodeKey, nodeKey)),
      })),
    };
  },
});

export const RULE_METHODS = [getRules];
