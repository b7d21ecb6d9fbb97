// The peers that always get a slot: configured peers and the chain's current validators. It also
// tracks their IP addresses, so that a connection from one gets a reserved handshake slot before it
// is authenticated. An address counts only if the peer has authenticated from it or the
// configuration names it, never on another peer's word. Bounded by MAX_ADDRESSES per id.

import { toHex } from "@timecoin/protocol/codec/hex";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { FAST_VALIDATORS } from "@timecoin/protocol/genesis";
import type { IpGroups } from "../ip-groups.ts";

/** A restarted pod gets a new address, and its old ones are soon reused. */
const MAX_ADDRESSES = 2;

export class ProtectedPeers {
  #configured: ReadonlySet<string>;
  #validators: ReadonlySet<string> = new Set();
  /** Caches node ids by key hex, because a set of 100 changes by one at a time. */
  #idOfKey: ReadonlyMap<string, string> = new Map();
  /** The same by the arrays that `follow` got. Each dial asks for the whole set, mostly with those. */
  #idOfSame: ReadonlyMap<Uint8Array, string | undefined> = new Map();
  /** The latest addresses of each protected peer, the newest last. */
  readonly #addresses = new Map<string, readonly string[]>();

  constructor(configured: Iterable<string>) {
    this.#configured = new Set(configured);
  }

  /** Replaces the configured peers. */
  configure(ids: Iterable<string>): void {
    this.#configured = new Set(ids);
    this.#forgetOthers();
  }

  /** The validators of the heights to come, by node key. */
  follow(nodeKeys: readonly Uint8Array[]): void {
    const idOfKey = new Map<string, string>();
    for (const key of nodeKeys) {
      const hex = toHex(key);
      idOfKey.set(hex, this.#idOfKey.get(hex) ?? nodeIdOf(key));
    }
    this.#idOfKey = idOfKey;
    this.#idOfSame = new Map(nodeKeys.map((key) => [key, idOfKey.get(toHex(key))]));
    this.#validators = new Set(idOfKey.values());
    this.#forgetOthers();
  }

  #forgetOthers(): void {
    for (const id of this.#addresses.keys()) if (!this.has(id)) this.#addresses.delete(id);
  }

  /** The node ids of those keys that belong to validators, in the same order. */
  idsOf(nodeKeys: readonly Uint8Array[]): readonly string[] {
    const idOf = (key: Uint8Array) => this.#idOfSame.get(key) ?? this.#idOfKey.get(toHex(key));
    return nodeKeys.map(idOf).filter((id) => id !== undefined);
  }

  get validatorCount(): number {
    return this.#validators.size;
  }

  has(peerId: string): boolean {
    return this.#configured.has(peerId) || this.#validators.has(peerId);
  }

  /** Whether this node is a validator that reaches less than a quorum, counting itself. */
  lacksQuorum(selfId: string, linked: readonly { readonly id: string }[]): boolean {
    const reached = linked.filter(({ id }) => this.#validators.has(id)).length + 1;
    return this.#validators.has(selfId) && reached < quorumPower(this.#validators.size);
  }

  shareLargeSet(id: string, otherId: string): boolean {
    const isPair = this.#validators.has(id) && this.#validators.has(otherId);
    return isPair && this.#validators.size > FAST_VALIDATORS;
  }

  isValidator(peerId: string): boolean {
    return this.#validators.has(peerId);
  }

  /** Their last known IP addresses, by node id. */
  places(): readonly (readonly [string, string])[] {
    return Array.from(this.#addresses).flatMap(([id, known]) =>
      this.has(id) ? known.map((address) => [id, address] as const) : [],
    );
  }

  /** Loads saved addresses. They count only for peers that are protected. */
  remember(places: Iterable<readonly [string, string]>): void {
    for (const [id, address] of places) {
      this.#addresses.set(id, [...(this.#addresses.get(id) ?? []), address].slice(-MAX_ADDRESSES));
    }
  }

  /** Records a peer's authenticated or configured address. */
  foundAt(peerId: string, ip: IpGroups): void {
    if (!this.has(peerId) || ip.address === "") return;
    const others = (this.#addresses.get(peerId) ?? []).filter((known) => known !== ip.address);
    this.#addresses.set(peerId, [...others, ip.address].slice(-MAX_ADDRESSES));
  }

  isOfValidator(ip: IpGroups): boolean {
    for (const id of this.#validators)
      if (this.#addresses.get(id)?.includes(ip.address)) return true;
    return false;
  }

  isExpected(ip: IpGroups): boolean {
    for (const [id, known] of this.#addresses) {
      if (known.includes(ip.address) && this.has(id)) return true;
    }
    return false;
  }
}
