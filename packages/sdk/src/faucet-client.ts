// The client of a faucet. It never repeats a request whose response was lost. A browser or proxy may, so each request
// has an id, for which the faucet pays once.

import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { endpointAt, type Target } from "./endpoint.ts";
import { type HttpOptions, parseJson } from "./http-request.ts";
import { detailsOf } from "./http-status.ts";
import { RetryAfterMs } from "./retry-busy.ts";
import { RemoteError } from "./rpc-client.ts";

const MAX_RESPONSE_BYTES = 16 * 1024;

const FundingSchema = z.object({
  txid: z.string().regex(/^[0-9a-f]{64}$/),
  address: z.string(),
  /** In TIME. */
  amount: z.string(),
  height: z.int().min(1),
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
 * @throws RemoteError if the faucet refuses; CodedError FAUCET_UNREACHABLE, or FAUCET_PENDING after the timeout.
 */
export async function requestFunds(
  target: Target,
  request: { readonly address: string; readonly amount?: string | undefined },
  options: HttpOptions,
): Promise<Funding> {
  const requestId = toHex(crypto.getRandomValues(new Uint8Array(16)));
  try {
    return await post(target, { ...request, requestId }, options);
  } catch (error) {
    // A faucet before version 0.2.0 refuses the field.
    const isOlder = error instanceof RemoteError && error.code === "FAUCET_REQUEST";
    if (!isOlder || !error.message.includes("requestId")) throw error;
    return await post(target, request, options);
  }
}

async function post(target: Target, request: object, options: HttpOptions): Promise<Funding> {
  const bounded = { maxAnswerBytes: MAX_RESPONSE_BYTES, ...options };
  const faucet = endpointAt(target);
  const response = await faucet.post(JSON.stringify(request), bounded).catch((cause: unknown) => {
    if (!(cause instanceof CodedError)) throw cause;
    // A faucet responds only when its payment is final.
    const isLate = cause.cause instanceof Error && cause.cause.name === "TimeoutError";
    throw new CodedError(isLate ? "FAUCET_PENDING" : "FAUCET_UNREACHABLE", cause.message, {
      cause,
      details: cause.details,
    });
  });
  const json = parseJson(response.text);
  const funding = FundingSchema.safeParse(json);
  if (funding.success) return funding.data;
  const error = Refusal.safeParse(json).data?.error;
  if (error === undefined)
    throw new CodedError(
      "FAUCET_UNREACHABLE",
      `${faucet.name} is not a faucet: it responds with HTTP ${response.status}`,
      { details: detailsOf(response) },
    );
  const refusal = new RemoteError(error.code, error.message, error.action, error.retryAfterMs);
  refusal.details = detailsOf(response);
  throw refusal;
}
