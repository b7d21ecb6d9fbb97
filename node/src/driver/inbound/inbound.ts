// The gate: from a peer's frame to the part that takes it. Decodes and sorts by height; the intake of votes,
// proposals and certificates verifies and hands on. What breaks the protocol costs the peer its link. Nothing a
// peer sends makes this throw. Frames come in the order of scheduler.ts, which also keeps those of consensus
// away that no validator's link brings, but for the few that are only judged (untrusted-messages.ts).
//
// Messages of the height in progress go in at once. Messages of the next few heights wait in FutureFrames. So do those
// of height 1 while the node may not begin it, because a vote requested too early would be lost permanently. From past
// heights only three things matter: votes of the last decided height, signs of a different block, and the delay of a
// proposal. A peer that sends anything older learns our height from our status.

import type { Message } from "@timecoin/protocol/codec/frames";
import type { Certificate, Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Evidence } from "@timecoin/protocol/types/evidence";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { Clock, Metrics, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { CertificateIntake, type CertificateIntakeOptions } from "../gossip/certificate-intake.ts";
import type { EvidenceExchange } from "../gossip/evidence-exchange.ts";
import { FutureFrames } from "../gossip/future-frames.ts";
import { ProposalIntake, type ProposalIntakeOptions } from "../gossip/proposal-intake.ts";
import { checkUntrusted, isSampled } from "../gossip/untrusted-messages.ts";
import { VoteIntake, type VoteIntakeOptions } from "../gossip/vote-intake.ts";
import type { VoteRelay } from "../gossip/vote-relay.ts";
import { isRefused, type Penalize, violation } from "../peers/penalties.ts";
import { IS_OF_VOTERS, type OfVoters, type VoterLinks } from "../peers/voter-links.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";
import type { SignHold } from "../safety/sign-hold.ts";
import type { Timing } from "../timing/timing.ts";
import type { Work } from "./work-lane.ts";

/** Pieces of evidence that are verified at once, and a minute, for all peers together that are no validators. */
const UNTRUSTED_EVIDENCE = 20;

type VoterMessage = Extract<Message, { readonly type: OfVoters }>;
export type OtherMessage = Exclude<Message, VoterMessage | { readonly type: "evidence" }>;

const isOfVoters = (message: Message): message is VoterMessage => IS_OF_VOTERS.has(message.type);

export interface InboundOptions
  extends VoteIntakeOptions,
    ProposalIntakeOptions,
    CertificateIntakeOptions {
  readonly clock: Clock;
  readonly chain: ChainState;
  readonly hold: SignHold;
  readonly votes: Pick<VoteRelay, "learned" | "heard">;
  readonly exchange: EvidenceExchange;
  readonly forks: ForkWatch;
  readonly timing: Timing;
  readonly metrics: Metrics;
  readonly penalize: Penalize;
  /** decodeFrame, or what gives the same. */
  readonly decode: (frame: Uint8Array) => Message;
  readonly voters: VoterLinks;
  /** Takes every message that is not of consensus; what is left to do of it, if it is done in pieces. */
  readonly other: (peer: Peer, message: OtherMessage) => Work | undefined;
}

export class Inbound {
  readonly #options: InboundOptions;
  readonly #future = new FutureFrames();
  readonly #untrustedEvidence: TokenBucket;
  readonly #votes: VoteIntake;
  readonly #proposals: ProposalIntake;
  readonly #certificates: CertificateIntake;

  constructor(options: InboundOptions) {
    this.#options = options;
    const nowMs = options.clock.monotonicMs();
    this.#untrustedEvidence = new TokenBucket(UNTRUSTED_EVIDENCE / 60, UNTRUSTED_EVIDENCE, nowMs);
    this.#votes = new VoteIntake(options);
    this.#proposals = new ProposalIntake(options);
    this.#certificates = new CertificateIntake(options);
  }

  /** What is left to do of it, if it is done in pieces. */
  frame(peer: Peer, frame: Uint8Array): Work | undefined {
    const message = this.#decode(peer, frame);
    if (message === undefined) return undefined;
    const { metrics, other } = this.#options;
    const { type } = message;
    metrics.count("p2p_messages_total", { direction: "in", type });
    metrics.count("p2p_bytes_total", { direction: "in", type }, frame.length);
    if (message.type === "evidence") this.#evidence(peer, message.evidence);
    else if (isOfVoters(message) && !this.#options.voters.has(peer))
      this.#ofStranger(peer, message);
    else if (isOfVoters(message)) this.#ofVoter(peer, message, frame);
    else return other(peer, message);
    return undefined;
  }

  /** Takes out the frames that waited for the height in progress, and whose links brought them. */
  takeFuture(): ReturnType<FutureFrames["take"]> {
    return this.#future.take(this.#options.chain.head.height + 1);
  }

  /** What becomes of compact proposals. */
  get proposals(): Pick<ProposalIntake, "complete" | "gaveUp"> {
    return this.#proposals;
  }

  #decode(peer: Peer, frame: Uint8Array): Message | undefined {
    try {
      return this.#options.decode(frame);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#options.penalize(peer, violation(`${error.code}: ${error.message}`));
      return undefined;
    }
  }

  #ofStranger(peer: Peer, message: VoterMessage): void {
    const { chain, forks, penalize } = this.#options;
    const past = (sender: Peer, shown: Certificate) => forks.past(sender, shown);
    if (isSampled(message)) checkUntrusted({ chain, past, penalize }, peer, message);
  }

  #ofVoter(peer: Peer, message: VoterMessage, frame: Uint8Array): void {
    const { chain, hold, votes } = this.#options;
    const height = heightOf(message);
    votes.heard(peer.id, height);
    const current = chain.head.height + 1;
    if (height < current) this.#past(peer, message);
    else if (height === current && hold.mayBegin(current)) this.#current(peer, message);
    else if (!this.#future.hold(current, height, peer.id, frame)) this.#drop("future");
  }

  #current(peer: Peer, message: VoterMessage): void {
    switch (message.type) {
      case "vote":
        return this.#votes.current(peer, message.vote);
      case "proposal":
        return this.#proposals.whole(peer, message.proposal);
      case "compactProposal":
        return this.#proposals.compact(peer, message);
      case "certificate":
        return this.#certificates.current(peer, message.certificate);
      case "roundCertificate":
        return this.#certificates.round(peer, message.certificate);
    }
  }

  #past(peer: Peer, message: VoterMessage): void {
    if (message.type === "certificate") this.#certificates.past(peer, message.certificate);
    else if (message.type === "proposal") this.#proposals.past(peer, message.proposal);
    else if (message.type === "compactProposal")
      this.#proposals.past(peer, message.proposal, message.witnessIds);
    else if (message.type === "vote" && message.vote.height === this.#options.chain.head.height)
      this.#votes.late(peer, message.vote);
  }

  /** Anybody may show evidence, but each piece costs two signatures to verify. */
  #evidence(peer: Peer, evidence: Evidence): void {
    const { clock, exchange, penalize } = this.#options;
    if (this.#options.voters.has(peer) || this.#untrustedEvidence.affords(1, clock.monotonicMs()))
      isRefused(penalize, peer, exchange.received(evidence));
    else this.#drop("evidenceQuota");
  }

  #drop(reason: string): void {
    this.#options.metrics.count("p2p_dropped_total", { reason });
  }
}

function heightOf(message: VoterMessage): Height {
  switch (message.type) {
    case "vote":
      return message.vote.height;
    case "proposal":
    case "compactProposal":
      return message.proposal.proposal.height;
    case "certificate":
    case "roundCertificate":
      return message.certificate.height;
  }
}
