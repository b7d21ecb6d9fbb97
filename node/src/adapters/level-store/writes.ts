// Computes the records that a commit changes, as one LevelDB batch. An output that is created and
// spent within the batch is never written. A missing required record throws STORE_CORRUPT.

import { encodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { validatorStateToWire } from "@timecoin/protocol/codec/validator-state";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import { pooledEncoding } from "@timecoin/protocol/crypto/pooled-bytes";
import type { Height, OutPoint } from "@timecoin/protocol/types/chain";
import type { BlockCommit, StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import { type LevelDatabase, readBlock } from "./reads.ts";
import {
  BalanceRecord,
  corrupt,
  HeadRecord,
  HeightRecord,
  KEYS,
  keyName,
  LocationRecord,
  type Schema,
  type StoredHead,
  seal,
  UtxoRecord,
} from "./records.ts";

export type Write =
  | { readonly type: "put"; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: "del"; readonly key: Uint8Array };

/** Reads a current record. @throws CodedError STORE_CORRUPT if it is damaged. */
export type ReadRecord = <T>(key: Uint8Array, schema: Schema<T>) => T | undefined;

export function put<T>(key: Uint8Array, schema: Schema<T>, value: T): Write {
  return { type: "put", key, value: seal(key, pooledEncoding(schema, value)) };
}

export const putHead = ({ head, utxoCount }: StoredHead): Write => {
  const validatorState = validatorStateToWire(head.validatorState);
  return put(KEYS.head, HeadRecord, { ...head, validatorState, utxoCount });
};

export const putBase = (height: Height): Write => put(KEYS.base, HeightRecord, { height });

/** The block and its index entries. */
export function blockWrites({ certified, blockHash, txids }: StoredBlock): Write[] {
  const { height } = certified.block.header;
  const key = KEYS.block(height);
  return [
    { type: "put", key, value: seal(key, encodeCertifiedBlock(certified)) },
    put(KEYS.hash(blockHash), HeightRecord, { height }),
    ...txids.map((txid, index) => put(KEYS.tx(txid), LocationRecord, { height, index })),
  ];
}

/** Deletes what blockWrites() wrote. */
export const blockDeletes = ({ certified, blockHash, txids }: StoredBlock): Write[] =>
  [
    KEYS.block(certified.block.header.height),
    KEYS.hash(blockHash),
    ...txids.map((txid) => KEYS.tx(txid)),
  ].map((key) => ({ type: "del", key }));

/** An output and its entry in the address index. */
export function outputWrites(utxo: Utxo): Write[] {
  const payload = pooledEncoding(UtxoRecord, utxo);
  return [KEYS.utxo(utxo.outPoint), KEYS.ofAddress(utxo)].map((key) => ({
    type: "put",
    key,
    value: seal(key, payload),
  }));
}

const nameOf = ({ txid, index }: OutPoint): string => `${toHex(txid)}:${index}`;

/** What several blocks change together. */
export function netChange(
  blocks: readonly Pick<BlockCommit, "created" | "spent">[],
): Pick<BlockCommit, "created" | "spent"> {
  const [only] = blocks;
  if (only !== undefined && blocks.length === 1) return only;
  const created = new Map<string, Utxo>();
  const spent: Utxo[] = [];
  for (const block of blocks) {
    for (const utxo of block.spent) {
      if (!created.delete(nameOf(utxo.outPoint))) spent.push(utxo);
    }
    for (const utxo of block.created) created.set(nameOf(utxo.outPoint), utxo);
  }
  return { created: [...created.values()], spent };
}

/** The changes of the output table, its index by address and the balances. */
export function utxoWrites(
  read: ReadRecord,
  { created, spent }: Pick<BlockCommit, "created" | "spent">,
): Write[] {
  const balances = new Balances();
  const writes: Write[] = [];
  for (const utxo of spent) {
    const key = KEYS.utxo(utxo.outPoint);
    if (read(key, UtxoRecord) === undefined)
      throw corrupt(`the spent output ${keyName(key)} is missing`);
    writes.push({ type: "del", key }, { type: "del", key: KEYS.ofAddress(utxo) });
    balances.change(utxo, -1);
  }
  for (const utxo of created) {
    writes.push(...outputWrites(utxo));
    balances.change(utxo, 1);
  }
  writes.push(...balances.writes(read));
  return writes;
}

/** Sums of changes by address. */
export class Balances {
  readonly #changes = new Map<string, { address: Uint8Array; balance: bigint; count: number }>();

  change({ address, value }: Utxo, sign: 1 | -1): void {
    const name = toHex(address);
    const sum = this.#changes.get(name) ?? { address, balance: 0n, count: 0 };
    sum.balance += BigInt(sign) * value;
    sum.count += sign;
    this.#changes.set(name, sum);
  }

  /** The balance records after applying the changes to what `read` returns. */
  writes(read: ReadRecord): Write[] {
    return [...this.#changes.values()].map(({ address, balance, count }): Write => {
      const key = KEYS.balance(address);
      const old = read(key, BalanceRecord) ?? { balance: 0n, count: 0 };
      const next = { balance: old.balance + balance, count: old.count + count };
      if (next.count < 0 || next.balance < 0n)
        throw corrupt(`the balance ${keyName(key)} is wrong`);
      return next.count === 0 ? { type: "del", key } : put(key, BalanceRecord, next);
    });
  }
}

/**
 * Writes all records atomically. A chained batch costs 1.6 µs of event loop time per record; an
 * array costs 3.9 µs, because the library copies and checks each one.
 */
export async function writeBatch(
  db: LevelDatabase,
  writes: readonly Write[],
  options: { readonly sync: boolean },
): Promise<void> {
  const batch = db.batch();
  for (const write of writes) {
    if (write.type === "put") batch.put(write.key, write.value);
    else batch.del(write.key);
  }
  await batch.write(options);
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
): { readonly base: Height; readonly writes: Write[] } {
  const writes: Write[] = [];
  let txs = 0;
  let next = base;
  while (next < height && next - base < MAX_BLOCKS && txs < MAX_TXS) {
    const certified = readBlock(db, next);
    if (certified === undefined) {
      // A hole: its index entries stay, and point below the base.
      writes.push({ type: "del", key: KEYS.block(next) });
    } else {
      writes.push(...blockDeletes(storedBlockOf(certified)));
      txs += certified.block.transactions.length;
    }
    next++;
  }
  writes.push(putBase(next));
  return { base: next, writes };
}
