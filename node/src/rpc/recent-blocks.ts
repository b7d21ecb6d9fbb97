// The blocks that RPC calls read last, so that many calls about one block decode it once. A block
// is dropped a few commits after it was decoded, so a node that nobody asks keeps none.

import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";

const MAX_BLOCKS = 4;
/** In the blocks before the two read last. A decoded payment takes over a kilobyte. */
const MAX_OLDER_TXS = 2_000;
const KEPT_COMMITS = 8;

export class RecentBlocks {
  readonly #read: (height: Height) => CertifiedBlock | undefined;
  /** Oldest read first. */
  readonly #kept = new Map<Height, { readonly certified: CertifiedBlock; commitsLeft: number }>();

  constructor(read: (height: Height) => CertifiedBlock | undefined) {
    this.#read = read;
  }

  block(height: Height): CertifiedBlock | undefined {
    const kept = this.#kept.get(height);
    if (kept !== undefined) return kept.certified;
    const certified = this.#read(height);
    if (certified === undefined) return undefined;
    this.#makeSpace();
    this.#kept.set(height, { certified, commitsLeft: KEPT_COMMITS });
    return certified;
  }

  #makeSpace(): void {
    let [blocks, txs] = [0, 0];
    for (const [height, { certified }] of [...this.#kept].toReversed()) {
      if (blocks > 0) txs += certified.block.transactions.length;
      if (++blocks >= MAX_BLOCKS || txs > MAX_OLDER_TXS) this.#kept.delete(height);
    }
  }

  committed(): void {
    for (const [height, kept] of this.#kept)
      if (--kept.commitsLeft === 0) this.#kept.delete(height);
  }
}
