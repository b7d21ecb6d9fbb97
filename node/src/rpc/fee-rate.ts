// bitcoind's `maxfeerate`: a caller's limit on the fee of a transaction that it submits or tests.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { fail } from "@timecoin/protocol/types/errors";
import { amountParam, satoshiIn } from "./amount-param.ts";
import { feeOf, pendingInputValues } from "./input-values.ts";
import type { NodeApi } from "./node-api.ts";

export const feeRateParam = amountParam
  .optional()
  .describe("Refuse a fee above this many TIME for 1,000 bytes. If 0 or absent, there is no limit");

/**
 * Undefined if the fee is within the limit. So it is if an input is unknown, which the mempool then reports.
 * @throws CodedError AMOUNT_INVALID
 */
export function feeRateFault(
  api: NodeApi,
  transaction: Transaction,
  maxfeerate: string | number = 0,
) {
  const rate = maxfeerate === 0 ? 0n : satoshiIn(maxfeerate, "maxfeerate");
  if (rate === 0n) return undefined;
  const fee = feeOf(api, transaction, pendingInputValues(api, transaction));
  const limit = (rate * BigInt(transactionSizeBytes(transaction))) / 1_000n;
  if (fee === undefined || fee <= limit) return undefined;
  const reason = `the fee is ${formatTime(fee)} TIME, and maxfeerate allows ${formatTime(limit)} TIME for this size`;
  return fail("FEE_TOO_HIGH", reason);
}
