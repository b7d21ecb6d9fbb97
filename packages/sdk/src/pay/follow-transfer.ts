// Asks a node whether a payment is final. A node that is busy, stopping or unreachable says nothing about the payment,
// so a failed request is a result here, and never means a failed payment.

import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { codeOf, isNotShown } from "../client/error-code.ts";
import { ask, RemoteError, type RpcClient } from "../client/rpc-client.ts";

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
