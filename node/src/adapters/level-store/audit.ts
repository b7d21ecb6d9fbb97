// Checks the database before it is used. LevelDB can silently lose a damaged part of a table, so
// the records that must exist are counted. The state (head, head block, outputs) cannot be
// recovered, and damage to it throws STORE_CORRUPT. Older blocks and indexes can be, so their loss
// is only reported.

import { performance } from "node:perf_hooks";
import { setTimeout as pause } from "node:timers/promises";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { utxoElement } from "@timecoin/protocol/ledger/state-root";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { certifiedBytes } from "./block-records.ts";
import type { LevelIterator } from "./database.ts";
import { storeError } from "./errors.ts";
import type { MarkerFilter } from "./marker-filter.ts";
import { type LevelDatabase, readPayload } from "./reads.ts";
import {
  ADDRESS_RANGE,
  BALANCE_RANGE,
  BalanceRecord,
  corrupt,
  isMarkerKey,
  KEYS,
  outPointOfKey,
  type StoredHead,
  UTXO_RANGE,
  UtxoRecord,
  unseal,
} from "./records.ts";

/**
 * "quick" reads all outputs and the newest blocks, and checks a large state in the background
 * (StateAudit). "full" reads all blocks and hashes every output.
 */
export type Audit = "quick" | "full";

/** Records read at once: enough to hide the round trip, and far below a megabyte. */
const AUDIT_BATCH = 1_000;
/** What the quick audit reads of the blocks. */
const QUICK_BLOCKS = 10_000;
const QUICK_BYTES = 64 * 1024 * 1024;

interface Range {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
}

type Record = readonly [key: Uint8Array, value: Uint8Array];
type Take = (records: readonly Record[]) => Promise<void> | void;

/** Passes the records of a range to `take`, in batches. */
export type ReadRange = (range: Range, take: Take) => Promise<void>;

/** Reads without pauses. @throws CodedError if LevelDB fails to read. */
export async function eachBatch(db: LevelDatabase, range: Range, take: Take): Promise<void> {
  const iterator = db.iterator({ ...range, fillCache: false });
  try {
    for (let batch = await iterator.nextv(AUDIT_BATCH); batch.length > 0;) {
      await take(batch);
      batch = await iterator.nextv(AUDIT_BATCH);
    }
  } catch (error) {
    throw storeError(error, db.location);
  } finally {
    await iterator.close();
  }
}

/** Records per slice (about 2 ms), and the pause after each as a multiple of its duration. */
const SLICE_RECORDS = 200;
const PAUSE_FACTOR = 9;

/** Reads in the background, in slices with pauses. Stops early once `isOver`. The caller closes the iterator. */
export async function inSlices(
  iterator: { nextv(count: number): Promise<readonly Record[]> },
  isOver: () => boolean,
  take: Take,
): Promise<void> {
  while (!isOver()) {
    const records = await iterator.nextv(SLICE_RECORDS);
    if (records.length === 0) return;
    const startedAtMs = performance.now();
    const taken = take(records);
    await Promise.all([taken, pause(Math.ceil(PAUSE_FACTOR * (performance.now() - startedAtMs)))]);
  }
}

/** Checks that the head's block exists and matches the head. */
export function checkTip(db: LevelDatabase, { head }: StoredHead): void {
  if (head.height === 0) return;
  const bytes = certifiedBytes(head.height, (key) => readPayload(db, key));
  if (bytes === undefined) throw corrupt(`the head's block, height ${head.height}, is missing`);
  const { block, certificate } = decodeCertifiedBlock(bytes);
  const agrees =
    equalBytes(blockHashOf(block.header), head.blockHash) &&
    equalBytes(certificate.blockHash, head.blockHash) &&
    equalBytes(block.header.stateRoot, head.stateRoot);
  if (!agrees) throw corrupt(`head and block disagree at height ${head.height}`);
}

