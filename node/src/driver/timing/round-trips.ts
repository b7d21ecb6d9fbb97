// The messages of the timing feature: pings and pongs. A pong gives the round-trip time of a link, from which the
// timeouts follow (timing.ts), and the peer's clock, by which ours is checked (safety/clock-guard.ts).

import type { Clock, Metrics, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Feature, MessageOf } from "../feature.ts";
import { type CoreSharing, isLargeOnSharedCores } from "../peers/all-to-all.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { ClockGuard } from "../safety/clock-guard.ts";

/** Pings in a row on a new link, so that its delay is known soon. */
const FIRST_PINGS = 8;
/** In a large set on shared cores, more pings would only measure the load of the other handshakes. */
const FEW_FIRST_PINGS = 1;

export interface RoundTripsOptions extends CoreSharing {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly chain: Pick<ChainState, "validators">;
  readonly peers: PeerBook;
  readonly outbound: Pick<Outbound, "to">;
  readonly clocks: Pick<ClockGuard, "heard">;
}

export class RoundTrips implements Feature<"ping" | "pong"> {
  readonly #options: RoundTripsOptions;
  #nonce = 0;

  constructor(options: RoundTripsOptions) {
    this.#options = options;
  }

  onMessage(sender: Peer, message: MessageOf<"ping" | "pong">): undefined {
    const { outbound, clock } = this.#options;
    if (message.type === "pong") this.#onPong(sender, message);
    else outbound.to(sender.id, { type: "pong", nonce: message.nonce, nowMs: clock.nowMs() });
  }

  ping(peer: Peer): void {
    const { peers, outbound, clock } = this.#options;
    const nonce = (this.#nonce + 1) % 2 ** 32;
    this.#nonce = nonce;
    const state = peers.get(peer.id);
    if (state !== undefined) state.pongDueSinceMs ??= clock.monotonicMs();
    if (outbound.to(peer.id, { type: "ping", nonce }))
      peers.pinged(peer.id, nonce, clock.monotonicMs());
  }

  #onPong(peer: Peer, { nonce, nowMs }: MessageOf<"pong">): void {
    const { peers, chain, clock, clocks, metrics } = this.#options;
    const roundTripMs = peers.ponged(peer.id, nonce, clock.monotonicMs());
    if (roundTripMs === undefined) return;
    metrics.observe("p2p_rtt_seconds", roundTripMs / 1_000);
    clocks.heard(peer.id, roundTripMs, nowMs);
    const wanted = isLargeOnSharedCores(chain.validators, this.#options)
      ? FEW_FIRST_PINGS
      : FIRST_PINGS;
    if ((peers.get(peer.id)?.rttSamples ?? wanted) < wanted) this.ping(peer);
  }
}
