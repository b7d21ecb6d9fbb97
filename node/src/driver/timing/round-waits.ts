// Adjusts the timeouts of the round in progress to what happens in it (docs/reference/protocol.md#within-a-round). The
// core asks for timeouts that were fixed when the height began. This module fires one early, or postpones it.
//
// T_propose fires at once if the leader is absent (live-leaders.ts), and early if it has been slow (slow-leaders.ts).
// T_vote fires at once if only absent validators have not prevoted.
// Relayed votes wait at most 5 s for their certificate, or 10 s in the largest sets. A timeout is postponed:
// - while the parts of the block arrive at a minimum rate (earned-time.ts);
// - while others may still be executing a block, judged by this node's own time for it;
// - while a distant validator's vote for the block may be on its way. Byzantine validators that vote nil at once must
//   not make an honest leader's round fail;
// - while this node began early with nothing to propose, so that the leader may not have begun;
// - while this node's last vote has had too little time to return in a quorum;
// - once if its timer fired late, because the frames that arrived meanwhile have not been read.
//
// Each postponement has a fixed limit per round. So a Byzantine leader can prolong its round only by a bounded time.

import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { PRECOMMIT, PREVOTE, type Round } from "@timecoin/protocol/types/chain";
import type { Effect, Step } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { ConsensusTimers, FiredTimeout } from "../core/timers.ts";
import { allToAllMs, type CoreSharing, isLargeOnSharedCores } from "../peers/all-to-all.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { earnedUntilMs, type Progress } from "./earned-time.ts";
import type { LiveLeaders } from "./live-leaders.ts";
import type { Pace } from "./pacing.ts";
import { isSame, type Position } from "./position.ts";
import type { SlowLeaders } from "./slow-leaders.ts";
import { MAX_PROPOSE_MS, WORK_FACTOR } from "./timing.ts";

type StartTimeout = Extract<Effect, { type: "startTimeout" }>;

/** A timer that fires later than this shows that the process was busy or not running. */
const LATE_MS = 20;
/** A missing vote is waited for this many of its link's round trips after this node's own, and at most MAX_VOTER_MS. */
const VOTER_ROUND_TRIPS = 1.25;
const MAX_VOTER_MS = 500;
/** Added to those round trips, because no ping shows a voter's signer. The vote may be the third that waits for it. */
const VOTER_SIGNER_MS = 60;

export interface RoundWaitsOptions extends CoreSharing {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** False: no timeout is postponed for large blocks, large sets or late timers. */
  readonly adaptive: boolean;
  readonly core: CoreView;
  readonly peers: Pick<PeerBook, "validators">;
  readonly chain: Pick<ChainState, "blockWorkMs">;
  readonly pool: { readonly size: number };
  readonly flow: { readonly expectsTransactions: boolean };
  readonly timers: Pick<ConsensusTimers, "start">;
  readonly pace: Pick<Pace, "delayMs">;
  readonly leaders: LiveLeaders;
  readonly slowLeaders: SlowLeaders;
  readonly gossip: {
    readonly relay: { isRelayed(round: Round): boolean; reroute(): void };
    progressIn(round: Round): Progress | undefined;
  };
}

/** A running timeout. Times are monotonic. */
interface Wait {
  /** When its timer should fire; Infinity once it was postponed for firing late. */
  dueAtMs: number;
}

interface CurrentRound extends Position {
  readonly enteredAtMs: number;
  /** Its T_propose. */
  readonly proposeMs: number;
  /** The most that its proposal is waited for; Infinity unless its leader is deep in debt. */
  readonly limitMs: number;
  /** Its T_propose and both T_vote. */
  readonly ordinaryMs: number;
  readonly waits: Map<Step, Wait>;
  votedAtMs: number;
  /** Until when the leader may still be waiting for the height to begin. */
  idleUntilMs: number;
  /** When it had first waited in full for a proposal or for votes. */
  timedOutAtMs: number;
  /** When this node's first vote went to the leader alone. */
  relayedAtMs: number;
  /** When T_propose was first postponed for block parts. */
  overdueAtMs: number;
}

