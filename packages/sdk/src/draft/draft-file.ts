// The file that takes a payment to a machine without a node (docs/reference/wallet-files.md). A transaction of version 2
// states its fee. One of version 1 does not, so its draft has the first format, with a proof of each coin's value. Pure.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { TX_VERSION, TX_VERSION_WITH_TERMS } from "@timecoin/protocol/ledger/params";
import { areReferencesInOrder, referenceOf } from "@timecoin/protocol/ledger/payment-terms";
import type { TransactionBody } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import type { ProvenBody, Receiver } from "./draft-transfer.ts";

type Body = Pick<ProvenBody, "body" | "network">;

/** Each output, with its reference in its address. */
export const outputsOf = ({ body, network }: Body): readonly Receiver[] =>
  body.outputs.map(({ address, value }, index) => ({
    to: encodeAddress(address, network, referenceOf(body, index)),
    amount: value,
  }));

export interface ShownOutput {
  readonly address: string;
  /** In TIME. */
  readonly amount: string;
  /** 32 hex digits. */
  readonly reference?: string;
}

export const showOutputs = ({ body, network }: Body): readonly ShownOutput[] =>
  body.outputs.map(({ address, value }, index) => {
    const reference = referenceOf(body, index);
    const shown = { address: encodeAddress(address, network), amount: formatTime(value) };
    return { ...shown, ...(reference && { reference: toHex(reference) }) };
  });

/** The terms and outputs of a version 2 transaction, for people and signers who do not decode it. */
export function showTerms({ body, network }: Body) {
  if (body.terms === undefined) return undefined;
  const { payer, paymentId, expiresAtMs, fee, orderHash } = body.terms;
  const terms = {
    payer: encodeAddress(payer, network),
    paymentId: toHex(paymentId),
    expiresAtMs,
    fee: formatTime(fee),
    orderHash: toHex(orderHash),
  };
  return { terms, outputs: showOutputs({ body, network }) };
}

export function formatDraft(draft: ProvenBody): string {
  const { genesisHash, network, body, inputs } = draft;
  const common = {
    genesisHash: toHex(genesisHash),
    network,
    transaction: toHex(encodeTransaction({ body, witnesses: [] })),
    coins: inputs.map(({ address, value, height = 0 }) => ({
      address,
      amount: formatTime(value),
      height,
    })),
  };
  const shown = showTerms(draft);
  const proofs = [...new Set(inputs.flatMap(({ maker }) => maker ?? []))];
  const file = shown
    ? { type: STORED_FORMATS.draft, ...common, ...shown }
    : { type: STORED_FORMATS.draft1, ...common, proofs };
  return `${JSON.stringify(file, undefined, 2)}\n`;
}

export const invalid = (reason: string): CodedError => new CodedError("DRAFT_INVALID", reason);

export const bodyIn = (hex: string): TransactionBody => decodeTransaction(fromHex(hex)).body;

/**
 * The body of a transaction that only pays.
 * @throws CodedError DRAFT_INVALID or CODEC_MALFORMED
 */
export function paymentIn(hex: string): TransactionBody {
  const body = bodyIn(hex);
  const { version, inputs, outputs, payload, terms } = body;
  if (version !== (terms ? TX_VERSION_WITH_TERMS : TX_VERSION) || payload.length > 0)
    throw invalid("the transaction is not a plain payment");
  if (terms !== undefined && !areReferencesInOrder(terms, outputs.length))
    throw invalid("its references do not name outputs in ascending order");
  if (inputs.length === 0 || outputs.length === 0)
    throw invalid("the transaction lacks inputs or outputs");
  if (new Set(inputs.map(outPointText)).size < inputs.length)
    throw invalid("the transaction spends a coin twice");
  return body;
}
