// Scores peers, and decides on disconnects and bans. An untrusted peer's offence counts against its
// node id, its address and its network, so an attacker's new keys and addresses do not start at
// zero. Invariants:
// - A protected peer is never penalized for load. It is banned only for a violation that the driver
//   has proven, only by id, and only for the time that the driver gives.
// - Cluster addresses are never banned automatically.
// - A manual ban applies to everyone.
// - Offences in a peer's address group only increase the weight of its own dishonest messages. An
//   honest peer is not judged by its origin, and a slow or busy peer is not treated as dishonest.

import type { Ban, BanRefusal, Bans } from "@timecoin/protocol/types/bans";
import type { UnixMs } from "@timecoin/protocol/types/chain";
import type { Result } from "@timecoin/protocol/types/errors";
import type { Clock, Log, Metrics } from "../../../ports.ts";
import type { IpGroups } from "../ip-groups.ts";
import { BanList, type KeptBan } from "./ban-list.ts";
import { savedBans } from "./saved-bans.ts";
import { Scores } from "./scores.ts";

/** The peer that an offence is charged to. */
export interface Suspect {
  readonly peerId: string;
  readonly ip: IpGroups;
  /** A validator of the chain, or a configured peer. */
  readonly isProtected: boolean;
}

/**
 * A proven violation (counted by the driver), a node id's score, or an address's or network's
 * score.
 */
export type BanCause = "protocol" | "score" | "range";

export type Sentence = "none" | "disconnect" | "ban";

/** At this score a node id is disconnected. */
const DISCONNECT_POINTS = 50;
/**
 * At this score it is banned. Banning an address takes three such ids, and a network three such
 * addresses.
 */
export const BAN_POINTS = 100;
/** Added each time a link is closed for its score. */
const RETURN_POINTS = 10;
/**
 * A dishonest message's weight grows by 1 per POINTS_A_WEIGHT of its address group, up to
 * MAX_WEIGHT.
 */
const MAX_WEIGHT = 3;
const POINTS_A_WEIGHT = 50;
const ADDRESS_FACTOR = 3;
const NETWORK_FACTOR = 9;
/** The length of the first ban; later ones grow (ban-list.ts). */
const FIRST_BAN_MS = 60_000;
const MAX_SCORES = 4_096;

export interface IsolationOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
  /** The file that persists the bans; undefined keeps them in memory. */
  readonly path: string | undefined;
  /** Node ids that the configuration refuses permanently. */
  readonly refused: ReadonlySet<string>;
  /** Called for each automatic ban. */
  readonly banned: (ban: Ban, cause: BanCause) => void;
  /** Called for each manual ban; the links that it covers must be closed. */
  readonly bannedByOperator: () => void;
}

export class Isolation implements Bans {
  readonly #options: IsolationOptions;
  readonly #bans = new BanList();
  readonly #scores = new Scores(MAX_SCORES);
  readonly #saved: ReturnType<typeof savedBans> | undefined;
  /** Wall-clock time at which the monotonic clock showed 0. */
  readonly #originMs: number;

