// The blocks that RPC calls read last, so that many calls about one block decode it once. A block
// is dropped a few commits after it was decoded, so a node that nobody asks keeps none. While a client
// follows the chain, each new block is kept from its commit on, with the ids that consensus has computed.

import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";

const MAX_BLOCKS = 4;
/** In the blocks before the two read last. A decoded payment takes over a kilobyte. */
const MAX_OLDER_TXS = 2_000;
const KEPT_COMMITS = 8;
/** A client follows the chain if it has read one of this many blocks before the new one. */
const FOLLOWED_BLOCKS = 2;

export class RecentBlocks {
  readonly #read: (height: Height) => CertifiedBlock | undefined;
  /** Oldest read first. */
  readonly #kept = new Map<Height, { readonly certified: CertifiedBlock; commitsLeft: number }>();
  #highestRead = Number.NEGATIVE_INFINITY;

  constructor(read: (height: Height) => CertifiedBlock | undefined) {
    this.#read = read;
  }

  block(height: Height): CertifiedBlock | undefined {
    const certified = this.#kept.get(height)?.certified ?? this.#read(height);
    if (certified === undefined) return undefined;
    this.#highestRead = Math.max(this.#highestRead, height);
    this.#keep(height, certified);
    return certified;
  }

  #keep(height: Height, certified: CertifiedBlock): void {
    if (this.#kept.has(height)) return;
    this.#makeSpace();
    this.#kept.set(height, { certified, commitsLeft: KEPT_COMMITS });
  }

  #makeSpace(): void {
    let [blocks, txs] = [0, 0];
    for (const [height, { certified }] of [...this.#kept].toReversed()) {
      if (blocks > 0) txs += certified.block.transactions.length;
      if (++blocks >= MAX_BLOCKS || txs > MAX_OLDER_TXS) this.#kept.delete(height);
    }
  }

  committed(newHeight: Height, certified: CertifiedBlock): void {
    for (const [height, kept] of this.#kept)
      if (--kept.commitsLeft === 0) this.#kept.delete(height);
    if (newHeight - this.#highestRead <= FOLLOWED_BLOCKS) this.#keep(newHeight, certified);
  }
}
