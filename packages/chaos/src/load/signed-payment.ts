// Single-input payments, signed with the native library for speed.

import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import { TX_VERSION } from "@timecoin/protocol/ledger/params";
import type { OutPoint, Satoshi, Transaction, TxOutput } from "@timecoin/protocol/types/chain";

export interface Coin {
  readonly value: Satoshi;
  readonly outPoint: OutPoint;
}

/** Spends a coin. Whatever the outputs leave is the fee. */
export function payCoin(
  { outPoint }: Coin,
  outputs: readonly TxOutput[],
  key: SigningKey,
  genesisHash: Uint8Array,
): Transaction {
  const body = { version: TX_VERSION, inputs: [outPoint], outputs, payload: new Uint8Array() };
  const signature = key.sign(txSignBytes(genesisHash, txidOf(body)));
  return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
}

/** The outputs of a transaction as coins. */
export function coinsOf({ body }: Transaction): readonly Coin[] {
  const txid = txidOf(body);
  return body.outputs.map(({ value }, index) => ({ value, outPoint: { txid, index } }));
}
