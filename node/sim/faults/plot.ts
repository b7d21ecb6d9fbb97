// Two blocks in one round, each sent to one side of the honest validators, with votes for both. An equivocator does
// this alone, and plotters together. If both blocks get a commit, some undecided nodes are sent both. Colluders use the
// same split but vote differently (collusion.ts).

import type { Message } from "@timecoin/protocol/codec/frames";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { type Certificate, PRECOMMIT } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import type { Rng } from "../world/rng.ts";
import { type CulpritAdapter, type Outgoing, onceKnown, type Send, sent } from "./culprit.ts";
import { certificateOf, keyOf } from "./seen.ts";

interface Pair {
  readonly first: Uint8Array;
  readonly second: ProposalMessage;
}

/** The share of precommits that come late, and how late. */
const HELD_BACK = 0.3;
const HELD_BACK_MS = 40;
/** Pairs beyond these are forgotten, the oldest first. */
const MAX_PAIRS = 16;
/** How many of the culprits' latest precommits are kept. */
const MAX_PRECOMMITS = 64;

/** Whether a validator is on the side that sees the first block. */
type Sides = (index: number, height: number) => boolean;

/**
 * The culprits see the first block. So do half of the honest validators, or as many as a quorum needs beside the
 * culprits. That group changes at each height.
 */
export function drawSides(nodes: number, culprits: readonly number[], rng: Rng): Sides {
  const honest = [...Array(nodes).keys()].filter((index) => !culprits.includes(index));
  const needed = Math.max(1, quorumPower(nodes) - culprits.length);
  const firsts = rng.chance(0.5) ? Math.ceil(honest.length / 2) : needed;
  return (index, height) => {
    const position = honest.indexOf(index);
    return position === -1 || (position + height) % honest.length < firsts;
  };
}

export class Plot {
  readonly isFirst: Sides;
  readonly #pairs = new Map<string, Pair>();
  #precommits: Vote[] = [];

  constructor(isFirst: Sides) {
    this.isFirst = isFirst;
  }

  /** The hashes of a round's two blocks: first that of the side of `index`. Undefined if there is no pair. */
  blocksFor(index: number, { height, round }: Vote): readonly [Uint8Array, Uint8Array] | undefined {
    const pair = this.#pairs.get(`${height}/${round}`);
    if (pair === undefined) return undefined;
    const [first, second] = [pair.first, pair.second.proposal.blockHash];
    return this.isFirst(index, height) ? [first, second] : [second, first];
  }

  /** What validator `index` gets instead of the culprit's own proposal. Undefined leaves the message unchanged. */
  propose(culprit: CulpritAdapter, message: Message, index: number) {
    const own = culprit.ownProposal(message);
    if (own === undefined || !("proposal" in message)) return undefined;
    const { height, round } = own.proposal;
    const pair = this.#pairs.get(`${height}/${round}`) ?? newPair(culprit, own);
    const [oldest] = this.#pairs.keys();
    if (this.#pairs.size >= MAX_PAIRS && oldest !== undefined) this.#pairs.delete(oldest);
    this.#pairs.set(`${height}/${round}`, pair);
    return this.isFirst(index, height) ? undefined : sent({ ...message, proposal: pair.second });
  }

  /** A culprit has signed a precommit. */
  precommits(vote: Vote): void {
    this.#precommits = [...this.#precommits.slice(1 - MAX_PRECOMMITS), vote];
  }

  /** The commit of a block, if `culprit` knows of a quorum. */
  commitOf(culprit: CulpritAdapter, { height, round }: Vote, hash: Uint8Array) {
    const { seen, quorum, count } = culprit;
    if (seen.height !== height) return undefined;
    const received = seen.tallies
      .filter((tally) => tally.type === PRECOMMIT && tally.round === round)
      .flatMap((tally) => [...tally.votes.values()]);
    const votes = [...received, ...this.#precommits]
      .filter((vote) => vote.height === height && vote.round === round)
      .filter(({ blockHash }) => keyOf(blockHash) === keyOf(hash));
    const byVoter = new Map(votes.map((vote) => [vote.validatorIndex, vote]));
    if (byVoter.size < quorum) return undefined;
    return certificateOf(
      { type: PRECOMMIT, round, blockHash: hash, votes: byVoter },
      height,
      count,
    );
  }
}

/** Sends each honest validator the block and the votes of its side in `plot`. */
export function splitting(culprit: CulpritAdapter, plot: Plot): Send {
  return (message, { index }) => {
    const cast = culprit.ownVote(message);
    if (cast === undefined) return plot.propose(culprit, message, index);
    return vote(culprit, plot, cast, index);
  };
}

function newPair(culprit: CulpritAdapter, message: ProposalMessage): Pair {
  const block = culprit.freshBlock(message, message.proposal.round);
  const second = culprit.propose({ ...message, polc: undefined }, block, { validRound: -1 });
  return { first: message.proposal.blockHash, second };
}

/** Votes with each side, whatever the node itself voted. */
function vote(culprit: CulpritAdapter, plot: Plot, own: Vote, index: number) {
  const blocks = plot.blocksFor(index, own);
  if (blocks === undefined) return undefined;
  const [here, there] = blocks;
  const cast = culprit.vote(own, { blockHash: here });
  if (own.type === PRECOMMIT) plot.precommits(cast);
  const frames = sent({ type: "vote", vote: cast });
  // A node that still waits for this precommit learns of the decision from a certificate, possibly the other side's.
  if (own.type !== PRECOMMIT || !culprit.rng.chance(HELD_BACK)) return frames;
  const late = frames.map((outgoing) => ({ ...outgoing, delayMs: HELD_BACK_MS }));
  return [
    ...bothCommits(() => [there, here].map((hash) => plot.commitOf(culprit, own, hash))),
    ...late,
  ];
}

/** Two certificates, one after the other, as soon as both are known. */
const bothCommits = (make: () => readonly (Certificate | undefined)[]): readonly Outgoing[] =>
  [0, 1].map((position) =>
    onceKnown(() => {
      const proofs = make();
      const certificate = proofs.includes(undefined) ? undefined : proofs[position];
      return certificate && { type: "certificate", certificate };
    }),
  );
