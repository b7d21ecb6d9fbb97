// Tracks which validators sign, from which /safe-to-stop and the operator count the members that may stop
// (docs/design/rollouts.md#who-counts-as-signing). Filled from the store at startup, then block by block.
// - A validator signs if it is in a certificate of the last RECENT heights.
// - A validator whose signatures come late, or with gaps, also counts for a short time after each of them.
// - A validator whose link has closed may have stopped, so only its later signatures count.
//
// Bound: one record for each current validator.

import { toHex } from "@timecoin/protocol/codec/hex";
import type {
  BlockHeader,
  Certificate,
  CertifiedBlock,
  Height,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import type { ChainState } from "../../driver/chain/chain-state.ts";
import type { PeerBook, PeerState } from "../../driver/peers/peer-book.ts";
import type { Clock, Store } from "../../ports.ts";
import { LateSigners } from "./late-signers.ts";

const RECENT = 3;
/** The time that RECENT heights span on an idle chain with the default block interval. */
const MAX_WINDOW_MS = 2_000;

export interface RecentSignersOptions {
  /** A certificate's bits index the set of its own height. */
  readonly chain: Pick<ChainState, "validators" | "validatorsAt" | "selfIndexAt">;
  readonly store: Pick<Store, "head" | "block">;
  readonly peers: Pick<PeerBook, "validators" | "get">;
  readonly clock: Pick<Clock, "nowMs">;
  readonly emptyBlockIntervalMs: number;
}

type Position = Pick<BlockHeader, "height" | "timestampMs">;

interface Signatures {
  signedHeight: Height;
  /** The last block that brought a signature late, or after a gap. */
  late: Position | undefined;
  /** It may have signed up to this height before its link closed. */
  unlinkedHeight: Height;
  unlinkedAtMs: number;
}

interface Recent {
  readonly publicKeys: string[];
  readonly power: number;
}

export class RecentSigners {
  readonly #options: RecentSignersOptions;
  readonly #windowMs: number;
  readonly #lateSigners = new LateSigners();
  /** By validator key. */
  readonly #signatures = new Map<string, Signatures>();
  /** The sets of all heights mostly share their arrays, so each key is converted once. */
  readonly #hexes = new WeakMap<Uint8Array, string>();
  #head: Position = { height: 0, timestampMs: 0 };
  #links: readonly PeerState[] = [];
  #lastSignedHeight: Height = 0;
  /** Cached until the next block or change of the links, because every probe reads it. */
  #recent: Recent | undefined;

  constructor(options: RecentSignersOptions) {
    this.#options = options;
    const { store, emptyBlockIntervalMs } = options;
    this.#windowMs = Math.min(MAX_WINDOW_MS, (RECENT - 1) * emptyBlockIntervalMs);
    const head = store.head()?.height ?? 0;
    for (let height = Math.max(1, head - RECENT + 1); height <= head; height++) {
      const certified = store.block(height);
      if (certified !== undefined) this.add(certified);
    }
  }

  add({ block, certificate }: CertifiedBlock): void {
    const { chain } = this.#options;
    this.#noteClosedLinks();
    this.#recent = undefined;
    this.#head = { height: certificate.height, timestampMs: block.header.timestampMs };
    // This node may have been several blocks behind when a link closed.
    for (const known of this.#signatures.values())
      if (block.header.timestampMs <= known.unlinkedAtMs)
        known.unlinkedHeight = Math.max(known.unlinkedHeight, certificate.height);
    for (const [height, indices] of this.#lateSigners.add(block))
      this.#note(height, (index) => indices.has(index), true);
    // A block's own certificate is the first quorum seen here. The next block's copy may have more signers.
    if (block.lastCommit !== undefined) this.#noteCertificate(block.lastCommit);
    this.#noteCertificate(certificate);
    if (this.#signatures.size > chain.validators.length) this.#keepOnly(chain.validators);
  }

  /** The last height for which this node's signature has counted; 0 if none is known. */
  get lastSignedHeight(): Height {
    return this.#lastSignedHeight;
  }

  /** Keys and total power of the current validators that sign. */
  recent(): Recent {
    this.#noteClosedLinks();
    this.#recent ??= this.#find();
    return this.#recent;
  }

  #noteCertificate({ height, signers }: Certificate): void {
    this.#note(height, (index) => signers[index] === true, false);
  }

  #note(height: Height, hasSigned: (index: number) => boolean, isLate: boolean): void {
    const { chain } = this.#options;
    for (const [index, { publicKey }] of chain.validatorsAt(height).entries()) {
      if (!hasSigned(index)) continue;
      const known = this.#signaturesOf(publicKey);
      const isAfterGap = known.signedHeight > 0 && height > known.signedHeight + 1;
      if (isLate || isAfterGap) known.late = this.#head;
      known.signedHeight = Math.max(known.signedHeight, height);
    }
    if (height > this.#lastSignedHeight && hasSigned(chain.selfIndexAt(height) ?? -1))
      this.#lastSignedHeight = height;
  }

  #noteClosedLinks(): void {
    const { chain, peers, clock } = this.#options;
    // The book returns the same list until a link changes.
    if (peers.validators() === this.#links) return;
    for (const link of this.#links) {
      if (peers.get(link.peer.id) === link) continue;
      const nodeKey = this.#hexOf(link.peer.nodeKey);
      const validator = chain.validators.find((one) => this.#hexOf(one.nodeKey) === nodeKey);
      if (validator === undefined) continue;
      const known = this.#signaturesOf(validator.publicKey);
      // The peer's height is only its claim.
      const claimed = Math.min(link.height, this.#head.height + RECENT);
      known.unlinkedHeight = Math.max(this.#head.height, claimed) + 1;
      known.unlinkedAtMs = clock.nowMs();
    }
    this.#links = peers.validators();
    this.#recent = undefined;
  }

  #find(): Recent {
    const signed = this.#options.chain.validators.filter(({ publicKey }) =>
      this.#signs(this.#signaturesOf(publicKey)),
    );
    return {
      publicKeys: signed.map(({ publicKey }) => this.#hexOf(publicKey)),
      power: signed.reduce((sum, { power }) => sum + power, 0),
    };
  }

  #signs({ signedHeight, late, unlinkedHeight }: Signatures): boolean {
    const { height, timestampMs } = this.#head;
    if (signedHeight <= unlinkedHeight) return false;
    if (signedHeight > height - RECENT) return true;
    if (late === undefined) return false;
    return late.height > height - RECENT || late.timestampMs > timestampMs - this.#windowMs;
  }

  #signaturesOf(publicKey: Uint8Array): Signatures {
    const key = this.#hexOf(publicKey);
    const known = this.#signatures.get(key) ?? {
      signedHeight: 0,
      late: undefined,
      unlinkedHeight: 0,
      unlinkedAtMs: 0,
    };
    this.#signatures.set(key, known);
    return known;
  }

  #keepOnly(validators: ValidatorSet): void {
    const keys = new Set(validators.map(({ publicKey }) => this.#hexOf(publicKey)));
    for (const key of this.#signatures.keys()) if (!keys.has(key)) this.#signatures.delete(key);
  }

  #hexOf(key: Uint8Array): string {
    const hex = this.#hexes.get(key) ?? toHex(key);
    this.#hexes.set(key, hex);
    return hex;
  }
}
