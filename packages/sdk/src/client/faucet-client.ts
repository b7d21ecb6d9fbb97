// The client of a faucet. It never repeats a request whose response was lost. A browser or proxy may, so each request
// has an id, for which the faucet pays once. A request that a busy faucet or a proxy refused with 429 was not paid,
// and is repeated with the same id.

import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { type Endpoint, endpointAt, type Target } from "./endpoint.ts";
import { type HttpOptions, type HttpResponse, parseJson } from "./http-request.ts";
import { detailsOf, statusError, statusOf } from "./http-status.ts";
import { pauseWhileBusy, RetryAfterMs, retryFor } from "./retry-busy.ts";
import { RemoteError } from "./rpc-client.ts";

const MAX_RESPONSE_BYTES = 16 * 1024;
/** After a 429 that names no time. */
const RATE_LIMIT_MS = 1_000;
/** A repeated request with less time would turn a clear refusal into an unknown outcome. */
const MIN_ATTEMPT_MS = 5_000;
/** Node's codes for a connection that was made and then lost. A browser gives no cause. */
const BROKEN_CONNECTION = [
  "ECONNRESET",
  "EPIPE",
  "UND_ERR_SOCKET",
  "UND_ERR_HEADERS_TIMEOUT",
  "UND_ERR_RES_CONTENT_LENGTH_MISMATCH",
];

const FundingSchema = z.object({
  txid: z.string().regex(/^[0-9a-f]{64}$/),
  address: z.string(),
  /** In TIME. */
  amount: z.string(),
  /** 0 if the request was paid on an earlier chain. */
  height: z.int().min(0),
});
/** A final payment from a faucet. */
export type Funding = z.output<typeof FundingSchema>;

const Refusal = z.object({
  error: z.object({
    code: z.string(),
    message: z.string(),
    action: z.string(),
    retryAfterMs: RetryAfterMs,
  }),
});

/**
 * Resolves when the faucet's payment is final.
 * @param request its amount is in TIME; without one, the faucet chooses.
 * @throws RemoteError if the faucet refuses; CodedError FAUCET_UNREACHABLE, FAUCET_BUSY from a proxy, or
 * FAUCET_PENDING after a timeout or a broken connection.
 */
export async function requestFunds(
  target: Target,
  request: { readonly address: string; readonly amount?: string | undefined },
  options: HttpOptions,
): Promise<Funding> {
  const requestId = toHex(crypto.getRandomValues(new Uint8Array(16)));
  return await post(target, { ...request, requestId }, options);
}

/** Undefined unless a short wait helps. FAUCET_LIMIT lasts for a period, which is the caller's to decide. */
function busyMsOf(error: unknown): number | undefined {
  if (!(error instanceof CodedError || error instanceof RemoteError)) return undefined;
  if (statusOf(error) !== 429 || error.code === "FAUCET_LIMIT") return undefined;
  return Number(error.details["retryAfterMs"] ?? RATE_LIMIT_MS);
}

async function post(target: Target, request: object, options: HttpOptions): Promise<Funding> {
  const faucet = endpointAt(target);
  const retry = retryFor(options.timeoutMs - MIN_ATTEMPT_MS, options.signal);
  for (let timeoutMs = options.timeoutMs; ; timeoutMs = retry.leftMs() + MIN_ATTEMPT_MS) {
    try {
      return await postOnce(faucet, request, { ...options, timeoutMs });
    } catch (error) {
      const delayMs = busyMsOf(error) ?? Number.POSITIVE_INFINITY;
      if (delayMs >= retry.leftMs() || !(await pauseWhileBusy(delayMs, retry))) throw error;
    }
  }
}

/** Both codes are special cases of FAUCET_UNREACHABLE, which they keep in `details.replacedCode`. */
function specificError(code: "FAUCET_BUSY" | "FAUCET_PENDING", cause: CodedError): CodedError {
  const details = { ...cause.details, replacedCode: "FAUCET_UNREACHABLE" };
  return new CodedError(code, cause.message, { cause, details });
}

/** The response of something other than a faucet. */
function foreignError(name: string, response: HttpResponse): CodedError {
  const { status } = response;
  const details = detailsOf(response);
  if (status === 429) return specificError("FAUCET_BUSY", statusError(name, response));
  // A proxy may have passed the request on before it gave up.
  if (status === 502 || status === 504)
    return specificError("FAUCET_PENDING", statusError(name, response));
  const reason = `${name} is not a faucet: it responds with HTTP ${status}`;
  return new CodedError("FAUCET_UNREACHABLE", reason, { details });
}

/** A faucet responds only when its payment is final, so it may have paid if the request ended this way. */
function mayHaveArrived(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const isBroken = "code" in error && BROKEN_CONNECTION.includes(String(error.code));
  return error.name === "TimeoutError" || isBroken || mayHaveArrived(error.cause);
}

async function postOnce(faucet: Endpoint, request: object, options: HttpOptions): Promise<Funding> {
  const bounded = { maxAnswerBytes: MAX_RESPONSE_BYTES, ...options };
  const response = await faucet.post(JSON.stringify(request), bounded).catch((cause: unknown) => {
    if (!(cause instanceof CodedError)) throw cause;
    if (mayHaveArrived(cause.cause)) throw specificError("FAUCET_PENDING", cause);
    throw new CodedError("FAUCET_UNREACHABLE", cause.message, { cause, details: cause.details });
  });
  const json = parseJson(response.text);
  const funding = FundingSchema.safeParse(json);
  if (funding.success) return funding.data;
  const error = Refusal.safeParse(json).data?.error;
  if (error === undefined) throw foreignError(faucet.name, response);
  const refusal = new RemoteError(error.code, error.message, error.action, error.retryAfterMs);
  refusal.details = detailsOf(response);
  throw refusal;
}
