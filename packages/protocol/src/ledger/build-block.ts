// Builds a proposer's block from the candidates that fit and whose inputs are unspent, in their order. The candidates
// are already checked, so only what can have changed is checked again. Property tests confirm that applyBlock accepts the result.

import { ZERO_HASH } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { certificateHashOf, validatorsHashOf } from "../crypto/ids.ts";
import type {
  Block,
  BlockHeader,
  Certificate,
  LatePrecommit,
  Round,
  Transaction,
  UnixMs,
} from "../types/chain.ts";
import { invariant } from "../types/errors.ts";
import type { Evidence } from "../types/evidence.ts";
import type { ChainHead } from "../types/ledger.ts";
import { blockVersionOf, rulesVersionOf } from "../types/rules.ts";
import { type AppliedBlock, appliedBlock, effectsOf, txRootOf } from "./apply-block.ts";
import { BlockMembers } from "./block-members.ts";
import { BlockState } from "./block-state.ts";
import { convict, evidenceRootOf, selectEvidence } from "./evidence.ts";
import { applyChunk } from "./inheritance.ts";
import { countStateBlocks } from "./inherited-markers.ts";
import { selectLatePrecommits } from "./late-precommits.ts";
import { type LedgerParams, maxBlockBytesOf } from "./params.ts";
import { checkExpiry } from "./payment-terms.ts";
import type { UtxoView } from "./utxo-view.ts";
import {
  type CheckedTransaction,
  checkPaymentId,
  findSpent,
  identify,
  rulesAfter,
  type TxRules,
} from "./validate-transaction.ts";

export interface BlockDraft {
  /** The unspent outputs as of `head`. */
  readonly view: UtxoView;
  readonly head: ChainHead;
  /** The commit certificate of `head`; undefined at height 0 only. */
  readonly lastCommit: Certificate | undefined;
  readonly round: Round;
  /** 32 bytes: this node's validator key. */
  readonly proposer: Uint8Array;
  /** After the parent's. */
  readonly timestampMs: UnixMs;
  /** As the mempool selected them, parents first. They are valid under the parameters of this block. */
  readonly candidates: readonly CheckedTransaction[];
  /** Needed while the chain pays out an inherited state. The block then holds this chunk, and no candidate. */
  readonly stateChunk?: readonly Transaction[] | undefined;
  /** Candidates. Only those that the block may carry are included. */
  readonly evidence: readonly Evidence[];
  /** Candidates too. They need not be verified. */
  readonly latePrecommits?: readonly LatePrecommit[] | undefined;
}

export interface BuiltBlock {
  readonly block: Block;
  readonly applied: AppliedBlock;
  /**
   * Witness ids for the mempool to drop: candidates with a missing input, a used payment id, an expiry that this block
   * does not allow, or a request that it cannot apply. Candidates that merely did not fit are not listed.
   */
  readonly refused: readonly Uint8Array[];
}

export function buildBlock(draft: BlockDraft, genesisRules: TxRules): BuiltBlock {
  const { view, head, lastCommit, timestampMs } = draft;
  const rules = rulesAfter(head, genesisRules);
  const { validatorState } = head;
  invariant(timestampMs > head.timestampMs, "a block is later than its parent");
  invariant(
    (lastCommit === undefined) === (head.height === 0),
    "a block carries its parent's commit",
  );
  const height = head.height + 1;
  const context = { height, state: validatorState, rules };
  const evidence = selectEvidence(draft.evidence, context);
  const culprits = convict(evidence, context);
  invariant(culprits.ok, "the selected evidence may stand in the block");
  const state = new BlockState(view, height, rules.accumulate);
  const { params } = rules;
  const members = new BlockMembers({ head, view, params, culprits: culprits.value });
  const { included, refused } =
    height > countStateBlocks(params.inherited)
      ? include(draft, { state, members }, params)
      : includeChunk(draft, state, params);
  const latePrecommits = selectLatePrecommits(head, draft.latePrecommits ?? [], rules);
  const effects = effectsOf({ ...draft, latePrecommits }, { state, members }, params);
  const header: BlockHeader = {
    version: blockVersionOf(rulesVersionOf(validatorState)),
    height,
    round: draft.round,
    parentHash: head.blockHash,
    lastCommitHash: lastCommit === undefined ? ZERO_HASH : certificateHashOf(lastCommit),
    validatorsHash: validatorsHashOf(validatorState.validators),
    nextValidatorsHash: validatorsHashOf(validatorState.nextValidators),
    txRoot: txRootOf(included, rules),
    evidenceRoot: evidenceRootOf(evidence, latePrecommits),
    stateRoot: effects.stateRoot,
    proposer: draft.proposer,
    timestampMs,
  };
  const transactions = included.map(({ tx }) => tx);
  const block = {
    header,
    lastCommit,
    evidence,
    transactions,
    ...(latePrecommits.length > 0 && { latePrecommits }),
  };
  return { block, applied: appliedBlock(header, included, effects), refused };
}

function includeChunk(
  { head, stateChunk, timestampMs }: BlockDraft,
  state: BlockState,
  params: LedgerParams,
) {
  const included = stateChunk?.map(identify);
  const block = { state, height: head.height + 1, timeMs: timestampMs };
  invariant(
    included !== undefined && applyChunk(included, block, params).ok,
    "a leader has its chunk",
  );
  return { included, refused: [] };
}

/** Applies to `state` every candidate whose inputs are unspent and that fits the round's limits. */
function include(
  { candidates, round, timestampMs }: BlockDraft,
  { state, members }: { readonly state: BlockState; readonly members: BlockMembers },
  params: LedgerParams,
) {
  const included: CheckedTransaction[] = [];
  const refused: Uint8Array[] = [];
  const leftOut = new Set<string>();
  let freeBytes = maxBlockBytesOf(params, round);
  for (const candidate of candidates) {
    if (included.length === params.maxBlockTxs) break;
    const { tx, txidHex, sizeBytes, request } = candidate;
    // The child of a transaction that did not fit is not invalid. It waits with its parent.
    const waits =
      leftOut.size > 0 && tx.body.inputs.some((input) => leftOut.has(toHex(input.txid)));
    if (waits || sizeBytes > freeBytes) {
      leftOut.add(txidHex);
      continue;
    }
    const spent = findSpent(tx, state);
    const { terms } = tx.body;
    const isPayable =
      terms === undefined ||
      (checkExpiry(terms, timestampMs).ok && checkPaymentId(candidate, state).ok);
    if (!spent.ok || !isPayable || (request !== undefined && !members.take(request).ok)) {
      refused.push(candidate.witnessId);
      continue;
    }
    state.apply(candidate, spent.value);
    included.push(candidate);
    freeBytes -= sizeBytes;
  }
  return { included, refused };
}
