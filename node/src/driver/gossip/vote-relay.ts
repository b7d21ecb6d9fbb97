// Who gets own votes and certificates (docs/reference/protocol.md#vote-relay). In a mesh everybody
// sends every vote to everybody: 3 delays to finality, n² messages. Relayed, a vote of round 0 for a
// block goes to the round's leader only, which shows the polka and the commit to all: 5 delays, and a
// few n messages.
//
// A silent leader costs at most one T_rebroadcast. Nil votes and all messages of later rounds go to everybody. After
// the first rebroadcast of a height, all its messages do. The same holds after f + 1 nil prevotes, because no block of
// round 0 can be decided then. A precommit also goes to the leader of the next height, which puts all precommits that
// it holds into its block.
//
// A commit certificate goes to validators that are not known to have decided. In a full mesh they decide from the votes
// and show it by their next status or vote, so this node waits for that first. It does not wait where only a bare
// quorum votes, or where two blocks were prevoted in one round. The leader of the deciding round sends it to the next
// height's leader at once.
// While votes are relayed, a node that received the commit certificate does not pass it on: that would be n² messages
// again. A validator that the leader left out learns our height from our status and fetches the block.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { type Certificate, type Height, PREVOTE } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import type { HeightContext } from "../../consensus/api.ts";
import { isCommit } from "../../consensus/conflict.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import { isNil } from "../../consensus/tally.ts";
import type { Clock, Metrics, Timer } from "../../ports.ts";
import { allToAllMs } from "../peers/all-to-all.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { Reachability } from "../peers/reachability.ts";

export type VoteRelayMode = "mesh" | "leader" | "auto";

/** `auto` relays votes of larger sets than this. */
const MESH_VALIDATORS = 31;
/** Within it a validator has decided by the votes, written its block and told its height. */
const OWN_DECISION_MS = 200;

export interface VoteRelayOptions {
  readonly clock: Clock;
  readonly voteRelay: VoteRelayMode;
  readonly peers: PeerBook;
  readonly outbound: Pick<Outbound, "to" | "toValidators">;
  readonly reach: Pick<Reachability, "isPartial">;
  readonly metrics: Metrics;
  readonly core: Pick<
    CoreView,
    | "context"
    | "round"
    | "isDecided"
    | "ownVotes"
    | "nilPower"
    | "othersPower"
    | "faultyPower"
    | "hasSplitRound"
    | "polkaOf"
    | "dissentIn"
  >;
}

export class VoteRelay {
  readonly #options: VoteRelayOptions;
  /** The height that has gone back to the mesh. */
  #meshHeight: Height = 0;
  /** The last height that was decided without the mesh. */
  #relayedHeight: Height = 0;
  /** The height whose polka this node, its leader, has shown. */
  #polkaHeight: Height = 0;
  /** The height whose commit certificate a peer has shown. */
  #learnedHeight: Height = 0;
  /** The commit certificate that waits until others have told their height. */
  #waiting: { readonly certificate: Certificate; readonly timer: Timer } | undefined;

  constructor(options: VoteRelayOptions) {
    this.#options = options;
  }

  /** Shows no more certificates. */
  stop(): void {
    this.#waiting?.timer.cancel();
  }

  /** A height begins. */
  entered(context: HeightContext): void {
    this.#options.metrics.gauge("consensus_vote_relay", this.#isOn(context) ? 1 : 0);
  }

  /** The links that a vote of this height crosses until everybody knows of it. */
  hopsOf(context: HeightContext): number {
    return this.#isOn(context) ? 2 : 1;
  }

  /** Whether the leader has carried all votes of this decided height. */
  wasRelayed(height: Height): boolean {
    return this.#relayedHeight === height;
  }

  /** An own vote, just signed. */
  vote(vote: Vote): void {
    const { outbound, core } = this.#options;
    const peerIds = this.#isRelayed(vote) ? this.#collectors(core.context, vote) : undefined;
    if (peerIds === undefined) outbound.toValidators({ type: "vote", vote });
    else for (const peerId of peerIds) outbound.to(peerId, { type: "vote", vote });
  }

  /** The round has had its time: the rest of the height goes to everybody. */
  fallBack(): void {
    this.#meshHeight = this.#options.core.context.height;
  }

