// The node's knowledge of peer addresses: the address book, its file, and address exchange with
// peers.

import { join } from "node:path";
import { MAX_PEER_ADDRESSES } from "@timecoin/protocol/types/limits";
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
  /** Whether the current link to the peer is outbound. */
  readonly isOutbound: (peerId: string) => boolean;
}

export class KnownAddresses {
  readonly book: AddressBook;
  readonly #options: KnownAddressesOptions;
  readonly #rate: ToldRate;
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
    this.#rate = new ToldRate(limits.toldPerSec, limits.toldAtOnce);
    this.#saved = this.#openSaved();
    protectedPeers.remember(this.#saved?.restore() ?? []);
  }

  /** Records addresses that a peer advertised. Returns "changed" if the book changed. */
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
      const parsed = parsePeerAddress(text);
      if (parsed.ok) isChanged = this.book.learn(parsed.value, source) || isChanged;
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
  worthTelling(): readonly string[] {
    this.#introduced += MAX_PEER_ADDRESSES;
    const { protectedPeers } = this.#options;
    const isProtected = (peerId: string): boolean => protectedPeers.has(peerId);
    return worthTelling(this.book.entries(), isProtected, this.#introduced);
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
