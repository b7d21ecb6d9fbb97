// Byzantine validators that send what no honest node would make: single fields changed and signed again, as
// in ByzzFuzz, bits flipped, claims of heights that do not exist, and false blocks for those who catch up.

import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import {
  type Certificate,
  type CertifiedBlock,
  PRECOMMIT,
  PREVOTE,
} from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import type { Rng } from "../world/rng.ts";
import { forgedCertificate, resigned } from "./bad-certificates.ts";
import { type Behaviour, type CulpritAdapter, sent } from "./culprit.ts";

const CHANGE_CHANCE = 0.3;
/** The share of changes that flip a bit or alter a certificate. Both get the sender banned. */
const BANNABLE_CHANCE = 0.05;

/** Each receiver gets the message, or one that differs in a field or a bit. */
export const fuzzed: Behaviour = (culprit) => (message) => {
  const { rng } = culprit;
  if (!rng.chance(CHANGE_CHANCE)) return undefined;
  if (rng.chance(BANNABLE_CHANCE)) return [{ frame: flipped(culprit, message), delayMs: 0 }];
  const vote = culprit.ownVote(message);
  if (vote !== undefined) {
    return sent({ type: "vote", vote: culprit.vote(vote, changeOf(culprit, vote)) });
  }
  const own = message.type === "proposal" ? culprit.ownProposal(message) : undefined;
  if (own !== undefined) {
    return sent({ type: "proposal", proposal: changedProposal(culprit, own) });
  }
  if (!rng.chance(BANNABLE_CHANCE)) return undefined;
  if (message.type === "certificate") {
    return sent({ type: "certificate", certificate: changed(culprit, message.certificate) });
  }
  if (message.type !== "roundCertificate") return undefined;
  const round = Math.max(1, message.certificate.round + rng.pick([-1, 1]));
  return sent({ type: "roundCertificate", certificate: { ...message.certificate, round } });
};

function flipped({ rng }: CulpritAdapter, message: Message): Uint8Array {
  const bytes = encodeFrame(message).slice();
  const at = rng.int(bytes.length);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << rng.int(8));
  return bytes;
}

function changeOf({ rng, seen }: CulpritAdapter, vote: Vote): Partial<Vote> {
  const near = rng.pick([-1, 1, 2]);
  return rng.pick<Partial<Vote>>([
    { round: Math.max(0, vote.round + near) },
    { height: Math.max(1, vote.height + near) },
    { type: vote.type === PREVOTE ? PRECOMMIT : PREVOTE },
    { blockHash: seen.anyHash(rng) },
  ]);
}

/** Changes one field of the proposal or its header and signs it again, or removes its PoLC. */
function changedProposal(culprit: CulpritAdapter, message: ProposalMessage): ProposalMessage {
  const { rng, seen } = culprit;
  const { proposal, block } = message;
  const { header } = block;
  const near = rng.pick([-1, 1]);
  const wrong = seen.anyHash(rng);
  const timestampMs = Math.max(0, header.timestampMs + rng.pick([-1, 1, -1_000, 1_000]));
  const inHeader = (change: object) =>
    culprit.propose(message, { ...block, header: { ...header, ...change } });
  return rng.pick([
    () => culprit.propose(message, block, { round: Math.max(0, proposal.round + near) }),
    () => culprit.propose(message, block, { height: Math.max(1, proposal.height + near) }),
    () => culprit.propose(message, block, { validRound: Math.max(-1, proposal.validRound + near) }),
    () => culprit.propose(message, block, { blockHash: wrong }),
    () => ({ ...message, polc: undefined }),
    () => inHeader({ timestampMs }),
    () => inHeader({ round: header.round + 1 }),
    () => inHeader({ parentHash: wrong }),
    () => inHeader({ height: header.height + 1 }),
  ])();
}

/** Changes one field of a certificate, so that its signatures no longer match. */
function changed({ rng, seen }: CulpritAdapter, certificate: Certificate): Certificate {
  const { round, height, type, signers } = certificate;
  const near = rng.pick([-1, 1]);
  const change = rng.pick<Partial<Certificate>>([
    { round: Math.max(0, round + near) },
    { height: Math.max(1, height + near) },
    { blockHash: seen.anyHash(rng) },
    { type: type === PREVOTE ? PRECOMMIT : PREVOTE },
    { signers: signers.map((_, i) => signers[(i + 1) % signers.length] === true) },
  ]);
  return { ...certificate, ...change };
}

/** Claims heights that do not exist, and responds with false blocks. */
export const liar: Behaviour = (culprit) => (message) => {
  const { rng } = culprit;
  if (message.type === "status") {
    const { height } = message.status;
    // Mostly plausible, so that it gets requests.
    const claimed = rng.pick([2 ** 50, height + 1_000, height + 5, 0, height, height, height]);
    return sent({ type: "status", status: { ...message.status, height: claimed } });
  }
  if (message.type !== "blocks") return undefined;
  const { requestId, blocks } = message;
  if (blocks.length === 0) {
    return sent({ type: "blocks", requestId, blocks: uncommitted(culprit) });
  }
  // A node that detects a forgery stops asking this peer, so the subtlest one is the most frequent.
  if (rng.chance(0.4))
    return sent({ type: "blocks", requestId, blocks: blocks.map(withOtherBlock) });
  return rng.pick([
    () => sent({ type: "blocks", requestId: requestId + rng.int(2), blocks: [] }),
    () => sent({ type: "blocks", requestId, blocks: blocks.map(withParentCertificate) }),
    () => sent({ type: "blocks", requestId, blocks: blocks.map((b) => withBadSignature(b, rng)) }),
    () => sent({ type: "blocks", requestId, blocks: blocks.map((b) => forgedBlock(culprit, b)) }),
  ])();
};

/** A different valid block for that height, with the real block's certificate. */
const withOtherBlock = ({ block, certificate }: CertifiedBlock): CertifiedBlock => ({
  certificate,
  block: { ...block, header: { ...block.header, timestampMs: block.header.timestampMs + 1 } },
});

/** The block of the current height with its polka instead of a commit, if both are known. */
function uncommitted({ seen, quorum, count }: CulpritAdapter): readonly CertifiedBlock[] {
  return seen
    .polkasBefore(Infinity, quorum, count)
    .slice(-1)
    .map(({ message, polc }) => ({ block: message.block, certificate: polc }));
}

/** A real block with its parent's certificate. */
const withParentCertificate = ({ block, certificate }: CertifiedBlock): CertifiedBlock => ({
  block,
  certificate: block.lastCommit ?? certificate,
});

/** A real block whose certificate has one false signature. */
const withBadSignature = ({ block, certificate }: CertifiedBlock, rng: Rng): CertifiedBlock => ({
  block,
  certificate: resigned(certificate, rng),
});

/** A block that only the culprit has signed. */
function forgedBlock(culprit: CulpritAdapter, { block }: CertifiedBlock): CertifiedBlock {
  const { height, timestampMs } = block.header;
  const header = { ...block.header, timestampMs: timestampMs + 1 };
  const of = { type: PRECOMMIT, blockHash: blockHashOf(header) } as const;
  const certificate = forgedCertificate(culprit, { height, round: 0 }, of);
  return { block: { ...block, header }, certificate };
}
