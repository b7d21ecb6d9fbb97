// Decides which validators are absent, so that nobody waits for their proposals or sends them votes to collect
// (docs/design/consensus.md#absent-leaders). A wrong verdict costs this node's vote in one round, and never safety.
//
// A validator is unheard if it has no link to this node, or if its link has carried nothing since a probe: a ping
// that is sent after a round has timed out. One that has missed blocks stays unheard until it votes, because it has
// links long before it has caught up. An unheard validator is absent unless others may hear it:
// - this node is still making its first links, or hears less than a quorum itself;
// - a vote that it cast after it became unheard has arrived through others, at this height or the one before.
//
// Bounds: one entry per validator, and one probe per link.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { Height, Round, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Peer } from "../../ports.ts";
import { isLargeSet } from "../peers/all-to-all.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { Reachability } from "../peers/reachability.ts";
import { isAfter, type Position } from "./position.ts";

/** A probe gets one T_propose for its response, and at least this long. */
const PROBE_MS = 1_000;
/** A validator that was unheard for this many heights has blocks to fetch. */
const MISSED_HEIGHTS = 3;

export interface LiveLeadersOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly core: Pick<
    CoreView,
    "context" | "round" | "proposeMs" | "highestRoundOf" | "hasBlockPrevote"
  >;
  readonly peers: Pick<PeerBook, "validators">;
  readonly reach: Pick<Reachability, "isLinking" | "isQuietSince">;
  readonly roundTrips: { ping(peer: Peer): void };
}

interface Unheard {
  readonly since: Position;
  /** The last height at which a later vote of it has arrived. */
  votedHeight: Height;
}

/** Times are monotonic. */
interface Probe {
  readonly sentAtMs: number;
  readonly overdueAtMs: number;
}

export class LiveLeaders {
  readonly #options: LiveLeadersOptions;
  /** The set to which the indices below refer. */
  #validators: ValidatorSet = [];
  readonly #unheard = new Map<number, Unheard>();
  readonly #absent = new Set<number>();
  /** By peer id. */
  readonly #probes = new Map<string, Probe>();

  constructor(options: LiveLeadersOptions) {
    this.#options = options;
  }

  /** The verdict of the last review on the validator with this index at the current height. */
  isAbsent(index: number): boolean {
    return this.#absent.has(index);
  }

  get absentPower(): number {
    return totalPowerOf(this.#validators.filter((_, index) => this.isAbsent(index)));
  }

  /** The first `count` leaders that are not absent, from this round on. */
  from({ height, round }: Position, count: number): readonly number[] {
    const { leaderOrder } = this.#options.core.context;
    const leaders: number[] = [];
    for (let i = 0; i < leaderOrder.length && leaders.length < count; i++) {
      const leader = leaderOf({ leaderOrder, height }, round + i);
      if (!this.isAbsent(leader)) leaders.push(leader);
    }
    return leaders;
  }

  /** How many rounds before this one have failed although their leaders are present, or were heard by others. */
  unexplainedFailures(round: Round): number {
    const { core } = this.#options;
    let failures = 0;
    for (let failed = 0; failed < round; failed++)
      if (!this.isAbsent(leaderOf(core.context, failed)) || core.hasBlockPrevote(failed))
        failures++;
    return failures;
  }

  /**
   * Pings each validator whose link has carried nothing since this time, unless a probe of it is open. A large set
   * leaves out those whose votes of `round` came in a certificate.
   */
  probe(sinceMs: number, round: Round): void {
    const { clock, core, peers, reach, roundTrips } = this.#options;
    const sentAtMs = clock.monotonicMs();
    const probe = { sentAtMs, overdueAtMs: sentAtMs + Math.max(PROBE_MS, core.proposeMs) };
    const isLarge = isLargeSet(core.context.validators);
    for (const { peer, validatorIndex = -1 } of peers.validators()) {
      if (isLarge && core.highestRoundOf(validatorIndex) >= round) continue;
      if (!reach.isQuietSince(peer.id, sinceMs) || this.#probes.has(peer.id)) continue;
      this.#probes.set(peer.id, probe);
      roundTrips.ping(peer);
    }
  }

  /** A vote has arrived, perhaps too late for the core. */
  heardVote(validatorIndex: number, position: Position): void {
    const unheard = this.#unheard.get(validatorIndex);
    if (unheard !== undefined && isAfter(position, unheard.since))
      unheard.votedHeight = Math.max(unheard.votedHeight, position.height);
  }

  disconnected(peerId: string): void {
    this.#probes.delete(peerId);
  }

  /** Renews the verdicts from the links and from the votes that the core holds. */
  review(): void {
    const { core, reach } = this.#options;
    const { validators, height } = core.context;
    if (validators !== this.#validators) this.#unheard.clear();
    this.#validators = validators;
    const heard = this.#heard();
    let heardPower = 0;
    for (const [index, { power }] of validators.entries()) {
      if (heard.has(index) && !this.#isCatchingUp(index)) {
        heardPower += power;
        this.#unheard.delete(index);
      } else this.#noteUnheard(index);
    }
    this.#absent.clear();
    if (reach.isLinking || heardPower < quorumPower(totalPowerOf(validators))) return;
    for (const [index, { votedHeight }] of this.#unheard)
      if (votedHeight < height - 1) this.#absent.add(index);
  }

  #isCatchingUp(index: number): boolean {
    const { core } = this.#options;
    const unheard = this.#unheard.get(index);
    if (unheard === undefined || core.highestRoundOf(index) >= 0) return false;
    return (
      core.context.height - Math.max(unheard.since.height, unheard.votedHeight) >= MISSED_HEIGHTS
    );
  }

  #noteUnheard(index: number): void {
    const { core } = this.#options;
    const { height } = core.context;
    if (!this.#unheard.has(index))
      this.#unheard.set(index, { since: { height, round: core.round }, votedHeight: -Infinity });
    // The core also holds the votes that came in certificates.
    const round = core.highestRoundOf(index);
    if (round >= 0) this.heardVote(index, { height, round });
  }

  /** The indices of this node and of the validators whose links work. */
  #heard(): ReadonlySet<number | undefined> {
    const { clock, core, peers, reach } = this.#options;
    for (const [peerId, { sentAtMs }] of this.#probes)
      if (!reach.isQuietSince(peerId, sentAtMs)) this.#probes.delete(peerId);
    const nowMs = clock.monotonicMs();
    const heard = new Set([core.context.self]);
    for (const { peer, validatorIndex } of peers.validators())
      if (nowMs < (this.#probes.get(peer.id)?.overdueAtMs ?? Infinity)) heard.add(validatorIndex);
    return heard;
  }
}
