// The addresses that this node may dial, by node id (docs/design/peers.md#slots-and-bans).
// Configured ones change only with the configuration. Learned ones are limited per source, so that
// one attacker's network cannot push out the others.
// An address is "tried" once this node has dialled it and authenticated its id. Validators are
// identified by key and few in number, so they are exempt from the limits. The book uses no clock
// and no randomness; the dialler supplies both.

import type { UnixMs } from "@timecoin/protocol/types/chain";
import type { PeerAddress } from "@timecoin/runtime/peer-address";
import type { PeerLimits } from "../limits.ts";
import { type AddressEntry, isConfigured, type Listing, newEntry } from "./address-entry.ts";
import { Buckets } from "./buckets.ts";

export type BookLimits = Pick<PeerLimits, "maxKnown" | "maxTried">;

export interface AddressBookOptions {
  readonly selfId: string;
  readonly limits: BookLimits;
  /** A validator of the chain, or a configured peer. */
  readonly isProtected: (peerId: string) => boolean;
  /** A host's group before resolution: the range of an IP address, or the name itself. */
  readonly groupOfHost: (host: string) => string;
}

/** The persisted part of an entry. */
export type SavedAddress = Pick<
  AddressEntry,
  "source" | "group" | "isTried" | "isAnchor" | "lastLinkedMs"
>;

/** After this many failures an entry may be evicted, or replaced by another address for its id. */
const FAILURES_TO_YIELD = 3;
/**
 * An address that never worked is forgotten after this many; a validator's later, as it may have no
 * other.
 */
const FAILURES_TO_FORGET = 4;
const FAILURES_TO_FORGET_PROTECTED = 8;
/** A tried address that keeps failing is forgotten this long after its last link. */
const TRIED_KEPT_MS = 7 * 86_400_000;
/** Limits: addresses per source, per source and group, and tried addresses per group. */
const MAX_OF_SOURCE = 64;
const MAX_OF_SOURCE_AND_GROUP = 16;
const MAX_TRIED_OF_GROUP = 16;
const MAX_OTHERS = 3;

export class AddressBook {
  readonly #options: AddressBookOptions;
  readonly #entries = new Map<string, AddressEntry>();
  readonly #learned: Buckets;
  readonly #tried: Buckets;

