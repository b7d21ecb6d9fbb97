// The history on disk: a LevelDB of its own, which is never synced. A write is atomic, and includes a checkpoint that
// replaces the previous one under the next number. After a power failure LevelDB may skip a write and keep later ones.
// Two checkpoints then remain, so the gap is noticed.

import { existsSync } from "node:fs";
import { readdir, rename, rmdir } from "node:fs/promises";
import { join } from "node:path";
import type { Height, OutPoint } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { ClassicLevel } from "classic-level";
import { Database } from "../adapters/level-store/database.ts";
import { endedWithinMerge, mergeEndsProcess } from "../adapters/level-store/merge-trial.ts";
import { PrunedSpace } from "../adapters/level-store/pruned-space.ts";
import { type LevelDatabase, readPayload, readRecord } from "../adapters/level-store/reads.ts";
import { UtxoRecord, unseal } from "../adapters/level-store/records.ts";
import { rewriteSplitKeys } from "../adapters/level-store/split-keys.ts";
import {
  addressName,
  type ChainPosition,
  type HistoryRange,
  type PageRequest,
  type ScannedPayments,
} from "./api.ts";
import type { BlockPayments } from "./block-payments.ts";
import {
  addressOfReferenceKey,
  CHECKPOINT_RANGE,
  type Checkpoint,
  decodeChainPosition,
  decodeCheckpoint,
  decodePositions,
  encodeCheckpoint,
  entryIn,
  forEachAddress,
  GROUP_ENTRIES,
  type Group,
  groupIn,
  heightOfAddressKey,
  KEYS,
  MAX_POSITION,
  markerKeyOf,
  numberOfKey,
  outPointOfPayoutKey,
  PAYOUT_RANGE,
  type StoredEntry,
  UNORDERED_RANGES,
} from "./records.ts";
import { applyWrite, type Write } from "./write.ts";

/** Open tables are mapped into memory, so their number is near LevelDB's minimum. */
const LEVEL_OPTIONS = {
  keyEncoding: "view",
  valueEncoding: "view",
  cacheSize: 1024 * 1024,
  writeBufferSize: 4 * 1024 * 1024,
  maxOpenFiles: 80,
} as const;
/** Groups that one write deletes. */
const PRUNED_GROUPS = 64;
/** Payouts that one call checks for being spent. */
const SWEPT_PAYOUTS = 256;
/** So few heights are read one by one, which costs less than an iterator. */
const POINT_READS = 4;
/** One scan ends at either bound, with a whole group. */
const SCAN = { limit: 256, highWaterMarkBytes: 64 * 1024 };

const [LOWEST_ADDRESS, HIGHEST_ADDRESS] = [new Uint8Array(20), new Uint8Array(20).fill(0xff)];
const ABOVE_ALL_HEIGHTS = 2 ** 48 - 1;

/** The index cannot be continued, and must be built again. */
export const unusable = (reason: string): CodedError => new CodedError("STORE_CORRUPT", reason);

const groupsIn = (records: readonly [Uint8Array, Uint8Array][]): Group[] =>
  records.map(([key, value]) => groupIn(key, unseal(key, value)));

/** Where a history is built that will replace the one in `directory`. It is inside, so it is on the same disk. */
export const successorDirectory = (directory: string): string => join(directory, "successor");

/**
 * Replaces the closed history in `directory` with its closed successor. CURRENT moves last, so a crash leaves no
 * database in `directory`, and the history is built again.
 */
export async function replaceDatabase(directory: string): Promise<void> {
  const from = successorDirectory(directory);
  await ClassicLevel.destroy(directory);
  const names = (await readdir(from)).filter((name) => name !== "CURRENT");
  for (const name of [...names, "CURRENT"]) await rename(join(from, name), join(directory, name));
  await rmdir(from);
}

/** Removes a closed history, and its successor. Only LevelDB's own files are removed. */
export async function removeHistory(directory: string): Promise<void> {
  for (const each of [successorDirectory(directory), directory])
    if (existsSync(each)) await ClassicLevel.destroy(each);
}

export class HistoryDatabase {
  readonly #db: LevelDatabase;
  readonly #space: PrunedSpace;
  #checkpointNumber = 0;
  /** Every payment below this height is deleted. */
  #prunedBelow: Height = 0;
  /** The last payout that was checked for being spent. */
  #sweptKey: Uint8Array = PAYOUT_RANGE.gte;
  /** The next write reports it. */
  #compactionFailure: unknown;