  /** The core has taken an input that was news: what the votes of round 0 ask for, while they are relayed. */
  onNewInput(): void {
    const { context, round, isDecided } = this.#options.core;
    if (!this.#isOn(context) || round !== 0 || isDecided) return;
    this.#spread(context.height);
    this.#showPolka(context);
  }

  /**
   * More than f power prevoted nil: a block can no longer gather q prevotes, and only a node that sees them all can
   * prove it. So each shows its own, which only the leader has, and the round ends without a rebroadcast.
   */
  #spread(height: Height): void {
    const { core, outbound } = this.#options;
    if (this.#meshHeight === height || core.nilPower(0) <= core.faultyPower) return;
    this.fallBack();
    const hidden = core.ownVotes.filter((vote) => !isNil(vote.blockHash));
    for (const vote of hidden) outbound.toValidators({ type: "vote", vote });
  }

  /** The leader shows the polka of its round once it is there. */
  #showPolka(context: HeightContext): void {
    const { core, outbound } = this.#options;
    if (this.#polkaHeight === context.height || leaderOf(context, 0) !== context.self) return;
    const certificate = core.polkaOf(0);
    if (certificate === undefined) return;
    this.#polkaHeight = context.height;
    outbound.toValidators({ type: "certificate", certificate });
  }

  /**
   * After round 0 has failed: its proposal, and the link of one validator that prevoted another block. That one then
   * has two proposals of the leader, which are evidence. In a mesh the leader's two votes are evidence already. With
   * a relay nobody receives them. Each node picks by its own index, so that faulty voters do not get all copies.
   */
  forDissenter(): { readonly peerId: string; readonly proposal: ProposalMessage } | undefined {
    const { core, peers } = this.#options;
    const dissent = this.#isOn(core.context) ? core.dissentIn(0) : undefined;
    if (dissent === undefined) return undefined;
    const index = dissent.voters[(core.context.self ?? 0) % dissent.voters.length];
    const link = peers.validators().find(({ validatorIndex }) => validatorIndex === index);
    return link && { peerId: link.peer.id, proposal: dissent.proposal };
  }

  /** A peer that speaks of a height has decided the one before. A liar only loses the certificates meant for it. */
  heard(peerId: string, height: Height): void {
    this.#options.peers.decided(peerId, height - 1);
  }

  /** A peer has shown a verified certificate. */
  learned(peerId: string, certificate: Certificate): void {
    if (!isCommit(certificate)) return;
    this.#learnedHeight = certificate.height;
    this.#options.peers.decided(peerId, certificate.height);
  }

  /** A certificate that the core shows to all. */
  certificate(certificate: Certificate): void {
    const { clock, outbound, core } = this.#options;
    if (!isCommit(certificate)) {
      outbound.toValidators({ type: "certificate", certificate });
      return;
    }
    const { height, round } = certificate;
    const isRelayed = round === 0 && this.#isOn(core.context) && this.#meshHeight !== height;
    if (isRelayed) this.#relayedHeight = height;
    if (isRelayed && this.#learnedHeight === height) return;
    // Where links are dead one way, nobody can be asked for the height before: its proof must not be left out.
    this.#showWaiting();
    const waitMs = Math.max(OWN_DECISION_MS, allToAllMs(core.context.validators));
    const timer = clock.startTimer(waitMs, () => this.#showWaiting());
    this.#waiting = { certificate, timer };
    if (isRelayed || !this.#mayWait()) this.#showWaiting();
    else this.#showNextLeader(certificate);
  }

  /**
   * A leader whose precommits come late proposes late, and loses its round. So the leader before it does not wait.
   * With four validators and late frames that saves a third of the lost rounds.
   */
  #showNextLeader(certificate: Certificate): void {
    const { core, outbound, peers } = this.#options;
    const { context } = core;
    if (leaderOf(context, certificate.round) !== context.self) return;
    const next = leaderOf({ ...context, height: context.height + 1 }, 0);
    const link = peers.validators().find(({ validatorIndex }) => validatorIndex === next);
    if (link === undefined || link.decidedHeight >= certificate.height) return;
    outbound.to(link.peer.id, { type: "certificate", certificate });
  }

  #showWaiting(): void {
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
   * waits wherever this node has links to a quorum (docs/adr/0045).
   */
  #mayWait(): boolean {
    const { core, peers } = this.#options;
    const { length } = core.context.validators;
    if (length > MESH_VALIDATORS) return peers.validators().length + 1 >= quorumPower(length);
    return this.#isWholeMesh() && !this.#mayLeaveBehind();
  }

  /** As far as is known here. */
  #isWholeMesh(): boolean {
    const { core, peers, reach } = this.#options;
    return !reach.isPartial && peers.validators().length >= core.context.validators.length - 1;
  }

  /**
   * Whether a validator may be kept in this height, although all links work. Where the others that voted are no quorum
   * without this node, one late precommit keeps it. Where two blocks were prevoted in a round, faulty validators are
   * at work, and may have shown it other precommits.
   */
  #mayLeaveBehind(): boolean {
    const { core } = this.#options;
    const { validators } = core.context;
    if (core.faultyPower === 0) return false;
    return core.othersPower < quorumPower(totalPowerOf(validators)) || core.hasSplitRound;
  }

  #isOn({ validators }: HeightContext): boolean {
    const { voteRelay: mode } = this.#options;
    return mode === "leader" || (mode === "auto" && validators.length > MESH_VALIDATORS);
  }

  #isRelayed({ height, round, blockHash }: Vote): boolean {
    const isOn = this.#isOn(this.#options.core.context);
    const isOpen = round === 0 && this.#meshHeight !== height && isOn;
    return isOpen && !isNil(blockHash);
  }

  /** The links that a relayed vote takes; undefined, so all, where the leader's is down. */
  #collectors(context: HeightContext, { type, height }: Vote): readonly string[] | undefined {
    const leader = leaderOf(context, 0);
    const wanted = new Set([leader]);
    if (type !== PREVOTE) wanted.add(leaderOf({ ...context, height: height + 1 }, 0));
    const linked = this.#options.peers
      .validators()
      .filter(({ validatorIndex }) => validatorIndex !== undefined && wanted.has(validatorIndex));
    const hasLeader =
      leader === context.self || linked.some(({ validatorIndex }) => validatorIndex === leader);
    return hasLeader ? linked.map(({ peer }) => peer.id) : undefined;
  }
}
