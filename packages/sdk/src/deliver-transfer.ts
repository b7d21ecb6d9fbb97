// Takes a signed payment to finality over a pool of nodes. Whatever fails, only the same bytes are sent again, so the
// payment is made at most once.

import { CodedError } from "@timecoin/protocol/types/errors";
import { advised } from "./advice.ts";
import { type FinalTransfer, followTransfer } from "./follow-transfer.ts";
import type { Budget, NodePool } from "./node-pool.ts";
import type { RpcClient } from "./rpc-client.ts";

export interface Delivery {
  readonly txid: string;
  readonly hex: string;
  /** Whether a node is known to have accepted it. */
  readonly isAccepted: boolean;
}

/** One poll. After it, a node that has not shown the payment as final gives way to the next. */
const POLL_MS = 5_000;

/**
 * @throws CodedError PAYMENT_PENDING or PAYMENT_UNKNOWN when the budget is over. Neither means that the payment failed,
 * and `details` has its txid and hex.
 */
export async function deliverTransfer(
  pool: NodePool,
  { txid, hex, isAccepted }: Delivery,
  budget: Budget,
): Promise<FinalTransfer> {
  // The loop below does the waiting, so each call only passes over the nodes once.
  const client = pool.client({ ...budget, leftMs: () => 0 });
  let wasSeen = isAccepted;
  let refusal = "";
  const sendAgain = (): Promise<void> =>
    client.call("sendrawtransaction", { hex }).then(
      () => {
        [wasSeen, refusal] = [true, ""];
      },
      (error: unknown) => {
        refusal = error instanceof Error ? `. Its last submission failed: ${error.message}` : "";
      },
    );
  if (!isAccepted) await sendAgain();
  for (;;) {
    const followed = await poll(client, txid, budget);
    if (followed?.final !== undefined) return followed.final;
    wasSeen ||= followed?.wasSeen === true;
    if (budget.leftMs() <= 0) break;
    pool.leave(client.url);
    await sendAgain();
  }
  const details = { txid, hex };
  const when = budget.signal?.aborted === true ? "when the wait was aborted" : "in time";
  const [code, what] = wasSeen
    ? (["PAYMENT_PENDING", `payment ${txid} was not seen to be final ${when}`] as const)
    : (["PAYMENT_UNKNOWN", `whether a node accepted payment ${txid} is not known`] as const);
  throw advised(new CodedError(code, what + refusal, { details }));
}

/** Whether the payment of a failed send() may still become final. */
export const isPaymentOpen = (
  error: unknown,
): error is CodedError & { readonly details: { readonly txid: string; readonly hex: string } } =>
  error instanceof CodedError && typeof error.details["hex"] === "string";

/** Undefined if it was aborted. */
async function poll(client: RpcClient, txid: string, budget: Budget) {
  const options = {
    monotonicMs: () => performance.now(),
    pause: budget.pause,
    onSilence: () => undefined,
    sendAgain: undefined,
  };
  try {
    return await followTransfer(
      client,
      txid,
      Math.min(POLL_MS, Math.max(budget.leftMs(), 0)),
      options,
    );
  } catch (error) {
    if (budget.signal?.aborted !== true) throw error;
    return undefined;
  }
}
