// Decides who may have a link, combining bans, protection and scores. It charges each offence to
// the party that caused it, and returns what should happen to the link.

import { join } from "node:path";
import type { Bans } from "@timecoin/protocol/types/bans";
import { ProtectedPeers } from "./admission/protected-peers.ts";
import type { LinkEnd } from "./close-code.ts";
import type { InboundRefusal } from "./handshake/listener.ts";
import { type IpGrouping, type IpGroups, ipGrouping } from "./ip-groups.ts";
import { Isolation, type Suspect } from "./isolation/isolation.ts";
import type { Channel } from "./links/link.ts";
import type { PeerReports } from "./peer-reports.ts";
import type { WsTransportOptions } from "./transport-options.ts";

const BANS_FILE = "bans.json";
/** For an inbound connection that failed through the other side's fault. */
const FAILED_HANDSHAKE_POINTS = 1;
const FAULTS: ReadonlySet<LinkEnd> = new Set([
  "PEER_HANDSHAKE_TIMEOUT",
  "PEER_HANDSHAKE_FAILED",
  "PEER_IDENTITY",
  "PEER_MALFORMED",
  // A silent connection that was evicted.
  "PEER_TOO_MANY",
]);

type PeerAt = Pick<Channel, "peerId" | "ip">;

export class Gate {
  readonly groupsOf: IpGrouping;
  readonly protectedPeers: ProtectedPeers;
  readonly #isolation: Isolation;
  readonly #reports: PeerReports;

  /** `bannedByOperator` must close the links that a new ban covers. */
  constructor(
    options: WsTransportOptions,
    own: {
      readonly configured: readonly string[];
      readonly reports: PeerReports;
      readonly bannedByOperator: () => void;
    },
  ) {
    this.#reports = own.reports;
    this.groupsOf = ipGrouping(options.clusterRanges);
    this.protectedPeers = new ProtectedPeers(own.configured);
    const { dataDir, clock, log, metrics, refuse } = options;
    this.#isolation = new Isolation({
      clock,
      log,
      metrics,
      path: dataDir === undefined ? undefined : join(dataDir, BANS_FILE),
      refused: new Set(refuse),
      banned: (ban, cause) => own.reports.banned(ban, cause),
      bannedByOperator: own.bannedByOperator,
    });
  }

  /** For RPC, the command line and the admin API. */
  get bans(): Bans {
    return this.#isolation;
  }

  get isolation(): Pick<Isolation, "addressBan" | "scoreOf" | "nodeBannedUntil" | "gauge"> {
    return this.#isolation;
  }

  refuses(peer: PeerAt): boolean {
    return this.#isolation.refuses(this.#suspect(peer));
  }

  isExpected(ip: IpGroups): boolean {
    return this.protectedPeers.isExpected(ip);
  }

  /** Penalizes a linked peer. Returns the close reason if its link must end. */
  penalise(
    peer: PeerAt,
    points: number,
    reason: string,
  ): "PEER_DISCONNECTED" | "PEER_BANNED" | undefined {
    const suspect = this.#suspect(peer);
    if (suspect.isProtected) return undefined;
    this.#reports.penalised(peer.peerId, points, reason);
    const sentence = this.#isolation.penalise(suspect, points, reason);
    if (sentence === "none") return undefined;
    return sentence === "ban" ? "PEER_BANNED" : "PEER_DISCONNECTED";
  }

  /** Like penalise, for behaviour that no honest peer repeats. */
  penalizeMisbehavior(peer: PeerAt, points: number, reason: string): "PEER_BANNED" | undefined {
    const suspect = this.#suspect(peer);
    if (suspect.isProtected) return undefined;
    this.#reports.penalised(peer.peerId, points, reason);
    return this.#isolation.penalizeMisbehavior(suspect, points, reason) === "ban"
      ? "PEER_BANNED"
      : undefined;
  }

  /** Bans the peer for a proven violation. */
  ban(peer: PeerAt, banMs: number, reason: string): void {
    this.#isolation.ban(this.#suspect(peer), banMs, reason);
  }

  /** An inbound connection failed. */
  refused(refusal: InboundRefusal): void {
    this.#reports.refused(refusal);
    const { pending, reason } = refusal;
    if (pending === undefined || pending.isReserved || !FAULTS.has(reason)) return;
    if (reason === "PEER_TOO_MANY" && refusal.peerId !== undefined) return;
    this.#isolation.penaliseAddress(pending.ip, FAILED_HANDSHAKE_POINTS, "handshakes that fail");
  }

  close(done: () => void): void {
    this.#isolation.close(done);
  }

  #suspect({ peerId, ip }: PeerAt): Suspect {
    return { peerId, ip, isProtected: this.protectedPeers.has(peerId) };
  }

  /**
   * The handshake timeout for protected peers and cluster addresses: 5 s per 8 validators, at most
   * 30 s. When a large set starts on one machine, handshakes queue for the CPU, and one that times
   * out must be paid for again (docs/design/peers.md#dialing).
   */
  knownHandshakeMs({ handshakeTimeoutMs }: { readonly handshakeTimeoutMs: number }): number {
    const eights = Math.ceil(this.protectedPeers.validatorCount / 8);
    return handshakeTimeoutMs * Math.min(6, Math.max(1, eights));
  }
}
