// Tracks which validators hear each other (docs/design/peers.md#forwarding). In a full mesh it sends nothing. When a
// height stalls, it reports to the connected validators whom this node does not hear, and records their reports for
// forwarding.
//
// A validator is unheard if it has no link to this node, or if its link is silent: no frame has arrived since the
// previous stall of this height, and for at least SILENT_MS. So is a leader that withholds its blocks from this node.
// A validator without its sign state also names itself, to get its own messages back (gossip/own-message-return.ts).
//
// Reports are unverified. A peer that lies only receives more copies of signed messages. Bound: one set of at most
// MAX_VALIDATORS keys per connected validator.

import { toHex } from "@timecoin/protocol/codec/hex";
import { faultyPower, quorumPower } from "@timecoin/protocol/crypto/certificate";
import type { HashHex, Height } from "@timecoin/protocol/types/chain";
import type { Clock, DurableSigner, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { allToAllMs, type CoreSharing, quietMs } from "./all-to-all.ts";
import type { Outbound } from "./outbound.ts";
import type { PeerBook, PeerState } from "./peer-book.ts";

/** A link that was quiet for less than this is not silent, however short the rounds are. */
const SILENT_MS = 1_000;
/** In a new network of more, the first node has its quorum long before the last one. */
const SLOW_START_VALIDATORS = 50;
const FORWARDERS = 4;
/** With this effort everybody forwards, in the largest set, too. */
const MAX_EFFORT = 12;
const NOBODY: ReadonlySet<HashHex> = new Set();

export interface ReachabilityOptions extends CoreSharing {
  readonly clock: Clock;
  readonly chain: ChainState;
  readonly peers: PeerBook;
  readonly signer?: Pick<DurableSigner, "isLost"> | undefined;
  readonly outbound: Pick<Outbound, "to" | "toValidators">;
}

export class Reachability {
  readonly #options: ReachabilityOptions;
  /** By peer: when the last frame came, monotonic. */
  readonly #heardAtMs = new Map<string, number>();
  /** By peer: the public keys that it says it does not hear. Only sets that are not empty. */
  readonly #missing = new Map<string, ReadonlySet<HashHex>>();
  /** Peers whose links are silent. */
  readonly #silent = new Set<string>();
  /** By public key: up to which height a validator counts as unheard although its link works. At most f. */
  readonly #bypassed = new Map<HashHex, Height>();
  /** The stalled height, how often it has stalled, and when last. */
  #height: Height = 0;
  #stops = 0;
  #stoppedAtMs = 0;
  /** The keys reported last, joined; empty if none. */
  #reported = "";
  #reportedAtMs = 0;
  readonly #linking: Linking;
  /** Rises with each stall and falls with each height. This is its value at #height. */
  #effort = 0;

  constructor(options: ReachabilityOptions) {
    this.#options = options;
    this.#linking = new Linking(options);
  }

  /** Sends a new peer the report that the others already have. */
  connected(peer: Peer): void {
    this.heard(peer.id);
    this.#linking.linked();
    if (this.#reported === "") return;
    this.#options.outbound.to(peer.id, { type: "reach", missing: this.#unheard() });
  }

  /** Whether this node is still making its first links. */
  get isLinking(): boolean {
    return this.#linking.isOn;
  }

  disconnected(peerId: string): void {
    this.#heardAtMs.delete(peerId);
    this.#missing.delete(peerId);
    this.#silent.delete(peerId);
  }

  /** A frame came by this link. */
  heard(peerId: string): void {
    this.#heardAtMs.set(peerId, this.#options.clock.monotonicMs());
    this.#silent.delete(peerId);
  }

  /** Whether no frame has come by this link since this monotonic time. */
  isQuietSince(peerId: string, atMs: number): boolean {
    return (this.#heardAtMs.get(peerId) ?? -Infinity) < atMs;
  }

  /** The current height is stalled, so this node reports which validators it does not hear. */
  onStall(): void {
    if (this.isLinking) return;
    const { clock, chain } = this.#options;
    const height = chain.head.height + 1;
    const nowMs = clock.monotonicMs();
    this.#effort = Math.min(MAX_EFFORT, this.#effortNow() + 1);
    this.#stops = height === this.#height ? this.#stops + 1 : 1;
    this.#height = height;
    if (this.#stops > 1) this.#findSilent(nowMs);
    this.#stoppedAtMs = nowMs;
    this.reportUnheard();
  }

  /** Reports to the connected validators which validators this node does not hear. */
  reportUnheard(): void {
    this.#report(this.#unheard());
  }

  /** Reports these validators as unheard up to a height. True if one of them was not so far. */
  bypass(publicKeys: readonly HashHex[], untilHeight: Height): boolean {
    const isNew = publicKeys.some((key) => !this.#isBypassed(key));
    for (const key of publicKeys) {
      this.#bypassed.delete(key);
      this.#bypassed.set(key, untilHeight);
    }
    const most = faultyPower(this.#options.chain.validators.length);
    for (const key of this.#bypassed.keys())
      if (this.#bypassed.size > most) this.#bypassed.delete(key);
    if (isNew) this.reportUnheard();
    return isNew;
  }

  #isBypassed(publicKey: HashHex): boolean {
    return (this.#bypassed.get(publicKey) ?? 0) > this.#options.chain.head.height;
  }

  /** Sends a new report if the last one is out of date. */
  check(): void {
    const sinceMs = this.#options.clock.monotonicMs() - this.#reportedAtMs;
    const { validators } = this.#options.chain;
    if (this.#reported === "" || sinceMs < allToAllMs(validators, this.#options)) return;
    const unheard = this.#unheard();
    if (keyOf(unheard) !== this.#reported) this.#report(unheard);
  }

  /** Records whom a validator does not hear. True if it names somebody new. */
  claimed(peer: Peer, missing: readonly Uint8Array[]): boolean {
    if (this.#options.peers.get(peer.id)?.validatorIndex === undefined) return false;
    const before = this.#missing.get(peer.id) ?? NOBODY;
    const now = new Set(missing.map((key) => toHex(key)));
    if (now.size === 0) this.#missing.delete(peer.id);
    else this.#missing.set(peer.id, now);
    return [...now].some((key) => !before.has(key));
  }

  /** Whether any connected validator may lack messages. False in a full mesh. */
  get isPartial(): boolean {
    return this.#missing.size > 0 || this.#silent.size > 0;
  }

  /** Whether the peer hears this node and is heard by it, as far as is known: so it can respond to a request. */
  isMutual(peerId: string): boolean {
    const { chain } = this.#options;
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

  /** The public keys that the peer does not hear; "all" if it may hear nobody. */
  lackedBy({ peer }: PeerState): ReadonlySet<HashHex> | "all" {
    return this.#hearsNobody(peer.id) ? "all" : (this.#missing.get(peer.id) ?? NOBODY);
  }

  /**
   * Validators share the work of forwarding to a peer that hears many of them: about FORWARDERS do it at first,
   * and twice as many after every two standstills. Each height takes one standstill back. Whose turn it is moves
   * on with both. Example: of 40 neighbours each tenth forwards at first, and all after six standstills. So
   * faulty validators that are linked and forward nothing cost a few standstills, and then one for each height.
   */
  served(): readonly PeerState[] {
    const { chain, peers } = this.#options;
    const turn = (chain.selfIndex ?? 0) + chain.head.height + this.#stops;
    const forwarders = FORWARDERS * 2 ** (Math.max(0, this.#effortNow() - 1) / 2);
    const heardHere = this.#heard();
    return peers.validators().filter(({ peer, validatorIndex = 0 }) => {
      const heardThere = chain.validators.length - 1 - (this.#missing.get(peer.id)?.size ?? 0);
      const stride = Math.floor(Math.min(heardHere, heardThere) / forwarders);
      return stride <= 1 || (turn + validatorIndex) % stride === 0;
    });
  }

  #effortNow(): number {
    return Math.max(0, this.#effort - (this.#options.chain.head.height + 1 - this.#height));
  }

  /** How many validators this node hears directly. */
  #heard(): number {
    return this.#options.peers.validators().length - this.#silent.size;
  }

  /** A silent peer may hear without being heard: while the height is stalled, it is taken to hear nobody. */
  #hearsNobody(peerId: string): boolean {
    const isStill = this.#height === this.#options.chain.head.height + 1 && this.#stops > 1;
    return isStill && this.#silent.has(peerId);
  }

  #findSilent(nowMs: number): void {
    const silentMs = Math.max(SILENT_MS, quietMs(this.#options.chain.validators, this.#options));
    for (const { peer } of this.#options.peers.validators()) {
      const heardAtMs = this.#heardAtMs.get(peer.id) ?? nowMs;
      const isSilent = heardAtMs < this.#stoppedAtMs && nowMs - heardAtMs >= silentMs;
      if (isSilent) this.#silent.add(peer.id);
    }
  }

  /** Public keys of the validators that this node does not hear directly, in the order of the set. */
  #unheard(): readonly Uint8Array[] {
    const { chain, peers, signer } = this.#options;
    // Before the first block, a missing sign state only means that the validator is not initialized yet.
    const lacksOwn = signer?.isLost === true && chain.head.height > 0;
    const heard = new Set<number | undefined>(lacksOwn ? [] : [chain.selfIndex]);
    for (const { peer, validatorIndex } of peers.validators()) {
      if (!this.#silent.has(peer.id)) heard.add(validatorIndex);
    }
    const unheard = chain.validators.filter(
      ({ publicKey }, index) => !heard.has(index) || this.#isBypassed(toHex(publicKey)),
    );
    return unheard.map(({ publicKey }) => publicKey);
  }

  #report(missing: readonly Uint8Array[]): void {
    const key = keyOf(missing);
    if (key === "" && this.#reported === "") return;
    this.#reported = key;
    this.#reportedAtMs = this.#options.clock.monotonicMs();
    this.#options.outbound.toValidators({ type: "reach", missing });
  }
}

const keyOf = (keys: readonly Uint8Array[]): string => keys.map((key) => toHex(key)).join();

/**
 * Whether this node is still making its first links (docs/design/consensus.md#large-sets). Rebroadcasts and forwarding
 * would only take the time that the handshakes need. Linking ends when all validators are connected, or when no further
 * one has come for quietMs. Validators that come late on purpose cannot prolong it:
 * - a link that breaks and comes back does not count again;
 * - it ends at most a fixed time after a quorum was connected;
 * - on a chain with blocks it never begins again.
 */
class Linking {
  readonly #options: ReachabilityOptions;
  #mostLinks = 0;
  #untilMs = -Infinity;
  #deadlineMs = Infinity;

  constructor(options: ReachabilityOptions) {
    this.#options = options;
  }

  get isOn(): boolean {
    return this.#options.clock.monotonicMs() < Math.min(this.#untilMs, this.#deadlineMs);
  }

  /** A peer has connected. */
  linked(): void {
    const { clock, chain, peers } = this.#options;
    const { validators, head } = chain;
    const links = peers.validators().length;
    const isOver = this.#mostLinks > 0 && head.height > 0 && !this.isOn;
    if (isOver || links <= this.#mostLinks) return;
    this.#mostLinks = links;
    const nowMs = clock.monotonicMs();
    this.#untilMs =
      links + 1 >= validators.length ? nowMs : nowMs + quietMs(validators, this.#options);
    const periods = head.height === 0 && validators.length > SLOW_START_VALIDATORS ? 6 : 2;
    if (links + 1 >= quorumPower(validators.length))
      this.#deadlineMs = Math.min(
        this.#deadlineMs,
        nowMs + periods * quietMs(validators, this.#options),
      );
  }
}
