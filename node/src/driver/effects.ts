// Performs the core's effects. This node's own messages are sent first, then fed back to the core like anybody
// else's. The signer has made them durable by then.

import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { type Effect, STALLED_ROUNDS } from "../consensus/api.ts";
import type { Clock, Log, Metrics, Signer } from "../ports.ts";
import type { ChainState } from "./chain/chain-state.ts";
import type { CoreLoop } from "./core/core-loop.ts";
import type { SignProposal, SignVote } from "./core/sign-position.ts";
import type { ConsensusTimers } from "./core/timers.ts";
import type { DriverOptions } from "./driver-options.ts";
import type { Gossip } from "./gossip/gossip.ts";
import type { Outbound } from "./peers/outbound.ts";
import type { Reachability } from "./peers/reachability.ts";
import type { LockGuard } from "./safety/lock-guard.ts";
import type { RemoteSigning } from "./safety/remote-signing.ts";
import type { SignHold } from "./safety/sign-hold.ts";
import { SignQueue } from "./safety/sign-queue.ts";
import { Signing, type SigningOptions } from "./safety/signing.ts";
import type { Sync } from "./sync/sync.ts";
import type { LiveLeaders } from "./timing/live-leaders.ts";
import type { RoundWaits } from "./timing/round-waits.ts";
import type { Timing } from "./timing/timing.ts";
import type { TxFlow } from "./transactions/tx-flow.ts";
import type { DriverPool } from "./transactions/waiting-transactions.ts";

type StartTimeout = Extract<Effect, { type: "startTimeout" }>;

export interface EffectsOptions extends Pick<DriverOptions, "stateChunk"> {
  readonly clock: Clock;
  readonly chain: ChainState;
  readonly core: SigningOptions["core"];
  readonly pool: Pick<DriverPool, "drop">;
  readonly flow: Pick<TxFlow, "select" | "isSpread" | "entered">;
  readonly hold: SignHold;
  readonly locks: LockGuard;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly outbound: Outbound;
  readonly timers: ConsensusTimers;
  readonly timing: Pick<Timing, "entered" | "voted">;
  readonly waits: Pick<RoundWaits, "started" | "voted">;
  readonly leaders: Pick<LiveLeaders, "unexplainedFailures">;
  readonly signer: Signer | undefined;
  readonly remote: RemoteSigning | undefined;
  readonly gossip: Gossip;
  readonly sync: Pick<Sync, "catchUp">;
  readonly reach: Pick<Reachability, "onStall">;
  readonly loop: Pick<CoreLoop, "feed">;
  readonly decide: (certified: CertifiedBlock, blockHash: Uint8Array) => void;
}

export class Effects {
  readonly #options: EffectsOptions;
  readonly #signs: SignQueue;
  readonly #signing: Signing;
  /** The timer that starts height 1, withheld until the node may begin it. */
  #withheld: StartTimeout | undefined;
  /** The round whose block is still to be built. */
  #unbuiltRound: number | undefined;
  #roundEnteredAtMs: number | undefined;

