// Decides who gets this node's votes and certificates (docs/reference/protocol.md#vote-relay). In a mesh every vote
// goes to every validator: 3 network delays to finality, and n² messages. With the relay, a round 0 vote for a block
// goes only to the leader, which broadcasts the polka and the commit: 5 delays, and O(n) messages.
//
// A silent leader costs at most one T_rebroadcast. Nil votes and later rounds always go to everybody. So does the
// whole height after its first rebroadcast, or after f + 1 nil prevotes, because round 0 cannot decide then. A
// precommit also goes to the next height's leader, which puts it into its block.
//
// A commit certificate goes to validators that are not known to have decided. In a full mesh they decide from the
// votes and reveal that by their next status or vote, so this node waits for that first. It does not wait if only a
// bare quorum votes, or if two blocks were prevoted in one round. The deciding round's leader sends it to the next
// height's leader at once.
//
// With the relay, a received commit certificate is not forwarded, which would be n² messages again. A validator that
// the leader left out learns our height from our status and fetches the block.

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

/** `auto` uses the relay for sets larger than this. */
const MESH_VALIDATORS = 31;
/** Time for a validator to decide from the votes, write the block and report its height. */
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
  /** The height whose polka this node has broadcast as the leader. */
  #polkaHeight: Height = 0;
  /** The height whose commit certificate a peer has sent. */
  #learnedHeight: Height = 0;
  /** The commit certificate that is held back until others have reported their heights. */
  #waiting: { readonly certificate: Certificate; readonly timer: Timer } | undefined;

  constructor(options: VoteRelayOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#waiting?.timer.cancel();
  }

  /** A height begins. */
  entered(context: HeightContext): void {
    this.#options.metrics.gauge("consensus_vote_relay", this.#isOn(context) ? 1 : 0);
  }

  /** How many hops a vote of this height takes to reach everybody. */
  hopsOf(context: HeightContext): number {
    return this.#isOn(context) ? 2 : 1;
  }

  /** Whether the leader has carried all votes of this decided height. */
  wasRelayed(height: Height): boolean {
    return this.#relayedHeight === height;
  }

  /** Sends a vote that this node has just signed. */
  vote(vote: Vote): void {
    const { outbound, core } = this.#options;
    const peerIds = this.#isRelayed(vote) ? this.#collectors(core.context, vote) : undefined;
    if (peerIds === undefined) outbound.toValidators({ type: "vote", vote });
    else for (const peerId of peerIds) outbound.to(peerId, { type: "vote", vote });
  }

  /** Switches to the mesh for the rest of the height. */
  fallBack(): void {
    this.#meshHeight = this.#options.core.context.height;
  }

  /** While round 0 is relayed, checks whether to broadcast the polka or to fall back to the mesh. */
  onNewInput(): void {
    const { context, round, isDecided } = this.#options.core;
    if (!this.#isOn(context) || round !== 0 || isDecided) return;
    this.#spread(context.height);
    this.#broadcastPolka(context);
  }

  /**
   * Once more than f power has prevoted nil, no block can get a polka, but only a node that sees all prevotes can
   * prove that. So each node broadcasts the votes that only the leader has, and the round ends without a rebroadcast.
   */
  #spread(height: Height): void {
    const { core, outbound } = this.#options;
    if (this.#meshHeight === height || core.nilPower(0) <= core.faultyPower) return;
    this.fallBack();
    const hidden = core.ownVotes.filter((vote) => !isNil(vote.blockHash));
    for (const vote of hidden) outbound.toValidators({ type: "vote", vote });
  }

  /** The leader broadcasts the polka of its round. */
  #broadcastPolka(context: HeightContext): void {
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

  /** A peer that sends a message of a height has decided the one before. By lying it only misses certificates. */
  heard(peerId: string, height: Height): void {
    this.#options.peers.decided(peerId, height - 1);
  }

  /** A peer has sent a verified certificate. */
  learned(peerId: string, certificate: Certificate): void {
    if (!isCommit(certificate)) return;
    this.#learnedHeight = certificate.height;
    this.#options.peers.decided(peerId, certificate.height);
  }

  /** Sends a certificate that the core wants broadcast. */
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
    // Over a one-way link a peer cannot request the previous height, so its certificate must not be skipped.
    this.#sendWaiting();
    const waitMs = Math.max(OWN_DECISION_MS, allToAllMs(core.context.validators));
    const timer = clock.startTimer(waitMs, () => this.#sendWaiting());
    this.#waiting = { certificate, timer };
    if (isRelayed || !this.#mayWait()) this.#sendWaiting();
    else this.#sendToNextLeader(certificate);
  }

  /**
   * A leader that gets its precommits late proposes late and loses its round, so the previous leader does not wait.
   * With four validators and late frames, that saves a third of the lost rounds.
   */
  #sendToNextLeader(certificate: Certificate): void {
    const { core, outbound, peers } = this.#options;
    const { context } = core;
    if (leaderOf(context, certificate.round) !== context.self) return;
    const next = leaderOf({ ...context, height: context.height + 1 }, 0);
    const link = peers.validators().find(({ validatorIndex }) => validatorIndex === next);
    if (link === undefined || link.decidedHeight >= certificate.height) return;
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

  #isOn({ validators }: HeightContext): boolean {
    const { voteRelay: mode } = this.#options;
    return mode === "leader" || (mode === "auto" && validators.length > MESH_VALIDATORS);
  }

  #isRelayed({ height, round, blockHash }: Vote): boolean {
    const isOn = this.#isOn(this.#options.core.context);
    const isOpen = round === 0 && this.#meshHeight !== height && isOn;
    return isOpen && !isNil(blockHash);
  }

  /** The receivers of a relayed vote; undefined, meaning everybody, if the leader is not connected. */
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