export class RoundWaits {
  readonly #options: RoundWaitsOptions;
  #current: CurrentRound | undefined;
  /** When the current height begins if no transaction is pending. */
  #emptyBlockAtMs = 0;

  constructor(options: RoundWaitsOptions) {
    this.#options = options;
  }

  onDisconnect(peerId: string): void {
    this.#options.leaders.disconnected(peerId);
    this.#review();
  }

  /** A probe may have become overdue, or the first links complete. */
  onTick(): void {
    this.#review();
  }

  /** The core has asked for this timeout. Returns the one to start. */
  started(timeout: StartTimeout): StartTimeout {
    const { core, leaders, pace } = this.#options;
    const { step } = timeout;
    const nowMs = this.#nowMs();
    if (step === "newHeight") {
      this.#emptyBlockAtMs = nowMs + pace.delayMs(false);
      leaders.review();
      return timeout;
    }
    if (step === "propose") this.#enter(timeout);
    if (this.#current === undefined || !isSame(this.#current, timeout)) return timeout;
    if (step === "prevote" && this.#hasAllPrevotes()) return { ...timeout, delayMs: 0 };
    // The rebroadcast ends a relay that has failed. A leader that withholds its certificates should cost no more than
    // a silent one, so it is due after T_propose, unless this node has voted lately.
    const isSooner = step === "rebroadcast" && this.#isRelayed(timeout.round);
    const askedMs =
      step === "propose" ? Math.min(timeout.delayMs, this.#current.proposeMs) : timeout.delayMs;
    const delayMs = isSooner ? Math.min(core.proposeMs, MAX_PROPOSE_MS) : askedMs;
    this.#current.waits.set(step, { dueAtMs: nowMs + delayMs });
    return { ...timeout, delayMs };
  }

  /** This node has signed a vote. */
  voted(): void {
    const { core, leaders } = this.#options;
    const current = this.#current;
    if (current === undefined) return;
    current.votedAtMs = this.#nowMs();
    if (this.#isRelayed(current.round) && !leaders.isAbsent(leaderOf(core.context, current.round)))
      current.relayedAtMs = Math.min(current.relayedAtMs, current.votedAtMs);
  }

  /** The height is decided, and the core still holds its votes. */
  decided(): void {
    this.#end(true);
    this.#current = undefined;
    this.#options.leaders.review();
  }

  /** A timer has fired. True if it has been started again, so that the core must not see it yet. */
  postpones(timeout: FiredTimeout): boolean {
    const { core, timers } = this.#options;
    const { step } = timeout;
    const current = this.#current;
    const wait = current?.waits.get(step);
    if (current === undefined || wait === undefined || !isSame(current, timeout)) return false;
    if (step === "propose" && this.#skipsLeader()) return false;
    if ((step === "propose" || step === "prevote") && core.step !== step) return false;
    const nowMs = this.#nowMs();
    const leftMs = Math.max(this.#deadlineMs(current, step) - nowMs, this.#lateMs(wait));
    if (leftMs < 1) {
      current.timedOutAtMs = Math.min(current.timedOutAtMs, nowMs);
      return false;
    }
    // The reason to wait may end sooner, so it is checked again after one T_propose.
    const delayMs = Math.ceil(Math.min(leftMs, core.proposeMs));
    if (wait.dueAtMs !== Infinity) wait.dueAtMs = nowMs + delayMs;
    timers.start({ type: "startTimeout", ...timeout, delayMs });
    return true;
  }

  #enter({ height, round }: Position): void {
    const { core, slowLeaders, adaptive } = this.#options;
    const last = this.#current;
    this.#end(false);
    const limitMs = adaptive
      ? slowLeaders.proposeLimitMs(leaderOf(core.context, round), round)
      : Infinity;
    this.#current = {
      height,
      round,
      enteredAtMs: this.#nowMs(),
      proposeMs: Math.min(core.proposeMs, limitMs),
      limitMs,
      ordinaryMs: core.proposeMs + 2 * core.voteMs,
      waits: new Map(),
      votedAtMs: -Infinity,
      idleUntilMs: -Infinity,
      timedOutAtMs: Infinity,
      relayedAtMs: Infinity,
      overdueAtMs: Infinity,
    };
    this.#review();
    if (last !== undefined && last.timedOutAtMs !== Infinity)
      this.#options.leaders.probe(last.enteredAtMs, last.round);
  }

  /** Charges the leader of the round that ends now. */
  #end(isDecided: boolean): void {
    const { core, slowLeaders } = this.#options;
    const current = this.#current;
    if (current === undefined) return;
    const leader = leaderOf(core.context, current.round);
    if (leader === core.context.self) return;
    const nowMs = this.#nowMs();
    const isExcused = !isDecided && this.#lackedVoters(current);
    const relayedMs = Math.min(nowMs, current.timedOutAtMs) - current.relayedAtMs;
    slowLeaders.ended({
      leader,
      tookMs: nowMs - current.enteredAtMs,
      extraMs: Math.max(0, nowMs - this.#extraFromMs(current)),
      relayedMs: isExcused ? 0 : Math.max(0, relayedMs),
      failedMs:
        isDecided || isExcused ? 0 : Math.min(nowMs - current.enteredAtMs, current.ordinaryMs),
    });
  }

  /** Whether a failed round would have had a polka with the prevotes that are missing. Its leader is not at fault. */
  #lackedVoters({ round }: Position): boolean {
    const { core } = this.#options;
    if (!core.hasBlockPrevote(round) || core.polkaOf(round) !== undefined) return false;
    return core.nilPower(round) <= core.faultyPower && !core.hasSplitRound;
  }

  /** Whether only absent validators could still complete a polka. With a polka, T_vote is the wait for its block. */
  #hasAllPrevotes(): boolean {
    const { core, leaders, adaptive } = this.#options;
    if (!adaptive || core.polkaOf(core.round) !== undefined) return false;
    return core.context.validators.every(
      (_, index) => core.hasVoted(index, PREVOTE) || leaders.isAbsent(index),
    );
  }

  #review(): void {
    const { core, leaders, gossip, timers } = this.#options;
    if (this.#current === undefined) return;
    leaders.review();
    gossip.relay.reroute();
    if (core.step !== "propose" || !this.#skipsLeader()) return;
    const { height } = core.context;
    timers.start({ type: "startTimeout", height, round: core.round, step: "propose", delayMs: 0 });
  }

  /** The time before which this timeout must not fire. */
  #deadlineMs(current: CurrentRound, step: Step): number {
    const workAtMs = current.votedAtMs + this.#othersWorkMs(1);
    if (step === "precommit") return this.#votersAtMs(current, step);
    if (step === "prevote") return Math.max(this.#votersAtMs(current, step), workAtMs);
    if (step === "propose") return this.#proposalAtMs(current);
    const votesMs = this.#votesMs(current.round);
    if (this.#options.core.step === "propose") return this.#proposalAtMs(current) + votesMs;
    return Math.max(current.votedAtMs + votesMs, workAtMs);
  }

  /** Until when the round's block is waited for. */
  #proposalAtMs(current: CurrentRound): number {
    const { adaptive, core, gossip, leaders } = this.#options;
    const { enteredAtMs, proposeMs, limitMs, round } = current;
    // The more validators are absent, the fewer early nil votes it takes to fail the round.
    const workMs = this.#othersWorkMs(leaders.absentPower / Math.max(1, core.faultyPower));
    const waitMs = Math.min(Math.max(proposeMs, workMs), limitMs);
    const dueAtMs = Math.max(enteredAtMs + waitMs, this.#idleUntilMs(current));
    const progress = adaptive ? gossip.progressIn(round) : undefined;
    if (progress === undefined) return dueAtMs;
    const earnedAtMs = Math.min(earnedUntilMs(dueAtMs, waitMs, progress), enteredAtMs + limitMs);
    if (earnedAtMs <= dueAtMs) return dueAtMs;
    if (this.#nowMs() + 1 > dueAtMs) current.overdueAtMs = Math.min(current.overdueAtMs, dueAtMs);
    return earnedAtMs;
  }

  /**
   * How long other validators may need for a block. It changes within a height, once this node has executed one.
   * @param queueShare how much of the queue for shared cores is waited for, from 0 to 1.
   */
  #othersWorkMs(queueShare: number): number {
    const { adaptive, chain, core, flow } = this.#options;
    if (!adaptive) return 0;
    const { validators } = core.context;
    // A node that gets a shared core first sees nothing of the queue behind it.
    const hasQueue = flow.expectsTransactions && isLargeOnSharedCores(validators, this.#options);
    const queueMs = hasQueue ? allToAllMs(validators, this.#options) : 0;
    return Math.max(
      Math.min(WORK_FACTOR * chain.blockWorkMs, MAX_PROPOSE_MS),
      queueShare * queueMs,
    );
  }

  /** From when on the round adds to its leader's debt; Infinity if it has not been prolonged. */
  #extraFromMs({ overdueAtMs, enteredAtMs }: CurrentRound): number {
    return Math.max(overdueAtMs, enteredAtMs + this.#options.slowLeaders.usualMs);
  }

  /** When the missing votes of this step can be here, if their validators got the block when this node did. */
  #votersAtMs(current: CurrentRound, step: "prevote" | "precommit"): number {
    const { core, peers, adaptive } = this.#options;
    if (!adaptive || !core.hasBlockPrevote(current.round)) return -Infinity;
    const type = step === "prevote" ? PREVOTE : PRECOMMIT;
    const missing = peers
      .validators()
      .filter(({ validatorIndex = -1 }) => !core.hasVoted(validatorIndex, type));
    const rttMs = Math.max(0, ...missing.map((link) => link.rttMs ?? 0));
    const signerMs = missing.length > 0 ? VOTER_SIGNER_MS : 0;
    return current.votedAtMs + Math.min(VOTER_ROUND_TRIPS * rttMs + signerMs, MAX_VOTER_MS);
  }

  /** How long after its last vote this node waits for a quorum before it rebroadcasts. */
  #votesMs(round: Round): number {
    const { voteMs, context } = this.#options.core;
    if (!this.#isRelayed(round)) return 2 * voteMs;
    const exchangeMs = allToAllMs(context.validators, this.#options);
    // As in the mesh, the wait has one hop to spare. With the relay, T_vote covers two hops.
    return Math.min(Math.max(1.5 * voteMs, exchangeMs / 2), Math.max(MAX_PROPOSE_MS, exchangeMs));
  }

  #isRelayed(round: Round): boolean {
    return this.#options.adaptive && this.#options.gossip.relay.isRelayed(round);
  }

  /**
   * A leader without transactions begins at the empty-block time. Once this node has one, or more than f power has
   * voted, the leader has the same reason to begin, and gets at least one T_propose more.
   */
  #idleUntilMs(current: CurrentRound): number {
    const { core, pool } = this.#options;
    if (current.round === 0 && pool.size === 0 && core.othersPower <= core.faultyPower) {
      const beginsAtMs = Math.min(this.#emptyBlockAtMs, this.#nowMs() + core.proposeMs);
      current.idleUntilMs = beginsAtMs + core.proposeMs;
    }
    return current.idleUntilMs;
  }

  /** How late the timer has fired; 0 if that does not count, or has counted before. */
  #lateMs(wait: Wait): number {
    const lateMs = this.#nowMs() - wait.dueAtMs;
    if (!this.#options.adaptive || lateMs <= LATE_MS) return 0;
    wait.dueAtMs = Infinity;
    return lateMs;
  }

  /** The transactions of a compact proposal can come from others, even if its leader is gone. */
  #skipsLeader(): boolean {
    const { core, leaders, gossip } = this.#options;
    return (
      leaders.isAbsent(leaderOf(core.context, core.round)) &&
      gossip.progressIn(core.round) === undefined
    );
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}
