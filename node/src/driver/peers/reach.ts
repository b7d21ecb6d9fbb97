// Who hears whom (docs/adr/0017). In a full mesh every validator hears every other one directly, and this
// module sends nothing. Where a height stands still, it tells the linked validators whom this node does not
// hear, and it remembers what they tell. Forwarding asks it what a peer lacks.
//
// A validator is not heard where it has no link to this node, or where its link is silent: nothing
// has come by it since this was last said of the height, and for SILENT_MS at least.
//
// What peers say here is a claim. A lie costs its teller nothing but more frames: it is sent copies of what
// validators have signed. Bound: one set of at most MAX_VALIDATORS keys for each linked validator.

import { toHex } from "../../codec/hex.ts";
import type { Clock, Peer } from "../../ports.ts";
import type { HashHex, Height, Round } from "../../types/chain.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { allToAllMs } from "./all-to-all.ts";
import type { Outbound } from "./outbound.ts";
import type { PeerBook, PeerState } from "./peer-book.ts";

/** A link that was quiet for less than this is not silent, however short the rounds are. */
const SILENT_MS = 1_000;
/** So many exchanges of all with all may pass before a link is silent, or before no further link is expected. */
const QUIET_EXCHANGES = 4;
const FORWARDERS = 4;
const ROUNDS_TO_DOUBLE = 4;
const NOBODY: ReadonlySet<HashHex> = new Set();

export interface ReachParts {
  readonly clock: Clock;
  readonly chain: ChainState;
  readonly peers: PeerBook;
  readonly outbound: Pick<Outbound, "to" | "toValidators">;
}

export class Reach {
  readonly #parts: ReachParts;
  /** By peer: when the last frame came, monotonic. */
  readonly #heardAtMs = new Map<string, number>();
  /** By peer: the public keys that it says it does not hear. Only sets that are not empty. */
  readonly #missing = new Map<string, ReadonlySet<HashHex>>();
  /** Peers whose links are silent. */
  readonly #silent = new Set<string>();
  /** The height that stands still, how often that was said of it, and when last. */
  #height: Height = 0;
  #stops = 0;
  #stoppedAtMs = 0;
  /** The keys that were told last, joined; empty: none. */
  #told = "";
  #toldAtMs = 0;
  /** The most links to validators that this process has had, and since when. */
  #most = { links: 0, sinceMs: -Infinity };

  constructor(parts: ReachParts) {
    this.#parts = parts;
  }

