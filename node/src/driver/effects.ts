// Performs what the core asks for. An own message is sent first and then fed back to the core as the
// input that everybody else sees; the signer has made it durable before it comes here.

import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { Effect, Input } from "../consensus/api.ts";
import type { Clock, Log, Metrics } from "../ports.ts";
import type { ChainState } from "./chain/chain-state.ts";
import type { ConsensusTimers } from "./core/timers.ts";
import type { EvidenceExchange } from "./gossip/evidence-exchange.ts";
import type { Forwarding } from "./gossip/forwarding.ts";
import type { ProposalFetch } from "./gossip/proposal-fetch.ts";
import { isSmall, proposalFrame } from "./gossip/proposal-frame.ts";
import type { VoteRelay } from "./gossip/vote-relay.ts";
import { allToAllMs } from "./peers/all-to-all.ts";
import type { Outbound } from "./peers/outbound.ts";
import type { Reachability } from "./peers/reachability.ts";
import type { SignHold } from "./safety/sign-hold.ts";
import { SignQueue } from "./safety/sign-queue.ts";
import type { Signing } from "./safety/signing.ts";
import type { CatchUp } from "./sync/catch-up.ts";
import type { Timing } from "./timing/timing.ts";
import type { DriverPool } from "./transactions/tx-relay.ts";

type StartTimeout = Extract<Effect, { type: "startTimeout" }>;

export interface EffectsOptions {
  readonly clock: Clock;
  readonly chain: ChainState;
  readonly pool: DriverPool;
  readonly hold: SignHold;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly outbound: Outbound;
  readonly timers: ConsensusTimers;
  readonly timing: Pick<Timing, "entered" | "voted">;
  readonly votes: VoteRelay;
  readonly signing: Signing;
  readonly catchUp: CatchUp;
  readonly proposals: ProposalFetch;
  /** Proposals with so many bytes of transactions are sent compact. */
  readonly compactFromBytes: number;
  readonly exchange: EvidenceExchange;
  readonly reach: Pick<Reachability, "onStall" | "isLinking">;
  readonly forwarding: Pick<Forwarding, "onStall">;
  readonly feed: (input: Input) => void;
  readonly decide: (certified: CertifiedBlock, blockHash: Uint8Array) => void;
}

export class Effects {
  readonly #options: EffectsOptions;
  readonly #signs: SignQueue;
  /** The start of height 1, as long as the node may not begin it. */
  #withheld: StartTimeout | undefined;
  #lastRebroadcast = { height: 0, atMs: -Infinity };

