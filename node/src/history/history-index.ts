// Keeps the history in step with the chain. One loop does all writing: it indexes the blocks that were just committed,
// executes older ones again if it is behind, and deletes what the chain has pruned.
// - A commit only joins a bounded queue. A block that falls out of it is executed again later.
// - The range never has a gap. If one cannot be filled, the history begins again: at the genesis if the chain has all
//   blocks, otherwise after the head.
// - If the chain has older blocks than the history, a second index is built from the genesis. This one serves until the
//   second has caught up, and is then replaced.
// - No failure of the index stops the node.

import { setImmediate as nextTurn } from "node:timers/promises";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Genesis } from "@timecoin/protocol/genesis";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { weightOf } from "@timecoin/protocol/ledger/block-weight";
import type { CertifiedBlock, Height, OutPoint } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { BlockCommit, ChainHead } from "@timecoin/protocol/types/ledger";
import { oncePer } from "@timecoin/protocol/types/once-per";
import { storeError } from "../adapters/level-store/errors.ts";
import type { Log, Metrics, Store } from "../ports.ts";
import {
  addressName,
  type ChainPosition,
  type HistoryRange,
  type KnownBlock,
  type NamedPaymentAt,
  type Page,
  type PageRequest,
  type PaidAddresses,
  type PaymentHistory,
  requireKept,
  type ScannedPayments,
  type SharedPayment,
} from "./api.ts";
import {
  type BlockPayments,
  blockPayments,
  genesisPayments,
  unspentRewards,
} from "./block-payments.ts";
import {
  HistoryDatabase,
  removeHistory,
  replaceDatabase,
  successorDirectory,
  unusable,
} from "./history-database.ts";
import { readNamed, readPage, readPayment } from "./read-page.ts";
import type { Checkpoint } from "./records.ts";
import { Replay } from "./replay.ts";

export interface HistoryOptions {
  readonly directory: string;
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly store: Pick<Store, "head" | "base" | "block" | "heightOf" | "transaction" | "utxo">;
  readonly log: Log;
  readonly metrics: Pick<Metrics, "count" | "gauge">;
}

const MAX_QUEUED_BLOCKS = 256;
const MAX_QUEUED_TXS = 15_000;
/** A write takes no further block once it has this many transactions. */
const WRITE_TXS = 1_000;
/** Blocks without payments cost no write, except one in this many. */
const CHECKPOINT_BLOCKS = 64;
/** A node that prunes looks for spent payouts once in this many blocks. */
const SWEEP_BLOCKS = 256;
/** Executing old blocks gives way to the rest of the node after this long. */
const SLICE_MS = 5;
/** With it, a node that needs half of its thread for other work gets the longest pause. */
const BUSY_FACTOR = 4;
const MAX_PAUSE_MS = 1_000;
const MAX_RETRY_MS = 300_000;
const SETTLE_MS = 250;
const NOBODY: ReadonlySet<string> = new Set();

interface OpenIndex {
  readonly db: HistoryDatabase;
  /** What reads see. It may be ahead of the stored one by blocks without payments. */
  checkpoint: Checkpoint;
}

/** The payments of consecutive blocks, and the head after them. */
interface Addition {
  readonly blocks: readonly BlockPayments[];
  readonly head: ChainHead;
}

/** Cached, because every commit weighs the whole queue. A block that is alone in it is never weighed. */
const weighed = oncePer((commit: BlockCommit) => ({ txs: weightOf(commit.certified.block) }));
const txsOf = (commit: BlockCommit | undefined): number => (commit ? weighed(commit).txs : 0);

const unavailable = (): CodedError =>
  new CodedError("RPC_BUSY", "the history is being opened, or has failed; see the node's log");

export class HistoryIndex implements PaymentHistory {
  readonly #options: HistoryOptions;
  readonly #listeners = new Set<(paid: PaidAddresses) => void>();
  readonly #running: Promise<void>;
  /** Consecutive blocks, the oldest first. */
  readonly #queue: BlockCommit[] = [];
  #open: OpenIndex | undefined;
  #successor: HistoryIndex | undefined;
  #savedHeight: Height = 0;
  /** From this height on, only these addresses have payments. */
  #recent: { readonly from: Height; readonly names: ReadonlySet<string> } | undefined;
  /** The end of the last write that had payments. */
  #paidHeight: Height = 0;
  #readFailure: unknown;
  #hasFailed = false;
  #sliceStartMs = 0;
  #wake: (() => void) | undefined;
  #isIdle = false;
  #isClosing = false;
  #isReplaced = false;