  private constructor(db: LevelDatabase) {
    this.#db = db;
    const keyOf = (height: Height): Uint8Array => KEYS.group(height, 0);
    this.#space = new PrunedSpace({ db, keyOf, hashed: UNORDERED_RANGES, base: 0 });
  }

  /** Opens or creates it. Only LevelDB's own files are ever removed from the directory. */
  static async open(directory: string, isEmptied: boolean): Promise<HistoryDatabase> {
    // Without CURRENT, LevelDB would begin a new database, and replay any log that it finds.
    if (isEmptied || !existsSync(join(directory, "CURRENT"))) await ClassicLevel.destroy(directory);
    else if (endedWithinMerge(directory) && (await mergeEndsProcess(directory)))
      throw unusable("a damaged table cannot be compacted");
    const db = new Database(directory, LEVEL_OPTIONS);
    await db.open();
    await rewriteSplitKeys(db).catch(async (error: unknown) => {
      await db.close();
      throw error;
    });
    return new HistoryDatabase(db);
  }

  /** Undefined if the database is empty. Call it before the first write. @throws CodedError STORE_CORRUPT. */
  async readCheckpoint(): Promise<Checkpoint | undefined> {
    const [first, second] = await this.#db.iterator({ ...CHECKPOINT_RANGE, limit: 2 }).all();
    if (first === undefined && (await this.#db.keys({ limit: 1 }).all()).length === 0)
      return undefined;
    if (first === undefined || second !== undefined) throw unusable("a write was lost");
    const checkpoint = decodeCheckpoint(unseal(...first));
    if (checkpoint === undefined) throw unusable("another release has written it");
    this.#checkpointNumber = numberOfKey(first[0]);
    return checkpoint;
  }

  /** Returns the names of the addresses that have payments in these blocks. */
  add(blocks: readonly BlockPayments[], checkpoint: Checkpoint): Promise<ReadonlySet<string>> {
    const groups = blocks.flatMap((block) => block.groups);
    const records = blocks.flatMap(({ spentRewards, payouts }): Write["records"] => [
      ...spentRewards.map((outPoint) => [KEYS.payout(outPoint)] as const),
      ...payouts.map((coin) => [KEYS.payout(coin.outPoint), UtxoRecord.serialize(coin)] as const),
    ]);
    return this.#write({ action: "add", groups, records }, checkpoint);
  }

  /** Deletes some payments from `lowest` up to below the checkpoint's range. Returns the `lowest` of the next call. */
  async prune(lowest: Height, checkpoint: Checkpoint): Promise<Height> {
    const range = { gte: KEYS.group(lowest, 0), lt: KEYS.group(checkpoint.from, 0) };
    const groups = groupsIn(await this.#db.iterator({ ...range, limit: PRUNED_GROUPS }).all());
    if (groups.length > 0) await this.#write({ action: "delete", groups, records: [] }, checkpoint);
    this.#prunedBelow = groups[PRUNED_GROUPS - 1]?.height ?? checkpoint.from;
    this.#space.pruned(
      () => ({ base: this.#prunedBelow, headerBase: this.#prunedBelow }),
      (cause) => {
        this.#compactionFailure = cause;
      },
    );
    return this.#prunedBelow;
  }

  /** Checks the next payouts, and deletes those that are spent: only an unspent one is needed again. */
  async sweepPayouts(isSpent: (outPoint: OutPoint) => boolean): Promise<void> {
    const range = { gt: this.#sweptKey, lt: PAYOUT_RANGE.lt, limit: SWEPT_PAYOUTS };
    const keys = await this.#db.keys(range).all();
    this.#sweptKey = keys[SWEPT_PAYOUTS - 1] ?? PAYOUT_RANGE.gte;
    const spent = keys.filter((key) => isSpent(outPointOfPayoutKey(key)));
    await this.#db.batch(spent.map((key) => ({ type: "del", key })));
  }

  /** At most `limit` positions within the range. */
  async positions(
    { address, reference, start, isDescending, limit }: PageRequest,
    { from, to }: HistoryRange,
  ): Promise<ChainPosition[]> {
    const low = isDescending ? from : Math.max(from, start?.height ?? from);
    const high = isDescending ? Math.min(to, start?.height ?? to) : to;
    if (low > high) return [];
    const direction = isDescending ? -1 : 1;
    const found: ChainPosition[] = [];
    // Each record has a position, but those of the first may all lie before the start.
    const wanted = { low, high, reverse: isDescending, limit: limit + 1 };
    const keyAt = (height: Height): Uint8Array =>
      reference === undefined
        ? KEYS.address(addressName(address), height)
        : KEYS.reference(reference, address, height);
    for await (const [height, payload] of this.#records(keyAt, wanted)) {
      const positions = decodePositions(payload);
      for (const position of isDescending ? positions.toReversed() : positions) {
        if (height === start?.height && direction * (position - start.position) < 0) continue;
        if (found.push({ height, position }) === limit) return found;
      }
    }
    return found;
  }

  async scan({ height, position }: ChainPosition, to: Height): Promise<ScannedPayments> {
    // A cursor may name any position.
    const gte = KEYS.group(height, Math.min(position, MAX_POSITION));
    const iterator = this.#db.iterator({ gte, lt: KEYS.group(to + 1, 0), ...SCAN });
    let groups: readonly Group[];
    try {
      groups = groupsIn(await iterator.nextv(SCAN.limit));
    } finally {
      await iterator.close();
    }
    const names: string[] = [];
    for (const group of groups) forEachAddress(group, (name) => names.push(name));
    const last = groups.at(-1);
    const next = last && { height: last.height, position: last.position + GROUP_ENTRIES };
    return { names, next };
  }

  async *#records(
    keyAt: (height: Height) => Uint8Array,
    { low, high, ...order }: { low: Height; high: Height; reverse: boolean; limit: number },
  ): AsyncGenerator<readonly [Height, Uint8Array]> {
    if (high - low >= POINT_READS) {
      const range = { gte: keyAt(low), lte: keyAt(high), ...order };
      for await (const [key, value] of this.#db.iterator(range))
        yield [heightOfAddressKey(key), unseal(key, value)];
      return;
    }
    for (let step = 0; step <= high - low; step++) {
      const height = order.reverse ? high - step : low + step;
      const payload = readPayload(this.#db, keyAt(height));
      if (payload !== undefined) yield [height, payload];
    }
  }

  /** One seek for each address, however many payments it has. */
  async receiversOf(reference: Uint8Array, limit: number): Promise<Uint8Array[]> {
    const keys = this.#db.keys({
      gte: KEYS.reference(reference, LOWEST_ADDRESS, 0),
      lt: KEYS.reference(reference, HIGHEST_ADDRESS, ABOVE_ALL_HEIGHTS),
    });
    const found: Uint8Array[] = [];
    for await (const key of keys) {
      const address = addressOfReferenceKey(key);
      if (found.push(address) === limit) break;
      keys.seek(KEYS.reference(reference, address, ABOVE_ALL_HEIGHTS));
    }
    return found;
  }

  named(marker: OutPoint): ChainPosition | undefined {
    const payload = readPayload(this.#db, KEYS.named(markerKeyOf(marker)));
    return payload && decodeChainPosition(payload);
  }

  entry({ height, position }: ChainPosition): StoredEntry | undefined {
    const group = readPayload(this.#db, KEYS.group(height, position));
    return group && entryIn(group, position % GROUP_ENTRIES);
  }

  /** One of the latest rewards is found only while it is unspent. Any other payout may be found after that too. */
  payout(outPoint: OutPoint): Utxo | undefined {
    const record = readRecord(this.#db, KEYS.payout(outPoint), UtxoRecord);
    return record && { outPoint, ...record };
  }

  async close(): Promise<void> {
    await this.#space.close();
    await this.#db.close();
  }

  async #write(write: Write, checkpoint: Checkpoint): Promise<ReadonlySet<string>> {
    if (this.#compactionFailure !== undefined) throw this.#compactionFailure;
    const payload = encodeCheckpoint(checkpoint);
    const records: Write["records"] = [
      ...write.records,
      [KEYS.checkpoint(this.#checkpointNumber++)],
      [KEYS.checkpoint(this.#checkpointNumber), payload],
    ];
    this.#space.replaced(payload.length);
    return await applyWrite(this.#db, { ...write, records });
  }
}
