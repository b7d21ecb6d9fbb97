// How the node's wallet reaches its own node for the SDK's payments, and how it reports one that is not final.

import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import type { CoinQueue } from "@timecoin/sdk/draft/coin-queue";
import { errorOfPayment } from "@timecoin/sdk/pay/payment-errors";
import type { PaymentResult } from "@timecoin/sdk/pay/payment-result";
import { openRoute, type PaymentRoute } from "@timecoin/sdk/pay/payment-route";
import { methodNamed } from "../rpc/method-table.ts";
import type { NodeApi } from "../rpc/node-api.ts";

/** How long one call of the wallet tries. A client of the admin API waits 10 s for its response. */
const CALL_MS = 8_000;

/** Its errors are CodedErrors. The wallet's own call has a slot, so its waits need none. */
const ownClient = (api: NodeApi): RpcClient => ({
  url: "this node",
  async call(name, params) {
    const method = methodNamed(name);
    invariant(method !== undefined, `the node has the method ${name}`);
    const context = { signal: api.stopping, takeWaitingSlot: () => () => undefined };
    return await method.call(api, params, context);
  },
});

/** @throws CodedError NODE_BEHIND or RPC_STOPPING; what `work` throws. */
export async function withOwnRoute<T>(
  api: NodeApi,
  coins: CoinQueue,
  work: (route: PaymentRoute) => Promise<T>,
): Promise<T> {
  const { genesis, stopping: signal } = api;
  const options = { genesis, isNodeTrusted: true, coins, signal, timeoutMs: CALL_MS };
  try {
    return await work(await openRoute(ownClient(api), options));
  } catch (error) {
    throw error === signal.reason ? new CodedError("RPC_STOPPING", "the node stops") : error;
  }
}

/** Whether the node has rejected each transaction of the call, so that none has left this process. */
export const isRejected = (result: PaymentResult): boolean =>
  result.status === "open" && !result.wasSeen && !result.isResumed;

/** @param requestId continues the payment. */
export function errorOfWallet(
  result: Exclude<PaymentResult, { readonly status: "final" }>,
  requestId: string | undefined,
): Error {
  const error = errorOfPayment(result, { when: "in time" });
  if (result.status === "conflict") return error;
  const { problem, wasSeen, isCancelled, transfer } = result;
  if (isRejected(result) && problem instanceof CodedError) return problem;
  const named = requestId === undefined ? "" : `--request-id ${requestId}: `;
  const refusal = problem instanceof CodedError ? { replacedCode: problem.code } : {};
  const details = wasSeen && !isCancelled ? { txid: transfer.txid } : refusal;
  return new CodedError("NODE_PAYMENT_UNKNOWN", named + error.message, { cause: error, details });
}
