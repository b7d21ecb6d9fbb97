// Asks a node what has become of a payment or of one transaction, and proves a final one.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { paymentIdOf } from "@timecoin/protocol/crypto/payment-id";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod/mini";
import { codeOf } from "../client/error-code.ts";
import { isPassing } from "../client/node-pool.ts";
import { unlessAborted } from "../client/pause.ts";
import { ask, RemoteError, type RpcClient } from "../client/rpc-client.ts";
import { inChunks } from "../draft/coin-offer.ts";
import { keyHashIn } from "../draft/draft-transfer.ts";
import { blockHashAt } from "../prove/check-block.ts";
import { decodeShown } from "../prove/shown-blocks.ts";
import { HashText, WholeNumber } from "../validate.ts";
import { IF_UNPROVEN } from "./advice.ts";
import type { FinalTransfer } from "./payment-result.ts";
import type { PaymentRoute } from "./payment-route.ts";
import {
  type DecodedPayment,
  decodePayment,
  isCancellation,
  isSamePayment,
} from "./signed-payment.ts";

const State = z.object({
  status: z.enum(["final", "pending", "unknown"]),
  payer: z.string(),
  paymentId: z.string(),
  txid: z.optional(HashText),
  orderHash: z.optional(z.string()),
  hex: z.optional(z.string()),
  height: z._default(WholeNumber, 0),
  blockhash: z._default(HashText, ""),
  cancelled: z._default(z.boolean(), false),
  head: z.object({ height: WholeNumber, timeMs: z.int() }),
  completeFromMs: z.int(),
});

/** The result of getpayment. If the node has shown the transaction, `txid`, `orderHash` and `cancelled` are from its bytes. */
export type PaymentState = Omit<z.output<typeof State>, "hex"> & {
  readonly shown?: DecodedPayment;
};

/** A payment of any of these payers. */
export type PaymentQuery = { readonly payers: readonly string[] } & (
  | { readonly idempotencyKey: string }
  | { readonly paymentId: string }
);

/** A node may have no free slot for a wait, and a proxy may cut one off. A look without a wait can still succeed. */
function unlessRefused(error: unknown): undefined {
  if (!(error instanceof RemoteError || isPassing(error) || codeOf(error) === "RPC_TIMEOUT"))
    throw error;
}

export const decodeShownPayment = (client: RpcClient, hex: string): DecodedPayment =>
  decodeShown(client, hex, (bytes) => decodePayment(toHex(bytes)));

async function askForPayment(
  { client, network }: PaymentRoute,
  { payers, ...name }: PaymentQuery,
  waitMs: number,
): Promise<PaymentState> {
  const look = (more = {}) => ask(client, "getpayment", { payer: payers, ...name, ...more }, State);
  const waited =
    waitMs > 0 ? await look({ timeoutMs: Math.ceil(waitMs) }).catch(unlessRefused) : undefined;
  const { hex, ...state } = waited ?? (await look());
  const other = new CodedError(
    "RPC_BAD_ANSWER",
    `${client.url} shows another payment than the requested one`,
  );
  if (!payers.includes(state.payer)) throw other;
  const payer = keyHashIn(state.payer, network);
  const paymentId =
    "paymentId" in name ? fromHex(name.paymentId) : paymentIdOf(payer, name.idempotencyKey);
  if (toHex(paymentId) !== state.paymentId || (state.status === "pending" && hex === undefined))
    throw other;
  if (hex === undefined) return state;
  const shown = decodeShownPayment(client, hex);
  const { terms } = shown.body;
  if (terms === undefined || !isSamePayment(terms, { payer, paymentId })) throw other;
  const orderHash = toHex(terms.orderHash);
  return { ...state, shown, txid: shown.txid, orderHash, cancelled: isCancellation(shown.body) };
}

const isPaid = ({ status, cancelled }: PaymentState): boolean => status === "final" && !cancelled;

/** Waits up to `waitMs` for the payment to become final. @throws what the client throws. */
export async function getPayment(
  route: PaymentRoute,
  query: PaymentQuery,
  waitMs = 0,
): Promise<PaymentState> {
  const [first = [], ...more] = inChunks(query.payers);
  let state = await askForPayment(route, { ...query, payers: first }, waitMs);
  for (const payers of more) {
    if (isPaid(state)) break;
    const next = await askForPayment(route, { ...query, payers }, 0);
    if (next.status !== "unknown" && (state.status !== "pending" || isPaid(next))) state = next;
  }
  return state;
}

const Waited = z.object({
  txid: HashText,
  finality: z.object({ height: WholeNumber, blockhash: HashText }),
});
const Finality = z.object({ txid: HashText, height: z.optional(WholeNumber) });

/**
 * "absent": the node has all blocks, and none has the transaction. "unsure": it has found none, and lacks blocks.
 * @throws what the client throws.
 */
export async function getTransactionState(
  client: RpcClient,
  txid: string,
  waitMs = 0,
): Promise<FinalTransfer | "pending" | "absent" | "unsure"> {
  const about = <T extends { readonly txid: string }>(schema: z.ZodMiniType<T>) =>
    schema.check(z.refine((found) => found.txid === txid, "it is about another transaction"));
  if (waitMs > 0) {
    const params = { txid, timeoutMs: Math.ceil(waitMs) };
    const waited = await ask(client, "waitfortransaction", params, about(Waited)).catch(
      unlessRefused,
    );
    if (waited !== undefined) return waited.finality;
  }
  try {
    const found = await ask(client, "gettransactionfinality", { txid }, about(Finality));
    if (found.height === undefined) return "pending";
    return { height: found.height, blockhash: (await blockHashAt(client, found.height)) ?? "" };
  } catch (error) {
    if (codeOf(error) === "RPC_NOT_FOUND") return "absent";
    if (codeOf(error) === "HISTORY_INCOMPLETE") return "unsure";
    throw error;
  }
}

/** @throws CodedError CHAIN_UNPROVEN if results are proven. */
export function refuseUnprovable(route: PaymentRoute, claim: string): void {
  if (route.prover === undefined) return;
  const reason = `${route.client.url} reports ${claim}, which no signature proves. If that node prunes, use an archive. If you trust it, repeat the call with trustNode or --trust-node`;
  throw new CodedError("CHAIN_UNPROVEN", reason, { action: IF_UNPROVEN });
}

/** Proves the block if the route has a prover, and makes later reads include it. @throws CodedError CHAIN_UNPROVEN */
export async function confirmFinal(
  route: PaymentRoute,
  txid: string,
  claimed: FinalTransfer,
): Promise<FinalTransfer> {
  if (claimed.height === 0) refuseUnprovable(route, `that ${txid} is final on an earlier chain`);
  const claim = { height: claimed.height, blockhash: claimed.blockhash };
  const proof = route.prover?.prove(route.client, { txid, ...claim }, route.nowMs());
  const final = proof ? await unlessAborted(proof, route.signal) : claim;
  route.onFinal?.(final.height);
  return final;
}

/** The same for a final payment. Only its transaction shows which payment the proven txid belongs to. */
export async function confirmPayment(
  route: PaymentRoute,
  state: PaymentState & { readonly txid: string },
): Promise<FinalTransfer> {
  if (state.shown === undefined) {
    const place =
      state.height === 0 ? "on an earlier chain" : `in block ${state.height}, which it has pruned`;
    refuseUnprovable(route, `that the payment is final as ${state.txid} ${place}`);
  }
  return await confirmFinal(route, state.txid, state);
}
