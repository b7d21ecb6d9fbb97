// The gossip feature: votes, proposals, certificates and evidence, in both directions.
//
// Inbound, consensus messages are sorted by height:
// - The current height: verified by the intake of their type, then fed to the core.
// - The next few heights: buffered in FutureFrames. So is height 1 until the node may begin it, because a vote that
//   the core requests too early would be lost.
// - Past heights: only late votes, signs of a fork and the delay of a proposal matter. A peer that
//   sends anything older learns our height from our status.

import type { CertifiedBlock, Round } from "@timecoin/protocol/types/chain";
import type { Evidence } from "@timecoin/protocol/types/evidence";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { Effect, Input } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Peer } from "../../ports.ts";
import type { Feature, MessageOf } from "../feature.ts";
import { allToAllMs } from "../peers/all-to-all.ts";
import { isRefused } from "../peers/penalties.ts";
import { heightOf, type OfVoters, type VoterLinks } from "../peers/voter-links.ts";
import type { SignHold } from "../safety/sign-hold.ts";
import type { Progress } from "../timing/earned-time.ts";
import { BlockBodies, type BlockBodiesOptions } from "./block-bodies.ts";
import { CertificateIntake, type CertificateIntakeOptions } from "./certificate-intake.ts";
import { CommitFetch, type CommitFetchOptions } from "./commit-fetch.ts";
import { DecidedPrecommits, type DecidedPrecommitsOptions } from "./decided-precommits.ts";
import { EvidenceExchange, type EvidenceExchangeOptions } from "./evidence-exchange.ts";
import { Forwarding, type ForwardingOptions } from "./forwarding.ts";
import { FutureFrames } from "./future-frames.ts";
import { KnownMessages } from "./known-messages.ts";
import { OwnMessageReturn, type OwnMessageReturnOptions } from "./own-message-return.ts";
import { OwnProposals, type OwnProposalsOptions } from "./own-proposals.ts";
import { ProposalFetch, type ProposalFetchOptions } from "./proposal-fetch.ts";
import { isSmall, proposalFrame } from "./proposal-frame.ts";
import { ProposalIntake, type ProposalIntakeOptions } from "./proposal-intake.ts";
import { ResponseQuota, type ResponseQuotaOptions } from "./response-quota.ts";
import { UncountedPrecommits, type UncountedPrecommitsOptions } from "./uncounted-precommits.ts";
import { checkUntrusted, isSampled, type UntrustedMessageOptions } from "./untrusted-messages.ts";
import { VoteIntake, type VoteIntakeOptions } from "./vote-intake.ts";
import { VoteRelay, type VoteRelayOptions } from "./vote-relay.ts";
import { WithheldBlocks, type WithheldBlocksOptions } from "./withheld-blocks.ts";

/** Evidence from all untrusted peers together that is verified in one burst, and per minute. */
const UNTRUSTED_EVIDENCE = 20;

type ConsensusMessage = MessageOf<OfVoters>;
type GossipType = OfVoters | "evidence" | "getProposal" | "getBlockTxs" | "blockTxs" | "reach";

export type GossipOptions = Omit<
  VoteIntakeOptions &
    ProposalIntakeOptions &
    CertificateIntakeOptions &
    UntrustedMessageOptions &
    EvidenceExchangeOptions &
    ProposalFetchOptions &
    BlockBodiesOptions &
    ResponseQuotaOptions &
    ForwardingOptions &
    OwnMessageReturnOptions &
    OwnProposalsOptions &
    UncountedPrecommitsOptions &
    DecidedPrecommitsOptions &
    CommitFetchOptions &
    WithheldBlocksOptions &
    VoteRelayOptions,
  "known" | "exchange" | "votes" | "quota" | "core" | "uncounted" | "withheld"
> & {
  readonly core: CoreView;
  readonly hold: Pick<SignHold, "mayBegin">;
  readonly voters: VoterLinks;
};

export class Gossip implements Feature<GossipType> {
  readonly relay: VoteRelay;
  readonly evidence: EvidenceExchange;
  readonly ownProposals: OwnProposals;
  readonly proposalFetch: ProposalFetch;
  readonly uncounted: UncountedPrecommits;
  readonly decidedPrecommits: DecidedPrecommits;
  readonly #options: GossipOptions;
  readonly #known: KnownMessages;
  readonly #votes: VoteIntake;
  readonly #proposals: ProposalIntake;
  readonly #certificates: CertificateIntake;
  readonly #bodies: BlockBodies;
  readonly #forwarding: Forwarding;
  readonly #ownMessages: OwnMessageReturn;
  readonly #commitFetch: CommitFetch;
  readonly #withheld: WithheldBlocks;
  readonly #future = new FutureFrames();
  readonly #untrustedEvidence: TokenBucket;
  #lastRebroadcast = { height: 0, atMs: -Infinity };

