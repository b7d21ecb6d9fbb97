// One atomic write to the database, and the records that blocks and outputs add to it.

import { encodeCertificate } from "@timecoin/protocol/codec/chain";
import { encodeValidatorState } from "@timecoin/protocol/codec/validator-state";
import { pooledEncoding } from "@timecoin/protocol/crypto/pooled-bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { rulesVersionOf } from "@timecoin/protocol/types/rules";
import type { ValidatorState } from "@timecoin/protocol/types/validator-state";
import type { ChainedBatch } from "classic-level";
import { type BlockRecord, encodeBlockRecord } from "./block-records.ts";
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
import type { LevelDatabase } from "./reads.ts";
import {
  EncodedHeadRecord,
  FORMAT_VERSION,
  HeightRecord,
  KEYS,
  RULES_FORMAT_VERSION,
  type Schema,
  SINGLE_CERTIFICATE_FORMAT_VERSION,
  SINGLE_VOTES_FORMAT_VERSION,
  type StoredHead,
  seal,
  VersionRecord,
  VOTES_FORMAT_VERSION,
} from "./records.ts";

export interface Write {
  readonly type: "put";
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export function put<T>(key: Uint8Array, schema: Schema<T>, value: T): Write {
  return { type: "put", key, value: seal(key, pooledEncoding(schema, value)) };
}

/** It follows the version of the rules, which never falls, and not the approvals, which come and go. */
function formatOf(state: ValidatorState, hasSingle: boolean): number {
  if (rulesVersionOf(state) >= MEMBER_VOTES_RULES)
    return hasSingle ? SINGLE_VOTES_FORMAT_VERSION : VOTES_FORMAT_VERSION;
  if (hasSingle) return SINGLE_CERTIFICATE_FORMAT_VERSION;
  return state.rules === undefined ? FORMAT_VERSION : RULES_FORMAT_VERSION;
}

/**
 * The head, and the format version if the head or a block raises it. They must be written together.
 * @param hasSingle whether the database may hold a block in the single form.
 */
export function putHead({ head, utxoCount }: StoredHead, hasSingle = false): Write[] {
  const validatorState = encodeValidatorState(head.validatorState);
  const record = put(KEYS.head, EncodedHeadRecord, { ...head, validatorState, utxoCount });
  const version = formatOf(head.validatorState, hasSingle);
  if (version === FORMAT_VERSION) return [record];
  return [put(KEYS.version, VersionRecord, { version }), record];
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

  /**
   * The block and its index entries.
   * @param isSingle only for a block that the next one will follow, and in the order of heights.
   */
  putBlock({ certified, blockHash, txids }: StoredBlock, isSingle = false): void {
    const { block, certificate } = certified;
    const { height } = block.header;
    this.putBlockRecord({ block, certificate: isSingle ? undefined : certificate });
    if (isSingle) this.#putSealed(KEYS.certificate(height), encodeCertificate(certificate));
    this.add(put(KEYS.hash(blockHash), HeightRecord, { height }));
    inKeyOrder(
      txids,
      (txid) => txid,
      (txid, index) => this.#putFixed(locationRecord(txid, height, index)),
    );
  }

  /** Only the block's record. */
  putBlockRecord(record: BlockRecord): void {
    this.#putSealed(KEYS.block(record.block.header.height), encodeBlockRecord(record));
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

  #putSealed(key: Uint8Array, payload: Uint8Array): void {
    this.#put(key, seal(key, payload));
  }

  #putFixed(record: FixedRecord): void {
    this.#put(record.key, record.sealed());
  }

  #put(key: Uint8Array, value: Uint8Array): void {
    this.#batch.put(key, value);
    this.#sizeBytes += key.length + value.length;
  }
}
