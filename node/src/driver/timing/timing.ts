// Adaptive timeouts (docs/reference/protocol.md#timeouts). They affect only liveness, so each node may have its own,
// and a replay may run with different ones.
//
// T_propose = max(2 D, 3 W, 1.25 X) and T_vote = 1.5 D for each hop of a vote, but at least the configured timeouts.
// A height begins with these. round-waits.ts adjusts them within a round.
// - D is the shortest one-way delay within which a quorum of the power is reached, with this node at 0. For a link it
//   is half of (round trip + 4 deviations), as in RFC 6298. For a validator without a link it is the lateness of its
//   votes (vote-times.ts). If less than a quorum is measured, an estimate from the size of the set is used
//   (peers/all-to-all.ts). A large set on shared cores has a minimum. If this node has a signer, the time of a
//   signature is added.
// - X is the time that proposals take (proposal-times.ts). A 20-byte ping does not predict a block of a megabyte.
// - W is the time that this node took to execute and store the last block. The leader may still be busy with that
//   block, and must then build its own.
// Up to f Byzantine validators can neither raise D or X above the slowest honest validator's, nor starve them. They
// can raise W only with a block that takes this long to execute.

import { toHex } from "@timecoin/protocol/codec/hex";
import { faultyPower, quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import type { HashHex, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import type { HeightTimeouts } from "../../consensus/api.ts";
import type { Clock, Metrics } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { allToAllMs, type CoreSharing, isLargeOnSharedCores } from "../peers/all-to-all.ts";
import type { PeerState } from "../peers/peer-book.ts";
import type { Position } from "./position.ts";
import { ProposalTimes } from "./proposal-times.ts";
import { quorumDelayMs } from "./quorum-delay.ts";
import { VoteTimes } from "./vote-times.ts";

/** The cap on measured timeouts, before they grow with the round. Configured ones may be higher. */
export const MAX_PROPOSE_MS = 5_000;
export const MAX_VOTE_MS = 3_000;
/** A block that is a little larger, or comes a little later, than the last ones is still waited for. */
const PROPOSAL_MARGIN = 1.25;
/** Another validator may need this many times as long for a block as this node. */
export const WORK_FACTOR = 3;
/** With fewer round trips than this, a link counts no more than if its fastest were its only one. */
const FEW_SAMPLES = 5;
/** A process takes several times longer for its first blocks, because it compiles their code. */
const COLD_BLOCKS = 3;

/** What the timeouts of a height follow. */
export interface Measured {
  /** D. */
  readonly delayMs: number;
  /** D for T_propose, if that is another. */
  readonly proposeDelayMs?: number;
  /** W. */
  readonly workMs: number;
  /** X. */
  readonly proposalMs: number;
  /** 2 if votes go by way of the leader. */
  readonly voteHops: number;
}

/** T_propose and T_vote, between the configured values and the upper bounds. */
export function timeoutsFor(floor: HeightTimeouts, measured: Measured): HeightTimeouts {
  const { delayMs, proposeDelayMs = delayMs, workMs, proposalMs, voteHops } = measured;
  const within = (ms: number, least: number, most: number): number =>
    Math.max(least, Math.round(Math.min(ms, most)));
  const proposeMs = Math.max(
    2 * proposeDelayMs,
    WORK_FACTOR * workMs,
    PROPOSAL_MARGIN * proposalMs,
  );
  return {
    proposeMs: within(proposeMs, floor.proposeMs, MAX_PROPOSE_MS),
    voteMs: within(1.5 * delayMs * voteHops, floor.voteMs, MAX_VOTE_MS * voteHops),
  };
}

/** Fixed timeouts describe the links. Without the signer's time, a slow one would make every round 0 fail. */
const fixedTimeouts = (
  { proposeMs, voteMs }: HeightTimeouts,
  signerMs: number,
): HeightTimeouts => ({
  proposeMs: proposeMs + Math.round(2 * signerMs),
  voteMs: voteMs + Math.round(1.5 * signerMs),
});

export interface TimingOptions extends CoreSharing {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** False: the configured timeouts, plus a signer's time. */
  readonly adaptive: boolean;
  readonly chain: Pick<ChainState, "blockWorkMs">;
  readonly floor: HeightTimeouts;
  readonly remote?: { readonly delayMs: number } | undefined;
  readonly metrics: Metrics;
}

export class Timing {
  readonly #options: TimingOptions;
  readonly #proposals = new ProposalTimes();
  readonly #votes = new VoteTimes();
  /** Stored since the start. */
  #blocks = 0;

  constructor(options: TimingOptions) {
    this.#options = options;
  }

  /** A block has been stored. */
  committed(): void {
    this.#blocks++;
  }

  /** A round has begun, and this leader's proposal is awaited. Undefined if this node leads. */
  entered(position: Position, leader: Uint8Array | undefined): void {
    const key = leader === undefined ? undefined : toHex(leader);
    this.#proposals.entered(position, key, this.#nowMs());
  }

  /** Whether the round was entered and this leader's proposal has not come. */
  awaitsProposal(position: Position, leader: Uint8Array): boolean {
    return this.#proposals.isOpen(position, toHex(leader));
  }

  /** The proposal of the round's leader is here, whole. If it is given up, `atMs` is its last progress. */
  proposalArrived(position: Position, leader: Uint8Array, atMs: number = this.#nowMs()): void {
    this.#proposals.arrived(position, toHex(leader), atMs);
  }

  /** An own vote. */
  voted(vote: Vote): void {
    this.#votes.voted(vote, this.#nowMs());
  }

  /** A new, verified vote of this validator that another one has forwarded. */
  heardVote(vote: Vote, publicKey: Uint8Array): void {
    this.#votes.heard(vote, toHex(publicKey), this.#nowMs());
  }

  /**
   * The timeouts of a height of `validators`, seen from member `self` (or from outside).
   * @param voteHops 2 if votes go by way of the leader.
   */
  timeouts(
    validators: ValidatorSet,
    self: number | undefined,
    peers: readonly PeerState[],
    voteHops = 1,
  ): HeightTimeouts {
    const { adaptive, floor, remote, metrics } = this.#options;
    this.#votes.follow(validators);
    const votesDelayMs = (key: HashHex) => this.#votes.delayMs(key);
    const delayMs = delayTo(validators, self, peers, votesDelayMs);
    // Some pings meet a busy or frozen peer. Votes may meet the same, but X shows whether proposals do.
    const idleMs = delayTo(validators, self, peers.map(atItsBest), votesDelayMs);
    const proposalMs = this.#proposals.quorumMs(validators, self);
    const signerMs = remote?.delayMs ?? 0;
    const assumed = (ms = allToAllMs(validators, this.#options) / 2): number =>
      Math.max(ms, this.#leastDelayMs(validators)) + signerMs;
    const measured = {
      delayMs: assumed(delayMs),
      proposeDelayMs: assumed(idleMs),
      workMs: this.#options.chain.blockWorkMs,
      proposalMs,
      voteHops,
    };
    const timeouts = adaptive ? timeoutsFor(floor, measured) : fixedTimeouts(floor, signerMs);
    metrics.gauge("consensus_delay_seconds", (delayMs ?? 0) / 1_000);
    metrics.gauge("consensus_proposal_seconds", proposalMs / 1_000);
    metrics.gauge("consensus_timeout_seconds", timeouts.proposeMs / 1_000, { step: "propose" });
    metrics.gauge("consensus_timeout_seconds", timeouts.voteMs / 1_000, { step: "vote" });
    return timeouts;
  }

  /** Pings on an idle machine do not show how long a large set takes if all its nodes need the same cores. */
  #leastDelayMs(validators: ValidatorSet): number {
    if (!isLargeOnSharedCores(validators, this.#options)) return 0;
    return allToAllMs(validators, this.#options) / (this.#blocks < COLD_BLOCKS ? 2 : 16);
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}

type Link = Pick<PeerState, "validatorIndex" | "rttMs" | "rttDeviationMs" | "rttRecentMs">;

/** The link as if its fastest recent round trip were its only one. */
const atItsBest = ({ validatorIndex, rttMs, rttDeviationMs, bestRttMs = 0 }: PeerState): Link => ({
  validatorIndex,
  rttMs,
  rttDeviationMs,
  rttRecentMs: [bestRttMs],
});

/**
 * D of a height. A set that tolerates no fault (up to three validators) cannot do without its slowest
 * member, so there is nothing to gain by giving up on it early: it waits for twice as long.
 */
export function delayTo(
  validators: ValidatorSet,
  self: number | undefined,
  peers: readonly Link[],
  votesDelayMs: (publicKey: HashHex) => number | undefined = () => undefined,
): number | undefined {
  const total = totalPowerOf(validators);
  const linksMs = linkDelaysMs(peers);
  const samples = validators.map(({ power, publicKey }, index) => {
    if (index === self) return { power, delayMs: 0 };
    return { power, delayMs: linksMs.get(index) ?? votesDelayMs(toHex(publicKey)) ?? Infinity };
  });
  const delayMs = quorumDelayMs(samples, quorumPower(total));
  return delayMs !== undefined && faultyPower(total) === 0 ? 2 * delayMs : delayMs;
}

/** By validator index, of those whose links were measured. */
function linkDelaysMs(peers: readonly Link[]): ReadonlyMap<number, number> {
  const delaysMs = new Map<number, number>();
  for (const { validatorIndex, rttMs, rttDeviationMs, rttRecentMs } of peers) {
    if (validatorIndex === undefined || rttMs === undefined) continue;
    // A link's first round trips fall into the handshakes of a start, and a large set pings each link seldom.
    const mostMs = rttRecentMs.length < FEW_SAMPLES ? 3 * Math.min(...rttRecentMs) : Infinity;
    delaysMs.set(validatorIndex, Math.min(rttMs + 4 * rttDeviationMs, mostMs) / 2);
  }
  return delaysMs;
}
