// The decision: a quorum of precommits for one block, in any round, makes it final. The certificate is broadcast,
// because a peer may never see these votes (docs/reference/protocol.md#locks). A missing block is requested. After
// the decision the core does nothing until enterHeight.

import type { Certificate, CertifiedBlock } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Effect, Input } from "./api.ts";
import { type Commit, type ConsensusState, candidateOf } from "./state.ts";
import { certificateOf, isNil, valueOf } from "./tally.ts";

/**
 * Paper lines 49-54. Decides if a commit is known and its block is held, and otherwise requests the block once. A
 * block that was found invalid here is requested too, and never decided: when it arrives with its certificate, the
 * driver finds that the local state has diverged, and halts (docs/design/signing.md#divergence). Until then the node
 * keeps voting.
 */
export function tryDecide(state: ConsensusState, out: Effect[]): void {
  const { commit } = state;
  if (commit === undefined || state.decided) return;
  const candidate = candidateOf(state, commit.hash);
  if (candidate === undefined || !candidate.valid) {
    if (!state.fetchAsked) askForBlock(state, out);
    return;
  }
  const certificate = commitCertificate(state, commit);
  out.push({ type: "broadcastCertificate", certificate });
  decide(state, { block: candidate.block, certificate }, candidate.hash, out);
}

/** Asks the driver for the block of the commit, if one is known. */
export function askForBlock(state: ConsensusState, out: Effect[]): void {
  if (state.commit === undefined) return;
  state.fetchAsked = true;
  const { height } = state.context;
  out.push({ type: "fetchBlock", height, blockHash: state.commit.hash });
}

/** All precommits held for the block, or the certificate received if those are not a quorum. */
function commitCertificate(state: ConsensusState, commit: Commit): Certificate {
  const tally = state.rounds.get(commit.round)?.precommits;
  // Not tally.quorum: with more than f faults a round may have two quorums, and the other one proves nothing.
  const value = tally === undefined ? undefined : valueOf(tally, commit.hash);
  if (tally !== undefined && value !== undefined && value.power >= state.quorumPower) {
    return certificateOf(tally.votes, commit.hash);
  }
  const certificate = commit.certificate ?? value?.certificate;
  invariant(certificate !== undefined, "a commit has votes or a certificate");
  return certificate;
}

/** Decides a block from sync, whose certificate is verified. Nothing is broadcast. */
export function receiveCertifiedBlock(
  state: ConsensusState,
  { certified, blockHash }: Extract<Input, { type: "certifiedBlock" }>,
  out: Effect[],
): void {
  const { certificate } = certified;
  if (certificate.height !== state.context.height) return;
  invariant(!isNil(certificate.blockHash), "a certified block has a certificate for a block");
  decide(state, certified, blockHash, out);
}

function decide(
  state: ConsensusState,
  certified: CertifiedBlock,
  blockHash: Uint8Array,
  out: Effect[],
): void {
  state.changed = true;
  state.decided = true;
  out.push({ type: "decide", certified, blockHash });
}