  constructor(options: EffectsOptions) {
    this.#options = options;
    this.#signs = new SignQueue(options, (effect) => {
      if (effect.type === "signVote") this.#vote(effect);
      else this.#propose(effect);
    });
  }

  /** What may be signed has changed. */
  releaseSigns(): void {
    this.#signs.release();
  }

  /** Height 1 may begin: its withheld start is due now. */
  begin(): void {
    if (this.#withheld !== undefined) this.#options.timers.start({ ...this.#withheld, delayMs: 0 });
    this.#withheld = undefined;
  }

  perform(effect: Effect): void {
    const { outbound, catchUp, timers, hold, timing, chain } = this.#options;
    switch (effect.type) {
      case "buildBlock":
        return this.#build(effect);
      case "signProposal":
      case "signVote":
        return this.#signs.add(effect);
      case "startTimeout":
        if (effect.step === "propose") timing.entered(effect, chain.otherLeader(effect.round));
        // Height 1 waits until others have said that they are no further (sign-hold.ts).
        if (effect.step === "newHeight" && !hold.mayBegin(effect.height)) this.#withheld = effect;
        else timers.start(effect);
        return;
      case "broadcastCertificate":
        return this.#options.votes.certificate(effect.certificate);
      case "broadcastRoundCertificate":
        return outbound.toValidators({ type: "roundCertificate", certificate: effect.certificate });
      case "standsStill":
        return this.#options.reach.onStall();
      case "rebroadcast":
        return this.#takesRebroadcast() ? this.#rebroadcast(effect) : undefined;
      case "fetchBlock":
        return catchUp.needBlock(effect.height);
      case "fetchProposal":
        return this.#options.proposals.ask(effect);
      case "decide":
        this.#signs.clear();
        return this.#options.decide(effect.certified, effect.blockHash);
      case "evidence":
        return this.#options.exchange.reportEquivocation(effect);
      case "note":
        return this.#note(effect);
    }
  }

  #build({ round }: Extract<Effect, { type: "buildBlock" }>): void {
    const { chain, clock, pool, exchange, feed } = this.#options;
    const { block, blockHash, refused } = chain.build(round, clock.nowMs(), {
      candidates: pool.select(round),
      evidence: exchange.candidates(),
    });
    if (refused.length > 0) pool.drop(refused);
    feed({ type: "blockBuilt", round, block, blockHash });
  }

  #propose(effect: Extract<Effect, { type: "signProposal" }>): void {
    const message = this.#options.signing.proposal(effect);
    if (message === undefined) return;
    this.#sendProposal(message);
    this.#options.feed({ type: "proposal", message, valid: true });
  }

  #sendProposal(message: ProposalMessage): void {
    const { outbound, chain, compactFromBytes } = this.#options;
    outbound.toValidators(proposalFrame(message, chain, compactFromBytes));
  }

  #showDissenter(): void {
    const { votes, outbound, chain, compactFromBytes } = this.#options;
    const shown = votes.forDissenter();
    if (shown === undefined) return;
    const frame = proposalFrame(shown.proposal, chain, compactFromBytes);
    // A large invalid block has no compact form. Its leader could make every node send all of it.
    if (frame.type === "compactProposal" || isSmall(shown.proposal, compactFromBytes))
      outbound.to(shown.peerId, frame);
  }

  #vote(effect: Extract<Effect, { type: "signVote" }>): void {
    const vote = this.#options.signing.vote(effect);
    if (vote === undefined) return;
    this.#options.votes.vote(vote);
    this.#options.timing.voted(vote);
    this.#options.feed({ type: "vote", vote });
  }

  /** Not while links are being made, nor before the last one of this height can have been read. The core asks again. */
  #takesRebroadcast(): boolean {
    const { chain, clock, reach } = this.#options;
    const last = this.#lastRebroadcast;
    const now = { height: chain.head.height, atMs: clock.monotonicMs() };
    const isSoon =
      now.height === last.height && now.atMs - last.atMs < allToAllMs(chain.validators);
    if (isSoon || reach.isLinking) return false;
    this.#lastRebroadcast = now;
    return true;
  }

  #rebroadcast(effect: Extract<Effect, { type: "rebroadcast" }>): void {
    const { proposal, votes, certificate, roundCertificate } = effect;
    const { outbound, metrics, reach } = this.#options;
    metrics.count("consensus_rebroadcasts_total");
    this.#options.votes.fallBack();
    if (proposal !== undefined) this.#sendProposal(proposal);
    for (const vote of votes) outbound.toValidators({ type: "vote", vote });
    if (certificate !== undefined) outbound.toValidators({ type: "certificate", certificate });
    if (roundCertificate !== undefined) {
      outbound.toValidators({ type: "roundCertificate", certificate: roundCertificate });
    }
    reach.onStall();
    this.#options.forwarding.onStall(effect.held);
  }

  #note({ name, height, round, reason }: Extract<Effect, { type: "note" }>): void {
    const { log, metrics } = this.#options;
    if (name === "newRound") {
      metrics.gauge("consensus_round", round);
      if (round > 0) metrics.count("consensus_rounds_total", { reason });
      if (round === 1) this.#showDissenter();
    }
    log.debug({ height, round, reason }, name);
  }
}
