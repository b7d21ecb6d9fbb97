// One atomic write to the database, and the records that blocks and outputs add to it.

import { encodeCertificate } from "@timecoin/protocol/codec/chain";
import { encodeValidatorState } from "@timecoin/protocol/codec/validator-state";
import { pooledEncoding } from "@timecoin/protocol/crypto/pooled-bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { StoredBlock } from "@timecoin/protocol/types/ledger";
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { rulesVersionOf } from "@timecoin/protocol/types/rules";
import type { ValidatorState } from "@timecoin/protocol/types/validator-state";
import { type BlockRecord, encodeBlockRecord } from "./block-records.ts";
import type { ChangedOutputs } from "./changed-outputs.ts";
import { type FixedRecord, LOCATION, listedRecord, locationRecord } from "./fixed-records.ts";
import { RecordBatch } from "./record-batch.ts";
import { RecordList } from "./record-list.ts";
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

export class Batch extends RecordBatch {
  add({ key, value }: Write): void {
    this.put(key, value);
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

  /** Outputs and their entries in the address index. */
  changeOutputs(outputs: ChangedOutputs): void {
    for (const index of outputs.roughOrder())
      this.change(outputs.at(index), outputs.isSpent(index));
    for (const index of outputs.byAddress) {
      outputs.at(index);
      this.change(listedRecord(), outputs.isSpent(index));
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
