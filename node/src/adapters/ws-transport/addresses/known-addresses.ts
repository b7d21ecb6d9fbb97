// The node's knowledge of peer addresses: the address book, its file, and address exchange with
// peers.

import { join } from "node:path";
import { MAX_PEER_ADDRESSES } from "@timecoin/protocol/types/limits";
import { type PeerAddress, parsePeerAddress } from "@timecoin/runtime/peer-address";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { ProtectedPeers } from "../admission/protected-peers.ts";
import type { IpGrouping } from "../ip-groups.ts";
import type { PeerLimits } from "../limits.ts";
import type { WsTransportOptions } from "../transport-options.ts";
import { AddressBook } from "./address-book.ts";
import { type AddressEntry, isConfigured, type Listing } from "./address-entry.ts";
import { SavedAddresses } from "./saved-addresses.ts";

const FILE = "peers.json";

export interface KnownAddressesOptions {
  readonly transport: WsTransportOptions;
  readonly limits: PeerLimits;
  readonly configured: readonly PeerAddress[];
  readonly protectedPeers: ProtectedPeers;
  readonly groupsOf: IpGrouping;
  /** Whether the current link to the peer is outbound. */
  readonly isOutbound: (peerId: string) => boolean;
}

export class KnownAddresses {
  readonly book: AddressBook;
  readonly #options: KnownAddressesOptions;
  readonly #rate: AdvertisementRate;
  readonly #saved: SavedAddresses | undefined;
  /** The offset among protected peers for the next advertisement. */
  #introduced = 0;

