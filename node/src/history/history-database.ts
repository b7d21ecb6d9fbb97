// The history on disk: a LevelDB of its own, which is never synced. A write is atomic, and includes a checkpoint that
// replaces the previous one under the next number. After a power failure LevelDB may skip a write and keep later ones.
// Two checkpoints then remain, so the gap is noticed.

import type { Height, OutPoint } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { ClassicLevel } from "classic-level";
import { Database } from "../adapters/level-store/database.ts";
import { endedWithinMerge, mergeEndsProcess } from "../adapters/level-store/merge-trial.ts";
import { PrunedSpace } from "../adapters/level-store/pruned-space.ts";
import { type LevelDatabase, readPayload, readRecord } from "../adapters/level-store/reads.ts";
import { seal, UtxoRecord, unseal } from "../adapters/level-store/records.ts";
import { rewriteSplitKeys } from "../adapters/level-store/split-keys.ts";
import {
  addressName,
  type ChainPosition,
  type HistoryRange,
  type PageRequest,
  type ScannedPayments,
} from "./api.ts";
import type { BlockPayments, Entry } from "./block-payments.ts";
import {
  CHECKPOINT_RANGE,
  type Checkpoint,
  decodeCheckpoint,
  decodePositions,
  encodeCheckpoint,
  encodeGroup,
  encodePositions,
  entryIn,
  firstPositionOfGroupKey,
  GROUP_ENTRIES,
  heightOfAddressKey,
  KEYS,
  numberOfKey,
  outPointOfPayoutKey,
  PAYOUT_RANGE,
  type StoredEntry,
  UNORDERED_RANGES,
} from "./records.ts";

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
/** A cursor may name any position, and a key has two bytes for it. */
const MAX_POSITION = 2 ** 16;

type Batch = ReturnType<LevelDatabase["batch"]>;

/** The index cannot be continued, and must be built again. */
export const unusable = (reason: string): CodedError => new CodedError("STORE_CORRUPT", reason);

/** The ascending positions of each address, by its name. */
function positionsByAddress(entries: readonly Entry[]): Map<string, number[]> {
  const found = new Map<string, number[]>();
  entries.forEach(({ inputs, outputs }, position) => {
    for (const { address } of [...inputs, ...outputs]) {
      const name = addressName(address);
      const positions = found.get(name);
      if (positions === undefined) found.set(name, [position]);
      else if (positions.at(-1) !== position) positions.push(position);
    }
  });
  return found;
}

const entriesIn = (group: Uint8Array): Entry[] =>
  Array.from({ length: GROUP_ENTRIES }, (_, at) => entryIn(group, at) ?? []).flat();

