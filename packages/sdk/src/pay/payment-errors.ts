// The errors that report a payment which is not final. Their codes tell a program what happened to the money.

import { CodedError } from "@timecoin/protocol/types/errors";
import { codeOf } from "../client/error-code.ts";
import { RemoteError } from "../client/rpc-client.ts";
import type { PaymentResult } from "./payment-result.ts";

/** What resumes or cancels an open payment. */
export interface OpenPayment {
  readonly txid: string;
  readonly hex: string;
  /** In TIME, if it is known. */
  readonly fee?: string;
  /** Both are absent under rules before version 4. */
  readonly paymentId?: string;
  readonly expiresAtMs?: number;
  /** Set if the payment has one. Calling send() again with it resumes the payment. */
  readonly idempotencyKey?: string;
  /** The code of the last error that a node returned, or that kept it from responding. */
  readonly lastError?: string;
  /** The same code, if it is that of a node's response and no node was seen to accept the payment. */
  readonly replacedCode?: string;
  /** Set if its cancellation is under way. */
  readonly isCancelling?: true;
  /** Set if the node has pruned the blocks below this height, which may hold the payment's result. */
  readonly prunedBelow?: number;
}

/** Whether the payment of a failed call may still become final. */
export const isPaymentOpen = (
  error: unknown,
): error is CodedError & { readonly details: OpenPayment } =>
  error instanceof CodedError && typeof error.details["hex"] === "string";

/** Whether the payment of a failed call can never be final. If it has expired, there is no `conflictTxid`. */
export const isPaymentConflict = (
  error: unknown,
): error is CodedError & {
  readonly details: { readonly txid: string; readonly conflictTxid?: string };
} => error instanceof CodedError && /^PAYMENT_(CONFLICT|CANCELLED)$/.test(error.code);

interface Context {
  readonly idempotencyKey?: string | undefined;
  /** Completes "was not seen to be final". */
  readonly when: string;
}

function openError(
  { transfer, wasSeen, problem, isStuck, isCancelled }: PaymentResult & { readonly status: "open" },
  { idempotencyKey, when }: Context,
): CodedError {
  const { txid, hex, fee, paymentId, expiresAtMs } = transfer;
  const prunedBelow = problem instanceof CodedError ? problem.details["prunedBelow"] : undefined;
  const lastError = codeOf(problem);
  const details = {
    txid,
    hex,
    ...(fee !== "" && { fee }),
    ...(paymentId !== undefined && expiresAtMs !== undefined && { paymentId, expiresAtMs }),
    ...(idempotencyKey === undefined ? {} : { idempotencyKey }),
    ...(lastError === undefined ? {} : { lastError }),
    ...(!wasSeen && problem instanceof RemoteError && { replacedCode: problem.code }),
    ...(isCancelled && { isCancelling: true }),
    ...(prunedBelow !== undefined && { prunedBelow }),
  };
  const state = isCancelled
    ? `neither payment ${txid} nor its cancellation was seen to be final`
    : wasSeen
      ? `a node accepted payment ${txid}, and it was not seen to be final`
      : `no node was seen to accept payment ${txid}`;
  const named = lastError === undefined ? "" : `${lastError}: `;
  const last = problem === undefined ? "" : ` The last error was ${named}${problem.message}`;
  const outlook =
    prunedBelow === undefined
      ? "It may still become final."
      : `It may be final in a block below ${prunedBelow}, which the node has pruned.`;
  const message = `${state}${isStuck ? "" : ` ${when}`}. ${outlook}${last}`;
  const code = wasSeen ? "PAYMENT_PENDING" : "PAYMENT_UNKNOWN";
  return new CodedError(code, message, { details, cause: problem });
}

/** PAYMENT_PENDING or PAYMENT_UNKNOWN if the payment is open; otherwise PAYMENT_CONFLICT or PAYMENT_CANCELLED. */
export function errorOfPayment(
  result: Exclude<PaymentResult, { readonly status: "final" }>,
  context: Context,
): CodedError {
  if (result.status === "open") return openError(result, context);
  const { transfer, conflictTxid, isCancelled } = result;
  const { txid } = transfer;
  const [name, details] = [
    `payment ${txid}`.trim(),
    { txid, ...(conflictTxid && { conflictTxid }) },
  ];
  const why =
    conflictTxid === undefined
      ? "it has expired"
      : `the final transaction ${conflictTxid} excludes it`;
  const replacedCode = conflictTxid === undefined ? "TX_EXPIRED" : "TX_INPUT_MISSING";
  return isCancelled
    ? new CodedError("PAYMENT_CANCELLED", `${name} is cancelled: ${why}. Nothing was paid`, {
        details,
      })
    : new CodedError("PAYMENT_CONFLICT", `${name} can never be final: ${why}. Nothing was paid`, {
        details: { ...details, replacedCode },
      });
}