  /** Loads the saved bans. */
  constructor(options: IsolationOptions) {
    this.#options = options;
    const { path, clock } = options;
    this.#originMs = clock.nowMs() - clock.monotonicMs();
    if (path !== undefined) this.#saved = savedBans(path, () => this.#bans.kept(), options);
    for (const ban of this.#saved?.restore() ?? []) this.#bans.restore(ban, this.#nowMs());
    this.gauge();
  }

  /** Penalizes a peer for load or minor misbehaviour, and returns what happens to its link. */
  penalise({ peerId, ip, isProtected }: Suspect, points: number, reason: string): Sentence {
    if (isProtected) return "none";
    this.penaliseAddress(ip, points, reason);
    const score = this.#scores.charge(peerId, points, this.#options.clock.monotonicMs());
    if (score < DISCONNECT_POINTS) return "none";
    if (score < BAN_POINTS) {
      // So a peer that reconnects and continues is banned soon.
      this.#scores.charge(peerId, RETURN_POINTS, this.#options.clock.monotonicMs());
      return "disconnect";
    }
    this.#strike(peerId, FIRST_BAN_MS, { reason, grows: true, cause: "score" });
    return "ban";
  }

  /**
   * Penalizes behaviour that no honest peer repeats. The link ends only with a ban: after a mere
   * disconnect, the peer would return with a new key before it was ever banned.
   */
  penalizeMisbehavior(
    { peerId, ip, isProtected }: Suspect,
    points: number,
    reason: string,
  ): Sentence {
    if (isProtected) return "none";
    const nowMs = this.#options.clock.monotonicMs();
    const weight = this.#weightOf(ip);
    this.#chargeGroup(ip, points);
    this.penaliseAddress(ip, points, reason);
    if (this.#scores.charge(peerId, points * weight, nowMs) < BAN_POINTS) return "none";
    this.#strike(peerId, FIRST_BAN_MS, { reason, grows: true, cause: "score" });
    return "ban";
  }

  /** Bans for a proven violation. Repeats grow longer, except for a protected peer. */
  ban({ peerId, ip, isProtected }: Suspect, banMs: number, reason: string): void {
    if (!isProtected) {
      this.#chargeGroup(ip, BAN_POINTS);
      this.penaliseAddress(ip, BAN_POINTS, reason);
    }
    this.#strike(peerId, banMs, { reason, grows: !isProtected, cause: "protocol" });
  }

  /**
   * Penalizes an address and its network, e.g. for a connection that failed before authentication.
   */
  penaliseAddress(ip: IpGroups, points: number, reason: string): void {
    if (ip.isCluster || ip.address === "") return;
    const levels = [
      [ip.address, ADDRESS_FACTOR],
      [ip.network, NETWORK_FACTOR],
    ] as const;
    for (const [range, factor] of levels) {
      const score = this.#scores.charge(range, points, this.#options.clock.monotonicMs());
      if (score < BAN_POINTS * factor) continue;
      this.#strike(range, FIRST_BAN_MS, { reason, grows: true, cause: "range" });
    }
  }

  /** A node id's current score. The highest-scoring peer is evicted first. */
  scoreOf(peerId: string): number {
    return this.#scores.of(peerId, this.#options.clock.monotonicMs());
  }

  /** When the node id's ban ends, on the monotonic clock. */
  nodeBannedUntil(peerId: string): number | undefined {
    if (this.#options.refused.has(peerId)) return Infinity;
    const ban = this.#bans.ofNode(peerId, this.#nowMs());
    return ban && ban.untilMs - this.#originMs;
  }

  /** Whether a link with this peer at this address is refused. */
  refuses({ peerId, ip, isProtected }: Suspect): boolean {
    if (this.nodeBannedUntil(peerId) !== undefined) return true;
    const ban = this.addressBan(ip);
    return ban !== undefined && (ban.by === "operator" || !isProtected);
  }

  /** The ban that applies to an address before the peer is authenticated. */
  addressBan(ip: IpGroups): Ban | undefined {
    const ban = this.#bans.ofAddress(ip.bytes, this.#nowMs());
    return ban?.by === "node" && ip.isCluster ? undefined : ban;
  }

  list(): readonly Ban[] {
    return this.#bans.list(this.#nowMs()).map(withoutStrikes);
  }

  set(target: string, durationMs: number, reason: string): Result<Ban, BanRefusal> {
    const result = this.#bans.set(target, durationMs, { reason, nowMs: this.#nowMs() });
    if (!result.ok) return result;
    this.#changed();
    this.#options.bannedByOperator();
    return result;
  }

  lift(target: string): Result<boolean, "BAN_TARGET_INVALID"> {
    const lifted = this.#bans.lift(target);
    if (lifted.ok && lifted.value) {
      this.#scores.forget(target.toLowerCase());
      this.#changed();
    }
    return lifted;
  }

  clear(): number {
    const count = this.#bans.clear(this.#nowMs());
    this.#scores.clear();
    this.#changed();
    return count;
  }

  /** Calls `done` once everything is saved. */
  close(done: () => void): void {
    if (this.#saved === undefined) done();
    else this.#saved.close(done);
  }

  /** Bans expire without an event, so the gauge must be refreshed periodically. */
  gauge(): void {
    this.#options.metrics.gauge("p2p_bans", this.list().length);
  }

  /**
   * Wall-clock time derived from the monotonic clock, so that a clock step cannot lengthen a ban.
   */
  #nowMs(): UnixMs {
    return Math.round(this.#originMs + this.#options.clock.monotonicMs());
  }

  /** The current weight of a dishonest message from this address group. */
  #weightOf(ip: IpGroups): number {
    if (ip.isCluster || ip.address === "") return 1;
    const groupScore = this.#scores.of(groupKeyOf(ip), this.#options.clock.monotonicMs());
    return Math.min(MAX_WEIGHT, 1 + groupScore / POINTS_A_WEIGHT);
  }

  #chargeGroup(ip: IpGroups, points: number): void {
    if (ip.isCluster || ip.address === "") return;
    this.#scores.charge(groupKeyOf(ip), points, this.#options.clock.monotonicMs());
  }

  #strike(
    target: string,
    baseMs: number,
    details: { reason: string; grows: boolean; cause: BanCause },
  ): void {
    const nowMs = this.#nowMs();
    const ban = this.#bans.strike(target, baseMs, { ...details, nowMs });
    this.#scores.forget(target);
    if (ban !== undefined) this.#options.banned(ban, details.cause);
    this.#changed();
  }

  #changed(): void {
    this.gauge();
    this.#saved?.changed();
  }
}

const groupKeyOf = ({ group }: IpGroups): string => `lies of ${group}`;

function withoutStrikes({ target, by, sinceMs, untilMs, reason }: KeptBan): Ban {
  return { target, by, sinceMs, untilMs, reason };
}
