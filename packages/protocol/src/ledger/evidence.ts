// Verifies evidence, and selects what a block may carry (docs/reference/protocol.md#evidence,
// docs/design/ledger.md#evidence). It reads only committed state, so every node gets the same result for the same
// block.

import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { EVIDENCE_BYTES } from "../codec/evidence.ts";
import { statementSignBytes } from "../codec/sign-bytes.ts";
import { evidenceIdOf, latePrecommitIdOf } from "../crypto/ids.ts";
import { merkleRoot } from "../crypto/merkle.ts";
import type { Height, LatePrecommit, Validator } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import type { Evidence } from "../types/evidence.ts";
import { MAX_BLOCK_EVIDENCE } from "../types/limits.ts";
import { isMemberAt, keyAt, keysOf } from "../types/member-sets.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import { oldestEvidenceHeight } from "./horizons.ts";
import type { LedgerParams } from "./params.ts";
import type { TxRules } from "./validate-transaction.ts";

export type EvidenceFault =
  /** Invalid at any height. A peer that sends it violates the protocol. */
  | "EVIDENCE_FALSE"
  /** Not allowed in a block of this height, but possibly in an earlier or later one. */
  | "EVIDENCE_UNFIT";

/** The height of the block that is to carry the evidence, and the state after its parent. */
export interface EvidenceContext {
  readonly height: Height;
  readonly state: ValidatorState;
  readonly rules: TxRules;
}

/** The maximum evidence count of a block: a tenth of its bytes in any round, and at most MAX_BLOCK_EVIDENCE. */
export const maxEvidenceOf = ({ maxBlockBytes }: Pick<LedgerParams, "maxBlockBytes">): number =>
  Math.min(MAX_BLOCK_EVIDENCE, Math.floor(Math.floor(maxBlockBytes / 10) / EVIDENCE_BYTES));

const EMPTY_ROOT = merkleRoot([]);

/** What header.evidenceRoot holds: the RFC 6962 root over the ids of the evidence, then of the late precommits. */
export const evidenceRootOf = (
  evidence: readonly Evidence[],
  latePrecommits: readonly LatePrecommit[] = [],
): Uint8Array =>
  evidence.length + latePrecommits.length === 0
    ? EMPTY_ROOT
    : merkleRoot([...evidence.map(evidenceIdOf), ...latePrecommits.map(latePrecommitIdOf)]);

/**
 * Returns the validator that the evidence convicts in block `height`. The evidence's height must be committed and not
 * too old. Its key must have been in the set at that height, and not be convicted yet. A validator that has since left
 * is convicted too, as its bond is still held. Signatures cost the most and are verified last.
 */
export function verifyEvidence(
  evidence: Evidence,
  { height, state, rules }: EvidenceContext,
): Result<Validator, EvidenceFault> {
  const { params, verify } = rules;
  if (!excludeEachOther(evidence)) return fail("EVIDENCE_FALSE", "its two statements are the same");
  if (evidence.height < 1) return fail("EVIDENCE_FALSE", "nobody votes before height 1");
  if (evidence.height >= height) {
    return fail("EVIDENCE_UNFIT", `height ${evidence.height} is not committed before ${height}`);
  }
  if (evidence.height < oldestEvidenceHeight(state, height, params)) {
    return fail("EVIDENCE_UNFIT", `height ${evidence.height} is too long ago`);
  }
  const culprit = state.members.find(
    (member) =>
      isMemberAt(member, evidence.height) &&
      equalBytes(keyAt(member, evidence.height), evidence.publicKey),
  );
  if (culprit === undefined)
    return fail("EVIDENCE_UNFIT", `its key had no vote at height ${evidence.height}`);
  if (culprit.convictedAt > 0) return fail("EVIDENCE_UNFIT", "its validator is convicted already");
  for (const statement of [evidence.first, evidence.second]) {
    const signBytes = statementSignBytes(params.genesisHash, evidence, statement);
    if (!verify(statement.signature, signBytes, evidence.publicKey)) {
      return fail("EVIDENCE_FALSE", "a signature is not its validator's");
    }
  }
  return ok(culprit.validator);
}

/** Different blocks, or one block proposed with two valid rounds. Two signatures of one value prove nothing. */
const excludeEachOther = ({ kind, first, second }: Evidence): boolean =>
  !equalBytes(first.blockHash, second.blockHash) ||
  (kind === "doubleProposal" && first.validRound !== second.validRound);

/** Whether the evidence would remove a validator from the next set. It may name a former key. */
const takesVote =
  ({ state: { members, nextValidators }, height }: EvidenceContext) =>
  (piece: Evidence): boolean => {
    const culprit = members.find((one) =>
      keysOf(one).some((key) => equalBytes(key, piece.publicKey)),
    );
    if (culprit === undefined) return false;
    const key = keyAt(culprit, height + 1);
    return nextValidators.some(({ publicKey }) => equalBytes(publicKey, key));
  };

/** The validators that a block's evidence convicts, or why the block may not carry it. */
export function convict(
  evidence: readonly Evidence[],
  context: EvidenceContext,
): Result<readonly Validator[], "BLOCK_EVIDENCE"> {
  const most = maxEvidenceOf(context.rules.params);
  if (evidence.length > most) {
    return fail("BLOCK_EVIDENCE", `${evidence.length} pieces of evidence, at most ${most}`);
  }
  const { nextValidators } = context.state;
  if (evidence.length > 0 && evidence.filter(takesVote(context)).length >= nextValidators.length) {
    return fail("BLOCK_EVIDENCE", "its evidence would leave no validator");
  }
  const culprits: Validator[] = [];
  for (const [i, piece] of evidence.entries()) {
    const before = evidence[i - 1];
    if (before !== undefined && compareBytes(before.publicKey, piece.publicKey) >= 0) {
      return fail("BLOCK_EVIDENCE", "its evidence is not in the order of the culprits' keys");
    }
    const verdict = verifyEvidence(piece, context);
    if (!verdict.ok) return fail("BLOCK_EVIDENCE", `evidence ${i}: ${verdict.reason}`);
    // Once by its current key and once by its former key.
    if (culprits.includes(verdict.value))
      return fail("BLOCK_EVIDENCE", "its evidence convicts a validator twice");
    culprits.push(verdict.value);
  }
  return ok(culprits);
}

/** The candidates that the block may carry, in the required order. */
export function selectEvidence(
  candidates: readonly Evidence[],
  context: EvidenceContext,
): readonly Evidence[] {
  const selected: Evidence[] = [];
  const culprits = new Set<Validator>();
  const votes = takesVote(context);
  // At least one validator must remain. Evidence against the last one waits until others have joined.
  let mayGo = context.state.nextValidators.length - 1;
  const sorted = [...candidates].sort((a, b) => compareBytes(a.publicKey, b.publicKey));
  for (const piece of sorted) {
    if (selected.length >= maxEvidenceOf(context.rules.params)) break;
    const last = selected.at(-1);
    if (last !== undefined && equalBytes(last.publicKey, piece.publicKey)) continue;
    if (votes(piece) && mayGo === 0) continue;
    const verdict = verifyEvidence(piece, context);
    if (!verdict.ok || culprits.has(verdict.value)) continue;
    culprits.add(verdict.value);
    if (votes(piece)) mayGo--;
    selected.push(piece);
  }
  return selected;
}
