// Catch-up as the driver sees it: when to look for blocks, and the way of a synced block into the core.
// A synced block is verified in full (its commit certificate against the set of its height, its own
// rules by the ledger) before the core sees it; the core alone decides.

import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import type { Height } from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import { type DecidedBlock, refuseCommit } from "../chain/block-run.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { CoreLoop } from "../core/core-loop.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";
import type { SignHold } from "../safety/sign-hold.ts";
import type { BlockSync } from "./block-sync.ts";

/** Blocks of one write, and transactions at which no further block is taken along. */
const MAX_RUN_BLOCKS = 64;
const MAX_RUN_TXS = 500;

export interface CatchUpOptions {
  readonly chain: ChainState;
  readonly hold: SignHold;
  readonly peers: PeerBook;
  readonly sync: BlockSync;
  readonly loop: Pick<CoreLoop, "feed">;
  readonly forks: Pick<ForkWatch, "past">;
  readonly penalize: Penalize;
  /** Does not return: the node stops. */
  readonly onDivergence: (found: Divergence) => never;
}

export class CatchUp {
  readonly #options: CatchUpOptions;
  /** The height up to which blocks came by catch-up and are decided. */
  #deliveredHeight: Height = 0;

  constructor(options: CatchUpOptions) {
    this.#options = options;
  }

  /** Whether the block of `height` came by catch-up. */
  brought(height: Height): boolean {
    return this.#deliveredHeight === height;
  }

  needBlock(height: Height): void {
    this.#options.sync.needBlock(height);
    this.advance();
  }

  /** Asks peers for what is missing, if anything is. */
  advance(): void {
    const { chain, hold, sync } = this.#options;
    // A block that was handed over is on its way to the disk: it need not come again.
    const headHeight = Math.max(chain.head.height, this.#deliveredHeight);
    if (headHeight >= hold.stopHeight) return;
    sync.advance({
      headHeight,
      votes: chain.selfIndex !== undefined && hold.maySign(headHeight + 1),
    });
  }

  /** Hands the block of the height in progress to the core, if it is here and stands. */
  deliver(): void {
    const { chain, hold, sync, peers, forks, loop, penalize } = this.#options;
    const height = chain.head.height + 1;
    // It is on its way to the disk, or is not to be taken.
    if (this.#deliveredHeight >= height || height > hold.stopHeight) return;
    const waiting = sync.take(height);
    if (waiting === undefined) return;
    const { block } = waiting.certified;
    const sender = peers.get(waiting.peerId)?.peer;
    // Its parent may be another block than ours, and certified: then it is not the sender who is wrong.
    if (sender !== undefined && block.lastCommit !== undefined)
      forks.past(sender, block.lastCommit);
    const blockHash = blockHashOf(block.header);
    const unproved = refuseCommit(waiting.certified, chain.verifyContext);
    const refusal = unproved ?? chain.judge(block, toHex(blockHash));
    if (refusal === undefined) {
      this.#deliveredHeight = height;
      loop.feed({ type: "certifiedBlock", certified: waiting.certified, blockHash });
      return;
    }
    // It is what its certificate commits, on the parent that is the head here: the sender is not to blame.
    if (unproved === undefined && chain.isWholeSuccessor(block))
      this.#options.onDivergence({
        certified: waiting.certified,
        reason: refusal,
        validators: chain.validators,
      });
    sync.failed(waiting.peerId);
    if (sender !== undefined) penalize(sender, violation(`synced block ${height}: ${refusal}`));
  }

  /**
   * The decided block, and where catch-up brought it, the certified blocks after it that are here: they go
   * into one write. What does not follow stays where it is: deliver() will say what is wrong with it.
   */
  withFollowers(first: DecidedBlock): readonly DecidedBlock[] {
    const { chain, hold, sync } = this.#options;
    let { height } = first.certified.block.header;
    let txs = first.applied.txids.length;
    if (!this.brought(height)) return [first];
    const run = chain.runFrom(first);
    while (run.blocks.length < MAX_RUN_BLOCKS && txs < MAX_RUN_TXS && height < hold.stopHeight) {
      const next = sync.waitingAt(height + 1);
      if (next === undefined || run.add(next) !== undefined) break;
      txs += next.block.transactions.length;
      height++;
    }
    this.#deliveredHeight = height;
    sync.reached(height);
    return run.blocks;
  }
}
