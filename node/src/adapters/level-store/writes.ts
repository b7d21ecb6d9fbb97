// One atomic write to the database, and the records that blocks and outputs add to it.

import { encodeCertificate } from "@timecoin/protocol/codec/chain";
import { encodeValidatorState } from "@timecoin/protocol/codec/validator-state";
import { pooledEncoding } from "@timecoin/protocol/crypto/pooled-bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { StoredBlock } from "@timecoin/protocol/types/ledger";
import { type BlockRecord, encodeBlockRecord } from "./block-records.ts";
import type { ChangedCoins, ChangedRows } from "./changed-outputs.ts";
import {
  type FixedRecord,
  LOCATION,
  listedRecord,
  locationRecord,
  WORD_BYTES,
} from "./fixed-records.ts";
import { RecordBatch } from "./record-batch.ts";
import { RecordList } from "./record-list.ts";
import {
  CountRecord,
  EncodedHeadRecord,
  FORMAT_VERSION,
  formatVersionOf,
  HeightRecord,
  KEYS,
  MARKER_ZERO_BYTES,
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

/** The head, and the format version, which the same write raises in a database of an older format. */
export function putHead({ head, utxoCount, markerRowCount }: StoredHead): Write[] {
  const validatorState = encodeValidatorState(head.validatorState);
  const version = formatVersionOf(head);
  const markerRows = { count: markerRowCount };
  return [
    put(KEYS.version, VersionRecord, { version }),
    put(KEYS.head, EncodedHeadRecord, { ...head, validatorState, utxoCount }),
    ...(version > FORMAT_VERSION ? [put(KEYS.markerRows, CountRecord, markerRows)] : []),
  ];
}

export const putBase = (height: Height): Write => put(KEYS.base, HeightRecord, { height });

export class Batch extends RecordBatch {
  add({ key, value }: Write): void {
    this.put(key, value);
  }

  /**
   * The block and its index entries.
   * @param isSingle leaves the certificate out of the block's record, because the next block will carry one. Such blocks
   * must come in the order of their heights.
   */
  putBlock(stored: StoredBlock, isSingle = false): void {
    const { block, certificate } = stored.certified;
    this.putBlockRecord({ block, certificate: isSingle ? undefined : certificate });
    if (isSingle)
      this.#putSealed(KEYS.certificate(block.header.height), encodeCertificate(certificate));
    this.#putIndexes(stored);
  }

  /** The parent of a stored block. That block carries its certificate, so its own is neither used nor trusted. */
  putParent(stored: StoredBlock): void {
    this.putBlockRecord({ block: stored.certified.block, certificate: undefined });
    this.#putIndexes(stored);
  }

  #putIndexes({ certified, blockHash, txids }: StoredBlock): void {
    const { height } = certified.block.header;
    this.add(put(KEYS.hash(blockHash), HeightRecord, { height }));
    const locations = new RecordList(LOCATION, txids.length);
    txids.forEach((txid, index) => {
      locationRecord(txid, height, index);
      locations.push();
    });
    for (const index of locations.roughOrder()) this.change(locations.at(index), false);
  }

  /** Only the block's record. */
  putBlockRecord(record: BlockRecord): void {
    this.#putSealed(KEYS.block(record.block.header.height), encodeBlockRecord(record));
  }

  /** Coins with their entries in the address index, and the rows of markers. */
  changeOutputs(coins: ChangedCoins, markers: ChangedRows): void {
    for (const index of markers.roughOrder(MARKER_ZERO_BYTES / WORD_BYTES))
      this.change(markers.at(index), markers.isSpent(index));
    for (const index of coins.roughOrder()) this.change(coins.at(index), coins.isSpent(index));
    for (const index of coins.byAddress) {
      coins.at(index);
      this.change(listedRecord(), coins.isSpent(index));
    }
  }

  change(record: FixedRecord, isDeleted: boolean): void {
    if (isDeleted) this.del(record.key);
    else this.put(record.key, record.sealed());
  }

  #putSealed(key: Uint8Array, payload: Uint8Array): void {
    this.put(key, seal(key, payload));
  }
}
