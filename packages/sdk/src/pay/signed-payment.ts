// What the bytes of a signed transaction show by themselves. Pure.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import {
  type AddressNetwork,
  addressOf,
  CANCELLATION_REFERENCE,
} from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { isNamed, orderHashOf } from "@timecoin/protocol/crypto/payment-id";
import { verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { referenceOf } from "@timecoin/protocol/ledger/payment-terms";
import type {
  PaymentTerms,
  Transaction,
  TransactionBody,
  Witness,
} from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { outputsOf } from "../draft/draft-file.ts";
import type { Receiver, Spending } from "../draft/draft-transfer.ts";
import type { PreparedTransfer } from "../draft/send-transfer.ts";

export interface SignedBytes {
  readonly hex: string;
  /** The fee in TIME that its payer has accepted. Version 1 does not state it, and a node's default limit applies. */
  readonly fee?: string | undefined;
}

export interface DecodedPayment extends Transaction {
  readonly txid: string;
  readonly hex: string;
}

/** @throws CodedError CODEC_MALFORMED */
export function decodePayment(hex: string): DecodedPayment {
  const transaction = decodeTransaction(fromHex(hex));
  return { ...transaction, txid: toHex(txidOf(transaction.body)), hex };
}

export const isSignedFor = (genesisHash: string, txid: string, witness: Witness): boolean =>
  verifyPure(
    witness.signature,
    txSignBytes(fromHex(genesisHash), fromHex(txid)),
    witness.publicKey,
  );

/** The payer first. */
export const signersOf = (
  { witnesses }: Transaction,
  network: AddressNetwork,
): readonly string[] => [
  ...new Set(witnesses.map(({ publicKey }) => addressOf(publicKey, network))),
];

export const isSamePayment = (
  one: Pick<PaymentTerms, "payer" | "paymentId"> | undefined,
  other: Pick<PaymentTerms, "payer" | "paymentId"> | undefined,
): boolean =>
  one !== undefined &&
  other !== undefined &&
  equalBytes(one.payer, other.payer) &&
  equalBytes(one.paymentId, other.paymentId);

export function isCancellation(body: TransactionBody): boolean {
  const [{ terms }, reference] = [body, referenceOf(body, 0)];
  if (terms !== undefined && isNamed(terms)) return equalBytes(terms.orderHash, orderHashOf([]));
  return reference !== undefined && equalBytes(reference, CANCELLATION_REFERENCE);
}

/**
 * Checks bytes that a caller has stored.
 * @throws CodedError CODEC_MALFORMED, TX_WITNESS_COUNT or TX_SIGNATURE: no node of this network can accept them.
 */
export function checkSigned(genesisHash: string, hex: string): DecodedPayment {
  const payment = decodePayment(hex);
  const { txid, body, witnesses } = payment;
  if (
    witnesses.length === 0 ||
    (body.terms === undefined && witnesses.length !== body.inputs.length)
  )
    throw new CodedError("TX_WITNESS_COUNT", `transaction ${txid} is not signed`);
  const distinct = new Map(witnesses.map((one) => [toHex(one.signature), one]));
  if ([...distinct.values()].every((witness) => isSignedFor(genesisHash, txid, witness)))
    return payment;
  const reason = `transaction ${txid} is not signed for the network with genesis ${genesisHash}. It may be open on another network`;
  const action =
    "Do not pay again yet. Check that the node is one of the payment's network, and that the hex is whole.";
  throw new CodedError("TX_SIGNATURE", reason, { action });
}

const totalOf = (receivers: readonly Receiver[]): bigint =>
  receivers.reduce((sum, { amount }) => sum + amount, 0n);

const describeReceivers = (paid: readonly Receiver[]) => ({
  to: paid[0]?.to ?? "",
  amount: formatTime(totalOf(paid)),
  ...(paid.length > 1 && { receivers: paid.length }),
});

/** Without the order, what goes to a signer counts as change, unless everything does. */
export function describeSigned(
  payment: DecodedPayment,
  network: AddressNetwork,
  spending?: Spending,
): PreparedTransfer {
  const { txid, hex, body } = payment;
  const [signers, outputs] = [signersOf(payment, network), outputsOf({ body, network })];
  const foreign = outputs.filter(({ to }) => !signers.includes(to));
  const guessed = foreign.length > 0 ? foreign : outputs;
  const isOrder = spending?.kind === "pay" && totalOf(spending.receivers) <= totalOf(outputs);
  const paid = isOrder ? spending.receivers : guessed;
  const { terms } = body;
  return {
    txid,
    hex,
    from: signers[0] ?? "",
    ...describeReceivers(paid),
    fee: terms ? formatTime(terms.fee) : "",
    change: formatTime(totalOf(outputs) - totalOf(paid)),
    inputs: body.inputs.length,
    ...(terms && { paymentId: toHex(terms.paymentId), expiresAtMs: terms.expiresAtMs }),
  };
}

/** What the order shows of a transaction whose bytes nobody has. */
export const describeOrder = (spending: Spending | undefined): PreparedTransfer => ({
  txid: "",
  hex: "",
  from: "",
  to: spending?.kind === "all" ? spending.to : "",
  amount: "",
  ...(spending?.kind === "pay" && describeReceivers(spending.receivers)),
  fee: "",
  change: "",
});
