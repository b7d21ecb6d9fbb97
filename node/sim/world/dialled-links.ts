// In-memory links that the production dialler and address book choose. A plain MemoryTransport links to every address
// that it learns, so a node on it could never lack the right peer.

import { orThrow } from "@timecoin/protocol/types/errors";
import { type PeerAddress, parsePeerAddress } from "@timecoin/runtime/peer-address";
import { AddressBook } from "../../src/adapters/ws-transport/addresses/address-book.ts";
import { Dialler } from "../../src/adapters/ws-transport/addresses/dialler.ts";
import { addressesToShare } from "../../src/adapters/ws-transport/addresses/known-addresses.ts";
import { peerLimits } from "../../src/adapters/ws-transport/limits.ts";
import type { TransportEvents } from "../../src/ports.ts";
import type { MemoryHub } from "../../test/memory/memory-hub.ts";
import { MemoryTransport } from "../../test/memory/memory-transport.ts";
import { SeededRandom } from "../../test/memory/seeded-random.ts";
import { addressesOf, type Chain, identityOf } from "./chain.ts";

const DIAL_MS = 20;

export interface DialledLinksOptions {
  readonly chain: Chain;
  readonly hub: MemoryHub;
  /** A node above the founders is a full node. */
  readonly index: number;
  readonly seed: number;
}

const parsed = (text: string): PeerAddress => orThrow(parsePeerAddress(text));

/** Each node has the validators as its configured peers. They fill its outbound links, as eight do in production. */
export class DialledLinks extends MemoryTransport {
  readonly #book: AddressBook;
  readonly #dialler: Dialler;
  readonly #isValidator: (peerId: string) => boolean;

  constructor({ chain, hub, index, seed }: DialledLinksOptions) {
    const addresses = addressesOf(chain);
    const { id, text: address } = parsed(addresses[index] ?? "");
    const role = index < chain.founders ? "validator" : "full";
    super({ hub, id, nodeKey: identityOf(chain, index).nodeKey, role, address, peers: [] });
    const validators = addresses.slice(0, chain.founders).map(parsed);
    this.#isValidator = (peerId) => validators.some((one) => one.id === peerId);
    // One validator may be down.
    const limits = peerLimits({ targetPeers: role === "full" ? validators.length - 1 : 0 });
    const shared = { limits, isProtected: this.#isValidator };
    this.#book = new AddressBook({ ...shared, selfId: id, groupOfHost: (host) => host });
    for (const validator of validators) this.#book.configure(validator);
    this.#dialler = new Dialler({
      ...shared,
      book: this.#book,
      clock: hub.scheduler,
      random: new SeededRandom(seed),
      isValidator: role === "validator",
      outboundLinks: () => this.peers().filter(({ outbound }) => outbound).length,
      comingLeaders: () => [],
      lacksQuorum: () => false,
      isGroupFull: () => false,
      bannedUntil: () => undefined,
      dial: (to) => void hub.scheduler.startTimer(DIAL_MS, () => this.#endDial(to)),
      close: (peerId) => this.disconnect(peerId, "lacks the blocks that are needed", 0),
    });
  }

  override start(events: TransportEvents): void {
    super.start({
      ...events,
      connected: (peer) => {
        this.#book.selfAdvertised(parsed(peer.address), peer.id);
        this.#dialler.linked(peer.id, "");
        events.connected(peer);
      },
      disconnected: (peer, reason) => {
        this.#dialler.unlinked(peer.id);
        events.disconnected(peer, reason);
      },
    });
    this.#dialler.start();
  }

  override learn(addresses: readonly string[], fromPeerId: string): void {
    for (const address of addresses) this.#book.learn(parsed(address), fromPeerId);
    this.#dialler.wake();
  }

  override known(): readonly string[] {
    return addressesToShare(this.#book.entries(), this.#isValidator, 0);
  }

  searchPeers(isInUse: (peerId: string) => boolean): boolean {
    return this.#dialler.search(isInUse);
  }

  override crash(): void {
    this.#dialler.stop();
    super.crash();
  }

  #endDial({ id, text, host }: PeerAddress): void {
    this.link(text, id);
    this.#dialler.dialled(id, this.peers().some((peer) => peer.id === id) ? host : undefined);
  }
}
