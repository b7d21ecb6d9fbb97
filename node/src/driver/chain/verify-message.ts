// Verifies votes, proposals and certificates before they reach the core. Every index is checked against the set of
// the height before it is used, and every signature is verified once (verified-votes.ts).

import { equalBytes, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import {
  type CertificateContext,
  type SignedVotes,
  verifyCertificate,
} from "@timecoin/protocol/crypto/certificate";
import { blockHashOf, certificateHashOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { verifyRoundCertificate } from "@timecoin/protocol/crypto/round-certificate";
import { evidenceRootOf } from "@timecoin/protocol/ledger/evidence";
import { type Block, type Certificate, PREVOTE } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, RoundCertificate, Vote } from "@timecoin/protocol/types/consensus";
import type { VerifiedVotes } from "./verified-votes.ts";

export interface VerifyContext extends Omit<CertificateContext, "isVerified"> {
  /** The cache of verified votes, if any. */
  readonly verified?: VerifiedVotes | undefined;
  /** Stands in for merkleRoot over witness ids, with the same results. */
  readonly txRoot?: typeof merkleRoot | undefined;
}

/** Why a message is refused; undefined if it is valid. */
export type Refusal = string | undefined;

/** Verifies a vote's validator index and signature. */
export function refuseVote(context: VerifyContext, vote: Vote): Refusal {
  const validator = context.validators[vote.validatorIndex];
  if (validator === undefined)
    return `vote of validator ${vote.validatorIndex}, which does not exist`;
  const { verify, verified, genesisHash } = context;
  const { validatorIndex, signature } = vote;
  const { publicKey } = validator;
  const signed = { validatorIndex, signature, publicKey };
  if (verified?.has(vote, signed) === true) return undefined;
  if (!verify(signature, voteSignBytes(genesisHash, vote), publicKey))
    return "vote with a wrong signature";
  verified?.add(vote, signed);
  return undefined;
}

/** Verifies a proposal's index, signature, block hash and PoLC. The ledger validates the block itself. */
export function refuseProposal(context: VerifyContext, message: ProposalMessage): Refusal {
  return refuse(context, message, () => bodyMatchesHeader(message.block, context.txRoot));
}

/** The same for a compact proposal, which has witness ids instead of transactions. */
export function refuseCompactProposal(
  context: VerifyContext,
  message: ProposalMessage,
  witnessIds: readonly Uint8Array[],
): Refusal {
  return refuse(context, message, () =>
    contentsMatchHeader(message.block, witnessIds, context.txRoot),
  );
}

function refuse(
  context: VerifyContext,
  message: ProposalMessage,
  contentsMatch: () => boolean,
): Refusal {
  const { proposal, block, polc } = message;
  const proposer = context.validators[proposal.proposerIndex];
  if (proposer === undefined)
    return `proposal of validator ${proposal.proposerIndex}, which does not exist`;
  if (block.header.height !== proposal.height) return "proposal with a block of another height";
  if (!equalBytes(blockHashOf(block.header), proposal.blockHash))
    return "proposal with a wrong block hash";
  if (!contentsMatch()) return "proposal with a body that is not its header's";
  const signBytes = proposalSignBytes(context.genesisHash, proposal);
  if (!context.verify(proposal.signature, signBytes, proposer.publicKey)) {
    return "proposal with a wrong signature";
  }
  if ((polc !== undefined) !== proposal.validRound >= 0)
    return "proposal whose PoLC and valid round disagree";
  if (polc === undefined) return undefined;
  return refusePolcFor(message, polc) ?? refuseCertificate(context, polc);
}

/**
 * Whether transactions, evidence and certificate match the header. The proposer signs only the header, so a wrong
 * body is the sender's fault.
 */
export function bodyMatchesHeader(block: Block, txRoot?: typeof merkleRoot): boolean {
  return contentsMatchHeader(block, block.transactions.map(witnessIdOf), txRoot);
}

function contentsMatchHeader(
  { header, lastCommit, evidence, latePrecommits }: Omit<Block, "transactions">,
  witnessIds: readonly Uint8Array[],
  txRoot: typeof merkleRoot = merkleRoot,
): boolean {
  const commitHash = lastCommit === undefined ? ZERO_HASH : certificateHashOf(lastCommit);
  return (
    equalBytes(header.lastCommitHash, commitHash) &&
    equalBytes(header.evidenceRoot, evidenceRootOf(evidence, latePrecommits)) &&
    equalBytes(header.txRoot, txRoot(witnessIds))
  );
}

/** All signatures of a certificate against the set of its height. */
export function refuseCertificate(context: VerifyContext, certificate: Certificate): Refusal {
  const verdict = verifyCertificate(certificate, remembering(context));
  if (!verdict.ok) return verdict.reason;
  remember(context, certificate);
  return undefined;
}

/** All signatures of a round certificate, and whether its votes justify its round. */
export function refuseRoundCertificate(
  context: VerifyContext,
  certificate: RoundCertificate,
): Refusal {
  const verdict = verifyRoundCertificate(certificate, remembering(context));
  if (!verdict.ok) return verdict.reason;
  const { height } = certificate;
  for (const group of certificate.groups) remember(context, { ...group, height });
  return undefined;
}

/** Adapts the cache of verified votes to the certificate checks. */
function remembering({ verified, ...context }: VerifyContext): CertificateContext {
  if (verified === undefined) return context;
  return {
    ...context,
    isVerified: (votes, validatorIndex, signature, publicKey) =>
      verified.has(votes, { validatorIndex, signature, publicKey }),
  };
}

/** Caches the signatures of votes that have been verified. */
function remember({ verified, validators }: VerifyContext, votes: SignedVotes): void {
  if (verified === undefined) return;
  const signatures = votes.signatures.values();
  for (const [validatorIndex, signed] of votes.signers.entries()) {
    const publicKey = validators[validatorIndex]?.publicKey;
    const signature = signed ? signatures.next().value : undefined;
    if (publicKey === undefined || signature === undefined) continue;
    const signer = { validatorIndex, signature, publicKey };
    if (!verified.has(votes, signer)) verified.add(votes, signer);
  }
}

function refusePolcFor({ proposal }: ProposalMessage, polc: Certificate): Refusal {
  const fits =
    polc.type === PREVOTE &&
    polc.height === proposal.height &&
    polc.round === proposal.validRound &&
    proposal.validRound < proposal.round &&
    equalBytes(polc.blockHash, proposal.blockHash);
  return fits ? undefined : "proposal with a PoLC for something else";
}