  constructor(options: GossipOptions) {
    this.#options = options;
    const known = new KnownMessages(options.core);
    const quota = new ResponseQuota(options);
    this.relay = new VoteRelay(options);
    this.evidence = new EvidenceExchange(options);
    this.ownProposals = new OwnProposals(options);
    this.proposalFetch = new ProposalFetch({ ...options, quota });
    this.uncounted = new UncountedPrecommits(options);
    this.decidedPrecommits = new DecidedPrecommits({ ...options, uncounted: this.uncounted });
    this.#withheld = new WithheldBlocks(options);
    this.#commitFetch = new CommitFetch({ ...options, withheld: this.#withheld });
    this.#known = known;
    this.#votes = new VoteIntake({ ...options, known, exchange: this.evidence });
    this.#proposals = new ProposalIntake({ ...options, known });
    this.#certificates = new CertificateIntake({ ...options, known, votes: this.relay });
    this.#bodies = new BlockBodies({ ...options, quota });
    this.#forwarding = new Forwarding(options);
    this.#ownMessages = new OwnMessageReturn(options);
    const nowMs = options.clock.monotonicMs();
    this.#untrustedEvidence = new TokenBucket(UNTRUSTED_EVIDENCE / 60, UNTRUSTED_EVIDENCE, nowMs);
  }

