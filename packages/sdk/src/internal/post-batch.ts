// Sends a JSON-RPC batch, and detects a proxy that refuses batches. Such proxies respond in many ways, and the same
// responses have other causes, such as a blocked method or a short outage. So a URL counts as refusing batches only if
// it then serves a read-only call alone, and refuses that same call in a batch.

import * as z from "zod";
import type { Endpoint } from "../endpoint.ts";

/** Sends one request body. Returns the JSON of the response, and throws if it has an HTTP error status. */
type Post = (body: unknown) => Promise<unknown>;

/** After this time a batch is tried again, because the proxy's settings may have changed. */
const REFUSAL_TTL_MS = 60_000;
/** These statuses report a missing login, a rate limit or an outage. */
const UNRELATED_STATUSES = [401, 408, 429, 502, 503, 504];
/** `RPC -32600` is an example of a JSON-RPC error that a proxy made: it has no code from the node's catalogue. */
const REFUSAL_CODE = /^RPC |^RPC_(BAD_ANSWER|BATCH_TOO_LARGE|INVALID_REQUEST|PARSE)$/;
const PROBE = { jsonrpc: "2.0", id: 1, method: "getblockchaininfo", params: {} };

const ThrownRefusal = z.object({
  code: z.string().regex(REFUSAL_CODE),
  details: z.object({ status: z.number().optional() }),
});
const NodeError = z.object({
  error: z.object({ data: z.object({ code: z.string(), action: z.string() }) }),
});
const Success = z.object({
  result: z.unknown().refine((result) => result !== undefined),
  error: z.null().optional(),
});

const refusedUntilMs = new WeakMap<Endpoint, number>();

const isSuccess = (response: unknown): boolean => Success.safeParse(response).success;

/** Whether a node returned an error that has nothing to do with batches, such as RPC_BUSY. */
function isUnrelatedError(response: unknown): boolean {
  const code = NodeError.safeParse(response).data?.error.data.code;
  return code !== undefined && !REFUSAL_CODE.test(code);
}

async function looksRefused(response: Promise<unknown>, calls: number): Promise<boolean> {
  try {
    const json = await response;
    if (!Array.isArray(json)) return !isUnrelatedError(json);
    // A proxy may also serve the first call, and refuse the others.
    return json.length !== calls || !json.every((one) => isSuccess(one) || isUnrelatedError(one));
  } catch (error) {
    const refusal = ThrownRefusal.safeParse(error).data;
    return refusal !== undefined && !UNRELATED_STATUSES.includes(refusal.details.status ?? 200);
  }
}

async function servesOnlySingleCalls(post: Post): Promise<boolean> {
  const servesSingleCall = await post(PROBE).then(isSuccess, () => false);
  return servesSingleCall && (await looksRefused(post([{ ...PROBE, id: 0 }, PROBE]), 2));
}

/**
 * Returns the JSON of the response, or undefined if the caller must send the calls one by one.
 * @throws what `post` throws for the batch.
 */
export async function postBatch(
  endpoint: Endpoint,
  calls: readonly object[],
  post: Post,
): Promise<unknown> {
  if (performance.now() < (refusedUntilMs.get(endpoint) ?? 0)) return undefined;
  const response = post(calls);
  const isRefused =
    (await looksRefused(response, calls.length)) && (await servesOnlySingleCalls(post));
  if (!isRefused) return await response;
  refusedUntilMs.set(endpoint, performance.now() + REFUSAL_TTL_MS);
  return undefined;
}
