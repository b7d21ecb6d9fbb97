// Fetches blocks that the disk has lost from peers (docs/design/storage.md#damage). It scans the blocks that were
// stored at startup once, a slice per tick, so that damage is found before anybody requests them. Lost blocks are
// fetched highest first, because the block above names the hash and carries the certificate. So no validator set is
// needed, which the state may have forgotten. A block that no peer has holds up only the lost blocks directly below it.
// Nothing that consensus needs is read or written here.
//
// Bounds: one request and one write at a time; SLICE_BLOCKS or SLICE_TXS per tick.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { blockHashOf, storedBlockOf } from "@timecoin/protocol/crypto/ids";
import { weightOf } from "@timecoin/protocol/ledger/block-weight";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { StoredBlock } from "@timecoin/protocol/types/ledger";
import type { Clock, Log, Metrics, Store } from "../../ports.ts";
import { refuseCommit } from "../chain/block-run.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { bodyMatchesHeader } from "../chain/verify-message.ts";
import type { BlockRequest, BlockRequester } from "../peers/block-requester.ts";
import type { PeerBook } from "../peers/peer-book.ts";

const SLICE_BLOCKS = 32;
const SLICE_TXS = 256;
/** The walk pauses at this many lost blocks: the store remembers only a bounded number. */
const MAX_WALKED_HOLES = 1_000;
/** It doubles with each response that is late, so that a large block can cross a slow link. */
const RESPONSE_MS = 10_000;
const MAX_RESPONSE_MS = 80_000;
/** The pause after every peer has failed. */
const PAUSE_MS = 10_000;

/** A write has ended: goes on with `next`, or ends the process if the disk failed. */
export type Written = (error: Error | undefined, next: () => void) => void;

export interface BlockRepairOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly chain: ChainState;
  readonly store: Pick<Store, "base" | "block" | "holes" | "audit" | "restore">;
  readonly peers: PeerBook;
  readonly requester: BlockRequester;
  readonly written: Written;
  /** Links to further nodes, which are asked after the pause. */
  readonly search: () => void;
}

export class BlockRepair {
  readonly #options: BlockRepairOptions;
  /** The next height of the walk; 0: it has ended. */
  #walkAt: Height;

  #writing = false;
  /** Peers that did not have the block that is wanted. */
  readonly #asked = new Set<string>();
  #askedFor: Height = 0;
  /** Lost blocks that no peer had since the last pause. */
  readonly #unavailable = new Set<Height>();
  #responseMs = RESPONSE_MS;
  #pausedUntilMs = 0;

  /** Whether the loss has been logged. */
  #logged = false;

  constructor(options: BlockRepairOptions) {
    this.#options = options;
    this.#walkAt = options.chain.head.height;
  }

  /** On each tick. */
  check(): void {
    const { requester, metrics, store } = this.#options;
    for (const { peerId } of requester.expire("repair")) {
      this.#responseMs = Math.min(MAX_RESPONSE_MS, 2 * this.#responseMs);
      this.failed(peerId);
    }
    if (this.#walkAt > 0 && store.holes().size < MAX_WALKED_HOLES && !this.#writing) this.#walk();
    metrics.gauge("store_lost_blocks", store.holes().size);
    this.#report();
    this.#ask();
  }

  onBlocks({ peerId, fromHeight: height }: BlockRequest, blocks: readonly CertifiedBlock[]): void {
    const proven = blocks[0] === undefined ? "not here" : this.#prove(height, blocks[0]);
    if (typeof proven === "string") {
      this.#options.log.debug({ peer: peerId, height, refusal: proven }, "no lost block");
      this.failed(peerId);
      this.#ask();
    } else this.#write(storedBlockOf(proven));
  }

  /** The peer did not deliver the requested block, so the next peer is asked. */
  failed(peerId: string): void {
    this.#asked.add(peerId);
  }

  /** Audits the next slice of blocks, going down. */
  #walk(): void {
    const { log, store } = this.#options;
    let txs = 0;
    if (this.#walkAt < store.base()) this.#walkAt = 0;
    for (let blocks = 0; blocks < SLICE_BLOCKS && txs < SLICE_TXS && this.#walkAt > 0; blocks++) {
      const unindexed = store.audit(this.#walkAt);
      if (unindexed !== undefined) {
        log.warn(
          { height: this.#walkAt },
          "a block's index is damaged: rebuilding it. Check the disk",
        );
        this.#write(unindexed);
        return;
      }
      txs += weightOf(store.block(this.#walkAt)?.block ?? { transactions: [] });
      this.#walkAt--;
    }
  }

  #report(): void {
    const { log, store } = this.#options;
    const { size } = store.holes();
    const isNew = size > 0 !== this.#logged;
    if (!isNew) return;
    this.#logged = size > 0;
    if (size === 0) log.info({}, "all lost blocks are here again");
    else
      log.error({ code: "STORE_CORRUPT", blocks: size }, "blocks are lost: asking peers for them");
  }

  /** Asks the next peer for the highest lost block that can be proven and that some peer may have. */
  #ask(): void {
    const { clock, store, requester } = this.#options;
    const nowMs = clock.monotonicMs();
    if (requester.open("repair").length > 0 || this.#writing || nowMs < this.#pausedUntilMs) return;
    if (store.holes().size === 0) return;
    const next = this.#nextRequest();
    if (next === undefined) {
      this.#asked.clear();
      this.#unavailable.clear();
      this.#pausedUntilMs = nowMs + PAUSE_MS;
      this.#options.search();
      return;
    }
    const { height, peerId } = next;
    const request = { peerId, fromHeight: height, count: 1, timeoutMs: this.#responseMs };
    if (!requester.send({ ...request, purpose: "repair" })) this.failed(peerId);
  }

  #nextRequest(): { readonly height: Height; readonly peerId: string } | undefined {
    const { store, peers } = this.#options;
    const holes = store.holes();
    const wanted = [...holes].filter(
      (height) => !holes.has(height + 1) && !this.#unavailable.has(height),
    );
    for (const height of wanted.sort((a, b) => b - a)) {
      if (height !== this.#askedFor) this.#asked.clear();
      this.#askedFor = height;
      const state = peers.having(height).find(({ peer }) => !this.#asked.has(peer.id));
      if (state !== undefined) return { height, peerId: state.peer.id };
      this.#unavailable.add(height);
    }
    return undefined;
  }

  #write(block: StoredBlock): void {
    const { store, written, metrics } = this.#options;
    this.#writing = true;
    store.restore(block, (error) =>
      written(error, () => {
        this.#writing = false;
        metrics.count("store_restored_blocks_total");
        this.#ask();
      }),
    );
  }

  /** The lost block with a certificate that can be trusted, or why the peer's block is not the lost one. */
  #prove(height: Height, certified: CertifiedBlock): CertifiedBlock | string {
    const { chain, store } = this.#options;
    const { block } = certified;
    const isHead = height === chain.head.height;
    const above = isHead ? undefined : store.block(height + 1)?.block;
    const wanted = isHead ? chain.head.blockHash : above?.header.parentHash;
    if (wanted === undefined || !equalBytes(blockHashOf(block.header), wanted))
      return "another block than the lost one";
    if (!bodyMatchesHeader(block)) return "its body is not its header's";
    if (above?.lastCommit !== undefined) return { block, certificate: above.lastCommit };
    return refuseCommit(certified, chain.contextAt(height)) ?? certified;
  }
}