  onMessage(sender: Peer, message: MessageOf<GossipType>, frame: Uint8Array): undefined {
    switch (message.type) {
      case "evidence":
        this.#onEvidence(sender, message.evidence);
        return;
      case "getProposal":
        this.proposalFetch.requested(sender, message.height, message.blockHash);
        return;
      case "getBlockTxs":
        this.#bodies.requested(sender, message.request);
        return;
      case "blockTxs":
        this.#proposals.pending.onTransactions(sender, message.requestId, message.transactions);
        return;
      case "reach":
        this.#ownMessages.onReach(sender, message.missing);
        if (this.#options.reach.claimed(sender, message.missing)) this.#forwarding.reached(sender);
        return;
      default:
        if (this.#options.voters.has(sender)) this.#onConsensusMessage(sender, message, frame);
        else if (isSampled(message)) checkUntrusted(this.#options, sender, message);
    }
  }

  onDisconnect(peerId: string): void {
    this.#options.reach.disconnected(peerId);
    this.#proposals.pending.disconnected(peerId);
  }

  onTick(): void {
    this.#options.reach.check();
  }

  stop(): void {
    this.#proposals.pending.clear();
    this.relay.stop();
    this.#commitFetch.clear();
  }

  /** An input changed the core's state. */
  onNewInput(input: Input, sender: Peer | undefined): void {
    this.#known.took(input);
    this.relay.onNewInput(input);
    this.#commitFetch.onNewInput(input);
    this.#forwarding.onNewInput(input, sender);
  }

  /** An input from the write-ahead log changed the core's state. */
  onReplayed(input: Input): void {
    this.#known.took(input);
  }

  /** The current height is decided. Its block is not written yet. */
  onDecided(certified: CertifiedBlock): void {
    const { core } = this.#options;
    const { certificate } = certified;
    const proposal = core.proposalOf(certificate.blockHash);
    this.#forwarding.decided(proposal);
    this.proposalFetch.decided(certificate, proposal);
    this.#withheld.decided(certificate);
    this.#commitFetch.clear();
    this.evidence.decided(certified, core.counted());
    this.#proposals.pending.clear();
  }

  /** A height has begun, and the frames that were buffered for it have been handled. */
  entered(): void {
    if (this.#future.hasAbove(this.#options.core.context.height)) this.#commitFetch.needCommit();
  }

  /** The core has a commit without its block. */
  needBlock({ blockHash }: Extract<Effect, { type: "fetchBlock" }>): void {
    this.#commitFetch.needBlock(blockHash);
  }

  /** Undefined unless a proposal of this round waits for its transactions. */
  progressIn(round: Round): Progress | undefined {
    return this.#proposals.pending.progressIn(round);
  }

  /** Removes and returns the frames that were buffered for the current height. */
  takeFuture(): ReturnType<FutureFrames["take"]> {
    return this.#future.take(this.#options.chain.head.height + 1);
  }

  /** After a round has failed: sends its proposal to a validator that prevoted another block. */
  sendToDissenter(): void {
    const { outbound, chain, compactFromBytes } = this.#options;
    const dissent = this.relay.forDissenter();
    if (dissent === undefined) return;
    const frame = proposalFrame(dissent.proposal, chain, compactFromBytes);
    // A large invalid block has no compact form. Its leader could make every node send all of it.
    if (frame.type === "compactProposal" || isSmall(dissent.proposal, compactFromBytes))
      outbound.to(dissent.peerId, frame);
  }

  /** Sends this node's messages of a stalled round again, and forwards those of others. */
  rebroadcast(effect: Extract<Effect, { type: "rebroadcast" }>): void {
    if (!this.#mayRebroadcast()) return;
    const { proposal, votes, certificate, roundCertificate } = effect;
    const { outbound, metrics, reach } = this.#options;
    metrics.count("consensus_rebroadcasts_total");
    this.relay.fallBack();
    if (proposal !== undefined) this.ownProposals.send(proposal, true);
    for (const vote of votes) outbound.toValidators({ type: "vote", vote });
    if (certificate !== undefined) outbound.toValidators({ type: "certificate", certificate });
    if (roundCertificate !== undefined) {
      outbound.toValidators({ type: "roundCertificate", certificate: roundCertificate });
    }
    reach.onStall();
    this.#forwarding.onStall(effect.held);
  }

  /** Not during the first handshakes, nor before peers can have read the last rebroadcast. The core asks again. */
  #mayRebroadcast(): boolean {
    const { chain, clock, reach } = this.#options;
    const last = this.#lastRebroadcast;
    const now = { height: chain.head.height, atMs: clock.monotonicMs() };
    const isSoon =
      now.height === last.height &&
      now.atMs - last.atMs < allToAllMs(chain.validators, this.#options);
    if (isSoon || reach.isLinking) return false;
    this.#lastRebroadcast = now;
    return true;
  }

  #onConsensusMessage(sender: Peer, message: ConsensusMessage, frame: Uint8Array): void {
    const { chain, hold } = this.#options;
    const height = heightOf(message);
    const current = chain.head.height + 1;
    if (message.type !== "vote") this.#withheld.heard(sender, height);
    if (height < current) this.#onPastHeight(sender, message);
    else if (height === current && hold.mayBegin(current)) this.#onCurrentHeight(sender, message);
    else if (!this.#future.hold(current, height, sender.id, frame)) this.#drop("future");
    else if (height > current) this.#commitFetch.needCommit();
  }

  #onCurrentHeight(sender: Peer, message: ConsensusMessage): void {
    switch (message.type) {
      case "vote":
        return this.#votes.current(sender, message.vote);
      case "proposal":
        return this.#proposals.whole(sender, message.proposal);
      case "compactProposal":
        return this.#proposals.compact(sender, message);
      case "blockPart":
        return this.#proposals.pending.onPart(sender, message);
      case "certificate":
        this.#commitFetch.received(sender, message.certificate);
        return this.#certificates.current(sender, message.certificate);
      case "roundCertificate":
        return this.#certificates.round(sender, message.certificate);
    }
  }

  #onPastHeight(sender: Peer, message: ConsensusMessage): void {
    const { chain, forks } = this.#options;
    if (message.type === "certificate") forks.past(sender, message.certificate);
    else if (message.type === "proposal") this.#proposals.past(sender, message.proposal);
    else if (message.type === "compactProposal")
      this.#proposals.past(sender, message.proposal, message.witnessIds);
    else if (message.type === "vote" && message.vote.height === chain.head.height)
      this.#votes.late(sender, message.vote);
    else if (message.type === "vote") this.uncounted.received(sender, message.vote);
  }

  /** Any peer may send evidence, but each piece costs two signature checks. */
  #onEvidence(sender: Peer, evidence: Evidence): void {
    const { clock, voters, penalize } = this.#options;
    if (voters.has(sender) || this.#untrustedEvidence.affords(1, clock.monotonicMs()))
      isRefused(penalize, sender, this.evidence.received(evidence));
    else this.#drop("evidenceQuota");
  }

  #drop(reason: "future" | "evidenceQuota"): void {
    this.#options.metrics.count("p2p_dropped_total", { reason });
  }
}
