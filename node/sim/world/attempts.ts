// Transactions of version 2: the attempts of one payer at a few payments, each from a coin of its own. A run is much
// shorter than a marker lasts, so some of these payments were made a minute before it (history.ts).

import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { CANCELLATION_REFERENCE } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { orderHashOf, paymentIdOf, UNNAMED } from "@timecoin/protocol/crypto/payment-id";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import type { PaymentTerms, Transaction, UnixMs } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import { type Chain, walletKey } from "./chain.ts";

/**
 * The payments of the history, by how long before the run they expired. So the first marker ends when the run begins,
 * the second one a second later, and the third one lasts.
 */
const OLD_PAYMENTS = { "unnamed ended": 60_000, "unnamed ending": 59_000, old: 60_000 };

export const PAYMENT_NAMES = [...Object.keys(OLD_PAYMENTS), "first", "second", "unnamed"];

/** The wallets that attempts spend from. The first ones have paid the old payments. */
export const ATTEMPT_WALLETS = 16;
export const FIRST_UNSPENT = Object.keys(OLD_PAYMENTS).length;
/** An attempt of this lifetime outlasts every run. */
export const LONG_LIFETIME_MS = 3_600_000;

/** It owns no coin, so it signs beside the wallet. */
const PAYER = walletKey(1_000);
const FEE = 20_000n;

export interface AttemptSpend {
  /** It selects the payment id. The payment is named, unless this begins with "unnamed". */
  readonly payment: string;
  readonly wallet: number;
  readonly expiresAtMs: UnixMs;
  /** It pays the payer. */
  readonly cancels?: boolean | undefined;
  /** It pays twice the usual fee, and so replaces a pending attempt. */
  readonly outbids?: boolean | undefined;
}

/** The same spend gives the same bytes. */
export function attemptOf({ genesisHash, state }: Chain, spend: AttemptSpend): Transaction {
  const { payment, wallet, expiresAtMs, cancels = false, outbids = false } = spend;
  const utxo = state.utxos[wallet];
  invariant(utxo !== undefined, "a wallet has its allocation");
  const isNamed = !payment.startsWith("unnamed");
  const payer = keyHashOf(PAYER.publicKey);
  const fee = outbids ? 2n * FEE : FEE;
  const address = cancels ? payer : keyHashOf(walletKey(0).publicKey);
  const reference = cancels ? CANCELLATION_REFERENCE : new Uint8Array(16).fill(1);
  const terms: PaymentTerms = {
    payer,
    paymentId: paymentIdOf(payer, payment),
    expiresAtMs,
    fee,
    orderHash: isNamed ? orderHashOf(cancels ? [] : [{ address, reference, value: 0n }]) : UNNAMED,
    references: cancels && isNamed ? [] : [{ index: 0, reference }],
  };
  const outputs = [{ value: utxo.value - fee, address }];
  const body = { version: 2, inputs: [utxo.outPoint], outputs, payload: new Uint8Array(0), terms };
  const signBytes = txSignBytes(genesisHash, txidOf(body));
  const witnesses = [PAYER, walletKey(wallet)].map((key) => ({
    publicKey: key.publicKey,
    signature: key.sign(signBytes),
  }));
  return { body, witnesses };
}

/** The payments of the history of a run that begins at `startMs`. */
export const listOldPayments = (
  chain: Chain,
  firstWallet: number,
  startMs: UnixMs,
): Transaction[] =>
  Object.entries(OLD_PAYMENTS).map(([payment, agoMs], i) =>
    attemptOf(chain, { payment, wallet: firstWallet + i, expiresAtMs: startMs - agoMs }),
  );
