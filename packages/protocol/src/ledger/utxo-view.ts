// The ledger's only read: the unspent output at an outpoint. The store provides it for the last committed block. The
// mempool and a block being applied overlay their own changes.

import type { Height, OutPoint, Transaction } from "../types/chain.ts";
import type { Utxo } from "../types/ledger.ts";

export { outPointKey, outPointText } from "../codec/out-point.ts";

export interface UtxoView {
  /** Undefined if the output does not exist or is spent. */
  utxo(outPoint: OutPoint): Utxo | undefined;
}

/** One output of a transaction in block `height`, as the ledger stores it. */
export function outputOf(
  { body }: Transaction,
  { txid, index }: OutPoint,
  height: Height,
): Utxo | undefined {
  const output = body.outputs[index];
  return output === undefined ? undefined : { outPoint: { txid, index }, ...output, height };
}

export function outputsOf(tx: Transaction, txid: Uint8Array, height: Height): Utxo[] {
  return tx.body.outputs.map(({ value, address }, index) => ({
    outPoint: { txid, index },
    value,
    address,
    height,
  }));
}
