// The exact bytes that each signature covers: a 16-byte domain that names the purpose, the genesis hash, then SSZ. A
// signature for one purpose or chain is invalid for any other (docs/reference/protocol.md#signed-bytes). Golden vectors
// pin these bytes.

import { type OutPoint, PRECOMMIT, PREVOTE } from "../types/chain.ts";
import type { HeightReport, Proposal, Vote } from "../types/consensus.ts";
import type { Evidence, SignedStatement } from "../types/evidence.ts";
import type { MemberVoteRequest, RegisterRequest, RotateRequest } from "../types/member-request.ts";
import type { RuleChange } from "../types/rules.ts";
import { BONDS_OF_TIER } from "../types/tiers.ts";
import { concatBytes } from "./bytes.ts";
import { DOMAINS } from "./domains.ts";
import { encodeMemberChange } from "./member-votes.ts";
import { encodeRuleChange } from "./rules.ts";
import { HeightReportBodySchema, ProposalBodySchema, VoteBodySchema } from "./schemas.ts";
import { OutPointSchema } from "./transaction-schemas.ts";

/** Bytes that a validator signs for a vote: domain ‖ genesis hash ‖ SSZ{type, height, round, hash}. */
export function voteSignBytes(
  genesisHash: Uint8Array,
  { type, height, round, blockHash }: Pick<Vote, "type" | "height" | "round" | "blockHash">,
): Uint8Array {
  const body = VoteBodySchema.serialize({ type, height, round, blockHash });
  return concatBytes(DOMAINS.vote, genesisHash, body);
}

/** Bytes that a proposer signs: domain ‖ genesis hash ‖ SSZ{height, round, validRound + 1, hash}. */
export function proposalSignBytes(
  genesisHash: Uint8Array,
  proposal: Pick<Proposal, "height" | "round" | "validRound" | "blockHash">,
): Uint8Array {
  const { height, round, validRound, blockHash } = proposal;
  const validRoundPlusOne = validRound + 1;
  const body = ProposalBodySchema.serialize({ height, round, validRoundPlusOne, blockHash });
  return concatBytes(DOMAINS.proposal, genesisHash, body);
}

/** Bytes that one statement of evidence signs: those of its vote or proposal. */
export function statementSignBytes(
  genesisHash: Uint8Array,
  { kind, height, round }: Pick<Evidence, "kind" | "height" | "round">,
  { validRound, blockHash }: Pick<SignedStatement, "validRound" | "blockHash">,
): Uint8Array {
  if (kind === "doubleProposal") {
    return proposalSignBytes(genesisHash, { height, round, validRound, blockHash });
  }
  const type = kind === "doublePrevote" ? PREVOTE : PRECOMMIT;
  return voteSignBytes(genesisHash, { type, height, round, blockHash });
}

/** Bytes that a node key signs for a height report: domain ‖ genesis hash ‖ SSZ{height, time, nonce, nonces}. */
export function heightReportSignBytes(
  genesisHash: Uint8Array,
  report: Omit<HeightReport, "nodeKey" | "signature">,
): Uint8Array {
  const body = HeightReportBodySchema.serialize(report);
  return concatBytes(DOMAINS.heightReport, genesisHash, body);
}

/** Bytes that the owner of an input signs: domain ‖ genesis hash ‖ txid. `concat` chooses the memory that holds them. */
export function txSignBytes(
  genesisHash: Uint8Array,
  txid: Uint8Array,
  concat: typeof concatBytes = concatBytes,
): Uint8Array {
  return concat(DOMAINS.txSignature, genesisHash, txid);
}

/**
 * Bytes that both keys of a new validator sign: domain ‖ genesis hash ‖ the transaction's first input ‖ vote key ‖ node
 * key ‖ owner. Above Bronze one byte follows: the number of bonds. An input is spent only once, so the proofs cannot be
 * replayed.
 */
export const registerSignBytes = (
  genesisHash: Uint8Array,
  firstInput: OutPoint,
  {
    publicKey,
    nodeKey,
    owner,
    tier,
  }: Pick<RegisterRequest, "publicKey" | "nodeKey" | "owner" | "tier">,
): Uint8Array =>
  concatBytes(
    DOMAINS.register,
    genesisHash,
    OutPointSchema.serialize(firstInput),
    publicKey,
    nodeKey,
    owner,
    Uint8Array.from(tier === "Bronze" ? [] : [BONDS_OF_TIER[tier]]),
  );

/** Bytes that the holder of the admission key signs for a new validator: domain ‖ genesis hash ‖ vote key ‖ node key. */
export const admissionSignBytes = (
  genesisHash: Uint8Array,
  { publicKey, nodeKey }: Pick<RegisterRequest, "publicKey" | "nodeKey">,
): Uint8Array => concatBytes(DOMAINS.admission, genesisHash, publicKey, nodeKey);

/**
 * Bytes that a registered validator signs once its node knows the chain: domain ‖ genesis hash ‖ the transaction's
 * first input ‖ block hash.
 */
export const readySignBytes = (
  genesisHash: Uint8Array,
  firstInput: OutPoint,
  blockHash: Uint8Array,
): Uint8Array =>
  concatBytes(DOMAINS.ready, genesisHash, OutPointSchema.serialize(firstInput), blockHash);

/** Bytes that a validator signs to leave: domain ‖ genesis hash ‖ the transaction's first input. */
export const exitSignBytes = (genesisHash: Uint8Array, firstInput: OutPoint): Uint8Array =>
  concatBytes(DOMAINS.exit, genesisHash, OutPointSchema.serialize(firstInput));

/** Bytes that both keys sign for a key rotation: domain ‖ genesis hash ‖ first input ‖ old ‖ new. */
export const rotateSignBytes = (
  genesisHash: Uint8Array,
  firstInput: OutPoint,
  { publicKey, newKey }: Pick<RotateRequest, "publicKey" | "newKey">,
): Uint8Array =>
  concatBytes(DOMAINS.rotate, genesisHash, OutPointSchema.serialize(firstInput), publicKey, newKey);

/** Bytes that a validator signs to approve a change of the rules: domain ‖ genesis hash ‖ first input ‖ SSZ{change}. */
export const approveSignBytes = (
  genesisHash: Uint8Array,
  firstInput: OutPoint,
  change: RuleChange,
): Uint8Array =>
  concatBytes(
    DOMAINS.approve,
    genesisHash,
    OutPointSchema.serialize(firstInput),
    encodeRuleChange(change),
  );

/**
 * Bytes that a validator signs to vote on a member: domain ‖ genesis hash ‖ first input ‖ SSZ{change} ‖ one byte, which
 * is 1 to approve and 0 to revoke.
 */
export const memberVoteSignBytes = (
  genesisHash: Uint8Array,
  firstInput: OutPoint,
  { change, approves }: Pick<MemberVoteRequest, "change" | "approves">,
): Uint8Array =>
  concatBytes(
    DOMAINS.memberVote,
    genesisHash,
    OutPointSchema.serialize(firstInput),
    encodeMemberChange(change),
    Uint8Array.of(approves ? 1 : 0),
  );

/** Bytes that the owner of a bond signs to withdraw its validator: domain ‖ genesis hash ‖ first input ‖ node key. */
export const withdrawSignBytes = (
  genesisHash: Uint8Array,
  firstInput: OutPoint,
  nodeKey: Uint8Array,
): Uint8Array =>
  concatBytes(DOMAINS.withdraw, genesisHash, OutPointSchema.serialize(firstInput), nodeKey);
