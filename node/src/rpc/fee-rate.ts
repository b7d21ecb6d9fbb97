// The limit on the fee of a transaction that a client submits or tests. Whatever the outputs leave over is the fee, so
// a client that forgets its change would lose it. bitcoind's `maxfeerate` replaces the default limit.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { requiredFee } from "@timecoin/protocol/ledger/params";
import type { Satoshi, Transaction, TxOutput } from "@timecoin/protocol/types/chain";
import { fail } from "@timecoin/protocol/types/errors";
import { SMALL_FEE, usualFeeLimit } from "@timecoin/sdk/draft/build-transfer";
import { amountParam, satoshiIn } from "./amount-param.ts";
import { currentParams, type NodeApi } from "./node-api.ts";
import { findFee, unspentCoins } from "./spent-coins.ts";

/** An urgent payment outbids others, so it may pay a multiple of the lowest fee. */
const URGENT_FACTOR = 100n;

export const feeRateParam = amountParam
  .optional()
  .describe(
    `Refuse a fee above this many TIME for 1,000 bytes; 0 accepts any fee. If absent, the fee may exceed the required one by 0.1 TIME, by 1 % of what goes to other addresses, or by ${URGENT_FACTOR} times the fee for its size, whichever is most`,
  );

const sumOf = (outputs: readonly TxOutput[]): Satoshi =>
  outputs.reduce((sum, { value }) => sum + value, 0n);

/** It allows whatever the SDK pays by default, and change that is too small to be returned. */
function defaultLimit(api: NodeApi, { body, witnesses }: Transaction, fee: Satoshi): Satoshi {
  const rules = currentParams(api);
  const senders = new Set(witnesses.map(({ publicKey }) => toHex(keyHashOf(publicKey))));
  const amount = sumOf(body.outputs.filter(({ address }) => !senders.has(toHex(address))));
  const feeFor = (outputsSum: Satoshi): Satoshi =>
    requiredFee({ inputs: body.inputs.length, outputs: body.outputs.length, outputsSum }, rules);
  const [usual, urgent] = [usualFeeLimit(amount), URGENT_FACTOR * feeFor(0n)];
  const excess = usual > urgent ? usual : urgent;
  // Rules version 1 charge a share of the outputs, which a client may estimate from the inputs.
  return feeFor(sumOf(body.outputs) + fee) + excess + rules.dust;
}

/**
 * Undefined if the fee is within the limit. So it is if an input of version 1 is unknown, which the mempool then reports.
 * @throws CodedError AMOUNT_INVALID
 */
export function feeRateFault(
  api: NodeApi,
  transaction: Transaction,
  maxfeerate: string | number | undefined,
) {
  const rate = maxfeerate === undefined ? undefined : satoshiIn(maxfeerate, "maxfeerate");
  if (rate === 0n) return undefined;
  const fee = findFee(api, transaction, unspentCoins(api));
  if (fee === undefined || (rate === undefined && fee <= SMALL_FEE)) return undefined;
  const limit =
    rate === undefined
      ? defaultLimit(api, transaction, fee)
      : (rate * BigInt(transactionSizeBytes(transaction))) / 1_000n;
  if (fee <= limit) return undefined;
  const allowed =
    rate === undefined
      ? `the default limit is ${formatTime(limit)} TIME. Check that the outputs include the change. To pay this fee, pass maxfeerate 0, or state the fee in the SDK's submit({ hex, fee })`
      : `maxfeerate allows ${formatTime(limit)} TIME for this size`;
  return fail("FEE_TOO_HIGH", `the fee is ${formatTime(fee)} TIME, and ${allowed}`);
}
