// Inbound connections without a verified hello. Each is counted before anything is allocated for
// it, and is always released, because the count follows the socket's "close" event. One deadline
// covers TCP through hello. Invariants:
// - A new connection always gets a slot. If all are taken, it evicts the oldest silent connection
//   of the address group that holds the most.
// - The addresses of protected peers have reserved slots and a separate handshake rate.
// - An assured address has a few slots and handshakes that no other address can use up.
// - TLS starts only after the other side has sent a byte, and at a bounded rate.

import type { Socket } from "node:net";
import type { Ban } from "@timecoin/protocol/types/bans";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { Clock, Timer } from "../../../ports.ts";
import type { LinkEnd } from "../close-code.ts";
import type { IpGrouping, IpGroups } from "../ip-groups.ts";
import type { PeerLimits } from "../limits.ts";
import { HandshakeRate, type Share, UNSHARED } from "./handshake-rate.ts";

export interface PendingHandshake {
  readonly ip: IpGroups;
  readonly raw: Socket;
  /** Uses a slot reserved for the addresses of protected peers. */
  readonly isReserved: boolean;
}

interface Entry extends PendingHandshake {
  readonly deadline: Timer;
  /** It has sent a byte. */
  hasSpoken: boolean;
}

type Limits = Pick<
  PeerLimits,
  | "maxPendingHandshakes"
  | "maxPendingPerIp"
  | "reservedHandshakes"
  | "maxHandshakesPerSec"
  | "maxHandshakesPerSecPerIp"
  | "reservedHandshakesPerSec"
  | "handshakeTimeoutMs"
>;

export interface PendingOptions {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly groupsOf: IpGrouping;
  /** Whether a validator or a configured peer is known at this address. */
  readonly isExpected: (ip: IpGroups) => boolean;
  /** Whether it is a validator's address, on a node whose partners can fill the reserve. */
  readonly isAssured?: (ip: IpGroups) => boolean;
  /** The timeout for reserved slots and cluster addresses; handshakeTimeoutMs by default. */
  readonly knownTimeoutMs?: () => number;
  readonly banOf: (ip: IpGroups) => Ban | undefined;
  /** The connection was dropped; its socket is destroyed afterwards. */
  readonly dropped: (pending: PendingHandshake, reason: LinkEnd, detail: string) => void;
}

/** The rate for an automatically banned address, which a validator may share. */
const BANNED: Share = { ofAddress: 1, ofGroup: Infinity };
/** The rate, and the number of slots, of an assured address. */
const ASSURED: Share = { ofAddress: 2, ofGroup: Infinity };

export class PendingHandshakes {
  readonly #options: PendingOptions;
  readonly #rate: HandshakeRate;
  readonly #reservedRate: HandshakeRate;
  /** Bounded by the number of validators. */
  readonly #assuredRate = new HandshakeRate(Infinity);
  /** The oldest first. */
  readonly #entries = new Map<Socket, Entry>();