  constructor(options: AddressBookOptions) {
    this.#options = options;
    const { maxKnown, maxTried } = options.limits;
    this.#learned = new Buckets(maxKnown, [
      { of: ({ source }) => source, max: MAX_OF_SOURCE },
      { of: ({ source, group }) => `${source} ${group}`, max: MAX_OF_SOURCE_AND_GROUP },
    ]);
    this.#tried = new Buckets(maxTried, [{ of: ({ group }) => group, max: MAX_TRIED_OF_GROUP }]);
  }

  entries(): Iterable<AddressEntry> {
    return this.#entries.values();
  }

  get(peerId: string): AddressEntry | undefined {
    return this.#entries.get(peerId);
  }

  /** Adds or moves a configured peer. A new address is due at once; an open link or dial goes on. */
  configure(address: PeerAddress, details: Omit<Listing, "address"> = {}): void {
    if (address.id === this.#options.selfId) return;
    const known = this.#entries.get(address.id);
    const listing = { address, ...details };
    if (known?.listing !== undefined && isSameListing(known.listing, listing)) return;
    const entry = this.#entryOf(address, "", listing);
    if (known !== undefined) {
      this.#leaveBuckets(known);
      const { linkedSinceMs, lastLinkedMs, session, isDialing } = known;
      Object.assign(entry, { linkedSinceMs, lastLinkedMs, session, isDialing });
    }
    this.#entries.set(address.id, entry);
  }

  /**
   * Records an address that a peer in `source` advertised for another node. False if nothing
   * changed.
   */
  learn(address: PeerAddress, source: string): boolean {
    if (address.id === this.#options.selfId) return false;
    const known = this.#entries.get(address.id);
    if (known === undefined) return this.#add(address, source);
    return this.#addOther(known, address, source);
  }

  /**
   * Records the address that a peer advertises for itself. It replaces the old one after a single
   * failure, or at once if the peer says that it has moved. It never replaces a configured one.
   */
  selfAdvertised(address: PeerAddress, source: string, hasMoved = false): void {
    const known = this.#entries.get(address.id);
    if (known === undefined) this.learn(address, source);
    else if (known.listing?.followsPeer === true) known.ownAddress = address;
    else if ((hasMoved || known.failures > 0) && known.address.text !== address.text)
      this.#move(known, address);
    const entry = this.#entries.get(address.id);
    if (entry?.address.text === address.text) entry.isSelfAdvertised = true;
  }

  /**
   * Marks the entry as tried: this node dialled it and authenticated its id, in this address group.
   */
  proved(entry: AddressEntry, group: string): void {
    if (isConfigured(entry)) return;
    this.#leaveBuckets(entry);
    entry.others = [];
    entry.group = group;
    entry.isTried = true;
    // If the tried buckets are full, it stays a learned address.
    if (!this.#enterBucket(entry, this.#tried)) {
      entry.isTried = false;
      if (!this.#enterBucket(entry, this.#learned)) this.#entries.delete(entry.address.id);
    }
  }

  /** Records a failed dial, then switches to another address for the id or forgets the entry. */
  failed(entry: AddressEntry, nowMs: UnixMs): void {
    entry.failures++;
    if (entry.listing !== undefined) {
      const { address: listed } = entry.listing;
      entry.address = entry.address.text === listed.text ? (entry.ownAddress ?? listed) : listed;
      return;
    }
    const [next, ...rest] = entry.others;
    if (next !== undefined && (!entry.isTried || entry.failures >= FAILURES_TO_YIELD)) {
      const last = { address: entry.address, source: entry.source };
      this.#move(entry, next.address);
      entry.others = [...rest, last];
    }
    const isProtected = this.#options.isProtected(entry.address.id);
    const most = isProtected ? FAILURES_TO_FORGET_PROTECTED : FAILURES_TO_FORGET;
    if (entry.failures < most) return;
    if (!entry.isTried || nowMs - entry.lastLinkedMs > TRIED_KEPT_MS) this.forget(entry);
  }

  forget(entry: AddressEntry): void {
    this.#leaveBuckets(entry);
    this.#entries.delete(entry.address.id);
  }

  /** Restores a saved entry. */
  restore(address: PeerAddress, saved: SavedAddress): void {
    if (address.id === this.#options.selfId || this.#entries.has(address.id)) return;
    const entry = { ...this.#entryOf(address, saved.source), ...saved };
    const bucket = saved.isTried ? this.#tried : this.#learned;
    if (this.#enterBucket(entry, bucket)) this.#entries.set(address.id, entry);
  }

  #add(address: PeerAddress, source: string): boolean {
    const entry = this.#entryOf(address, source);
    if (!this.#enterBucket(entry, this.#learned)) return false;
    this.#entries.set(address.id, entry);
    return true;
  }

  /**
   * Another address for a known id: kept as a fallback, or as a replacement if the first keeps
   * failing.
   */
  #addOther(entry: AddressEntry, address: PeerAddress, source: string): boolean {
    const isKnown = [entry, ...entry.others].some((one) => one.address.text === address.text);
    if (isConfigured(entry) || isKnown) return false;
    const isFailing = entry.failures >= FAILURES_TO_YIELD && entry.linkedSinceMs === undefined;
    if (isFailing && !entry.isDialing) {
      this.#move(entry, address);
      entry.failures = 0;
      return true;
    }
    const isKnownSource =
      source === entry.source || entry.others.some((one) => one.source === source);
    if (entry.isTried || isKnownSource || entry.others.length >= MAX_OTHERS) return false;
    entry.others = [...entry.others, { address, source }];
    return true;
  }

  #move(entry: AddressEntry, address: PeerAddress): void {
    if (isConfigured(entry) || entry.isDialing) return;
    entry.address = address;
    entry.isSelfAdvertised = false;
  }

  #entryOf(address: PeerAddress, source: string, listing?: Listing): AddressEntry {
    return newEntry(address, {
      source,
      listing,
      group: this.#options.groupOfHost(address.host),
    });
  }

  /** May evict another entry. False if there is no space. */
  #enterBucket(entry: AddressEntry, buckets: Buckets): boolean {
    if (this.#options.isProtected(entry.address.id)) return true;
    const share = buckets.fullShareOf(entry);
    if (share !== undefined || buckets.isFull) {
      // Within its own share only a failing entry is evicted; from a larger share, any.
      const worst =
        share === undefined
          ? worstOf(buckets.largestOtherShare(entry), 0)
          : worstOf(share, FAILURES_TO_YIELD);
      if (worst === undefined) return false;
      this.forget(worst);
    }
    buckets.add(entry);
    return true;
  }

  #leaveBuckets(entry: AddressEntry): void {
    this.#learned.delete(entry);
    this.#tried.delete(entry);
  }
}

const isSameListing = (a: Listing, b: Listing): boolean =>
  a.address.text === b.address.text &&
  a.advertised?.text === b.advertised?.text &&
  a.followsPeer === b.followsPeer &&
  a.isFromFile === b.isFromFile;

/**
 * The entry to evict: not linked or being dialled, with the most failures, then the oldest last
 * link.
 */
function worstOf(entries: Iterable<AddressEntry>, leastFailures: number): AddressEntry | undefined {
  let worst: AddressEntry | undefined;
  for (const entry of entries) {
    const isFree = entry.linkedSinceMs === undefined && !entry.isDialing;
    if (!isFree || entry.failures < leastFailures) continue;
    const isWorse =
      worst === undefined ||
      entry.failures > worst.failures ||
      (entry.failures === worst.failures && entry.lastLinkedMs < worst.lastLinkedMs);
    if (isWorse) worst = entry;
  }
  return worst;
}
