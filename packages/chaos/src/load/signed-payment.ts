// Single-input payments, signed with the native library for speed.

import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import { UNNAMED } from "@timecoin/protocol/crypto/payment-id";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { TX_VERSION, TX_VERSION_WITH_TERMS } from "@timecoin/protocol/ledger/params";
import type {
  OutPoint,
  Satoshi,
  Transaction,
  TransactionBody,
  TxOutput,
  UnixMs,
} from "@timecoin/protocol/types/chain";
import { PAYMENT_ID_BYTES } from "@timecoin/protocol/types/limits";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";

export interface Coin {
  readonly value: Satoshi;
  readonly outPoint: OutPoint;
}

/** The chain that a payment is signed for, and its expiry if the chain's rules have one. */
export interface Signing {
  readonly genesisHash: Uint8Array;
  readonly rulesVersion: number;
  readonly expiresAtMs: UnixMs;
}

const bodyOf = ({ outPoint }: Coin, outputs: readonly TxOutput[]): TransactionBody => ({
  version: TX_VERSION,
  inputs: [outPoint],
  outputs,
  payload: new Uint8Array(),
});

export function signBody(
  body: TransactionBody,
  key: SigningKey,
  genesisHash: Uint8Array,
): Transaction {
  const signature = key.sign(txSignBytes(genesisHash, txidOf(body)));
  return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
}

/** Spends a coin in version 1, which all rules accept and which never expires. Whatever the outputs leave is the fee. */
export const payCoin = (
  coin: Coin,
  outputs: readonly TxOutput[],
  key: SigningKey,
  genesisHash: Uint8Array,
): Transaction => signBody(bodyOf(coin, outputs), key, genesisHash);

/**
 * Like `payCoin`, but costs a node what the SDK's default costs: from rules version 4 on, it is an unnamed payment of
 * version 2. Its id follows from the coin and the outputs.
 */
export function payAsClient(
  coin: Coin,
  outputs: readonly TxOutput[],
  key: SigningKey,
  { genesisHash, rulesVersion, expiresAtMs }: Signing,
): Transaction {
  if (rulesVersion < PAYMENT_ID_RULES) return payCoin(coin, outputs, key, genesisHash);
  const body = bodyOf(coin, outputs);
  const terms = {
    payer: keyHashOf(key.publicKey),
    paymentId: txidOf(body).subarray(0, PAYMENT_ID_BYTES),
    expiresAtMs,
    fee: outputs.reduce((left, { value }) => left - value, coin.value),
    orderHash: UNNAMED,
    references: [],
  };
  return signBody({ ...body, version: TX_VERSION_WITH_TERMS, terms }, key, genesisHash);
}

/** The outputs of a transaction as coins. */
export function coinsOf({ body }: Transaction): readonly Coin[] {
  const txid = txidOf(body);
  return body.outputs.map(({ value }, index) => ({ value, outPoint: { txid, index } }));
}