  /** Loads the saved addresses. */
  constructor(options: KnownAddressesOptions) {
    this.#options = options;
    const { transport, limits, protectedPeers, groupsOf } = options;
    this.book = new AddressBook({
      selfId: transport.identity.nodeId,
      limits,
      isProtected: (peerId) => protectedPeers.has(peerId),
      groupOfHost: (host) => groupsOf(host).group || host,
    });
    for (const address of options.configured) this.book.configure(address);
    this.#rate = new AdvertisementRate(limits.learnedPerSec, limits.learnedAtOnce);
    this.#saved = this.#openSaved();
    protectedPeers.remember(this.#saved?.restore() ?? []);
  }

  /** Replaces the listings of the peers file. They take precedence over `configured`. */
  list(listings: readonly Listing[]): void {
    const fixed = this.#options.configured.map((address) => ({ address }));
    const fromFile = listings.map((listing) => ({ ...listing, isFromFile: true }));
    const wanted = new Map([...fixed, ...fromFile].map((each) => [each.address.id, each]));
    for (const entry of this.book.entries())
      if (isConfigured(entry) && !wanted.has(entry.address.id)) this.book.forget(entry);
    for (const { address, ...details } of wanted.values()) this.book.configure(address, details);
    this.changed();
  }

  /**
   * Records addresses that a peer advertised. A peer names itself only after it has moved. Returns
   * "changed" if the book changed.
   */
  learn(
    addresses: readonly string[],
    fromPeerId: string,
    group: string,
  ): "changed" | "known" | "tooFast" {
    const { transport, protectedPeers } = this.#options;
    const nowMs = transport.clock.monotonicMs();
    if (!this.#rate.takes(fromPeerId, addresses.length, nowMs)) return "tooFast";
    const source = protectedPeers.has(fromPeerId) || group === "" ? fromPeerId : group;
    let isChanged = false;
    for (const text of addresses) {
      const id = text.slice(0, text.indexOf("@"));
      // In a connected network every new link brings the same list.
      if (this.book.get(id)?.address.text === text) continue;
      const parsed = parsePeerAddress(text);
      if (!parsed.ok) continue;
      if (id === fromPeerId) this.book.selfAdvertised(parsed.value, source, true);
      isChanged = id === fromPeerId || this.book.learn(parsed.value, source) || isChanged;
    }
    if (isChanged) this.changed();
    return isChanged ? "changed" : "known";
  }

  /** Records the address that a linked peer advertises for itself. */
  selfAdvertised(text: string | undefined, group: string): void {
    if (text === undefined) return;
    const address = parsePeerAddress(text);
    if (address.ok) this.book.selfAdvertised(address.value, group);
  }

  /** The addresses to advertise to the next peer. */
  addressesToShare(): readonly string[] {
    this.#introduced += MAX_PROTECTED;
    const { protectedPeers } = this.#options;
    const isProtected = (peerId: string): boolean => protectedPeers.has(peerId);
    return addressesToShare(this.book.entries(), isProtected, this.#introduced);
  }

  /** Schedules a save. */
  changed(): void {
    this.#saved?.changed();
  }

  /** Calls `done` once everything is saved. */
  close(done: () => void): void {
    if (this.#saved === undefined) done();
    else this.#saved.close(done);
  }

  #openSaved(): SavedAddresses | undefined {
    const { transport, protectedPeers, isOutbound } = this.#options;
    const { dataDir, clock, log } = transport;
    if (dataDir === undefined) return undefined;
    return new SavedAddresses({
      path: join(dataDir, FILE),
      book: this.book,
      places: () => protectedPeers.places(),
      isOutbound,
      clock,
      log,
    });
  }
}

const MAX_PEERS = 1_024;

/**
 * Limits how many addresses one peer may advertise: a burst, then a few per second. An honest node
 * sends up to 64 every five seconds. The budget is kept by node id across reconnects, for the
 * MAX_PEERS most recent ids.
 */
export class AdvertisementRate {
  readonly #perSec: number;
  readonly #atOnce: number;
  /** Least recently used first. */
  readonly #buckets = new BoundedMap<string, TokenBucket>(MAX_PEERS);

  constructor(perSec: number, atOnce: number) {
    this.#perSec = perSec;
    this.#atOnce = atOnce;
  }

  /** Whether `count` more addresses from the peer are accepted. */
  takes(peerId: string, count: number, nowMs: number): boolean {
    const bucket = this.#buckets.get(peerId) ?? new TokenBucket(this.#perSec, this.#atOnce, nowMs);
    this.#buckets.delete(peerId);
    this.#buckets.set(peerId, bucket);
    // Rejected addresses cost nothing, so a peer that slows down is heard again.
    if (bucket.take(0, nowMs) > 0) return false;
    bucket.take(count, nowMs);
    return true;
  }
}

// Chooses the addresses that a node advertises to its peers: protected peers first, then a few
// untrusted ones per group, so that an attacker cannot use this node to spread its own. Only tried
// and self-advertised addresses are shared.

const MAX_UNTRUSTED_OF_GROUP = 4;
/** The rest of a message is left for other nodes. Otherwise nobody would learn of an archive in a large set. */
const MAX_PROTECTED = MAX_PEER_ADDRESSES - MAX_UNTRUSTED_OF_GROUP;
/** After this many consecutive failures an address is not shared, unless it is linked. */
const FAILURES_TO_HIDE = 3;

/**
 * @param first the starting offset among protected peers; the caller rotates it, as not all may
 * fit. The untrusted peers rotate with it.
 */
export function addressesToShare(
  entries: Iterable<AddressEntry>,
  isProtected: (peerId: string) => boolean,
  first: number,
): readonly string[] {
  const sure: string[] = [];
  const untrusted: AddressEntry[] = [];
  for (const entry of entries) {
    const isKnown = isConfigured(entry) || entry.isTried || entry.isSelfAdvertised;
    const isUp = entry.linkedSinceMs !== undefined || entry.failures < FAILURES_TO_HIDE;
    if (!isKnown || !isUp) continue;
    const { id, text } = entry.listing?.advertised ?? entry.address;
    if (isConfigured(entry) || isProtected(id)) sure.push(text);
    else untrusted.push(entry);
  }
  const others = fewOfEachGroup(rotated(untrusted, Math.floor(first / MAX_PROTECTED)));
  const reserved = others.slice(0, MAX_UNTRUSTED_OF_GROUP);
  const firsts = rotated(sure, first).toSpliced(MAX_PROTECTED, 0, ...reserved);
  return [...firsts, ...others.slice(reserved.length)];
}

function rotated<T>(list: readonly T[], offset: number): readonly T[] {
  const start = list.length === 0 ? 0 : offset % list.length;
  return [...list.slice(start), ...list.slice(0, start)];
}

function fewOfEachGroup(entries: readonly AddressEntry[]): readonly string[] {
  const counts = new Map<string, number>();
  const isLinked = (entry: AddressEntry): number => (entry.linkedSinceMs === undefined ? 1 : 0);
  return entries
    .toSorted((a, b) => isLinked(a) - isLinked(b))
    .filter(({ group }) => {
      const count = (counts.get(group) ?? 0) + 1;
      counts.set(group, count);
      return count <= MAX_UNTRUSTED_OF_GROUP;
    })
    .map(({ address }) => address.text);
}