/** Checks the unspent outputs against the head: counts and sum, and in a full audit their hash. Fills `filter`. */
export async function checkUtxos(
  read: ReadRange,
  { head, utxoCount, markerRowCount }: StoredHead,
  audit: Audit,
  filter?: MarkerFilter,
): Promise<void> {
  const accumulator = audit === "full" ? LtHash.empty() : undefined;
  let count = 0;
  let markerRows = 0;
  let supply = 0n;
  await read(UTXO_RANGE, (records) => {
    for (const [key, value] of records) {
      const record = UtxoRecord.deserialize(unseal(key, value));
      if (isMarkerKey(key)) markerRows += 1;
      else count += 1;
      supply += record.value;
      filter?.add(key);
      accumulator?.add(utxoElement({ outPoint: outPointOfKey(key), ...record }));
    }
  });
  if (count !== utxoCount) throw corrupt(`${count} unspent outputs, the head counts ${utxoCount}`);
  if (markerRows !== markerRowCount)
    throw corrupt(`${markerRows} rows of markers, the head counts ${markerRowCount}`);
  if (supply !== head.supply) throw corrupt("the outputs' sum is not the head's supply");
  if (accumulator !== undefined && !equalBytes(accumulator.toBytes(), head.utxoAccumulator)) {
    throw corrupt("the outputs do not match the head's accumulator");
  }
  filter?.complete();
}

/** Heights from `base` on whose blocks are missing or damaged, the highest first. */
export function lostBlocks(
  db: LevelDatabase,
  { head, base }: StoredHead & { readonly base: Height },
  audit: Audit,
): Height[] {
  const lost: Height[] = [];
  let sizeBytes = 0;
  for (let height = head.height; height >= base; height--) {
    const isEnough = head.height - height >= QUICK_BLOCKS || sizeBytes >= QUICK_BYTES;
    if (audit === "quick" && isEnough) break;
    const blockBytes = readableBytes(db, height);
    if (blockBytes === undefined) lost.push(height);
    sizeBytes += blockBytes ?? 0;
  }
  return lost;
}

/** The size of the block at `height`; undefined if it is unreadable. */
function readableBytes(db: LevelDatabase, height: Height): number | undefined {
  const key = KEYS.block(height);
  try {
    const value = db.getSync(key);
    return value === undefined ? undefined : unseal(key, value).length;
  } catch (error) {
    if (storeError(error, db.location).code !== "STORE_CORRUPT") throw error;
    return undefined;
  }
}

/** Whether the balances and the address index match the outputs, by count and sum. */
export async function areListsWhole(read: ReadRange, state: StoredHead): Promise<boolean> {
  let listed = 0;
  let counted = 0;
  let supply = 0n;
  try {
    await read(ADDRESS_RANGE, (records) => {
      for (const [key, value] of records) unseal(key, value);
      listed += records.length;
    });
    await read(BALANCE_RANGE, (records) => {
      for (const [key, value] of records) {
        const { count, balance } = BalanceRecord.deserialize(unseal(key, value));
        counted += count;
        supply += balance;
      }
    });
  } catch (error) {
    if (error instanceof CodedError && error.code === "STORE_CORRUPT") return false;
    throw error;
  }
  return listed === state.utxoCount && counted === state.utxoCount && supply === state.head.supply;
}

/**
 * Checks a large state (the unspent outputs and their indexes, as of opening) in the background. If
 * it finds damage, the store's next write fails, and the next start checks everything before it
 * opens. Until then the node may misjudge a transaction, in which case it disagrees with the quorum
 * and halts (docs/design/signing.md#divergence).
 */
export class StateAudit {
  readonly #ended: Promise<void>;
  #damage: CodedError | undefined;
  #isClosed = false;
  #isReading = true;

  constructor(db: LevelDatabase, state: StoredHead, filter: MarkerFilter) {
    // Created together, so that they show the same state.
    const iterators = new Map<Range, LevelIterator>(
      [UTXO_RANGE, ADDRESS_RANGE, BALANCE_RANGE].map((range) => [
        range,
        db.iterator({ ...range, fillCache: false }),
      ]),
    );
    const read: ReadRange = (range, take) => {
      const iterator = iterators.get(range);
      invariant(iterator !== undefined, "the audit reads only the ranges of the state");
      return inSlices(iterator, () => this.#isClosed, take);
    };
    const audit = async (): Promise<void> => {
      await checkUtxos(read, state, "quick", filter);
      if (!(await areListsWhole(read, state)))
        throw corrupt("balances or lists by address are damaged");
    };
    this.#ended = audit()
      .catch((error: unknown) => {
        // An interrupted audit proves nothing.
        if (!this.#isClosed) this.#damage = storeError(error, db.location);
      })
      .then(async () => {
        await Promise.all([...iterators.values()].map((iterator) => iterator.close()));
        this.#isReading = false;
      });
  }

  get isReading(): boolean {
    return this.#isReading;
  }

  /** STORE_CORRUPT, once it is found. */
  get damage(): CodedError | undefined {
    return this.#damage;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#ended;
  }
}
