// Blocks of a Byzantine leader that break one rule of the chain's version, or follow the rules on the other side of an
// activation. The production ledger builds them from false premises, so their roots match and no other rule rejects
// them. A few are valid by chance.

import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { type BlockDraft, buildBlock } from "@timecoin/protocol/ledger/build-block";
import type { TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import { checkedOf } from "@timecoin/protocol/test/ledger-fixtures";
import { type Block, PRECOMMIT } from "@timecoin/protocol/types/chain";
import { firstRuleState } from "@timecoin/protocol/types/rules";
import { BORDERLINE_SPENDS, payment, WALLETS } from "../world/chain.ts";
import type { CulpritAdapter } from "./culprit.ts";

/** The clients' payments seldom use it. */
const WALLET = WALLETS - 2;

type Premises = (culprit: CulpritAdapter, draft: BlockDraft, rules: TxRules) => Partial<BlockDraft>;

/** One uncounted precommit, signed by the culprit for the chain's block or for another. */
const forgedPrecommit: Premises = (culprit, { head }) => {
  const { rules, recentBlocks } = head.validatorState;
  const open = (rules?.uncounted ?? []).flatMap(({ height, missing }) =>
    missing.flatMap((isMissing, validatorIndex) => (isMissing ? [{ height, validatorIndex }] : [])),
  );
  if (open.length === 0) return {};
  const slot = { ...culprit.rng.pick(open), round: 0 };
  const real = recentBlocks[head.height - 1 - slot.height] ?? head.blockHash;
  const blockHash = culprit.rng.pick([real, head.blockHash]);
  const vote = { ...slot, type: PRECOMMIT, blockHash } as const;
  const signature = culprit.sign(voteSignBytes(culprit.world.chain.genesisHash, vote));
  return { latePrecommits: [{ ...slot, signature }] };
};

/** A payment that only some rules allow. */
const borderlinePayment: Premises = ({ rng, world }, { view }, rules) => {
  const tx = payment(world.chain, { ...rng.pick(BORDERLINE_SPENDS), from: WALLET, to: WALLET });
  const params = { ...rules.params, rulesVersion: 2, minFee: 0n, dust: 0n };
  return { candidates: checkedOf([tx], view, { ...rules, params }) };
};

/** The scheduled rules too early, or else a neighbouring version. */
const otherRules: Premises = (_culprit, { head }) => {
  const { rules = firstRuleState(1) } = head.validatorState;
  const { scheduled, active } = rules;
  const other = scheduled ?? { ...active, version: active.version === 1 ? 2 : active.version - 1 };
  const changed = { ...rules, active: { ...other, since: active.since } };
  return { head: { ...head, validatorState: { ...head.validatorState, rules: changed } } };
};

/** The culprit's block, built again. It is unchanged if the culprit's node has left its height. */
export function underWrongRules(culprit: CulpritAdapter, block: Block): Block {
  const { chain, store } = culprit.world;
  const [view, head] = [store(), store().head()];
  const { height, round, proposer, timestampMs } = block.header;
  if (head?.height !== height - 1) return block;
  const rules = { params: ledgerParamsOf(chain.genesis, chain.genesisHash), verify: () => true };
  const { lastCommit } = block;
  const context = { view, head, lastCommit, round, proposer, timestampMs };
  const draft = { ...context, candidates: [], evidence: [] };
  const premises = culprit.rng.pick([forgedPrecommit, borderlinePayment, otherRules]);
  return buildBlock({ ...draft, ...premises(culprit, draft, rules) }, rules).block;
}
