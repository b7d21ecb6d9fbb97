// Logs and counts every link that opens or closes and every failed attempt, with the catalogue's
// code. Lines that untrusted peers can cause are throttled.

import type { Ban } from "@timecoin/protocol/types/bans";
import type { PeerAddress } from "@timecoin/runtime/peer-address";
import { LogThrottle } from "@timecoin/runtime/pure/log-throttle";
import type { Clock, Log, Metrics, Peer } from "../../ports.ts";
import { type AddressEntry, isListedAt } from "./addresses/address-entry.ts";
import type { LinkEnd } from "./close-code.ts";
import type { InboundRefusal } from "./handshake/listener.ts";
import type { BanCause } from "./isolation/isolation.ts";
import type { Channel } from "./links/link.ts";

/** Reasons that occur in normal operation. */
const QUIET: ReadonlySet<LinkEnd> = new Set(["PEER_CLOSED", "PEER_STOPPING", "PEER_DUPLICATE"]);

export class PeerReports {
  readonly #log: Log;
  readonly #metrics: Metrics;
  readonly #clock: Clock;
  readonly #throttle = new LogThrottle({ linesPerWindow: 10, windowMs: 10_000 });

  constructor(options: { log: Log; metrics: Metrics; clock: Clock }) {
    this.#log = options.log;
    this.#metrics = options.metrics;
    this.#clock = options.clock;
  }

  refused({ ip, peerId, reason, detail }: InboundRefusal): void {
    this.#metrics.count("p2p_dropped_total", { reason });
    const fields = { ip, ...(peerId === undefined ? {} : { peer: peerId }), detail };
    if (QUIET.has(reason)) this.#log.debug({ code: reason, ...fields }, "inbound link refused");
    else this.#warnThrottled(reason, fields, "inbound link refused");
  }

  penalised(peerId: string, points: number, reason: string): void {
    this.#metrics.count("p2p_penalties_total", { reason }, points);
    this.#log.debug({ peer: peerId, points, reason }, "points charged to a peer");
  }

  /** An automatic ban of a node id or address range. */
  banned({ target, sinceMs, untilMs, reason }: Ban, cause: BanCause): void {
    // The driver counts proven violations itself.
    if (cause !== "protocol") this.#metrics.count("p2p_bans_total", { reason: cause });
    const lastsMs = untilMs - sinceMs;
    const fields = { [cause === "range" ? "range" : "peer"]: target, lastsMs, reason };
    this.#warnThrottled("PEER_BANNED", fields, "banned");
  }

  dialled(peerId: string): void {
    this.#metrics.count("p2p_dials_total", { result: "linked" });
    this.#log.debug({ peer: peerId }, "dial succeeded");
  }

  /**
   * A configured peer that stays down is logged once per reason. Learned addresses are logged only
   * at debug level, because untrusted peers could flood the log with them.
   */
  dialFailed(
    address: PeerAddress,
    entry: AddressEntry | undefined,
    failure: { readonly code: LinkEnd; readonly reason: string },
  ): void {
    const { code, reason: detail } = failure;
    this.#metrics.count("p2p_dials_total", { result: code });
    const isListed = entry !== undefined && isListedAt(entry, address);
    const isNew = isListed && entry.lastReason !== code && !QUIET.has(code);
    if (isNew) entry.lastReason = code;
    const fields = { code, peer: address.text, detail };
    if (isNew) this.#log.warn(fields, "no link to the peer; trying again");
    else this.#log.debug(fields, "no link to the peer; trying again");
  }

  connected(channel: Channel): void {
    const { peerId: peer, outbound, remoteAddress: address, hello } = channel;
    this.#log.info({ peer, outbound, role: hello.role, address }, "peer connected");
  }

  disconnected(channel: Channel, reason: LinkEnd): void {
    const fields = { code: reason, peer: channel.peerId, outbound: channel.outbound };
    this.#metrics.count("p2p_dropped_total", { reason });
    if (QUIET.has(reason)) this.#log.info(fields, "peer disconnected");
    else this.#warnThrottled(reason, fields, "peer disconnected");
  }

  gauges(peers: readonly Peer[], queuedBytes: number): void {
    this.#metrics.gauge("p2p_queue_bytes", queuedBytes);
    for (const outbound of [true, false]) {
      for (const role of ["validator", "full"]) {
        const value = peers.filter(
          (peer) => peer.outbound === outbound && peer.role === role,
        ).length;
        this.#metrics.gauge("p2p_peers", value, { direction: outbound ? "out" : "in", role });
      }
    }
  }

  #warnThrottled(code: LinkEnd, fields: object, message: string): void {
    const omittedLines = this.#throttle.admit({ topic: code }, this.#clock.monotonicMs());
    if (omittedLines === undefined) return;
    this.#log.warn({ code, ...fields, ...(omittedLines === 0 ? {} : { omittedLines }) }, message);
  }
}
