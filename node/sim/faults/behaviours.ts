// How each kind of Byzantine validator alters the messages of its node. One row per kind; the longer ones have their
// own modules. Undefined means that the frame is sent unchanged.

import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { proposalSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { PREVOTE, type VoteType } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import { isNil } from "../../src/consensus/tally.ts";
import { withheldBlock } from "../../src/faults/withheld-block.ts";
import { roundPositionOf } from "../world/round-cuts.ts";
import { certifier, forger } from "./bad-certificates.ts";
import { badBlock, stale, unjustified, usurper } from "./bad-proposals.ts";
import { type Behaviour, type CulpritAdapter, type Outgoing, sent } from "./culprit.ts";
import type { CulpritKind } from "./culprit-kinds.ts";
import { accuser, confessor, impostor, swapper } from "./impostors.ts";
import { fuzzed, liar } from "./noise.ts";
import { censor, flooder } from "./payment-abuse.ts";
import { drawSides, Plot, splitting } from "./plot.ts";
import { keyOf } from "./seen.ts";
import { hurrier, lurer, spoiler, staller, starver } from "./unfair.ts";

const NOTHING: readonly Outgoing[] = [];
/** A delayed message arrives this long before the receiver's timeout. */
const JUST_BEFORE_MS = 2;
/** The most votes that a quitter sends. */
const QUITS_WITHIN = 20;
/** The time between two parts of a block, at about the minimum rate. */
const PART_MS = 125;
const ONES_HASH = new Uint8Array(32).fill(1);

/** Message types outside consensus. */
const OTHER: ReadonlySet<Message["type"]> = new Set<Message["type"]>([
  "status",
  "getBlocks",
  "blocks",
  "txIds",
  "getTxs",
  "txs",
  "forwardedTxs",
  "ping",
  "pong",
  "peers",
]);
const isConsensus = ({ type }: Message): boolean => !OTHER.has(type);

const unchanged: Behaviour = () => () => undefined;

/** Alters only the node's own votes, not those that it forwards. */
const votes =
  (change: (culprit: CulpritAdapter, vote: Vote) => readonly Outgoing[] | undefined): Behaviour =>
  (culprit) =>
  (message) => {
    const vote = culprit.ownVote(message);
    return vote === undefined ? undefined : change(culprit, vote);
  };

/** The vote itself, nil, one for any block of this height, or none. */
function anyVote(culprit: CulpritAdapter, vote: Vote): readonly Outgoing[] | undefined {
  const { hashes } = culprit.seen;
  const choice = culprit.rng.int(hashes.length + 3);
  if (choice === 0) return NOTHING;
  if (choice === 1) return undefined;
  const blockHash = hashes[choice - 3] ?? ZERO_HASH;
  return sent({ type: "vote", vote: culprit.vote(vote, { blockHash }) });
}

/** Sends its vote with another for a round that nobody has reached, to pull others into that round. */
function runaway(culprit: CulpritAdapter, vote: Vote): readonly Outgoing[] | undefined {
  if (culprit.rng.chance(0.5)) return undefined;
  const round = vote.round + culprit.rng.pick([1, 2, 3, 10, 1_000]);
  const type = culprit.rng.pick<VoteType>([1, 2]);
  const far = culprit.vote(vote, { round, type });
  return sent({ type: "vote", vote }, { type: "vote", vote: far });
}

/** Sends its block only to as many honest validators as a quorum needs, and its votes to all. */
const hider: Behaviour = (culprit) => (message, to) => {
  const own = culprit.ownProposal(message);
  if (own === undefined) return undefined;
  const { quorum, count } = culprit;
  const { height } = own.proposal;
  const position = (to.index + height) % count;
  return position < 2 * quorum - count + 1 ? undefined : NOTHING;
};

/** Stays connected and votes, but never proposes. So nobody can predict that its rounds will fail. */
const idler: Behaviour = (culprit) => (message) =>
  culprit.ownProposal(message) === undefined ? undefined : NOTHING;

/**
 * Votes honestly, but abuses its turns as the relay of votes. In each round, the certificates and the votes of others
 * that it passes on reach nobody, or only every second validator.
 */
const splitter: Behaviour = (culprit) => (message, to) => {
  if (culprit.ownVote(message) !== undefined) return undefined;
  const position = roundPositionOf(message);
  if (position === undefined || position.steps.includes("proposal")) return undefined;
  // At 2, no index matches.
  const favored = (position.height + 2 * position.round) % 3;
  return to.index % 2 === favored ? undefined : NOTHING;
};

/** Votes honestly. As a leader, it delivers a large block slowly, and never sends the last part. */
const truncator: Behaviour = (culprit) => {
  const { genesisHash } = culprit.world.chain;
  const framesOf = (own: ProposalMessage): readonly Outgoing[] =>
    withheldBlock(own, (one) => culprit.sign(proposalSignBytes(genesisHash, one))).map(
      (message, i) => ({ frame: encodeFrame(message), delayMs: i * PART_MS }),
    );
  const made = new WeakMap<ProposalMessage, readonly Outgoing[]>();
  return (message) => {
    const own = culprit.ownProposal(message);
    if (own !== undefined && !made.has(own)) made.set(own, framesOf(own));
    return own && made.get(own);
  };
};

/** Goes silent permanently at one of its first votes. */
const quitter: Behaviour = (culprit) => {
  const votesLeft = culprit.rng.int(QUITS_WITHIN);
  const sentVotes = new Set<Vote>();
  return (message) => {
    const vote = culprit.ownVote(message);
    if (vote !== undefined) sentVotes.add(vote);
    return sentVotes.size > votesLeft && isConsensus(message) ? NOTHING : undefined;
  };
};

/** Contradicts its last vote of a height once that is decided. */
const lateVoter: Behaviour = (culprit) => {
  let last: Vote | undefined;
  let before: Vote | undefined;
  return (message) => {
    const vote = culprit.ownVote(message);
    if (vote === undefined) return undefined;
    if (last !== undefined && last.height < vote.height) before = last;
    last = vote;
    if (before === undefined) return undefined;
    const blockHash = isNil(before.blockHash) ? ONES_HASH : ZERO_HASH;
    return sent(message, { type: "vote", vote: culprit.vote(before, { blockHash }) });
  };
};

const delayer: Behaviour = (culprit) => (message, to) => {
  if (!isConsensus(message)) return undefined;
  const delayMs = Math.max(0, culprit.world.dueMs(to.index) - JUST_BEFORE_MS);
  return [{ frame: encodeFrame(message), delayMs }];
};

/** Alters only the node's own full proposals. */
const proposals =
  (
    change: (culprit: CulpritAdapter, message: ProposalMessage) => ProposalMessage | undefined,
  ): Behaviour =>
  (culprit) =>
  (message) => {
    const own = message.type === "proposal" ? culprit.ownProposal(message) : undefined;
    const proposal = own === undefined ? undefined : change(culprit, own);
    return proposal === undefined ? undefined : sent({ type: "proposal", proposal });
  };

const staleProposer: Behaviour = (culprit) => {
  const [vote, propose] = [votes(anyVote)(culprit), proposals(stale)(culprit)];
  return (message, to) => (message.type === "vote" ? vote(message, to) : propose(message, to));
};

/** Proposes old values like a staleProposer, but votes honestly. */
const reviver: Behaviour = proposals((culprit, own) => {
  const old = stale(culprit, own);
  return old === own ? undefined : old;
});

/**
 * Replaces most proposals with one bad block and votes for it, so that it could be decided. Sometimes each receiver
 * gets a different one.
 */
const badProposer: Behaviour = (culprit) => {
  const made = new WeakMap<ProposalMessage, () => ProposalMessage | undefined>();
  /** By the hash of the node's own block: the hash of the bad block that all peers get instead. */
  const shown = new Map<string, Uint8Array>();
  const choose = (own: ProposalMessage): (() => ProposalMessage | undefined) => {
    if (culprit.rng.chance(0.3)) return () => undefined;
    if (culprit.rng.chance(0.2)) return () => badBlock(culprit, own);
    const bad = badBlock(culprit, own);
    shown.set(keyOf(own.proposal.blockHash), bad.proposal.blockHash);
    return () => bad;
  };
  const vote = votes((_, own) => {
    const blockHash = shown.get(keyOf(own.blockHash));
    return blockHash && sent({ type: "vote", vote: culprit.vote(own, { blockHash }) });
  })(culprit);
  const propose = proposals((_, own) => {
    const make = made.get(own) ?? choose(own);
    made.set(own, make);
    return make();
  })(culprit);
  return (message, to) => (message.type === "vote" ? vote(message, to) : propose(message, to));
};

export const BEHAVIOURS: Readonly<Record<CulpritKind, Behaviour>> = {
  silent: () => (message) => (isConsensus(message) ? NOTHING : undefined),
  quitter,
  withholder: (culprit) => (message) =>
    isConsensus(message) && culprit.rng.chance(0.5) ? NOTHING : undefined,
  hider,
  nilVoter: votes((culprit, vote) =>
    sent({ type: "vote", vote: culprit.vote(vote, { blockHash: ZERO_HASH }) }),
  ),
  doubleVoter: votes(anyVote),
  lateVoter,
  equivocator: (culprit) =>
    splitting(culprit, new Plot(drawSides(culprit.count, [culprit.index], culprit.rng))),
  plotter: (culprit) => culprit.world.plot(culprit),
  colluder: (culprit) => culprit.world.collusion(culprit),
  staleProposer,
  reviver,
  badProposer,
  unjustified: proposals((culprit, message) =>
    message.proposal.round === 0 ? undefined : unjustified(culprit, message),
  ),
  usurper: votes((culprit, vote) => (vote.type === PREVOTE ? usurper(culprit, vote) : undefined)),
  delayer,
  fuzzer: fuzzed,
  forger: votes(forger),
  certifier,
  runaway: votes(runaway),
  liar,
  impostor: votes(impostor),
  swapper,
  accuser: votes(accuser),
  confessor,
  censor,
  flooder,
  idler,
  truncator,
  splitter,
  starver,
  hurrier,
  lurer,
  spoiler,
  staller,
  twins: unchanged,
  amnesia: unchanged,
};
