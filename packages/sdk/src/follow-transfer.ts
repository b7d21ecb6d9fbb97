// Asks a node whether a payment is final. A node that is busy, stopping or unreachable says nothing about the payment,
// so a failed request is a result here, and never means a failed payment.

import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { codeOf, isNotShown } from "./error-code.ts";
import { ask, RemoteError, type RpcClient } from "./rpc-client.ts";

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const Finality = z.object({ height: z.int(), blockhash: hash });
const Found = z.discriminatedUnion("status", [
  z.object({ status: z.literal("pending"), txid: hash }),
  z.object({ status: z.literal("final"), txid: hash, finality: Finality }),
]);
const Inferred = z.object({ txid: hash, height: z.int().optional() });

export type FinalTransfer = z.output<typeof Finality>;

/** "absent": the node does not know the payment. "unknown": it returned another error. */
type Seen = "absent" | "unknown" | "pending" | FinalTransfer | CodedError;

/** A CodedError if the node did not respond; undefined if it returned an error. Anything else is rethrown. */
function noResponse(error: unknown): CodedError | undefined {
  if (error instanceof CodedError) return error;
  if (error instanceof RemoteError) return undefined;
  throw error;
}

/** A response about another transaction is no response. */
const about = <T extends { readonly txid: string }>(txid: string, schema: z.ZodType<T>) =>
  schema.refine((found) => found.txid === txid, "it is about another transaction");

/** Long-polls, and falls back to a plain lookup if that fails. */
export async function pollOnce(client: RpcClient, txid: string, waitMs: number): Promise<Seen> {
  const schema = about(txid, Found);
  if (waitMs > 0) {
    const params = { txid, timeoutMs: Math.ceil(waitMs) };
    const waited = await ask(client, "waitfortransaction", params, schema).catch(noResponse);
    if (waited !== undefined && "finality" in waited) return waited.finality;
  }
  const found = await ask(client, "gettransaction", { txid }, schema).catch((error: unknown) =>
    isNotShown(error) ? ("absent" as const) : noResponse(error),
  );
  if (found === undefined) return "unknown";
  if (found === "absent" || found instanceof CodedError) return found;
  return found.status === "final" ? found.finality : "pending";
}

/** A node that has pruned a transaction's block still knows its height from an unspent output. The hash is then "". */
export async function finalIfPruned(
  client: RpcClient,
  txid: string,
): Promise<FinalTransfer | undefined> {
  const schema = about(txid, Inferred);
  const found = await ask(client, "gettransactionfinality", { txid }, schema).catch(noResponse);
  if (found === undefined || found instanceof CodedError || found.height === undefined)
    return undefined;
  const { height } = found;
  const blockhash = await ask(client, "getblockhash", { height }, hash).catch((error: unknown) =>
    codeOf(error) === "RPC_NOT_FOUND" ? "" : noResponse(error),
  );
  return typeof blockhash === "string" ? { height, blockhash } : undefined;
}

/**
 * The block that contains the payment; without one, whether the node has ever reported the payment.
 * @deprecated Use Delivered.
 */
export interface Followed {
  readonly final: FinalTransfer | undefined;
  readonly wasSeen: boolean;
  /** Why the last request got no response; absent if it got one. */
  readonly silence?: string | undefined;
}

/** @deprecated Use PaymentRoute. */
export interface FollowOptions {
  readonly monotonicMs: () => number;
  readonly pause: (delayMs: number) => Promise<void>;
  /** Called with a reason when the node stops responding, and with undefined when it responds again. */
  readonly onSilence: (reason: string | undefined) => void;
  /**
   * Submits the same bytes. Called if the node does not know the payment: few nodes hold a pending one, and the node
   * that accepted it may have been replaced by another at the same address.
   */
  readonly sendAgain: (() => Promise<void>) | undefined;
}

/** One waiting call; the node allows at most two minutes. */
const WAIT_CALL_MS = 15_000;
const PAUSE_MS = 1_000;

/**
 * Polls at least once, and then until `timeoutMs` are over. It signs nothing, so it cannot pay twice.
 * @deprecated Use Network.submit or deliverTransfer, which also detect that a payment can never be final.
 */
export async function followTransfer(
  client: RpcClient,
  txid: string,
  timeoutMs: number,
  { monotonicMs, pause, onSilence, sendAgain }: FollowOptions,
): Promise<Followed> {
  const deadlineMs = monotonicMs() + timeoutMs;
  let wasSeen = false;
  let wasSilent = false;
  for (;;) {
    const leftMs = Math.max(0, Math.ceil(deadlineMs - monotonicMs()));
    const seen = await pollOnce(client, txid, Math.min(leftMs, WAIT_CALL_MS));
    const isSilent = seen instanceof CodedError;
    if (typeof seen === "object" && !isSilent) return { final: seen, wasSeen: true };
    const silence = isSilent ? seen.message : undefined;
    wasSeen ||= seen === "pending";
    if (monotonicMs() >= deadlineMs) return { final: undefined, wasSeen, silence };
    if (isSilent !== wasSilent) onSilence(silence);
    wasSilent = isSilent;
    if (seen === "absent") await sendAgain?.().catch(noResponse);
    await pause(Math.min(PAUSE_MS, Math.max(0, deadlineMs - monotonicMs())));
  }
}
