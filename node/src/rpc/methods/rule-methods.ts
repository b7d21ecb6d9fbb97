// The RPC method about the chain's rules and the vote on them. A vote is a transaction (`time-cli governance`).

import { toHex } from "@timecoin/protocol/codec/hex";
import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { BlockMembers } from "@timecoin/protocol/ledger/block-members";
import { memberProposalsOf } from "@timecoin/protocol/ledger/member-votes";
import { admitsByVote } from "@timecoin/protocol/ledger/params";
import { proposalsOf } from "@timecoin/protocol/ledger/rule-changes";
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import {
  type Approval,
  NEWEST_RULES,
  PARAMETER_NAMES,
  rulesVersionOf,
} from "@timecoin/protocol/types/rules";
import {
  changeView,
  type MemberProposalView,
  memberChangeView,
  type Rules,
  RulesSchema,
} from "@timecoin/sdk/validators/rules";
import { defineMethod, noParams } from "../method.ts";
import { currentParams, type NodeApi } from "../node-api.ts";
import { adviseVote } from "../rules-advice.ts";

const approvalView = ({ publicKey, expiresAtMs }: Omit<Approval, "change">) => ({
  publicKey: toHex(publicKey),
  expiresAtMs,
});

function memberProposalViews(api: NodeApi): MemberProposalView[] {
  const head = api.head();
  const nextBlock = new BlockMembers({
    head,
    view: api.store,
    params: currentParams(api),
    culprits: [],
  });
  return memberProposalsOf(head.validatorState).map(({ change, power, approvals }) => {
    const view = memberChangeView(change);
    const delayedBy =
      change.kind === "remove" ? nextBlock.delayedRemovals.get(view.nodeKey) : undefined;
    return {
      ...view,
      power,
      approvals: approvals.map(approvalView),
      ...(delayedBy !== undefined && { delayedBy }),
    };
  });
}

const getRules = defineMethod({
  name: "getrules",
  summary:
    "The active rules, a scheduled change, and the proposals on rules and members with their approvals.",
  params: noParams,
  result: RulesSchema,
  handle(api) {
    const { height, validatorState } = api.head();
    const { rules, nextValidators } = validatorState;
    const params = currentParams(api);
    const values = PARAMETER_NAMES.map((name) => [name, String(params[name])]);
    return {
      height,
      active: {
        version: rulesVersionOf(validatorState),
        since: rules?.active.since ?? 0,
        parameters: Object.fromEntries(values) as Rules["active"]["parameters"],
        ...(params.admissionKey && { admissionKey: toHex(params.admissionKey) }),
        ...(admitsByVote(params) && { admitsByVote: true }),
      },
      ...(rules?.scheduled && { scheduled: changeView(rules.scheduled) }),
      proposals: proposalsOf(rules?.approvals ?? [], nextValidators).map((proposal) => ({
        ...changeView(proposal.change),
        power: proposal.power,
        approvals: proposal.approvals.map(approvalView),
      })),
      ...(rulesVersionOf(validatorState) >= MEMBER_VOTES_RULES && {
        memberProposals: memberProposalViews(api),
      }),
      quorum: quorumPower(totalPowerOf(nextValidators)),
      newestVersion: NEWEST_RULES,
      ...adviseVote(validatorState),
      missingSupport: 0,
      missingValidators: [],
    };
  },
});

export const RULE_METHODS = [getRules];
