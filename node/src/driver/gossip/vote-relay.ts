// Decides who gets this node's votes and certificates (docs/reference/protocol.md#vote-relay). In a mesh every vote
// goes to every validator: 3 network delays to finality, and n² messages. With the relay, a vote goes only to the
// collectors of its round (collectors.ts), which broadcast each quorum as a certificate: 5 delays, and O(n) messages.
//
// Only the expected vote is relayed: for nil if the leader is skipped, and otherwise for a block. Any other goes to
// everybody. Three rules end a round whose collectors get no quorum for one value:
// - A collector that has held a quorum of mixed prevotes for T_vote sends those prevotes to everybody.
// - Prevotes for two blocks prove a fault, so the round uses the mesh at once.
// - After a rebroadcast, the rest of the height uses the mesh. So a silent collector costs at most one T_rebroadcast.
//
// A commit certificate goes to validators that are not known to have decided. In a full mesh they decide from the
// votes and reveal that by their next status or vote, so this node waits for that first. It does not wait if only a
// bare quorum votes, or if two blocks were prevoted in one round. The deciding round's leader sends it to the next
// height's leader at once, and so does everybody if that one is distant.
//
// With the relay, a received commit certificate is not forwarded, which would be n² messages again. A validator that
// the leader left out learns our height from our status and fetches the block.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { type Certificate, type Height, PREVOTE, type Round } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import type { HeightContext, Input } from "../../consensus/api.ts";
import { isCommit } from "../../consensus/conflict.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import { isNil } from "../../consensus/tally.ts";
import type { Clock, Metrics, Timer } from "../../ports.ts";
import { allToAllMs, type CoreSharing, isLargeSet } from "../peers/all-to-all.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { Reachability } from "../peers/reachability.ts";
import { isAfter, isSame, type Position } from "../timing/position.ts";
import { Collectors, type CollectorsOptions, FAST_ROUND_TRIP_MS } from "./collectors.ts";

/** Time for a validator to decide from the votes, write the block and report its height. */
const OWN_DECISION_MS = 200;

export interface VoteRelayOptions extends CollectorsOptions, CoreSharing {
  readonly clock: Clock;
  readonly peers: PeerBook;
  readonly outbound: Pick<Outbound, "to" | "toValidators">;
  readonly reach: Pick<Reachability, "isPartial">;
  readonly metrics: Metrics;
  readonly core: Pick<
    CoreView,
    | "context"
    | "round"
    | "isDecided"
    | "hasBlockPrevote"
    | "counted"
    | "othersPower"
    | "faultyPower"
    | "hasSplitRound"
    | "proposalIn"
    | "polkaOf"
    | "dissentIn"
  >;
}

/** An own vote that only collectors have received. */
interface RelayedVote {
  readonly vote: Vote;
  readonly peerIds: Set<string>;
}

export class VoteRelay {
  readonly #options: VoteRelayOptions;
  readonly #collectors: Collectors;
  /** The rounds of this height up to this one have gone back to the mesh. */
  #meshUpTo: Position = { height: 0, round: 0 };
  /** Those of the last round in which this node voted: at most two. */
  #relayed: RelayedVote[] = [];
  /** The last height that was decided without the mesh. */
  #relayedHeight: Height = 0;
  /** The last round whose polka this node has broadcast as the leader. */
  #polkaSent: Position = { height: 0, round: 0 };
  /** The height whose commit certificate a peer has sent. */
  #learnedHeight: Height = 0;
  /** The last other certificate that a peer has sent. */
  #learned: Certificate | undefined;
  /** The commit certificate that is held back until others have reported their heights. */
  #waiting: { readonly certificate: Certificate; readonly timer: Timer } | undefined;

  constructor(options: VoteRelayOptions) {
    this.#options = options;
    this.#collectors = new Collectors(options);
  }

  stop(): void {
    this.#waiting?.timer.cancel();
  }

  /** A height begins. Returns how many hops its votes take to reach everybody. */
  entered(context: HeightContext): number {
    this.#collectors.entered(context);
    this.#relayed = [];
    const { isOn } = this.#collectors;
    this.#options.metrics.gauge("consensus_vote_relay", isOn ? 1 : 0);
    return isOn ? 2 : 1;
  }

  /** Whether the leader has sent the commit of this decided height to all validators. */
  wasRelayed(height: Height): boolean {
    return this.#relayedHeight === height;
  }

  /** Whether this node's votes of this round of the current height go to collectors. */
  isRelayed(round: Round): boolean {
    return this.#linksFor(round) !== undefined;
  }

