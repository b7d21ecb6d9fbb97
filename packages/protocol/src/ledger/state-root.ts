// The state root: a hash of the unspent outputs (as an LtHash accumulator), the fee pot, the supply and the validators.
// The input is a domain and fixed-size SSZ, pinned by golden vectors.

import { ContainerType } from "@chainsafe/ssz";
import { bytes32, uint64Big } from "../codec/basic-types.ts";
import { DOMAINS } from "../codec/domains.ts";
import { sha256 } from "../crypto/hash.ts";
import { validatorStateHashOf } from "../crypto/ids.ts";
import type { LtHash } from "../crypto/lthash.ts";
import { pooledBytes } from "../crypto/pooled-bytes.ts";
import type { BlockCommit, ChainHead, Utxo } from "../types/ledger.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import { hashUnderRules0 } from "./rules-0.ts";

export const ELEMENT_BYTES = 88;

const StateSchema = new ContainerType({
  utxoDigest: bytes32,
  feePot: uint64Big,
  supply: uint64Big,
  validatorState: bytes32,
});

/** The bytes of an unspent output in the accumulator: domain ‖ SSZ{txid, index, value, address, height}, 88 bytes. */
export const utxoElement = (utxo: Utxo): Uint8Array => elementWriter()(utxo);

export type OutputChange = Pick<BlockCommit, "created" | "spent">;

/** Removes the spent outputs from the accumulator, and adds the created ones. */
export function accumulate(accumulator: LtHash, { created, spent }: OutputChange): void {
  const elementOf = elementWriter();
  for (const utxo of spent) accumulator.remove(elementOf(utxo));
  for (const utxo of created) accumulator.add(elementOf(utxo));
}

/**
 * Returns a function that writes each element over the one before. With the SSZ library and new bytes for each, the
 * elements took half of a block's execution, not counting signatures and LtHash.
 */
export function elementWriter(): (utxo: Utxo) => Uint8Array {
  const element = pooledBytes(ELEMENT_BYTES);
  const numbers = new DataView(element.buffer, element.byteOffset, ELEMENT_BYTES);
  element.set(DOMAINS.utxo);
  return ({ outPoint, value, address, height }) => {
    element.set(outPoint.txid, 16);
    numbers.setUint32(48, outPoint.index, true);
    numbers.setBigUint64(52, value, true);
    element.set(address, 60);
    numbers.setUint32(80, height >>> 0, true);
    numbers.setUint32(84, Math.floor(height / 2 ** 32), true);
    return element;
  };
}

/** SHA-256(domain ‖ SSZ{digest of the accumulator, fee pot, supply, hash of the validators}): 32 bytes. */
export function stateRootOf(
  utxos: LtHash,
  { feePot, supply }: Pick<ChainHead, "feePot" | "supply">,
  validators: ValidatorState,
): Uint8Array {
  const validatorState = hashUnderRules0(validators) ?? validatorStateHashOf(validators);
  const state = StateSchema.serialize({
    utxoDigest: utxos.digest(),
    feePot,
    supply,
    validatorState,
  });
  return sha256(DOMAINS.state, state);
}
