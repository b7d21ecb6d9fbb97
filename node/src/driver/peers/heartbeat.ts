// Sends this node's status after each block, and regularly a status, a ping and the addresses known here
// (docs/design/peers.md#statuses). With the addresses, a node needs only a few peers to start from.
//
// Validators get as little of this as they need, because every consensus message shows its sender's height too:
// - After a block that was relayed to all, only those that lag get a status.
// - Each beat goes to a few of them in turn. While the chain is not healthy, or many links are new, it goes to all, or
//   to a third of a large set: timeouts and the clock guard need new samples then. While a large set makes its first
//   links, it goes to one, and to those that have had none for a minute, because a node closes a link that stays silent.
// - In a large set, few new links carry addresses, and one link of each beat while a validator is not connected. Whoever
//   receives them responds with its own, once for each link.
// Every other peer gets each status and each beat.

import type { Message } from "@timecoin/protocol/codec/frames";
import type { Height } from "@timecoin/protocol/types/chain";
import { MAX_PEER_ADDRESSES } from "@timecoin/protocol/types/limits";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Peer, Store, Transport } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Feature, MessageOf } from "../feature.ts";
import { isLargeSet, RELAY_VALIDATORS } from "./all-to-all.ts";
import type { Outbound } from "./outbound.ts";
import type { PeerBook, PeerState } from "./peer-book.ts";

const BEAT_MS = 5_000;
const TICKS_PER_BEAT = 10;
/** Validators that get one beat of a healthy chain. */
const VALIDATORS_PER_BEAT = 5;
/** In the largest sets a beat goes to more, so that each gets one a minute. */
const MAX_TURNS = 12;
/** If the connected validators are a large set, what all of them should get goes to a third at a time. */
const LARGE_SET_TURNS = 3;
/** A link this young gets addresses whenever more are known, so that a new network connects quickly. */
const NEW_LINK_MS = 30_000;
/** Older links get them with every twelfth beat that they get. */
const BEATS_PER_ADDRESS_LIST = 12;
/** A validator of a large set sends addresses on this many first links, and then on one in as many. */
const LINKS_PER_EXCHANGE = 8;

/** In how many beats all validator links get one: on a healthy chain, and otherwise. */
const slowTurns = (links: number): number =>
  Math.min(MAX_TURNS, Math.ceil(links / VALIDATORS_PER_BEAT));
const fastTurns = (links: number): number =>
  isLargeSet({ length: links + 1 }) ? LARGE_SET_TURNS : 1;

/**
 * Whether more than a third of the links have had only their first ping. A large set on shared cores sends that ping
 * during the handshakes, when it takes seconds. Slow turns would keep the timeouts that long for most of a minute.
 */
const hasManyNew = (links: readonly PeerState[]): boolean =>
  3 * links.filter(({ rttSamples }) => rttSamples <= 1).length > links.length;

/** The longest time between two pings to a validator, for a node with this many links to validators. */
export const pingIntervalMs = (links: number): number => BEAT_MS * slowTurns(links);

export interface HeartbeatOptions {
  readonly clock: Pick<Clock, "nowMs">;
  readonly store: Pick<Store, "base">;
  readonly transport: Pick<Transport, "known" | "learn">;
  readonly chain: Pick<ChainState, "head" | "selfIndex" | "validators" | "lastCommit">;
  readonly core: Pick<CoreView, "round">;
  readonly peers: PeerBook;
  readonly outbound: Outbound;
  readonly roundTrips: { ping(peer: Peer): void };
  readonly clocks: { readonly isGood: boolean };
  readonly reach: { readonly isLinking: boolean };
  readonly isHeadRecent: () => boolean;
}

