// Byzantine validators that impersonate others: votes and proposals in another's name, bodies that are not the
// leader's, false evidence, and proof of their own guilt after it has expired. These are sent rarely, because a node
// that detects one closes the link.

import { newEvidence } from "@timecoin/protocol/codec/evidence";
import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { type Block, PREVOTE } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import type { Evidence } from "@timecoin/protocol/types/evidence";
import { chainOf, keyOf, payment } from "../world/chain.ts";
import { type Behaviour, type CulpritAdapter, type Outgoing, sent } from "./culprit.ts";

/** The probability of a forgery, per vote and link. */
const FORGERY_CHANCE = 0.07;
/** A share of the prevotes. A node that has the real proposal ignores this one, so the link is not at risk. */
const SWAP_CHANCE = 0.4;
/** How many pieces of evidence a confessor keeps, and how many heights a late one holds them back. */
const MAX_KEPT = 8;
const LATE_HEIGHTS = 4;

/**
 * Sends its vote with a forgery: the same vote in another validator's name, another validator's real vote for a
 * different block, or a proposal in the leader's name.
 */
export function impostor(culprit: CulpritAdapter, vote: Vote): readonly Outgoing[] | undefined {
  const { rng, seen, count, index } = culprit;
  if (!rng.chance(FORGERY_CHANCE) || seen.height !== vote.height) return undefined;
  const validatorIndex = (index + 1 + rng.int(count - 1)) % count;
  const model = seen.proposals.findLast(({ proposal }) => proposal.round === vote.round);
  const stolen = rng.chance(0.4) ? misquoted(culprit) : undefined;
  if (stolen !== undefined) return sent({ type: "vote", vote }, { type: "vote", vote: stolen });
  if (model === undefined || rng.chance(0.5)) {
    return sent({ type: "vote", vote }, { type: "vote", vote: { ...vote, validatorIndex } });
  }
  const { header } = model.block;
  const block = { ...model.block, header: { ...header, timestampMs: header.timestampMs + 1 } };
  const { proposerIndex } = model.proposal;
  const proposal = culprit.propose(model, block, { proposerIndex });
  return sent({ type: "vote", vote }, { type: "proposal", proposal });
}

/** Another validator's vote and real signature, attributed to another block. */
function misquoted({ rng, seen, index }: CulpritAdapter): Vote | undefined {
  const votes = seen.tallies.flatMap((tally) => [...tally.votes.values()]);
  const others = votes.filter((vote) => vote.validatorIndex !== index);
  if (others.length === 0) return undefined;
  return { ...rng.pick(others), blockHash: seen.anyHash(rng) };
}

/** Replaces the body of forwarded proposals, and of responses with a block's transactions. */
export const swapper: Behaviour = (culprit) => (message) => {
  const { rng, seen } = culprit;
  const isBody = message.type === "blockTxs" || message.type === "blockPart";
  if (isBody && message.transactions.length > 0 && rng.chance(0.5)) {
    return sent({ ...message, transactions: message.transactions.map(() => alienPayment()) });
  }
  if (message.type === "proposal" && message.proposal.proposal.proposerIndex !== culprit.index) {
    return sent({ type: "proposal", proposal: withOtherBody(culprit, message.proposal) });
  }
  if (culprit.ownVote(message)?.type !== PREVOTE) return undefined;
  const known = seen.proposals.at(-1);
  if (known === undefined || !rng.chance(SWAP_CHANCE)) return undefined;
  const swapped: Message = { type: "proposal", proposal: withOtherBody(culprit, known) };
  // Sent before the culprit's own vote, so that it may arrive before the leader's real proposal.
  return sent(swapped, message);
};

function withOtherBody({ rng }: CulpritAdapter, message: ProposalMessage): ProposalMessage {
  const { block } = message;
  const { lastCommit } = block;
  const body = rng.pick<() => Partial<Block>>([
    () => ({ transactions: [...block.transactions, alienPayment()] }),
    () => ({ transactions: block.transactions.slice(1), latePrecommits: undefined }),
    () => ({ lastCommit: lastCommit && { ...lastCommit, round: lastCommit.round + 1 } }),
  ])();
  return { ...message, block: { ...block, ...body } };
}

/** A spend of a coin that this chain does not have. */
const alienPayment = () => payment(chainOf(1), { from: 0, to: 1, outputs: 1 });

/** Sends its vote with forged evidence against another validator. */
export function accuser(culprit: CulpritAdapter, vote: Vote): readonly Outgoing[] | undefined {
  const { rng, count, index, world } = culprit;
  if (!rng.chance(FORGERY_CHANCE)) return undefined;
  const victim = keyOf(world.chain, (index + 1 + rng.int(count - 1)) % count);
  const height = Math.max(1, vote.height - rng.int(3));
  const evidence = doubleVote(culprit, { ...vote, height }, victim.publicKey);
  return sent({ type: "vote", vote }, { type: "evidence", evidence });
}

/** Signs two conflicting votes and sends one. The evidence follows soon, or heights later. */
export const confessor: Behaviour = (culprit) => {
  const kept: Evidence[] = [];
  const waits = culprit.rng.pick([0, LATE_HEIGHTS]);
  return (message) => {
    const vote = culprit.ownVote(message);
    if (vote === undefined) return undefined;
    const isNew = kept.at(-1)?.height !== vote.height;
    if (isNew) kept.push(doubleVote(culprit, vote, culprit.publicKey));
    if (kept.length > MAX_KEPT) kept.shift();
    const due = kept.filter(({ height }) => height + waits <= vote.height);
    if (due.length === 0 || !culprit.rng.chance(FORGERY_CHANCE)) return undefined;
    const evidence = culprit.rng.pick(due);
    return [message, { type: "evidence", evidence } as const].map((outgoing) => ({
      frame: encodeFrame(outgoing),
      delayMs: 0,
    }));
  };
};

/** Two conflicting votes at the position of `vote`, signed by the culprit and attributed to `publicKey`. */
function doubleVote(culprit: CulpritAdapter, vote: Vote, publicKey: Uint8Array): Evidence {
  const { type, height, round } = vote;
  const statements = [1, 2].map((byte) => {
    const blockHash = new Uint8Array(32).fill(byte);
    const { genesisHash } = culprit.world.chain;
    const signature = culprit.sign(voteSignBytes(genesisHash, { type, height, round, blockHash }));
    return { validRound: -1, blockHash, signature };
  });
  const kind = type === PREVOTE ? "doublePrevote" : "doublePrecommit";
  const [first, second] = statements as [Evidence["first"], Evidence["first"]];
  return newEvidence({ kind, publicKey, height, round }, first, second);
}