  /** A link stands: what was told to the others is told to it, too. */
  connected(peer: Peer): void {
    this.heard(peer.id);
    const links = this.#parts.peers.validators().length;
    if (links > this.#most.links) this.#most = { links, sinceMs: this.#parts.clock.monotonicMs() };
    if (this.#told === "") return;
    this.#parts.outbound.to(peer.id, { type: "reach", missing: this.#unheard() });
  }

  /**
   * Whether this node is still making its first links. Forwarding would only take the time that the handshakes
   * need. A link that breaks and comes back does not count again.
   */
  get isLinking(): boolean {
    const { clock, chain } = this.#parts;
    const { links, sinceMs } = this.#most;
    return links < chain.validators.length - 1 && clock.monotonicMs() - sinceMs < this.#quietMs();
  }

  disconnected(peerId: string): void {
    this.#heardAtMs.delete(peerId);
    this.#missing.delete(peerId);
    this.#silent.delete(peerId);
  }

  /** A frame came by this link. */
  heard(peerId: string): void {
    this.#heardAtMs.set(peerId, this.#parts.clock.monotonicMs());
    this.#silent.delete(peerId);
  }

  /** The height in progress stands still: whom this node does not hear is told. */
  stoodStill(): void {
    if (this.isLinking) return;
    const { clock, chain } = this.#parts;
    const height = chain.head.height + 1;
    const nowMs = clock.monotonicMs();
    this.#stops = height === this.#height ? this.#stops + 1 : 1;
    this.#height = height;
    if (this.#stops > 1) this.#findSilent(nowMs);
    this.#stoppedAtMs = nowMs;
    this.#tell(this.#unheard());
  }

  /** From time to time: a change of what was told is told. */
  check(): void {
    const sinceMs = this.#parts.clock.monotonicMs() - this.#toldAtMs;
    if (this.#told === "" || sinceMs < allToAllMs(this.#parts.chain.validators)) return;
    const unheard = this.#unheard();
    if (keyOf(unheard) !== this.#told) this.#tell(unheard);
  }

  /** A validator says whom it does not hear; true where it names somebody new. */
  claimed(peer: Peer, missing: readonly Uint8Array[]): boolean {
    if (this.#parts.peers.get(peer.id)?.validatorIndex === undefined) return false;
    const before = this.#missing.get(peer.id) ?? NOBODY;
    const now = new Set(missing.map((key) => toHex(key)));
    if (now.size === 0) this.#missing.delete(peer.id);
    else this.#missing.set(peer.id, now);
    return [...now].some((key) => !before.has(key));
  }

  /** Whether any linked validator lacks anything: false in a full mesh, whatever the rest of this class says. */
  get isPartial(): boolean {
    return this.#missing.size > 0 || this.#silent.size > 0;
  }

  /** Whether the peer hears this node and is heard by it, as far as is known: so it can answer a question. */
  isMutual(peerId: string): boolean {
    const { chain } = this.#parts;
    const own = chain.selfIndex === undefined ? undefined : chain.validators[chain.selfIndex];
    const isDeaf =
      own !== undefined && this.#missing.get(peerId)?.has(toHex(own.publicKey)) === true;
    return !isDeaf && !this.#silent.has(peerId);
  }

  /** Whether the peer does not hear the validator with this public key, as far as this node knows. */
  lacks({ peer, validatorIndex }: PeerState, publicKey: HashHex): boolean {
    if (validatorIndex === undefined) return false;
    return this.#hearsNobody(peer.id) || this.#missing.get(peer.id)?.has(publicKey) === true;
  }

  /** The public keys that the peer does not hear; "all" where it may hear nobody. */
  lackedBy({ peer }: PeerState): ReadonlySet<HashHex> | "all" {
    return this.#hearsNobody(peer.id) ? "all" : (this.#missing.get(peer.id) ?? NOBODY);
  }

  /**
   * Validators share the work of forwarding to a peer that hears many of them: about FORWARDERS do it at first,
   * and more as rounds fail. Whose turn it is moves on with each height and each standstill.
   * Example: of 40 neighbours each tenth forwards in round 0, each fifth in round 4, and all from round 10 on.
   */
  servedIn(round: Round): readonly PeerState[] {
    const { chain, peers } = this.#parts;
    const turn = (chain.selfIndex ?? 0) + chain.head.height + this.#stops;
    const forwarders = FORWARDERS * 2 ** (round / ROUNDS_TO_DOUBLE);
    const heardHere = this.#heard();
    return peers.validators().filter(({ peer, validatorIndex = 0 }) => {
      const heardThere = chain.validators.length - 1 - (this.#missing.get(peer.id)?.size ?? 0);
      const stride = Math.floor(Math.min(heardHere, heardThere) / forwarders);
      return stride <= 1 || (turn + validatorIndex) % stride === 0;
    });
  }

  /** How many validators this node hears directly. */
  #heard(): number {
    return this.#parts.peers.validators().length - this.#silent.size;
  }

  /** A silent peer may hear without being heard: while the height stands still, it is taken to hear nobody. */
  #hearsNobody(peerId: string): boolean {
    const isStill = this.#height === this.#parts.chain.head.height + 1 && this.#stops > 1;
    return isStill && this.#silent.has(peerId);
  }

  #quietMs(): number {
    return QUIET_EXCHANGES * allToAllMs(this.#parts.chain.validators);
  }

  #findSilent(nowMs: number): void {
    const silentMs = Math.max(SILENT_MS, this.#quietMs());
    for (const { peer } of this.#parts.peers.validators()) {
      const heardAtMs = this.#heardAtMs.get(peer.id) ?? nowMs;
      const isSilent = heardAtMs < this.#stoppedAtMs && nowMs - heardAtMs >= silentMs;
      if (isSilent) this.#silent.add(peer.id);
    }
  }

  /** Public keys of the validators that this node does not hear directly, in the order of the set. */
  #unheard(): readonly Uint8Array[] {
    const { chain, peers } = this.#parts;
    const heard = new Set<number | undefined>([chain.selfIndex]);
    for (const { peer, validatorIndex } of peers.validators()) {
      if (!this.#silent.has(peer.id)) heard.add(validatorIndex);
    }
    const unheard = chain.validators.filter((_, index) => !heard.has(index));
    return unheard.map(({ publicKey }) => publicKey);
  }

  #tell(missing: readonly Uint8Array[]): void {
    const key = keyOf(missing);
    if (key === "" && this.#told === "") return;
    this.#told = key;
    this.#toldAtMs = this.#parts.clock.monotonicMs();
    this.#parts.outbound.toValidators({ type: "reach", missing });
  }
}

const keyOf = (keys: readonly Uint8Array[]): string => keys.map((key) => toHex(key)).join();