export class Heartbeat implements Feature<"peers"> {
  readonly #options: HeartbeatOptions;
  /** The peers that have reported an old height since the last block. At most one entry per link. */
  readonly #lagging = new Set<string>();
  /** When each peer got its last beat. */
  readonly #beatAtMs = new WeakMap<PeerState, number>();
  #ticks = 0;
  /** How far the turns have moved through the validators. */
  #offset = 0;
  #wasRelayed = false;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
  }

  onMessage(sender: Peer, { addresses }: MessageOf<"peers">): undefined {
    const { transport, peers } = this.#options;
    transport.learn(addresses, sender.id);
    const state = peers.get(sender.id);
    if (state?.addressesSent === 0 && this.#isOneOfMany(state)) this.#sendAddresses(state);
  }

  /** A peer that is catching up gets the next status, so that it knows how far it has to go. */
  onStatus(sender: Peer, height: Height): void {
    if (height + 1 < this.#options.chain.head.height) this.#lagging.add(sender.id);
  }

  onDisconnect(peerId: string): void {
    this.#lagging.delete(peerId);
  }

  onTick(): void {
    this.#ticks++;
    const { validators, selfIndex = 0 } = this.#options.chain;
    // If all that started together pinged at once, they would measure that burst, and avoid the relay.
    const phase = validators.length >= RELAY_VALIDATORS ? selfIndex : 0;
    if ((this.#ticks + phase) % TICKS_PER_BEAT === 0) this.#beat();
  }

  sendStatus(peer: Peer): void {
    this.#options.outbound.to(peer.id, this.#status());
  }

  /**
   * Sends the status after a commit.
   * @param wasRelayed the commit certificate was sent to all validators, so none waits for this status.
   */
  announceHeight(wasRelayed: boolean): void {
    const { peers, outbound } = this.#options;
    const receivers = wasRelayed ? this.#needingStatus() : peers.all();
    if (receivers.length > 0) outbound.toEach(receivers, this.#status());
    this.#lagging.clear();
    this.#wasRelayed = wasRelayed;
  }

  /** Sends a new peer the addresses known here, unless enough other links exchange them. */
  greet(peer: Peer): void {
    const { peers } = this.#options;
    const state = peers.get(peer.id);
    if (state === undefined) return;
    const { length: links } = peers.validators();
    const isDue = links < LINKS_PER_EXCHANGE || links % LINKS_PER_EXCHANGE === 0;
    if (isDue || !this.#isOneOfMany(state)) this.#sendAddresses(state);
  }

  /** Whether the link joins two validators of a large set. */
  #isOneOfMany({ validatorIndex }: PeerState): boolean {
    const { selfIndex, validators } = this.#options.chain;
    return validatorIndex !== undefined && selfIndex !== undefined && isLargeSet(validators);
  }

  #sendAddresses(state: PeerState): void {
    const { transport, outbound } = this.#options;
    const addresses = transport.known().slice(0, MAX_PEER_ADDRESSES);
    state.addressesSent = addresses.length;
    if (addresses.length > 0) outbound.to(state.peer.id, { type: "peers", addresses });
  }

  #needingStatus(): readonly PeerState[] {
    return this.#options.peers
      .all()
      .filter(
        ({ peer, validatorIndex }) => validatorIndex === undefined || this.#lagging.has(peer.id),
      );
  }

  #beat(): void {
    const { peers, outbound, clock, chain, transport, roundTrips } = this.#options;
    const others = peers.all().filter(({ validatorIndex }) => validatorIndex === undefined);
    const receivers = [...this.#nextValidators(), ...others];
    outbound.toEach(receivers, this.#status());
    const known = Math.min(MAX_PEER_ADDRESSES, transport.known().length);
    const lacksLinks = peers.validators().length + 1 < chain.validators.length;
    for (const state of receivers) {
      const { peer, addressesSent } = state;
      roundTrips.ping(peer);
      state.beatsSent++;
      this.#beatAtMs.set(state, clock.nowMs());
      const isListDue = state.beatsSent % BEATS_PER_ADDRESS_LIST === 0;
      const isNew = clock.nowMs() - peer.connectedAtMs < NEW_LINK_MS;
      const isUseful = this.#isOneOfMany(state)
        ? lacksLinks && state === receivers[0]
        : isNew && known > addressesSent;
      if (isListDue || isUseful) this.#sendAddresses(state);
    }
  }

  /** Each node goes through the set from its own index on, so that each validator hears from some in every beat. */
  #nextValidators(): readonly PeerState[] {
    const { peers, chain, reach } = this.#options;
    const { length } = chain.validators;
    const distanceOf = ({ validatorIndex = 0 }: PeerState): number =>
      (validatorIndex + length - (chain.selfIndex ?? 0)) % length;
    const links = peers.validators().toSorted((a, b) => distanceOf(a) - distanceOf(b));
    if (links.length === 0) return [];
    const isStarting = isLargeSet(chain.validators) && reach.isLinking;
    const isUrgent = !this.#isHealthy() || hasManyNew(links);
    const turns = isUrgent ? fastTurns(links.length) : slowTurns(links.length);
    const first = this.#offset % links.length;
    this.#offset = first + (isStarting ? 1 : Math.ceil(links.length / turns));
    const inTurn = [...links, ...links].slice(first, this.#offset);
    if (!isStarting) return inTurn;
    return [...new Set([...inTurn, ...links.filter((state) => this.#isOverdue(state))])];
  }

  #isOverdue(state: PeerState): boolean {
    const lastMs = this.#beatAtMs.get(state) ?? state.peer.connectedAtMs;
    return this.#options.clock.nowMs() - lastMs >= BEAT_MS * MAX_TURNS;
  }

  /** Blocks are relayed and decided in their first round, and this node's clock agrees with the others. */
  #isHealthy(): boolean {
    const { chain, core, clocks, isHeadRecent } = this.#options;
    const isInFirstRounds = chain.lastCommit?.round === 0 && core.round === 0;
    return this.#wasRelayed && isInFirstRounds && isHeadRecent() && clocks.isGood;
  }

  #status(): Message {
    const { height, blockHash } = this.#options.chain.head;
    return {
      type: "status",
      status: { height, baseHeight: this.#options.store.base(), blockHash },
    };
  }
}