  constructor(options: EffectsOptions) {
    this.#options = options;
    this.#signing = new Signing(options);
    this.#signs = new SignQueue(options, (effect) => {
      if (effect.type === "signVote") this.#vote(effect);
      else this.#propose(effect);
    });
  }

  /** Signs what the sign hold now allows. */
  releaseSigns(): void {
    this.#signs.release();
  }

  onSignerFree(): void {
    this.#build();
    this.releaseSigns();
  }

  /** The clock guard or the lock guard may have ended its pause. */
  onTick(): void {
    this.releaseSigns();
  }

  /** Height 1 may begin: its withheld start is due now. */
  begin(): void {
    if (this.#withheld !== undefined) this.#options.timers.start({ ...this.#withheld, delayMs: 0 });
    this.#withheld = undefined;
  }

  perform(effect: Effect): void {
    const { outbound, gossip, sync } = this.#options;
    switch (effect.type) {
      case "buildBlock":
        this.#unbuiltRound = effect.round;
        return this.#build();
      case "signProposal":
      case "signVote":
        gossip.decidedPrecommits.asked(effect);
        return this.#signs.add(effect);
      case "startTimeout":
        return this.#startTimeout(effect);
      case "broadcastCertificate":
        return gossip.relay.certificate(effect.certificate);
      case "broadcastRoundCertificate":
        return outbound.toValidators({ type: "roundCertificate", certificate: effect.certificate });
      case "standsStill":
        return this.#standsStill(effect);
      case "rebroadcast":
        return gossip.rebroadcast(effect);
      case "fetchBlock":
        gossip.needBlock(effect);
        return sync.catchUp.needBlock(effect.height);
      case "fetchProposal":
        return gossip.proposalFetch.ask(effect);
      case "decide":
        this.#signs.clear();
        this.#unbuiltRound = undefined;
        return this.#options.decide(effect.certified, effect.blockHash);
      case "evidence":
        return gossip.evidence.reportEquivocation(effect);
      case "note":
        return this.#note(effect);
    }
  }

  #startTimeout(effect: StartTimeout): void {
    const { timers, hold, timing, chain, flow, waits } = this.#options;
    if (effect.step === "propose") {
      timing.entered(effect, chain.otherLeader(effect.round));
      flow.entered(effect.height, effect.round);
    }
    const timeout = waits.started(effect);
    // Height 1 waits until other validators have reported that they are not ahead (safety/sign-hold.ts).
    if (effect.step === "newHeight" && !hold.mayBegin(effect.height)) this.#withheld = timeout;
    else timers.start(timeout);
  }

  /**
   * The block waits for this node's precommit of its parent, as its proposal must anyway. Under rules version 1, only a
   * distant validator's own blocks carry its precommits, and without them it is removed for silence.
   */
  #build(): void {
    const { chain, clock, pool, flow, gossip, loop } = this.#options;
    const round = this.#unbuiltRound;
    if (round === undefined || gossip.decidedPrecommits.isWaiting) return;
    this.#unbuiltRound = undefined;
    const { isInheriting, head } = chain;
    const stateChunk = isInheriting ? this.#options.stateChunk?.(head.height + 1) : undefined;
    // No other block is valid, so the round passes to the next leader.
    if (isInheriting && stateChunk === undefined) return;
    const { block, blockHash, refused } = chain.build(round, clock.nowMs(), {
      stateChunk,
      candidates: flow.select(round),
      latePrecommits: gossip.uncounted.candidates(),
      evidence: gossip.evidence.candidates(),
    });
    if (refused.length > 0) pool.drop(refused);
    loop.feed({ type: "blockBuilt", round, block, blockHash });
  }

  #propose(effect: SignProposal): void {
    const message = this.#signing.proposal(effect);
    if (message === undefined) return;
    // Most validators hold a block that is proposed again.
    const { flow, chain } = this.#options;
    const isKnown = message.proposal.validRound >= 0 || (flow.isSpread && !chain.isInheriting);
    this.#options.gossip.ownProposals.send(message, isKnown);
    this.#options.loop.feed({ type: "proposal", message, valid: true });
  }

  #vote(effect: SignVote): void {
    const vote = this.#signing.vote(effect);
    if (vote === undefined) return;
    this.#options.gossip.relay.vote(vote);
    this.#options.gossip.uncounted.signed(vote);
    this.#options.timing.voted(vote);
    this.#options.waits.voted();
    this.#options.loop.feed({ type: "vote", vote });
  }

  /** The rounds of absent leaders do not count: their failure says nothing about the links between the others. */
  #standsStill({ round }: Extract<Effect, { type: "standsStill" }>): void {
    const { leaders, gossip, reach } = this.#options;
    if (leaders.unexplainedFailures(round) < STALLED_ROUNDS) return;
    gossip.relay.fallBack();
    reach.onStall();
  }

  #note({ name, height, round, reason }: Extract<Effect, { type: "note" }>): void {
    const { log, metrics } = this.#options;
    if (name === "newRound") {
      metrics.gauge("consensus_round", round);
      if (round > 0) metrics.count("consensus_rounds_total", { reason });
      if (round > 0) log.info({ height, round, reason }, "no block yet: starting another round");
      this.#measureViewChange(round);
      if (round > 0) this.#options.gossip.sendToDissenter();
    }
    log.debug({ height, round, reason }, name);
  }

  #measureViewChange(round: number): void {
    const nowMs = this.#options.clock.monotonicMs();
    const seconds = (nowMs - (this.#roundEnteredAtMs ?? nowMs)) / 1_000;
    if (round > 0) this.#options.metrics.observe("consensus_view_change_seconds", seconds);
    this.#roundEnteredAtMs = nowMs;
  }
}
