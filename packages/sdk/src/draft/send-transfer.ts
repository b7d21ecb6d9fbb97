// A signed transaction with its facts, as programs report it, and who must sign it. Pure.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { referenceOf } from "@timecoin/protocol/ledger/payment-terms";
import type { Satoshi, Witness } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { sumOf } from "./build-transfer.ts";
import type { AsyncValidatorRequest, Draft, ProvenBody } from "./draft-transfer.ts";

export type { ValidatorRequest } from "./draft-transfer.ts";

/**
 * The amount that a validator request pays back to its sender, because a transaction needs an output. A registration
 * creates a small coin for later requests: under rules version 1, the fee for spending a large coin is a share of all
 * its change.
 */
export const refundAmount = ({ locked }: Pick<AsyncValidatorRequest, "locked">): Satoshi =>
  locked > 0n ? 1_000_000n : 10_000n;

/** In the receipt of a transaction that its node no longer has, a text that is not known is empty. */
export interface PreparedTransfer {
  readonly txid: string;
  readonly hex: string;
  /** The payer. Under rules before version 4, the address of the first coin. */
  readonly from: string;
  /** The first receiver, with its reference. */
  readonly to: string;
  /** What all receivers get, in TIME. */
  readonly amount: string;
  /** Their number, if there are several. */
  readonly receivers?: number;
  readonly fee: string;
  readonly change: string;
  /** The bond that the transaction locks, if any. */
  readonly bond?: string;
  /** The number of coins that it spends. */
  readonly inputs?: number;
  /** 32 hex digits. Both are absent under rules before version 4. */
  readonly paymentId?: string;
  readonly expiresAtMs?: number;
}

export const notOwner = (address: string): CodedError =>
  new CodedError("KEY_NOT_OWNER", `none of the keys owns the address ${address}`);

/** In the order of the witnesses. */
export function listSigningAddresses({ body, inputs, network }: ProvenBody): readonly string[] {
  const owners = inputs.map(({ address }) => address);
  return body.terms ? [...new Set([encodeAddress(body.terms.payer, network), ...owners])] : owners;
}

export function transferOf(draft: Draft, witnesses: readonly Witness[]): PreparedTransfer {
  const { body, inputs, network, fee, change, locked } = draft;
  const paid = change === 0n ? body.outputs : body.outputs.slice(0, -1);
  const [from] = listSigningAddresses(draft);
  invariant(paid[0] !== undefined && from !== undefined, "a payment has a coin and a receiver");
  const { terms } = body;
  return {
    txid: toHex(txidOf(body)),
    hex: toHex(encodeTransaction({ body, witnesses })),
    from,
    to: encodeAddress(paid[0].address, network, referenceOf(body, 0)),
    amount: formatTime(sumOf(paid)),
    ...(paid.length === 1 ? {} : { receivers: paid.length }),
    fee: formatTime(fee),
    change: formatTime(change),
    ...(locked === 0n ? {} : { bond: formatTime(locked) }),
    inputs: inputs.length,
    ...(terms && { paymentId: toHex(terms.paymentId), expiresAtMs: terms.expiresAtMs }),
  };
}
