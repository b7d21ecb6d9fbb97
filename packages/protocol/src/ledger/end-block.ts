// What a block does besides its transactions: it pays rewards and bonds, counts precommits and votes, and advances the
// time limits. The rules of the block decide which of these steps run (docs/reference/protocol.md#rule-versions).

import { compareBytes } from "../codec/bytes.ts";
import type { RuleState } from "../types/rules.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import type { MembersAfter } from "./block-members.ts";
import type { PaidOut } from "./block-state.ts";
import { horizonsAfter } from "./horizons.ts";
import { uncountedAfter } from "./late-precommits.ts";
import { withMemberVotes } from "./member-votes.ts";
import { type LedgerParams, paramsAfter } from "./params.ts";
import { mergeRewards, payoutsAt, type RewardedBlock, rewardsOf } from "./rewards.ts";
import { ruleStateAfterVotes } from "./rule-changes.ts";
import type { UtxoView } from "./utxo-view.ts";
import { validatorStateAfter } from "./validator-state.ts";

export interface BlockEnd {
  readonly validatorState: ValidatorState;
  readonly paid: PaidOut;
}

/** `view` and `after` are the outputs and the members after the block's transactions. */
export function endBlock(
  block: RewardedBlock,
  { view, after }: { readonly view: UtxoView; readonly after: MembersAfter },
  genesisParams: LedgerParams,
): BlockEnd {
  const { head, lastCommit, timestampMs } = block;
  const height = head.height + 1;
  const params = paramsAfter(head.validatorState, genesisParams);
  const { members, memberVotes: votes = [] } = after;
  const rewards = rewardsOf(block, members, params);
  let paid: PaidOut = { ...after, ...rewards, merged: [] };
  let rules: RuleState | undefined = head.validatorState.rules;
  if (rules !== undefined && rules.active.version >= 2) {
    let { rewardOutputs } = rules;
    if (rewards.payouts.length > 0) {
      const { released } = after;
      const { kept, ...merged } = mergeRewards(rewards.payouts, rewardOutputs, { view, members });
      paid = { ...paid, ...merged };
      const made = payoutsAt(height, [...released, ...merged.payouts]).slice(released.length);
      rewardOutputs = [...kept, ...made]
        .sort((a, b) => compareBytes(a.address, b.address))
        .map(({ outPoint }) => outPoint);
    }
    const uncounted = uncountedAfter(rules.uncounted, height, block);
    rules = { ...rules, ...horizonsAfter(rules, block, params), uncounted, rewardOutputs };
  }
  rules = withMemberVotes(rules, { state: head.validatorState, timestampMs, members, votes });
  const validatorState = validatorStateAfter(head.validatorState, {
    ...after,
    height,
    parentHash: head.blockHash,
    lastCommitRound: lastCommit?.round,
    signerCounts: rewards.signerCounts,
    rules: ruleStateAfterVotes(rules, { head, timestampMs, approved: after.approved }, params),
  });
  return { validatorState, paid };
}
