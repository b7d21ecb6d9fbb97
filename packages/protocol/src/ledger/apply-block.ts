// Validates one block on top of the committed state and computes its changes. The same head, view and block give the
// same result and state root on every node. Proposals, decided blocks and synced blocks all go through it.

import { equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { blockHashOf } from "../crypto/ids.ts";
import { merkleRoot } from "../crypto/merkle.ts";
import type { Block, BlockHeader, HashHex, Satoshi, UnixMs, Validator } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import type { BlockCommit, ChainHead } from "../types/ledger.ts";
import { BlockMembers } from "./block-members.ts";
import { type BlockEffects, BlockState } from "./block-state.ts";
import { type BlockErrorCode, checkHeader } from "./check-header.ts";
import { endBlock } from "./end-block.ts";
import { convict, evidenceRootOf } from "./evidence.ts";
import { applyChunk, isChunkOf } from "./inheritance.ts";
import { countStateBlocks } from "./inherited-markers.ts";
import { refuseLatePrecommits } from "./late-precommits.ts";
import { type LedgerParams, maxBlockBytesOf } from "./params.ts";
import { checkExpiry } from "./payment-terms.ts";
import type { RewardedBlock } from "./rewards.ts";
import type { UtxoView } from "./utxo-view.ts";
import {
  checkSpend,
  type IdentifiedTx,
  identify,
  type PricedTx,
  rulesAfter,
  type TxRules,
  verifyWitnesses,
} from "./validate-transaction.ts";

/** A commit without its certificate, plus witness ids and fees. */
export interface AppliedBlock extends Omit<BlockCommit, "certified"> {
  /** Of each transaction, in block order. */
  readonly witnessIds: readonly Uint8Array[];
  /** The same in hex. */
  readonly ids: readonly HashHex[];
  readonly fees: Satoshi;
}

export interface BlockOnHead {
  /** The unspent outputs as of `head`. */
  readonly view: UtxoView;
  readonly head: ChainHead;
  readonly block: Block;
}

/** Validates `block` as the successor of `head`, and returns its changes. */
export function applyBlock(
  onHead: BlockOnHead,
  genesisRules: TxRules,
): Result<AppliedBlock, BlockErrorCode> {
  const applied = executeBlock(onHead, genesisRules);
  if (!applied.ok) return applied;
  const [stated, computed] = [onHead.block.header.stateRoot, applied.value.head.stateRoot];
  return equalBytes(stated, computed)
    ? applied
    : fail("BLOCK_STATE_ROOT", `state root ${toHex(stated)}, computed ${toHex(computed)}`);
}

/** All of applyBlock but the comparison of the state root. Only for a block that is known to be final. */
export function executeBlock(
  { view, head, block }: BlockOnHead,
  genesisRules: TxRules,
): Result<AppliedBlock, BlockErrorCode> {
  const rules = rulesAfter(head, genesisRules);
  const { header, lastCommit, latePrecommits } = block;
  const headerCheck = checkHeader(block, head);
  if (!headerCheck.ok) return headerCheck;
  const isChunk = head.height < countStateBlocks(rules.params.inherited);
  const identified = (isChunk ? identifyChunk : identifyPayments)(block, rules.params);
  if (!identified.ok) return identified;
  if (!equalBytes(header.txRoot, txRootOf(identified.value, rules))) {
    return fail("BLOCK_TX_ROOT", "its transactions are not those of its root");
  }
  const culprits = checkEvidence(block, head, rules);
  if (!culprits.ok) return culprits;
  const state = new BlockState(view, header.height, rules.accumulate);
  const { params } = rules;
  const members = new BlockMembers({ head, view, params, culprits: culprits.value });
  const timeMs = header.timestampMs;
  const applied = isChunk
    ? applyChunk(identified.value, { state, height: header.height, timeMs }, params)
    : applyTransactions(identified.value, { state, members, timeMs }, rules);
  if (!applied.ok) return applied;
  const { timestampMs, proposer } = header;
  const onHead = { head, lastCommit, latePrecommits, timestampMs, proposer };
  const effects = effectsOf(onHead, { state, members }, params);
  return ok(appliedBlock(header, identified.value, effects));
}

type Identified = Result<readonly IdentifiedTx[], BlockErrorCode>;

function identifyPayments({ header, transactions }: Block, params: LedgerParams): Identified {
  const maxTxs = params.maxBlockTxs;
  if (transactions.length > maxTxs) {
    return fail("BLOCK_TOO_LARGE", `${transactions.length} transactions, at most ${maxTxs}`);
  }
  const identified = transactions.map(identify);
  const sizeBytes = identified.reduce((sum, tx) => sum + tx.sizeBytes, 0);
  const maxBytes = maxBlockBytesOf(params, header.round);
  return sizeBytes > maxBytes
    ? fail("BLOCK_TOO_LARGE", `${sizeBytes} bytes, at most ${maxBytes} in round ${header.round}`)
    : ok(identified);
}

/** The genesis has fixed these transactions, so no limit on their size applies. */
const identifyChunk = ({ header, transactions }: Block, { inherited }: LedgerParams): Identified =>
  inherited !== undefined && isChunkOf(inherited, header.height, transactions)
    ? ok(transactions.map(identify))
    : fail("BLOCK_TX_ROOT", "it does not hold the chunk of the state that the genesis names");

function checkEvidence(
  { header, evidence, latePrecommits = [] }: Block,
  head: ChainHead,
  rules: TxRules,
): Result<readonly Validator[], BlockErrorCode> {
  if (!equalBytes(header.evidenceRoot, evidenceRootOf(evidence, latePrecommits)))
    return fail("BLOCK_EVIDENCE", "its evidence is not that of its root");
  const refusal = refuseLatePrecommits(head, latePrecommits, rules);
  return refusal === undefined
    ? convict(evidence, { height: header.height, state: head.validatorState, rules })
    : fail("BLOCK_LAST_COMMIT", refusal);
}

/** The block's effects, once its transactions are applied. */
export function effectsOf(
  block: RewardedBlock,
  { state, members }: { readonly state: BlockState; readonly members: BlockMembers },
  params: LedgerParams,
): BlockEffects {
  const { validatorState, paid } = endBlock(block, { view: state, after: members.after() }, params);
  state.markers.finish(block.timestampMs);
  return state.effects(block.head, validatorState, paid);
}

interface OpenBlock {
  readonly state: BlockState;
  readonly members: BlockMembers;
  readonly timeMs: UnixMs;
}

/**
 * Checks all spends before the first signature, so a block with a cheap defect costs this thread no curve arithmetic.
 * Other threads may verify meanwhile.
 */
function applyTransactions(
  identified: readonly IdentifiedTx[],
  { state, members, timeMs }: OpenBlock,
  rules: TxRules,
): Result<undefined, BlockErrorCode> {
  rules.verifyAhead?.(identified.filter(({ id }) => rules.isVerified?.(id) !== true));
  const unverified: PricedTx[] = [];
  for (const [i, tx] of identified.entries()) {
    const priced = checkSpend(tx, state, rules.params);
    if (!priced.ok) return transactionFault(i, priced);
    const { terms } = tx.tx.body;
    const timely = terms && checkExpiry(terms, timeMs);
    if (timely?.ok === false) return transactionFault(i, timely);
    const { request } = priced.value;
    const taken = request === undefined ? ok(undefined) : members.take(request);
    if (!taken.ok) return transactionFault(i, taken);
    state.apply(priced.value, priced.value.spent);
    unverified.push(priced.value);
  }
  for (const [i, tx] of unverified.entries()) {
    const verified = verifyWitnesses(tx, rules);
    if (!verified.ok) return transactionFault(i, verified);
  }
  return ok(undefined);
}

const transactionFault = (index: number, { code, reason }: { code: string; reason: string }) =>
  fail("BLOCK_TRANSACTION", `transaction ${index}: ${code}: ${reason}`);

/** What header.txRoot holds: the RFC 6962 root over the witness ids in block order. */
export const txRootOf = (
  transactions: readonly IdentifiedTx[],
  { txRoot = merkleRoot }: Pick<TxRules, "txRoot"> = {},
): Uint8Array => txRoot(transactions.map(({ witnessId }) => witnessId));

export function appliedBlock(
  header: BlockHeader,
  transactions: readonly IdentifiedTx[],
  effects: BlockEffects,
): AppliedBlock {
  const { created, spent, fees, ...state } = effects;
  const blockHash = blockHashOf(header);
  const { height, timestampMs } = header;
  return {
    blockHash,
    created,
    spent,
    fees,
    txids: transactions.map(({ txid }) => txid),
    witnessIds: transactions.map(({ witnessId }) => witnessId),
    ids: transactions.map(({ id }) => id),
    head: { height, blockHash, timestampMs, ...state },
  };
}
