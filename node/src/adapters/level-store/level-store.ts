// The chain on disk, in LevelDB, with one atomic, synced batch per commit. records.ts has the
// format.
// - After a crash, head, block, indexes and unspent outputs agree.
// - Reads are synchronous. Those that consensus needs (head, utxo) cost at most one lookup, and
//   throw STORE_CORRUPT for a damaged record instead of returning "not found".
// - An unreadable block is a hole. Only peers and RPC read old blocks, and a hole can be refetched
//   from peers (docs/design/storage.md#damage).
// - Reads see the state before a commit until its `done` is called, and the new state from then on.
// - Iterators are created between commits, and background writes run one at a time. So no record can reach a table
//   while the snapshot of a new iterator exists (database.ts).

import { promisify } from "node:util";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import type { CertifiedBlock, Height, OutPoint, Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import type {
  BlockCommit,
  ChainHead,
  StoredBlock,
  TxLocation,
  Utxo,
} from "@timecoin/protocol/types/ledger";
import type { SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import type { CertifiedHeader, SnapshotSums, Snapshots, Store } from "../../ports.ts";
import type { StateAudit } from "./audit.ts";
import { ChainExport } from "./chain-export.ts";
import { storeError } from "./errors.ts";
import type { MarkerFilter } from "./marker-filter.ts";
import { type PendingChange, type SplitChange, splitChange } from "./pending-change.ts";
import { PrunedSpace } from "./pruned-space.ts";
import { type Bases, dropLowest, isBelow } from "./pruning.ts";
import { isDamage, type LevelDatabase, readBlock, readBlockAs, readPayload } from "./reads.ts";
import {
  ABOVE_BLOCKS_RANGE,
  ADDRESS_RANGE,
  addressRange,
  GenesisRecord,
  HeightRecord,
  KEYS,
  LASTING_RANGES,
  LocationRecord,
  outPointOfKey,
  type Schema,
  type StoredHead,
  UtxoRecord,
  unseal,
} from "./records.ts";
import { StoreSnapshots } from "./snapshots.ts";
import { checkSuccession } from "./succession.ts";
import { netChange, UnspentOutputs } from "./unspent-outputs.ts";
import { flushWriteBuffer, WriteBuffer } from "./write-buffer.ts";
import { Batch, put, putBase, putHead } from "./writes.ts";

/** Further holes are not tracked; they are found once these are repaired. */
const MAX_HOLES = 10_000;
/** pruneNow() compacts after writing this much. */
const PRUNE_STEP_BYTES = 1024 * 1024;

/** What a store knows at start; open.ts reads and checks it. */
export interface StoredState extends StoredHead {
  readonly genesisHash: Uint8Array;
}

/** What opening the store found, and callbacks for later events. */
export interface LevelStoreOptions {
  readonly db: LevelDatabase;
  readonly state: StoredState | undefined;
  readonly bases: Bases;
  readonly holes: readonly Height[];
  /** The damage found at opening and what was done about it; undefined if there was none. */
  readonly damage: string | undefined;
  /** Set if the state is being checked in the background. */
  readonly stateAudit: StateAudit | undefined;
  /** The audit fills it. */
  readonly markerFilter: MarkerFilter;
  readonly onClosed: () => void;
  /** A write failed because of corruption: the next start must rebuild the database. */
  readonly onCorrupt: () => void;
}

export class LevelStore implements Store {
  readonly damage: string | undefined;
  readonly #db: LevelDatabase;
  readonly #stateAudit: StateAudit | undefined;
  readonly #onClosed: () => void;
  readonly #onCorrupt: () => void;
  readonly #holes: Set<Height>;
  #state: StoredState | undefined;
  #writing: Promise<void> | undefined;
  /** What the write in progress changes in the coins. */
  #pending: PendingChange | undefined;
  /** Called when it ends. */
  #afterWrite: (() => void)[] = [];
  /** The tail of the queue of background writes: restored and pruned blocks, flushes and compactions. */
  #background: Promise<void> = Promise.resolve();
  #onCommitted: ((blocks: readonly BlockCommit[]) => void) | undefined;
  /** The last one, which may be closed. */
  #export: ChainExport | undefined;
  #failed = false;
  /** audit() has not yet confirmed the index of this block, nor of those below it. */
  #uncheckedHeight: Height;
  #pruning = false;
  /** Separate from the state, because they can advance during a commit. */
  #bases: Bases;
  /** The same, once the database has them. */
  #written: Bases;
  /** Of a compaction, or of a write of old blocks. The next commit reports it. */
  #backgroundFailure: unknown;
  /** The size of the batches that pruning has written. */
  #prunedBytes = 0;
  readonly #space: PrunedSpace;
  readonly #snapshots: StoreSnapshots;
  readonly #outputs: UnspentOutputs;
  readonly #writeBuffer = new WriteBuffer();

  /** Use openLevelStore. */
  constructor(options: LevelStoreOptions) {
    this.damage = options.damage;
    this.#db = options.db;
    this.#state = options.state;
    this.#outputs = new UnspentOutputs((key) => this.#payload(key), options.markerFilter);
    this.#holes = new Set(options.holes);
    this.#uncheckedHeight = options.state?.head.height ?? 0;
    this.#stateAudit = options.stateAudit;
    this.#onClosed = options.onClosed;
    this.#onCorrupt = options.onCorrupt;
    this.#bases = this.#written = options.bases;
    this.#space = new PrunedSpace({
      db: options.db,
      keyOf: KEYS.block,
      hashed: [ABOVE_BLOCKS_RANGE, ADDRESS_RANGE],
      base: options.bases.base,
      isReading: () =>
        [this.#stateAudit, this.#snapshots, this.#export].some((one) => one?.isReading),
      inTurn: (slice) => this.#inTurn(slice),
    });
    this.#snapshots = new StoreSnapshots(options.db);
  }

  get snapshots(): Snapshots & Pick<StoreSnapshots, "oldestHeight" | "expire"> {
    return this.#snapshots;
  }

  base(): Height {
    return this.#bases.base;
  }

  headerBase(): Height {
    return this.#bases.headerBase;
  }

  /** The size in LevelDB's tables of all but the records that each commit replaces. */
  async lastingBytes(): Promise<number> {
    const sizes = await Promise.all(
      LASTING_RANGES.map(({ gte, lt }) => this.#db.approximateSize(gte, lt)),
    );
    return sizes.reduce((sum, size) => sum + size, 0);
  }

  /** A snapshot cannot begin during a commit. */
  get isWriting(): boolean {
    return this.#writing !== undefined;
  }

  /**
   * Snapshots the current state in the background. `done` gets the manifest, or undefined if
   * another snapshot is in progress or the store was closed.
   */
  makeSnapshot(
    sums: SnapshotSums,
    done: (error: Error | undefined, manifest: SnapshotManifest | undefined) => void,
  ): void {
    invariant(this.#writing === undefined, "a snapshot is of the state between two writes");
    this.#snapshots.make(sums, this.utxoCount() + (this.#state?.markerRowCount ?? 0)).then(
      (manifest) => done(undefined, manifest),
      (error: unknown) => done(storeError(error, this.#db.location), undefined),
    );
  }

  /**
   * Prunes some of the blocks below `height` per call, and gives their space back in the background. `done` gets an
   * error only if the disk failed.
   * @param headerHeight headers and certificates stay from this height on.
   * @param scale multiplies the size of the batch.
   */
  prune(height: Height, done: (error?: Error) => void, headerHeight = height, scale = 1): void {
    this.#dropLowest({ base: height, headerBase: headerHeight }, scale, (error) => {
      if (error === undefined)
        this.#space.pruned(
          () => this.#written,
          (cause) => {
            this.#backgroundFailure = cause;
          },
        );
      done(error);
    });
  }

  /**
   * Prunes up to `wanted` and compacts, without pauses, until `isEnough`. It needs little free space at a time. For a
   * store that nothing else uses meanwhile.
   * @throws CodedError STORE_*.
   */
  async pruneNow(wanted: Bases, isEnough: () => boolean = () => false): Promise<void> {
    const drop = promisify((done: (error?: Error) => void) => this.#dropLowest(wanted, 1, done));
    try {
      // Its iterators would keep every pruned record on the disk.
      await this.#stateAudit?.close();
      while (!isEnough() && isBelow(this.#bases, this.#reachable(wanted))) {
        const untilBytes = this.#prunedBytes + PRUNE_STEP_BYTES;
        while (this.#prunedBytes < untilBytes && isBelow(this.#bases, this.#reachable(wanted)))
          await drop();
        await this.#space.compact(this.#bases);
      }
      await this.#space.compactAll(this.#bases, isEnough);
      // A failed compaction shows only in the next write.
      await this.#db.batch([putBase(this.base())], { sync: true });
    } catch (error) {
      throw this.#fail(error);
    }
  }

  /**
   * Lowers the base of a store that is not being pruned. One call at a time.
   * @param blocks the parent of the lowest block, then its parent, and so on. The caller has verified their hashes.
   * @throws CodedError STORE_*.
   */
  addOldBlocks(blocks: readonly StoredBlock[]): Promise<void> {
    return this.#inTurn(async () => {
      const [{ base: before, headerBase }, batch] = [this.#bases, new Batch(this.#db)];
      const base = before - blocks.length;
      invariant(blocks.at(-1)?.certified.block.header.height === base, "old blocks leave no gap");
      for (const block of blocks) batch.putParent(block);
      batch.add(putBase(base));
      await batch.write({ sync: true }).catch((error: unknown) => {
        this.#backgroundFailure = error;
        throw storeError(error, this.#db.location);
      });
      if (this.#uncheckedHeight < before) this.#uncheckedHeight = base - 1;
      this.#bases = this.#written = { base, headerBase: Math.min(headerBase, base) };
      if (base === 1) this.#onCommitted?.([]);
    });
  }

  /**
   * The chain after the commit in progress, for a backup. The caller closes it before it begins another.
   * @param after leaves out the blocks up to this height, but never the last one.
   */
  beginExport(after: Height = 0): Promise<ChainExport> {
    const encodedBlock = (height: Height): Uint8Array | undefined => this.encodedBlock(height);
    return this.#betweenWrites(() => {
      const state = this.#state;
      invariant(state !== undefined, "only an initialised store is exported");
      const chain = { state, base: Math.max(this.base(), Math.min(after + 1, state.head.height)) };
      this.#export = new ChainExport({ db: this.#db, ...chain, encodedBlock });
      return this.#export;
    });
  }

  head(): ChainHead | undefined {
    return this.#state?.head;
  }

  /** The number of coins. */
  utxoCount(): number {
    return this.#state?.utxoCount ?? 0;
  }

  genesisHash(): Uint8Array | undefined {
    return this.#state?.genesisHash;
  }

  initialise(
    genesisHash: Uint8Array,
    allocations: readonly Utxo[],
    head: ChainHead,
    done: (error?: Error) => void,
  ): void {
    invariant(this.#state === undefined, "a store is initialised once");
    const state = { genesisHash, head, utxoCount: allocations.length, markerRowCount: 0 };
    const addGenesis = (batch: Batch): void =>
      batch.add(put(KEYS.genesis, GenesisRecord, { genesisHash }));
    this.#write(addGenesis, splitChange({ created: allocations, spent: [] }), state, done);
  }

  block(height: Height): CertifiedBlock | undefined {
    return this.#blockAs(height, decodeCertifiedBlock);
  }

  encodedBlock(height: Height): Uint8Array | undefined {
    return this.#blockAs(height, (bytes) => bytes);
  }

  header(height: Height): CertifiedHeader | undefined {
    const { base, headerBase } = this.#bases;
    const isPruned = height >= headerBase && height < base;
    const found = isPruned ? readBlock(this.#db, height) : this.block(height);
    return found && { header: found.block.header, certificate: found.certificate };
  }

  heightOf(blockHash: Uint8Array): Height | undefined {
    return this.#kept(this.#indexed(KEYS.hash(blockHash), HeightRecord))?.height;
  }

  utxo(outPoint: OutPoint): Utxo | undefined {
    return this.#outputs.utxo(outPoint);
  }

  utxosOf(
    address: Uint8Array,
    limit: number,
    done: (error: Error | undefined, utxos: readonly Utxo[]) => void,
    order: "largest" | "smallest" = "largest",
  ): void {
    this.#listOf(address, limit, order === "smallest").then(
      (utxos) => done(undefined, utxos),
      (error: unknown) => done(storeError(error, this.#db.location), []),
    );
  }

  balanceOf(address: Uint8Array): Satoshi {
    return this.#outputs.balanceOf(address).balance;
  }

  transaction(txid: Uint8Array): TxLocation | undefined {
    return this.#kept(this.#read(KEYS.tx(txid), LocationRecord));
  }

  commit(blocks: readonly BlockCommit[], done: (error?: Error) => void): void {
    const before = this.#state;
    const head = checkSuccession(before?.head, blocks);
    invariant(before !== undefined, "a store with a head has a state");
    const change = splitChange(netChange(blocks));
    const utxoCount = before.utxoCount + change.coins.growth;
    const markerRowCount = before.markerRowCount + change.markers.growth;
    const state = { ...before, head, utxoCount, markerRowCount };
    const addBlocks = (batch: Batch): void =>
      blocks.forEach((block) => batch.putBlock(block, true));
    this.#write(addBlocks, change, state, (error) => {
      if (error === undefined) this.#onCommitted?.(blocks);
      done(error);
    });
  }

  /** Sets the one listener of durable commits. It also gets the block that a stopping driver finishes, and an empty list once block 1 is added. */
  onCommitted(listener: (blocks: readonly BlockCommit[]) => void): void {
    this.#onCommitted = listener;
  }

  holes(): ReadonlySet<Height> {
    return this.#holes;
  }

  /** Whether audit() has passed all blocks that were stored at the start, going down, and no block is lost. */
  isIndexChecked(): boolean {
    return this.#uncheckedHeight < this.base() && this.#holes.size === 0;
  }

  audit(height: Height): StoredBlock | undefined {
    const certified = this.block(height);
    const stored = certified && storedBlockOf(certified);
    if (stored !== undefined && !this.#isIndexed(stored, height)) return stored;
    if (height === this.#uncheckedHeight) this.#uncheckedHeight--;
    return undefined;
  }

  #isIndexed({ blockHash, txids }: StoredBlock, height: Height): boolean {
    return (
      this.heightOf(blockHash) === height &&
      txids.every((txid, index) => {
        const found = this.#indexed(KEYS.tx(txid), LocationRecord);
        return found?.height === height && found.index === index;
      })
    );
  }

  restore(block: StoredBlock, done: (error?: Error) => void): void {
    const { height } = block.certified.block.header;
    const head = this.#state?.head;
    invariant(head !== undefined && height <= head.height, "what is restored was here before");
    invariant(
      height < head.height || equalBytes(block.blockHash, head.blockHash),
      "the head's block is restored as it was",
    );
    this.#inBackground(
      // A prune queued earlier may have dropped this block.
      async () => {
        if (height < this.base()) return;
        const batch = new Batch(this.#db);
        batch.putBlock(block);
        await batch.write({ sync: true });
      },
      (error) => {
        if (error === undefined) this.#holes.delete(height);
        done(error);
      },
    );
  }

  close(done: (error?: Error) => void): void {
    Promise.all([
      this.#writing,
      this.#stateAudit?.close(),
      this.#snapshots.close(),
      this.#space.close(),
    ])
      // After the write, which may queue a flush.
      .then(() => this.#background)
      .then(() => this.#db.close())
      .finally(this.#onClosed)
      .then(
        () => done(),
        (error: unknown) => done(storeError(error, this.#db.location)),
      );
  }

  #blockAs<T>(height: Height, decode: (bytes: Uint8Array) => T): T | undefined {
    const tip = this.#state?.head.height ?? 0;
    if (height < this.base() || height > tip || this.#holes.has(height)) return undefined;
    const block = readBlockAs(this.#db, height, decode);
    if (block === undefined && this.#holes.size < MAX_HOLES) this.#holes.add(height);
    return block;
  }

  /** As of the call. */
  async #listOf(address: Uint8Array, limit: number, reverse: boolean): Promise<Utxo[]> {
    const pending = this.#pending;
    const range = {
      ...addressRange(address),
      reverse,
      limit: limit + (pending?.countCreatedFor(address) ?? 0),
    };
    const utxos: Utxo[] = [];
    for await (const [key, value] of await this.#betweenWrites(() => this.#db.iterator(range)))
      utxos.push({ outPoint: outPointOfKey(key), ...UtxoRecord.deserialize(unseal(key, value)) });
    return pending?.listBefore(address, utxos, limit, reverse) ?? utxos;
  }

  /** Calls `begin` at once, or when the write in progress ends and before the next one begins. */
  #betweenWrites<T>(begin: () => T): Promise<T> {
    // An async function runs at once, and turns an exception into a rejection.
    const run = async (): Promise<T> => {
      if (this.#failed)
        throw new CodedError("STORE_IO", "the database is not read after a failed write");
      return begin();
    };
    if (this.#writing === undefined) return run();
    return new Promise((resolve) => {
      this.#afterWrite.push(() => resolve(run()));
    });
  }

  /** The head's block always stays, and so do those that an export has yet to read. */
  #reachable({ base, headerBase }: Bases): Bases {
    const needed = Math.min(this.#state?.head.height ?? 0, this.#export?.neededFrom ?? Infinity);
    const highest = Math.max(this.base(), Math.min(base, needed));
    return { base: highest, headerBase: Math.min(headerBase, highest) };
  }

  #dropLowest(wanted: Bases, scale: number, done: (error?: Error) => void): void {
    if (this.#pruning || !isBelow(this.#bases, this.#reachable(wanted))) return done();
    this.#pruning = true;
    this.#inBackground(
      async () => {
        const { bases, batch } = dropLowest(this.#db, this.#bases, this.#reachable(wanted), scale);
        for (let height = this.base(); height < bases.base; height++) this.#holes.delete(height);
        // Reads see the new bases at once.
        this.#bases = bases;
        this.#prunedBytes += batch.sizeBytes;
        // Not synced: a crash may bring back the blocks, together with the old base.
        await batch.write({ sync: false });
        this.#written = bases;
      },
      (error) => {
        this.#pruning = false;
        done(error);
      },
    );
  }

  /** Queues a write that is not part of a commit. */
  #inBackground(write: () => Promise<void>, done: (error?: Error) => void): void {
    this.#background = this.#background.then(write).then(
      () => done(),
      (error: unknown) => done(this.#fail(error)),
    );
  }

  /** The same, for work whose failure the caller handles. */
  #inTurn(work: () => Promise<void>): Promise<void> {
    const running = this.#background.then(work);
    this.#background = running.catch(() => undefined);
    return running;
  }

  /** Ignores index entries that point to pruned blocks, or to those of the commit in progress. */
  #kept<T extends { readonly height: Height }>(found: T | undefined): T | undefined {
    if (found === undefined || found.height < this.base()) return undefined;
    return found.height > (this.#state?.head.height ?? 0) ? undefined : found;
  }

  /**
   * One atomic, synced batch: what `addRecords` adds, the change of the outputs, and the head.
   * `done` is always asynchronous. After a failure nothing more is written.
   */
  #write(
    addRecords: (batch: Batch) => void,
    change: SplitChange,
    state: StoredState,
    done: (error?: Error) => void,
  ): void {
    invariant(this.#writing === undefined, "one write at a time");
    invariant(!this.#failed, "nothing is written after a failed write: the node must stop");
    this.#pending = change.coins;
    this.#writing = Promise.resolve()
      .then(async () => {
        if (this.#stateAudit?.damage !== undefined) throw this.#stateAudit.damage;
        if (this.#backgroundFailure !== undefined) throw this.#backgroundFailure;
        const batch = new Batch(this.#db);
        addRecords(batch);
        const staged = this.#outputs.stage(batch, change);
        for (const write of putHead(state)) {
          batch.add(write);
          this.#space.replaced(write.value.length);
        }
        await batch.write({ sync: true });
        if (this.#writeBuffer.isDueAfter(batch.sizeBytes)) this.#flushWriteBuffer();
        return staged;
      })
      .then(
        (staged) => {
          this.#outputs.written(staged);
          this.#state = state;
          this.#endWrite();
          done();
        },
        (error: unknown) => {
          const failure = this.#fail(error);
          this.#endWrite();
          done(failure);
        },
      );
  }

  #endWrite(): void {
    this.#writing = this.#pending = undefined;
    for (const begin of this.#afterWrite.splice(0)) begin();
  }

  #flushWriteBuffer(): void {
    // It reports no error. If the disk fails, LevelDB refuses the next commit.
    this.#background = this.#background.then(() => flushWriteBuffer(this.#db));
  }

  #fail(error: unknown): CodedError {
    this.#failed = true;
    const coded = storeError(error, this.#db.location);
    if (coded.code === "STORE_CORRUPT") this.#onCorrupt();
    return coded;
  }

  #read<T>(key: Uint8Array, schema: Schema<T>): T | undefined {
    const payload = this.#payload(key);
    return payload === undefined ? undefined : schema.deserialize(payload);
  }

  #payload(key: Uint8Array): Uint8Array | undefined {
    try {
      return readPayload(this.#db, key);
    } catch (error) {
      throw storeError(error, this.#db.location);
    }
  }

  /** Reads a record that can be rebuilt from its block, so a damaged one counts as missing. */
  #indexed<T>(key: Uint8Array, schema: Schema<T>): T | undefined {
    try {
      return this.#read(key, schema);
    } catch (error) {
      if (error instanceof CodedError && isDamage(error)) return undefined;
      throw error;
    }
  }
}
