// One atomic write to the database, and the records that blocks and outputs add to it.

import { encodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { encodeValidatorState } from "@timecoin/protocol/codec/validator-state";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import { pooledEncoding } from "@timecoin/protocol/crypto/pooled-bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import type { ChainedBatch } from "classic-level";
import {
  type Balance,
  balanceKey,
  balanceRecord,
  type FixedRecord,
  listedKey,
  listedRecord,
  locationRecord,
  outputKey,
  outputRecord,
} from "./fixed-records.ts";
import { type LevelDatabase, readBlock } from "./reads.ts";
import {
  EncodedHeadRecord,
  HeightRecord,
  KEYS,
  RULES_FORMAT_VERSION,
  type Schema,
  type StoredHead,
  seal,
  VersionRecord,
} from "./records.ts";

export interface Write {
  readonly type: "put";
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export function put<T>(key: Uint8Array, schema: Schema<T>, value: T): Write {
  return { type: "put", key, value: seal(key, pooledEncoding(schema, value)) };
}

const PUT_RULES_FORMAT: Write = {
  type: "put",
  key: KEYS.version,
  value: seal(KEYS.version, VersionRecord.serialize({ version: RULES_FORMAT_VERSION })),
};

/** The head, and the format version if the head raises it. They must be written together. */
export function putHead({ head, utxoCount }: StoredHead): Write[] {
  const validatorState = encodeValidatorState(head.validatorState);
  const record = put(KEYS.head, EncodedHeadRecord, { ...head, validatorState, utxoCount });
  return head.validatorState.rules === undefined ? [record] : [PUT_RULES_FORMAT, record];
}

export const putBase = (height: Height): Write => put(KEYS.base, HeightRecord, { height });

const txidOf = ({ outPoint }: Utxo): Uint8Array => outPoint.txid;
const addressOf = ({ address }: Pick<Utxo, "address">): Uint8Array => address;

/** More than the length of any array. */
const MAX_ITEMS = 2 ** 32;

/**
 * Visits items in the order of the first two bytes of their keys. LevelDB inserts each record into
 * a skip list, which takes half as long if the path to it is still in the processor's cache. The
 * order changes nothing else.
 */
function inKeyOrder<T>(
  items: readonly T[],
  keyOf: (item: T) => Uint8Array,
  visit: (item: T, index: number) => void,
): void {
  // Each number holds the two bytes and the index, because numbers sort without a callback.
  const order = new Float64Array(items.length);
  items.forEach((item, index) => {
    const key = keyOf(item);
    order[index] = (256 * (key[0] ?? 0) + (key[1] ?? 0)) * MAX_ITEMS + index;
  });
  for (const packed of order.sort()) {
    const index = packed >>> 0;
    visit(items[index] as T, index);
  }
}

/**
 * Records that are written together or not at all. It is LevelDB's chained batch, which copies each
 * record at once. An array of records costs more than twice as much.
 */
export class Batch {
  readonly #batch: ChainedBatch<LevelDatabase, Uint8Array, Uint8Array>;
  #sizeBytes = 0;

  constructor(db: LevelDatabase) {
    this.#batch = db.batch();
  }

  /** Of all keys and values. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  add({ key, value }: Write): void {
    this.#put(key, value);
  }

  /** The block and its index entries. */
  putBlock({ certified, blockHash, txids }: StoredBlock): void {
    const { height } = certified.block.header;
    const key = KEYS.block(height);
    this.#put(key, seal(key, encodeCertifiedBlock(certified)));
    this.add(put(KEYS.hash(blockHash), HeightRecord, { height }));
    inKeyOrder(
      txids,
      (txid) => txid,
      (txid, index) => this.#putFixed(locationRecord(txid, height, index)),
    );
  }

  /** Deletes what putBlock() wrote. */
  deleteBlock({ certified, blockHash, txids }: StoredBlock): void {
    this.delete(KEYS.block(certified.block.header.height));
    this.delete(KEYS.hash(blockHash));
    for (const txid of txids) this.delete(KEYS.tx(txid));
  }

  /** Outputs and their entries in the address index. */
  putOutputs(utxos: readonly Utxo[]): void {
    inKeyOrder(utxos, txidOf, (utxo) => this.#putFixed(outputRecord(utxo)));
    inKeyOrder(utxos, addressOf, (utxo) => this.#putFixed(listedRecord(utxo)));
  }

  deleteOutputs(utxos: readonly Utxo[]): void {
    inKeyOrder(utxos, txidOf, (utxo) => this.delete(outputKey(utxo.outPoint).key));
    inKeyOrder(utxos, addressOf, (utxo) => this.delete(listedKey(utxo).key));
  }

  /** An address without outputs has no record. */
  setBalances(balances: readonly (Balance & Pick<Utxo, "address">)[]): void {
    inKeyOrder(balances, addressOf, (balance) => {
      if (balance.count === 0) this.delete(balanceKey(balance.address).key);
      else this.#putFixed(balanceRecord(balance.address, balance));
    });
  }

  delete(key: Uint8Array): void {
    this.#batch.del(key);
    this.#sizeBytes += key.length;
  }

  /** Ends the batch. One that is never written is freed when the database closes. */
  write(options: { readonly sync: boolean }): Promise<void> {
    return this.#batch.write(options);
  }

  #putFixed(record: FixedRecord): void {
    this.#put(record.key, record.sealed());
  }

  #put(key: Uint8Array, value: Uint8Array): void {
    this.#batch.put(key, value);
    this.#sizeBytes += key.length + value.length;
  }
}

// Prunes the oldest blocks and their index entries, in small batches.

/** Per batch, so that pruning does not delay the next commit. */
const MAX_BLOCKS = 32;
const MAX_TXS = 500;

/** One batch that prunes blocks from `base` up to below `height`, and the new base. */
export function dropLowest(
  db: LevelDatabase,
  base: Height,
  height: Height,
): { readonly base: Height; readonly batch: Batch } {
  const batch = new Batch(db);
  let txs = 0;
  let next = base;
  while (next < height && next - base < MAX_BLOCKS && txs < MAX_TXS) {
    const certified = readBlock(db, next);
    if (certified === undefined) {
      // A hole: its index entries stay, and point below the base.
      batch.delete(KEYS.block(next));
    } else {
      batch.deleteBlock(storedBlockOf(certified));
      txs += certified.block.transactions.length;
    }
    next++;
  }
  batch.add(putBase(next));
  return { base: next, batch };
}
