// Decides when to fetch blocks, and feeds fetched blocks to the core. Each is fully verified first: its commit
// certificate against the set of its height, and its contents by the ledger. Only the core decides.

import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { weightOf } from "@timecoin/protocol/ledger/block-weight";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import type { Clock } from "../../ports.ts";
import { type DecidedBlock, refuseCommit } from "../chain/block-run.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { CoreLoop } from "../core/core-loop.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";
import type { SignHold } from "../safety/sign-hold.ts";
import type { BlockSync } from "./block-sync.ts";
import { LookAhead } from "./look-ahead.ts";

/** A write ends at this many blocks, or once it has the weight of this many transactions. */
const MAX_RUN_BLOCKS = 64;
const MAX_RUN_TXS = 500;
/** A write also ends after this time. A node with little CPU time would otherwise let its handshakes expire. */
const MAX_RUN_MS = 250;

export interface CatchUpOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly chain: ChainState;
  readonly hold: SignHold;
  readonly peers: PeerBook;
  readonly sync: BlockSync;
  readonly loop: Pick<CoreLoop, "feed">;
  readonly forks: Pick<ForkWatch, "questionsParent">;
  readonly penalize: Penalize;
  /** Does not return: the node stops. */
  readonly onDivergence: (found: Divergence) => never;
}

export class CatchUp {
  readonly #options: CatchUpOptions;
  readonly #lookAhead: LookAhead;
  /** The height up to which blocks came by catch-up and are decided. */
  #deliveredHeight: Height = 0;

  constructor(options: CatchUpOptions) {
    this.#options = options;
    this.#lookAhead = new LookAhead(options);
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
    // A delivered block is being written, so it need not be fetched again.
    const headHeight = Math.max(chain.head.height, this.#deliveredHeight);
    if (headHeight >= hold.stopHeight) return;
    sync.advance({
      headHeight,
      votes: chain.selfIndex !== undefined && hold.maySign(headHeight + 1),
    });
  }

  /** Feeds the block of the current height to the core, if it has arrived and is valid. */
  deliver(): void {
    const { chain, hold, sync, peers, forks, loop, penalize } = this.#options;
    const height = chain.head.height + 1;
    // Already being written, or above the stop height.
    if (this.#deliveredHeight >= height || height > hold.stopHeight) return;
    const waiting = sync.take(height);
    if (waiting === undefined) return;
    const { block } = waiting.certified;
    const sender = peers.get(waiting.peerId)?.peer;
    // Its parent may be a certified block other than ours. That is a fork, not the sender's fault.
    if (sender && block.lastCommit && forks.questionsParent(sender, block.lastCommit)) {
      sync.failed(waiting.peerId);
      return;
    }
    const blockHash = blockHashOf(block.header);
    const unproved = refuseCommit(waiting.certified, chain.verifyContext);
    const refusal = unproved ?? chain.judge(block, toHex(blockHash));
    if (refusal === undefined) {
      this.#deliveredHeight = height;
      loop.feed({ type: "certifiedBlock", certified: waiting.certified, blockHash });
      return;
    }
    // The block is certified and builds on our head, so our state is wrong and the sender is not to blame.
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
   * The blocks for one write: the decided one and, if it was fetched, the fetched blocks that follow it. An invalid
   * one stays queued, and deliver() reports it later.
   */
  withFollowers(first: DecidedBlock): readonly DecidedBlock[] {
    const { clock, chain, sync } = this.#options;
    let { height } = first.certified.block.header;
    if (!this.brought(height)) return [first];
    const run = chain.runFrom(first);
    const endMs = clock.monotonicMs() + MAX_RUN_MS;
    this.#lookAhead.executed(height);
    run.add(this.#waitingAfter(first.certified), (executed) => {
      height = executed;
      this.#lookAhead.executed(height);
      return clock.monotonicMs() <= endMs;
    });
    this.#deliveredHeight = height;
    sync.reached(height);
    return run.blocks;
  }

  /** As many as fit into one write with `first`. */
  #waitingAfter(first: CertifiedBlock): readonly CertifiedBlock[] {
    const { hold, sync } = this.#options;
    const { height } = first.block.header;
    const lastHeight = Math.min(height + MAX_RUN_BLOCKS - 1, hold.stopHeight);
    const blocks: CertifiedBlock[] = [];
    let txs = weightOf(first.block);
    while (txs < MAX_RUN_TXS && height + blocks.length < lastHeight) {
      const next = sync.waitingAt(height + blocks.length + 1);
      if (next === undefined) break;
      blocks.push(next);
      txs += weightOf(next.block);
    }
    return blocks;
  }
}