  constructor(options: PendingOptions) {
    this.#options = options;
    this.#rate = new HandshakeRate(options.limits.maxHandshakesPerSec);
    this.#reservedRate = new HandshakeRate(options.limits.reservedHandshakesPerSec);
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Admits a new connection, or returns why not. */
  enter(raw: Socket): Result<PendingHandshake, LinkEnd> {
    const { clock, limits, groupsOf, banOf, dropped } = this.#options;
    const ip = groupsOf(raw.remoteAddress);
    if (ip.address === "") return fail("PEER_CLOSED", "closed before it was accepted");
    const ban = banOf(ip);
    if (ban?.by === "operator") return fail("PEER_BANNED", `${ban.target} is banned`);
    const isReserved = this.#hasReserved(ip);
    if (!isReserved) this.#evictFor(ip, ban !== undefined);
    const knownMs = isReserved || ip.isCluster ? this.#options.knownTimeoutMs?.() : undefined;
    const handshakeTimeoutMs = knownMs ?? limits.handshakeTimeoutMs;
    const deadline = clock.startTimer(handshakeTimeoutMs, () => {
      dropped(entry, "PEER_HANDSHAKE_TIMEOUT", `no hello within ${handshakeTimeoutMs} ms`);
      raw.destroy();
    });
    const entry: Entry = { ip, raw, isReserved, deadline, hasSpoken: false };
    this.#entries.set(raw, entry);
    raw.once("close", () => this.#leave(entry));
    return ok(entry);
  }

  /** Called on the first byte: whether the handshake may start. */
  begin(pending: PendingHandshake): boolean {
    const { clock, limits, banOf } = this.#options;
    const { ip, raw, isReserved } = pending;
    const entry = this.#entries.get(raw);
    if (entry === undefined) return false;
    entry.hasSpoken = true;
    const nowMs = clock.monotonicMs();
    if (this.#options.isAssured?.(ip) && this.#assuredRate.allow(ip, ASSURED, nowMs)) return true;
    if (isReserved && this.#reservedRate.allow(ip, UNSHARED, nowMs)) return true;
    if (banOf(ip) !== undefined) return this.#rate.allow(ip, BANNED, nowMs);
    if (ip.isCluster) return this.#rate.allow(ip, UNSHARED, nowMs);
    const ofAddress = limits.maxHandshakesPerSecPerIp;
    return this.#rate.allow(ip, { ofAddress, ofGroup: limits.maxHandshakesPerSec / 2 }, nowMs);
  }

  /** The hello is verified: the connection is a link now. */
  settled(pending: PendingHandshake): void {
    const entry = this.#entries.get(pending.raw);
    if (entry !== undefined) this.#leave(entry);
  }

  destroyAll(): void {
    for (const { raw } of this.#entries.values()) raw.destroy();
  }

  #hasReserved(ip: IpGroups): boolean {
    const { limits, isExpected } = this.#options;
    if (!isExpected(ip)) return false;
    let [all, ofAddress] = [0, 0];
    for (const entry of this.#entries.values()) {
      if (!entry.isReserved) continue;
      all++;
      if (entry.ip.address === ip.address) ofAddress++;
    }
    if (ofAddress < ASSURED.ofAddress && this.#options.isAssured?.(ip)) return true;
    return all < limits.reservedHandshakes && ofAddress < limits.maxPendingPerIp;
  }

  /** Evicts the worst connection if a new one from this address would exceed a limit. */
  #evictFor(ip: IpGroups, isBanned: boolean): void {
    const { maxPendingHandshakes, maxPendingPerIp } = this.#options.limits;
    const common = Array.from(this.#entries.values()).filter(({ isReserved }) => !isReserved);
    const ofAddress = common.filter((entry) => entry.ip.address === ip.address);
    const most = ip.isCluster ? Infinity : maxPendingPerIp;
    if (ofAddress.length >= (isBanned ? 1 : most)) this.#drop(worstOf(ofAddress));
    else if (common.length >= maxPendingHandshakes) this.#drop(worstOf(ofLargestGroup(common, ip)));
  }

  #drop(entry: Entry | undefined): void {
    if (entry === undefined) return;
    this.#leave(entry);
    this.#options.dropped(entry, "PEER_TOO_MANY", "its slot was needed for a newer connection");
    entry.raw.destroy();
  }

  #leave(entry: Entry): void {
    entry.deadline.cancel();
    this.#entries.delete(entry.raw);
  }
}

/** The oldest silent connection, or else the oldest. */
const worstOf = (entries: readonly Entry[]): Entry | undefined =>
  entries.find(({ hasSpoken }) => !hasSpoken) ?? entries[0];

/** The entries of the largest group, counting the new connection. */
function ofLargestGroup(entries: readonly Entry[], newcomer: IpGroups): readonly Entry[] {
  const groups = new Map<string, Entry[]>();
  for (const entry of entries) {
    const group = groups.get(entry.ip.group) ?? [];
    groups.set(entry.ip.group, group);
    group.push(entry);
  }
  let largest: readonly Entry[] = [];
  let largestSize = 0;
  for (const [group, members] of groups) {
    const size = members.length + (group === newcomer.group ? 1 : 0);
    if (size > largestSize) [largest, largestSize] = [members, size];
  }
  return largest;
}
