// What every peer gets regularly: this node's status, a ping, and the addresses known here. With the addresses, a
// node needs only a few peers to start from.

import type { Message } from "@timecoin/protocol/codec/frames";
import { MAX_PEER_ADDRESSES } from "@timecoin/protocol/types/limits";
import type { Clock, Peer, Store, Transport } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Feature, MessageOf } from "../feature.ts";
import { MANY_LINKS } from "./all-to-all.ts";
import type { Outbound } from "./outbound.ts";
import type { PeerBook, PeerState } from "./peer-book.ts";

/** A beat every 5 s. */
const TICKS_PER_BEAT = 10;
/** A link this young gets addresses whenever more are known, so that a new network connects quickly. */
const NEW_LINK_MS = 30_000;
/** Older links get them once a minute. */
const BEATS_PER_ADDRESS_LIST = 12;
/** In a large set a validator is pinged every 15 s, which still leaves the clock guard two samples of it. */
const TURNS = 3;

export interface HeartbeatOptions {
  readonly clock: Pick<Clock, "nowMs">;
  readonly store: Pick<Store, "base">;
  readonly transport: Pick<Transport, "known" | "learn">;
  readonly chain: Pick<ChainState, "head" | "selfIndex">;
  readonly peers: PeerBook;
  readonly outbound: Outbound;
  readonly roundTrips: { ping(peer: Peer): void };
}

export class Heartbeat implements Feature<"peers"> {
  readonly #options: HeartbeatOptions;
  #ticks = 0;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
  }

  onMessage(sender: Peer, { addresses }: MessageOf<"peers">): undefined {
    this.#options.transport.learn(addresses, sender.id);
  }

  onTick(): void {
    this.#ticks++;
    if (this.#ticks % TICKS_PER_BEAT === 0) this.#beat(this.#ticks / TICKS_PER_BEAT);
  }

  sendStatus(peer: Peer): void {
    this.#options.outbound.to(peer.id, this.#status());
  }

  /**
   * Sends the status after a commit.
   * @param wasRelayed the leader has sent the commit to all validators, so they get the status in turns.
   */
  announceHeight(wasRelayed: boolean): void {
    const { peers, chain, outbound } = this.#options;
    outbound.toEach(wasRelayed ? this.#inTurn(chain.head.height) : peers.all(), this.#status());
  }

  sendAddresses(peer: Peer): void {
    const { transport, peers, outbound } = this.#options;
    const addresses = transport.known().slice(0, MAX_PEER_ADDRESSES);
    const state = peers.get(peer.id);
    if (state !== undefined) state.addressesSent = addresses.length;
    if (addresses.length > 0) outbound.to(peer.id, { type: "peers", addresses });
  }

  #beat(beat: number): void {
    const { peers, outbound, clock, transport, roundTrips } = this.#options;
    const isListDue = beat % BEATS_PER_ADDRESS_LIST === 0;
    const receivers = isListDue ? peers.all() : this.#inTurn(beat);
    outbound.toEach(receivers, this.#status());
    const known = transport.known().length;
    for (const { peer, addressesSent } of receivers) {
      roundTrips.ping(peer);
      const isNew = clock.nowMs() - peer.connectedAtMs < NEW_LINK_MS;
      if (isListDue || (isNew && known > addressesSent)) this.sendAddresses(peer);
    }
  }

  /** All peers. With more than MANY_LINKS validators, each validator only in every third turn. */
  #inTurn(turn: number): readonly PeerState[] {
    const { peers, chain } = this.#options;
    if (peers.validators().length <= MANY_LINKS) return peers.all();
    const own = turn + (chain.selfIndex ?? 0);
    return peers
      .all()
      .filter(({ validatorIndex: index }) => index === undefined || (own + index) % TURNS === 0);
  }

  #status(): Message {
    const { height, blockHash } = this.#options.chain.head;
    return {
      type: "status",
      status: { height, baseHeight: this.#options.store.base(), blockHash },
    };
  }
}
