// Two blocks in one round, each for its side of the honest, and votes for both: what an equivocator does
// alone and plotters do together. The plotters themselves see the first block. Where both blocks have a commit,
// some of those who have not decided yet are shown both.

import { quorumPower } from "../../src/crypto/certificate.ts";
import { type Certificate, PRECOMMIT } from "../../src/types/chain.ts";
import type { ProposalMessage, Vote } from "../../src/types/consensus.ts";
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
/** Precommits of culprits that are kept, the latest. */
const MAX_PRECOMMITS = 64;

export class Plot {
  readonly #honest: readonly number[];
  /** So many of the honest see the first block: half of them, or what a quorum needs beside the culprits. */
  readonly #firsts: number;
  readonly #pairs = new Map<string, Pair>();
  #precommits: Vote[] = [];

  constructor(nodes: number, culprits: readonly number[], rng: Rng) {
    this.#honest = [...Array(nodes).keys()].filter((index) => !culprits.includes(index));
    const half = Math.ceil(this.#honest.length / 2);
    const needed = Math.max(1, quorumPower(nodes) - culprits.length);
    this.#firsts = rng.chance(0.5) ? half : needed;
  }

  /** The group that sees the first block changes from height to height. */
  isFirst(index: number, height: number): boolean {
    const place = this.#honest.indexOf(index);
    return place === -1 || (place + height) % this.#honest.length < this.#firsts;
  }

  pairOf(height: number, round: number): Pair | undefined {
    return this.#pairs.get(`${height}/${round}`);
  }

  agree(height: number, round: number, pair: Pair): void {
    const [oldest] = this.#pairs.keys();
    if (this.#pairs.size >= MAX_PAIRS && oldest !== undefined) this.#pairs.delete(oldest);
    this.#pairs.set(`${height}/${round}`, pair);
  }

  /** A culprit has signed a precommit. */
  precommits(vote: Vote): void {
    this.#precommits = [...this.#precommits.slice(1 - MAX_PRECOMMITS), vote];
  }

  /** The commit of a block, where `culprit` knows of a quorum. */
  commitOf(culprit: CulpritAdapter, { height, round }: Vote, hash: Uint8Array) {
    const { seen, quorum, count } = culprit;
    if (seen.height !== height) return undefined;
    const heard = seen.tallies
      .filter((tally) => tally.type === PRECOMMIT && tally.round === round)
      .flatMap((tally) => [...tally.votes.values()]);
    const votes = [...heard, ...this.#precommits]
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

/** Splits the honest along `plot`. */
export function splitting(culprit: CulpritAdapter, plot: Plot): Send {
  return (message, { index }) => {
    const cast = culprit.ownVote(message);
    if (cast !== undefined) return vote(culprit, plot, cast, index);
    const own = culprit.ownProposal(message);
    if (own === undefined || !("proposal" in message)) return undefined;
    const { height, round, blockHash } = own.proposal;
    const pair = plot.pairOf(height, round) ?? newPair(culprit, own, blockHash);
    plot.agree(height, round, pair);
    if (plot.isFirst(index, height)) return undefined;
    return sent({ ...message, proposal: pair.second });
  };
}

function newPair(culprit: CulpritAdapter, message: ProposalMessage, first: Uint8Array): Pair {
  const block = culprit.freshBlock(message, message.proposal.round);
  const second = culprit.propose({ ...message, polc: undefined }, block, { validRound: -1 });
  return { first, second };
}

/** Each side is voted with, whatever the node itself would say. */
function vote(culprit: CulpritAdapter, plot: Plot, own: Vote, index: number) {
  const pair = plot.pairOf(own.height, own.round);
  if (pair === undefined) return undefined;
  const blocks = [pair.first, pair.second.proposal.blockHash] as const;
  const [here, there] = plot.isFirst(index, own.height) ? blocks : [blocks[1], blocks[0]];
  const cast = culprit.vote(own, { blockHash: here });
  if (own.type === PRECOMMIT) plot.precommits(cast);
  const said = sent({ type: "vote", vote: cast });
  // Whoever waits for it learns of the decision by a certificate: perhaps by that of the other side.
  if (own.type !== PRECOMMIT || !culprit.rng.chance(HELD_BACK)) return said;
  const late = said.map((outgoing) => ({ ...outgoing, delayMs: HELD_BACK_MS }));
  return [
    ...bothCommits(() => [there, here].map((hash) => plot.commitOf(culprit, own, hash))),
    ...late,
  ];
}

/** Two certificates, one after the other, as soon as both are known. */
const bothCommits = (make: () => readonly (Certificate | undefined)[]): readonly Outgoing[] =>
  [0, 1].map((place) =>
    onceKnown(() => {
      const proofs = make();
      const certificate = proofs.includes(undefined) ? undefined : proofs[place];
      return certificate && { type: "certificate", certificate };
    }),
  );
