// All that the node knows of addresses: the book, what outlives the process, what peers tell and are told. The
// transport asks and tells it; the dialler works on its book.

import { join } from "node:path";
import { MAX_PEER_ADDRESSES } from "../../../types/limits.ts";
import type { ProtectedPeers } from "../admission/protected-peers.ts";
import type { IpGrouping } from "../ip-groups.ts";
import type { PeerLimits } from "../limits.ts";
import type { WsTransportOptions } from "../transport-options.ts";
import { AddressBook } from "./address-book.ts";
import { worthTelling } from "./introductions.ts";
import { type PeerAddress, parsePeerAddress } from "./peer-address.ts";
import { SavedAddresses } from "./saved-addresses.ts";
import { ToldRate } from "./told-rate.ts";

const FILE = "peers.json";

export interface KnownAddressesOptions {
  readonly transport: WsTransportOptions;
  readonly limits: PeerLimits;
  readonly configured: readonly PeerAddress[];
  readonly protectedPeers: ProtectedPeers;
  readonly groupsOf: IpGrouping;
  /** Whether this node dialled the link that stands with the peer. */
  readonly isOutbound: (peerId: string) => boolean;
}

export class KnownAddresses {
  readonly book: AddressBook;
  readonly #options: KnownAddressesOptions;
  readonly #rate: ToldRate;
  readonly #saved: SavedAddresses | undefined;
  /** Where to go on among the protected peers when the next peer is told. */
  #introduced = 0;

  /** Reads what an earlier process saved. */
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
    this.#rate = new ToldRate(limits.toldPerSec, limits.toldAtOnce);
    this.#saved = this.#openSaved();
    protectedPeers.remember(this.#saved?.restore() ?? []);
  }

  /** What a peer says of others. "news" where the book is another now. */
  told(
    addresses: readonly string[],
    fromPeerId: string,
    group: string,
  ): "news" | "known" | "tooFast" {
    const { transport, protectedPeers } = this.#options;
    const nowMs = transport.clock.monotonicMs();
    if (!this.#rate.takes(fromPeerId, addresses.length, nowMs)) return "tooFast";
    const source = protectedPeers.has(fromPeerId) || group === "" ? fromPeerId : group;
    let isNews = false;
    for (const text of addresses) {
      const parsed = parsePeerAddress(text);
      if (parsed.ok) isNews = this.book.learn(parsed.value, source) || isNews;
    }
    if (isNews) this.changed();
    return isNews ? "news" : "known";
  }

  /** What a linked peer says of itself. */
  ownWord(told: string | undefined, group: string): void {
    if (told === undefined) return;
    const address = parsePeerAddress(told);
    if (address.ok) this.book.ownWord(address.value, group);
  }

  /** What is told to the next peer. */
  worthTelling(): readonly string[] {
    this.#introduced += MAX_PEER_ADDRESSES;
    const { protectedPeers } = this.#options;
    const isProtected = (peerId: string): boolean => protectedPeers.has(peerId);
    return worthTelling(this.book.entries(), isProtected, this.#introduced);
  }

  /** Something was learned or linked: it is saved soon. */
  changed(): void {
    this.#saved?.changed();
  }

  /** `done` when all is saved. */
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