  /** Sends a vote that this node has just signed. */
  vote(vote: Vote): void {
    if (vote.type === PREVOTE && isNil(vote.blockHash)) this.#collectors.prevotedNil(vote.round);
    const relayed = { vote, peerIds: new Set<string>() };
    this.#relayed = this.#relayed.filter((earlier) => earlier.vote.round === vote.round);
    if (this.#relay(relayed)) this.#relayed.push(relayed);
    else this.#options.outbound.toValidators({ type: "vote", vote });
  }

  /** The collectors may have changed: sends the votes of the current round to the new ones, or to everybody. */
  reroute(): void {
    if (!this.#relayedNow().every((relayed) => this.#relay(relayed))) this.#revealRound();
  }

  /** Switches to the mesh for the rest of the height. */
  fallBack(): void {
    this.#meshUpTo = { height: this.#options.core.context.height, round: Infinity };
    this.#relayed = [];
  }

  /** Broadcasts what the other validators need to finish the round. */
  onNewInput(input: Input): void {
    const { core } = this.#options;
    const { round, isDecided } = core;
    if (isDecided) return;
    if (this.#relayed.length > 0 && core.hasSplitRound) this.#revealRound();
    if (input.type === "timeout" && input.step === "prevote") this.#publishPrevotes(input.round);
    if (this.#collectors.servesAsLeader(round)) this.#broadcastPolka(round);
  }

  /** No certificate holds mixed prevotes of round 0, so they go as single votes, which every release accepts. */
  #publishPrevotes(round: Round): void {
    const { core, outbound } = this.#options;
    if (!this.#collectors.serves(round)) return;
    const prevotes = core.counted().find((held) => held.round === round && held.type === PREVOTE);
    for (const vote of prevotes?.votes ?? [])
      if (vote !== undefined) outbound.toValidators({ type: "vote", vote });
  }

  /** Switches to the mesh for the current round, and broadcasts the votes that only its collectors have. */
  #revealRound(): void {
    const { core, outbound } = this.#options;
    for (const { vote } of this.#relayedNow()) outbound.toValidators({ type: "vote", vote });
    this.#meshUpTo = { height: core.context.height, round: core.round };
    this.#relayed = [];
  }

  #relayedNow(): readonly RelayedVote[] {
    return this.#relayed.filter(({ vote }) => vote.round === this.#options.core.round);
  }

  /** Sends a vote to the collectors that do not have it. False if it must go to everybody. */
  #relay({ vote, peerIds }: RelayedVote): boolean {
    const { type, round, blockHash } = vote;
    const isSkipped = this.#collectors.isSkipped(round);
    const links = isNil(blockHash) === isSkipped ? this.#linksFor(round) : undefined;
    if (links === undefined) return false;
    // The next height's leader puts the precommits into its block.
    const next = type === PREVOTE || isSkipped ? [] : this.#collectors.nextHeightLinks();
    // A skipped leader may only be late. It then holds the prevotes for its block, and needs the nil prevotes too.
    const leader = type === PREVOTE && isSkipped ? this.#collectors.leaderLinks(round) : [];
    for (const peerId of [...links, ...next, ...leader]) {
      if (!peerIds.has(peerId)) this.#options.outbound.to(peerId, { type: "vote", vote });
      peerIds.add(peerId);
    }
    return true;
  }

  #linksFor(round: Round): readonly string[] | undefined {
    return this.#isMesh(round) ? undefined : this.#collectors.linksFor(round);
  }

  #isMesh(round: Round): boolean {
    return !isAfter({ height: this.#options.core.context.height, round }, this.#meshUpTo);
  }

  #broadcastPolka(round: Round): void {
    const { core, outbound } = this.#options;
    const position = { height: core.context.height, round };
    const certificate = isSame(this.#polkaSent, position) ? undefined : core.polkaOf(round);
    if (certificate === undefined) return;
    this.#polkaSent = position;
    outbound.toValidators({ type: "certificate", certificate });
  }

  /**
   * After a round has failed: its proposal, and the link of one validator that prevoted another block. That one then
   * has two proposals of the leader, which are evidence. In a mesh the leader's two votes are evidence already. With
   * a relay nobody receives them. Each node picks by its own index, so that faulty voters do not get all copies.
   */
  forDissenter(): { readonly peerId: string; readonly proposal: ProposalMessage } | undefined {
    const { core, peers } = this.#options;
    const dissent = this.#collectors.isOn ? core.dissentIn(core.round - 1) : undefined;
    if (dissent === undefined) return undefined;
    const index = dissent.voters[(core.context.self ?? 0) % dissent.voters.length];
    const link = peers.validators().find(({ validatorIndex }) => validatorIndex === index);
    return link && { peerId: link.peer.id, proposal: dissent.proposal };
  }

  /** A peer has sent a verified certificate. */
  learned(peerId: string, certificate: Certificate): void {
    if (!isCommit(certificate)) {
      this.#learned = certificate;
      return;
    }
    this.#learnedHeight = certificate.height;
    this.#options.peers.decided(peerId, certificate.height);
  }

  /** Sends a certificate that the core wants broadcast. */
  certificate(certificate: Certificate): void {
    if (isCommit(certificate)) this.#sendCommit(certificate);
    else this.#sendProof(certificate);
  }

  /** A polka or a quorum for nil. With the relay, collectors broadcast it, and others send it only to them. */
  #sendProof(certificate: Certificate): void {
    const { core, outbound } = this.#options;
    const { round, blockHash } = certificate;
    const isCollector = this.#collectors.hasSelf(round) || this.#collectors.hasSelf(core.round);
    const links = isCollector || !this.isRelayed(round) ? undefined : this.#linksFor(core.round);
    if (links === undefined) {
      outbound.toValidators({ type: "certificate", certificate });
      return;
    }
    // Its collector has sent it to all. Only the polka of an earlier round is worth repeating, for the new leader.
    if (certificate === this.#learned && (isNil(blockHash) || round === core.round)) return;
    for (const peerId of links) outbound.to(peerId, { type: "certificate", certificate });
  }

  #sendCommit(certificate: Certificate): void {
    const { clock, core } = this.#options;
    const { height, round } = certificate;
    const isRelayed = this.isRelayed(round) && !this.#collectors.isSkipped(round);
    if (isRelayed) this.#relayedHeight = height;
    if (isRelayed && this.#learnedHeight === height && !this.#collectors.hasSelf(round)) return;
    // Over a one-way link a peer cannot request the previous height, so its certificate must not be skipped.
    this.#sendWaiting();
    const waitMs = Math.max(OWN_DECISION_MS, allToAllMs(core.context.validators, this.#options));
    const timer = clock.startTimer(waitMs, () => this.#sendWaiting());
    this.#waiting = { certificate, timer };
    const isDue = isRelayed || this.#collectors.servesAsLeader(round);
    if (isDue || !this.#mayWait()) this.#sendWaiting();
    else this.#sendToNextLeader(certificate);
  }

  /**
   * A leader that gets its precommits late proposes late and loses its round, so the previous leader does not wait.
   * With four validators and late frames, that saves a third of the lost rounds. A distant leader has no time to spare,
   * and the previous one may be Byzantine, so nobody waits then.
   */
  #sendToNextLeader(certificate: Certificate): void {
    const { core, outbound, peers } = this.#options;
    const { context } = core;
    const next = leaderOf({ ...context, height: context.height + 1 }, 0);
    const link = peers.validators().find(({ validatorIndex }) => validatorIndex === next);
    if (link === undefined || link.decidedHeight >= certificate.height) return;
    const isDistant = (link.bestRttMs ?? 0) > FAST_ROUND_TRIP_MS;
    if (isDistant || leaderOf(context, certificate.round) === context.self)
      outbound.to(link.peer.id, { type: "certificate", certificate });
  }

  #sendWaiting(): void {
    if (this.#waiting === undefined) return;
    const { certificate, timer } = this.#waiting;
    timer.cancel();
    this.#waiting = undefined;
    const { outbound, peers } = this.#options;
    for (const { peer, decidedHeight } of peers.validators()) {
      if (decidedHeight >= certificate.height) continue;
      outbound.to(peer.id, { type: "certificate", certificate });
    }
  }

  /**
   * Whether the others are likely to decide from the votes. A large set may be overloaded, and often lacks a member. It
   * waits wherever this node has links to a quorum (docs/design/consensus.md#large-sets).
   */
  #mayWait(): boolean {
    const { core, peers } = this.#options;
    const { length } = core.context.validators;
    if (isLargeSet({ length })) return peers.validators().length + 1 >= quorumPower(length);
    return this.#isWholeMesh() && !this.#mayLeaveBehind();
  }

  /** As far as is known here. */
  #isWholeMesh(): boolean {
    const { core, peers, reach } = this.#options;
    return !reach.isPartial && peers.validators().length >= core.context.validators.length - 1;
  }

  /**
   * Whether a validator may be stuck at this height although all links work. If the other voters are not a quorum
   * without this node, one late precommit is enough for that. If two blocks were prevoted in a round, faulty
   * validators may have sent it different precommits.
   */
  #mayLeaveBehind(): boolean {
    const { core } = this.#options;
    const { validators } = core.context;
    if (core.faultyPower === 0) return false;
    return core.othersPower < quorumPower(totalPowerOf(validators)) || core.hasSplitRound;
  }
}