const put = (batch: Batch, key: Uint8Array, payload: Uint8Array): void =>
  void batch.put(key, seal(key, payload));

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
    if (isEmptied) await ClassicLevel.destroy(directory);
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
  async add(blocks: readonly BlockPayments[], checkpoint: Checkpoint): Promise<Set<string>> {
    const batch = this.#db.batch();
    const names = new Set<string>();
    for (const { height, timeMs, entries, payouts, spentRewards } of blocks) {
      for (let first = 0; first < entries.length; first += GROUP_ENTRIES) {
        const group = entries.slice(first, first + GROUP_ENTRIES);
        put(batch, KEYS.group(height, first), encodeGroup(timeMs, group));
      }
      for (const [name, positions] of positionsByAddress(entries)) {
        put(batch, KEYS.address(name, height), encodePositions(positions));
        names.add(name);
      }
      for (const outPoint of spentRewards) batch.del(KEYS.payout(outPoint));
      for (const coin of payouts)
        put(batch, KEYS.payout(coin.outPoint), UtxoRecord.serialize(coin));
    }
    await this.#write(batch, checkpoint);
    return names;
  }

  /** Deletes some payments from `lowest` up to below the checkpoint's range. Returns the `lowest` of the next call. */
  async prune(lowest: Height, checkpoint: Checkpoint): Promise<Height> {
    const range = { gte: KEYS.group(lowest, 0), lt: KEYS.group(checkpoint.from, 0) };
    const groups = await this.#db.iterator({ ...range, limit: PRUNED_GROUPS }).all();
    if (groups.length > 0) await this.#write(this.#deletionOf(groups), checkpoint);
    const last = groups[PRUNED_GROUPS - 1];
    this.#prunedBelow = last === undefined ? checkpoint.from : numberOfKey(last[0]);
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
    { address, start, isDescending, limit }: PageRequest,
    { from, to }: HistoryRange,
  ): Promise<ChainPosition[]> {
    const low = isDescending ? from : Math.max(from, start?.height ?? from);
    const high = isDescending ? Math.min(to, start?.height ?? to) : to;
    if (low > high) return [];
    const direction = isDescending ? -1 : 1;
    const found: ChainPosition[] = [];
    // Each record has a position, but those of the first may all lie before the start.
    const wanted = { low, high, reverse: isDescending, limit: limit + 1 };
    for await (const [height, payload] of this.#records(addressName(address), wanted)) {
      const positions = decodePositions(payload);
      for (const position of isDescending ? positions.toReversed() : positions) {
        if (height === start?.height && direction * (position - start.position) < 0) continue;
        if (found.push({ height, position }) === limit) return found;
      }
    }
    return found;
  }

  async scan({ height, position }: ChainPosition, to: Height): Promise<ScannedPayments> {
    const gte = KEYS.group(height, Math.min(position, MAX_POSITION));
    const iterator = this.#db.iterator({ gte, lt: KEYS.group(to + 1, 0), ...SCAN });
    let groups: readonly [Uint8Array, Uint8Array][];
    try {
      groups = await iterator.nextv(SCAN.limit);
    } finally {
      await iterator.close();
    }
    const names = groups
      .flatMap(([key, value]) => entriesIn(unseal(key, value)))
      .flatMap(({ inputs, outputs }) => [...inputs, ...outputs])
      .map(({ address }) => addressName(address));
    const [last] = groups.at(-1) ?? [];
    const next = last && {
      height: numberOfKey(last),
      position: firstPositionOfGroupKey(last) + GROUP_ENTRIES,
    };
    return { names, next };
  }

  async *#records(
    name: string,
    { low, high, ...order }: { low: Height; high: Height; reverse: boolean; limit: number },
  ): AsyncGenerator<readonly [Height, Uint8Array]> {
    if (high - low >= POINT_READS) {
      const range = { gte: KEYS.address(name, low), lte: KEYS.address(name, high), ...order };
      for await (const [key, value] of this.#db.iterator(range))
        yield [heightOfAddressKey(key), unseal(key, value)];
      return;
    }
    for (let step = 0; step <= high - low; step++) {
      const height = order.reverse ? high - step : low + step;
      const payload = readPayload(this.#db, KEYS.address(name, height));
      if (payload !== undefined) yield [height, payload];
    }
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

  #deletionOf(groups: readonly [Uint8Array, Uint8Array][]): Batch {
    const batch = this.#db.batch();
    for (const [key, value] of groups) {
      const [height, group] = [numberOfKey(key), unseal(key, value)];
      for (const name of positionsByAddress(entriesIn(group)).keys())
        batch.del(KEYS.address(name, height));
      batch.del(key);
    }
    return batch;
  }

  #write(batch: Batch, checkpoint: Checkpoint): Promise<void> {
    if (this.#compactionFailure !== undefined) throw this.#compactionFailure;
    batch.del(KEYS.checkpoint(this.#checkpointNumber++));
    const payload = encodeCheckpoint(checkpoint);
    put(batch, KEYS.checkpoint(this.#checkpointNumber), payload);
    this.#space.replaced(payload.length);
    return batch.write();
  }
}