  /** Opens the database in the background. */
  constructor(options: HistoryOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  get range(): HistoryRange | undefined {
    const checkpoint = this.#open?.checkpoint;
    return checkpoint && { from: checkpoint.from, to: checkpoint.head.height };
  }

  get lastBlock(): KnownBlock | undefined {
    return this.#open?.checkpoint.head;
  }

  /** These blocks are durable. */
  committed(blocks: readonly BlockCommit[]): void {
    this.#successor?.committed(blocks);
    if (this.#isIdle) this.#wake?.();
    // One commit may exceed the bounds: its blocks are in memory anyway.
    if (this.#queue.push(...blocks) === blocks.length) return;
    let txs = this.#queue.reduce((sum, commit) => sum + txsOf(commit), 0);
    const isOver = (): boolean => txs > MAX_QUEUED_TXS || this.#queue.length > MAX_QUEUED_BLOCKS;
    while (this.#queue.length > blocks.length && isOver()) txs -= txsOf(this.#queue.shift());
  }

  async read(request: PageRequest): Promise<Page> {
    const [open, range] = [this.#open, this.range];
    if (open === undefined || range === undefined) throw unavailable();
    const page = await readPage(open.db, request, range, () => open.checkpoint.from).catch(
      (cause: unknown) => this.#failRead(open, cause),
    );
    requireKept(page, request.start);
    return page;
  }

  async positions(
    address: Uint8Array,
    start: ChainPosition,
    to: Height,
    limit: number,
  ): Promise<readonly ChainPosition[]> {
    const request = { address, start, isDescending: false, limit };
    return await this.#readFrom(start, to, (db) =>
      db.positions(request, { from: start.height, to }),
    );
  }

  scan(start: ChainPosition, to: Height): Promise<ScannedPayments> {
    return this.#readFrom(start, to, (db) => db.scan(start, to));
  }

  async #readFrom<T>(
    start: ChainPosition,
    to: Height,
    read: (db: HistoryDatabase) => Promise<T>,
  ): Promise<T> {
    const open = this.#openUpTo(to);
    const found = await read(open.db).catch((cause: unknown) => this.#failRead(open, cause));
    // After the read, because pruning may have run beside it.
    requireKept({ from: open.checkpoint.from, to }, start);
    return found;
  }

  paymentAt(at: ChainPosition): SharedPayment {
    const open = this.#openUpTo(at.height);
    requireKept(this.range, at);
    try {
      return readPayment(open.db, at);
    } catch (cause) {
      return this.#failRead(open, cause);
    }
  }

  findNamed(marker: OutPoint): NamedPaymentAt | undefined {
    const open = this.#openUpTo(0);
    try {
      return readNamed(open.db, marker);
    } catch (cause) {
      return this.#failRead(open, cause);
    }
  }

  async receiversOf(reference: Uint8Array, limit: number): Promise<readonly Uint8Array[]> {
    const open = this.#openUpTo(0);
    return await open.db
      .receiversOf(reference, limit)
      .catch((cause: unknown) => this.#failRead(open, cause));
  }

  #openUpTo(height: Height): OpenIndex {
    if (this.#open === undefined || this.#open.checkpoint.head.height < height) throw unavailable();
    return this.#open;
  }

  /** Has the index opened again, or built again if it is damaged. */
  #failRead(open: OpenIndex, cause: unknown): never {
    if (this.#open === open) {
      [this.#open, this.#readFailure] = [undefined, cause];
      this.#wake?.();
    }
    throw unavailable();
  }

  isQuiet(address: Uint8Array, fromHeight: Height): boolean {
    if (this.#open === undefined || fromHeight < this.#open.checkpoint.from) return false;
    if (fromHeight > this.#paidHeight) return true;
    const recent = this.#recent;
    return (
      recent !== undefined && fromHeight >= recent.from && !recent.names.has(addressName(address))
    );
  }

  settled(): Promise<void> {
    const wanted = this.#options.store.head()?.height ?? 0;
    const isPointless = (): boolean => {
      const to = this.range?.to;
      return to === undefined ? this.#hasFailed : to >= wanted || wanted - to > CHECKPOINT_BLOCKS;
    };
    if (isPointless()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        stopListening();
        resolve();
      };
      const timer = setTimeout(end, SETTLE_MS);
      const stopListening = this.onChange(() => (isPointless() ? end() : undefined));
    });
  }

  onChange(listener: (paid: PaidAddresses) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Indexes the queued blocks first. */
  close(): Promise<void> {
    this.#isClosing = true;
    this.#wake?.();
    return this.#running;
  }

  async #run(): Promise<void> {
    const { directory, log, metrics } = this.#options;
    let isEmptied = false;
    for (let failures = 0; !this.#isClosing; failures++) {
      try {
        await this.#use(await HistoryDatabase.open(directory, isEmptied));
        isEmptied = false;
      } catch (cause) {
        const { code, message } = storeError(cause, directory);
        const reason = message.replace(/^chain database.*?: /, "");
        isEmptied = code === "STORE_CORRUPT";
        metrics.count("history_failures_total", { action: isEmptied ? "rebuild" : "retry" });
        const next = isEmptied ? "is built again" : "has failed, and will be opened again";
        log.warn({ code, directory, reason }, `the history of payments ${next}`);
        this.#hasFailed = true;
        if (failures > 0) await this.#sleep(Math.min(1_000 * 2 ** failures, MAX_RETRY_MS));
      }
    }
  }

  async #use(db: HistoryDatabase): Promise<void> {
    try {
      const stored = this.#checked(await db.readCheckpoint());
      // An earlier release began without them.
      if (stored !== undefined && stored.from > 0)
        await db.add([unspentRewards(this.#options.store, stored.head)], stored);
      const checkpoint = stored ?? (await this.#begin(db));
      if (checkpoint.from === 0 || this.#options.store.base() > 1)
        await removeHistory(successorDirectory(this.#options.directory));
      this.#savedHeight = this.#paidHeight = checkpoint.head.height;
      this.#recent = this.#readFailure = undefined;
      const open = { db, checkpoint };
      this.#open = open;
      this.#changed("unknown");
      await this.#follow(open);
    } finally {
      this.#open = undefined;
      await db.close();
      await this.#endSuccessor();
    }
  }

  /** Whether a successor has all blocks up to this history's last. Starts one if the chain has older blocks. */
  #isSucceeded({ from, head }: Checkpoint): boolean {
    const { store, directory, metrics } = this.#options;
    if (from === 0 || store.base() > 1) return false;
    if (this.#successor === undefined) {
      const quiet = { count: metrics.count.bind(metrics), gauge: () => undefined };
      const options = {
        ...this.#options,
        directory: successorDirectory(directory),
        metrics: quiet,
      };
      const successor = new HistoryIndex(options);
      // On a halted chain, no commit wakes this index.
      successor.onChange(() =>
        this.#isIdle && this.#isComplete(successor) ? this.#wake?.() : undefined,
      );
      this.#successor = successor;
    }
    return this.#isComplete(this.#successor, head.height);
  }

  #isComplete({ range }: HistoryIndex, height = this.range?.to ?? Infinity): boolean {
    return range?.from === 0 && range.to >= height;
  }

  /** A successor that has not caught up stays on the disk, and continues at the next start. */
  async #endSuccessor(): Promise<void> {
    const [{ directory }, successor] = [this.#options, this.#successor];
    this.#successor = undefined;
    await successor?.close();
    if (!this.#isReplaced) return;
    this.#isReplaced = false;
    await replaceDatabase(directory);
  }

  /** A block's hash covers the genesis and all blocks before it. */
  #checked(checkpoint: Checkpoint | undefined): Checkpoint | undefined {
    if (checkpoint === undefined) return undefined;
    const { store, genesisHash } = this.#options;
    const { height, blockHash } = checkpoint.head;
    const isInChain =
      height === 0 ? equalBytes(blockHash, genesisHash) : store.heightOf(blockHash) === height;
    if (!isInChain) throw unusable(`its last block, of height ${height}, is not in the chain`);
    return checkpoint;
  }

  async #begin(db: HistoryDatabase): Promise<Checkpoint> {
    const { store, genesis, genesisHash, log } = this.#options;
    const newest = store.head();
    if (newest !== undefined && store.base() > 1) {
      const checkpoint = { from: newest.height + 1, head: newest };
      await db.add([unspentRewards(store, newest)], checkpoint);
      log.info({ from: checkpoint.from }, "the history of payments begins with the next block");
      return checkpoint;
    }
    const { utxos, head } = genesisState(genesis, genesisHash);
    await db.add([genesisPayments(utxos, genesis.timeMs)], { from: 0, head });
    log.info({ blocks: newest?.height }, "the history of payments is built from the genesis");
    return { from: 0, head };
  }

  async #follow(open: OpenIndex): Promise<void> {
    const { store } = this.#options;
    const replay = new Replay(open.db, { ...this.#options, pace: () => this.#pace() });
    let prunedBelow = 0;
    let sweptAtBase = 0;
    this.#sliceStartMs = performance.now();
    while (this.#readFailure === undefined) {
      const { head } = open.checkpoint;
      if ((this.#isReplaced = !this.#isClosing && this.#isSucceeded(open.checkpoint))) return;
      // Pruning has begun, so the successor cannot end.
      if (this.#successor !== undefined && store.base() > 1) return;
      const queued = this.#additionOf(head, this.#takeQueued(head.height + 1));
      if (queued.blocks.length > 0) await this.#add(open, queued);
      else if (this.#isClosing) return void (await open.db.add([], open.checkpoint));
      else if (head.height < (store.head()?.height ?? 0)) {
        if (head.height + 1 < store.base()) throw unusable(`block ${head.height + 1} is pruned`);
        const commits = await replay.execute(head, this.#storedAfter(head.height));
        // A lost block comes back from a peer.
        if (commits.length === 0) await this.#sleep(MAX_PAUSE_MS);
        else await this.#add(open, this.#additionOf(head, commits));
      } else if (store.base() > Math.max(1, prunedBelow)) {
        open.checkpoint = { head, from: Math.max(open.checkpoint.from, store.base()) };
        this.#changed();
        prunedBelow = await open.db.prune(prunedBelow, open.checkpoint);
      } else if (store.base() >= sweptAtBase + SWEEP_BLOCKS) {
        sweptAtBase = store.base();
        // A coin that a newer block has spent is needed to execute that block again.
        await open.db.sweepPayouts(
          (coin) => store.head()?.height === head.height && store.utxo(coin) === undefined,
        );
      } else await this.#idle();
    }
    throw this.#readFailure;
  }

  /** The blocks of one write. */
  *#storedAfter(height: Height): Generator<CertifiedBlock> {
    for (let [count, txs] = [1, 0]; count <= CHECKPOINT_BLOCKS && txs < WRITE_TXS; count++) {
      const { store } = this.#options;
      const isStored = height + count <= (store.head()?.height ?? 0) && !this.#isClosing;
      const certified = isStored ? store.block(height + count) : undefined;
      if (certified === undefined) return;
      txs += weightOf(certified.block);
      yield certified;
    }
  }

  /** The queued blocks from `next` on, if that one is among them. */
  #takeQueued(next: Height): readonly BlockCommit[] {
    const queue = this.#queue;
    while ((queue[0]?.head.height ?? next) < next) queue.shift();
    if (queue[0]?.head.height !== next) return [];
    let count = 1;
    for (let txs = 0; count < queue.length; count++)
      if ((txs += txsOf(queue[count - 1])) >= WRITE_TXS) break;
    return queue.splice(0, count);
  }

  #additionOf(parent: ChainHead, commits: readonly BlockCommit[]): Addition {
    const { validatorBond } = this.#options.genesis.parameters;
    const blocks: BlockPayments[] = [];
    let head = parent;
    for (const commit of commits) {
      blocks.push(blockPayments(head, commit, validatorBond));
      head = commit.head;
    }
    return { blocks, head };
  }

  async #add(open: OpenIndex, { blocks, head }: Addition): Promise<void> {
    const checkpoint = { ...open.checkpoint, head };
    const hasPayments = blocks.some(({ groups }) => groups.length > 0);
    let names = NOBODY;
    if (hasPayments || head.height >= this.#savedHeight + CHECKPOINT_BLOCKS) {
      names = await open.db.add(blocks, checkpoint);
      this.#savedHeight = head.height;
      if (hasPayments)
        [this.#recent, this.#paidHeight] = [{ from: this.#paidHeight + 1, names }, head.height];
    }
    open.checkpoint = checkpoint;
    this.#changed(names);
  }

  #changed(paid: PaidAddresses = NOBODY): void {
    const { from = 0, to = 0 } = this.range ?? {};
    this.#options.metrics.gauge("history_from_height", from);
    this.#options.metrics.gauge("history_height", to);
    for (const listener of this.#listeners) listener(paid);
  }

  /**
   * The work that has waited for a slice shows how busy the node is, and the pause grows with it. So the history gets
   * nearly all of an idle thread, and at most a third of a busy one.
   */
  async #pace(): Promise<void> {
    const endMs = performance.now();
    const workedMs = endMs - this.#sliceStartMs;
    if (workedMs < SLICE_MS) return;
    await nextTurn();
    const pauseMs = Math.min(BUSY_FACTOR * (performance.now() - endMs), 2 * workedMs, MAX_PAUSE_MS);
    if (pauseMs >= 1) await this.#sleep(pauseMs);
    this.#sliceStartMs = performance.now();
  }

  /** Until the next commit, and until its listeners have run. */
  async #idle(): Promise<void> {
    this.#isIdle = true;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    this.#isIdle = false;
    await nextTurn();
    this.#sliceStartMs = performance.now();
  }

  #sleep(delayMs: number): Promise<void> {
    if (this.#isClosing) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, delayMs);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
