/**
 * Adds the rate limit, deadlines, coded errors and retries to Transport. Only idempotent calls are retried, after a
 * jittered backoff or after Retry-After. If that wait would block a worker too long, the caller gets the error with
 * retryAfterMs instead.
 */

import type { Readable } from "node:stream";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import { backoffMs } from "../backoff.ts";
import type { CallOptions } from "../call-options.ts";
import { type Clock, type Random, sleep } from "../clock.ts";
import { errorOfResponse, isJsonObject, KUBE_ERRORS, KubeError } from "../errors.ts";
import type { JsonObject } from "../types.ts";
import type { Endpoint } from "./endpoint.ts";
import {
  abortedError,
  networkError,
  Transport,
  type TransportRequest,
  type TransportResponse,
} from "./transport.ts";

/** One finished attempt, for the latency metric. `code` is the HTTP status, or the KubeError's code. */
export interface RequestSample {
  readonly verb: string;
  readonly resource: string;
  readonly code: string;
  readonly durationMs: number;
}

export interface CallerOptions {
  readonly endpoint: Endpoint;
  /** Replaces HTTP to `endpoint`; the tests use it to call an in-process API server. */
  readonly transport?: Pick<Transport, "exchange" | "open">;
  readonly clock: Clock;
  readonly random: Random;
  readonly ratePerSecond?: number;
  readonly burst?: number;
  readonly timeoutMs?: number;
  readonly attempts?: number;
  readonly onRequest?: (sample: RequestSample) => void;
  /** Called with each Warning header of a response that is not a watch. */
  readonly onWarning?: (header: string, call: Call) => void;
}

export interface Call {
  readonly verb: string;
  /** Plural and subresource, e.g. "pods/eviction". */
  readonly resource: string;
  readonly method: TransportRequest["method"];
  readonly path: string;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly idempotent: boolean;
}

const RETRY_BACKOFF = { baseMs: 100, maxMs: 5_000 };
/**
 * The burst covers the creation of a network of fifty, at about 22 requests per member (requests.test.ts).
 * The rate bounds sustained load. The API server also has its own limits.
 */
const RATE = { ratePerSecond: 50, burst: 1_200 };
/** No retry starts later than this after the first attempt, so that a worker does not sleep for long. */
const MAX_RETRY_WAIT_MS = 10_000;
/** Bounds the rate limiter's backlog: at 50/s, at most about 500 calls wait. */
const MAX_LIMITER_WAIT_MS = 10_000;

export class HttpCaller {
  readonly #options: CallerOptions;
  readonly #transport: NonNullable<CallerOptions["transport"]>;
  readonly #limiter: TokenBucket;

  constructor(options: CallerOptions) {
    const { clock, ratePerSecond = RATE.ratePerSecond, burst = RATE.burst } = options;
    this.#options = options;
    this.#transport = options.transport ?? new Transport(options.endpoint, clock);
    this.#limiter = new TokenBucket(ratePerSecond, burst, clock.monotonicMs());
  }

  /** Returns the response's JSON object. Throws KubeError. */
  async call(call: Call, options: CallOptions = {}): Promise<JsonObject> {
    const response = await this.#retried(call, options, (request) =>
      this.#transport.exchange(request),
    );
    for (const header of response.warnings ?? []) this.#options.onWarning?.(header, call);
    return jsonOf(response, call);
  }

  /** Opens a watch and returns its body. One attempt only: the caller reconnects with its own backoff. */
  async open(call: Call, options: CallOptions = {}): Promise<Readable> {
    const response = await this.#attempt(call, options, (request) => this.#transport.open(request));
    if ("body" in response) throw failure(response, call);
    return response;
  }

  async #retried(
    call: Call,
    options: CallOptions,
    send: (request: TransportRequest) => Promise<TransportResponse>,
  ): Promise<TransportResponse> {
    const attempts = call.idempotent ? (options.attempts ?? this.#options.attempts ?? 5) : 1;
    const startedMs = this.#options.clock.monotonicMs();
    for (let attempt = 0; ; attempt++) {
      try {
        return await this.#attempt(call, options, send);
      } catch (error) {
        if (!(error instanceof KubeError) || !KUBE_ERRORS[error.code].retryable) throw error;
        // An unavailable webhook fails every apply immediately, so a retry would fail too.
        if (call.verb === "apply" && error.code === "ServerError") throw error;
        const waitMs = error.retryAfterMs ?? this.#retryWaitMs(attempt);
        const heldMs = this.#options.clock.monotonicMs() - startedMs;
        if (attempt + 1 >= attempts || heldMs + waitMs > MAX_RETRY_WAIT_MS) throw error;
        await sleep(this.#options.clock, waitMs, options.signal);
      }
    }
  }

  /** Between half and all of the backoff, to spread the retries of many callers. */
  #retryWaitMs(attempt: number): number {
    return backoffMs(attempt, RETRY_BACKOFF) * (0.5 + this.#options.random() / 2);
  }

  async #attempt<T extends Readable | TransportResponse>(
    call: Call,
    options: CallOptions,
    send: (request: TransportRequest) => Promise<T>,
  ): Promise<T> {
    await this.#admit(options.signal);
    const startedMs = this.#options.clock.monotonicMs();
    let code = "unknown";
    try {
      const response = await send(this.#requestOf(call, options));
      code = String("status" in response ? response.status : 200);
      if ("status" in response && (response.status < 200 || response.status > 299)) {
        throw failure(response, call);
      }
      return response;
    } catch (error) {
      const coded = named(error, call);
      if (coded.status === 0) code = coded.code;
      throw coded;
    } finally {
      const durationMs = this.#options.clock.monotonicMs() - startedMs;
      this.#options.onRequest?.({ verb: call.verb, resource: call.resource, code, durationMs });
    }
  }

  async #admit(signal: AbortSignal | undefined): Promise<void> {
    const waitMs = this.#limiter.reserve(1, this.#options.clock.monotonicMs(), MAX_LIMITER_WAIT_MS);
    if (waitMs === undefined) {
      throw new KubeError({
        code: "Throttled",
        message: "too many calls are waiting for the rate limit",
      });
    }
    if (waitMs > 0) await sleep(this.#options.clock, waitMs, signal);
    if (signal?.aborted === true) throw abortedError();
  }

  #requestOf(call: Call, options: CallOptions): TransportRequest {
    return {
      method: call.method,
      path: call.path,
      timeoutMs: options.timeoutMs ?? this.#options.timeoutMs ?? 30_000,
      ...(call.body === undefined ? {} : { body: JSON.stringify(call.body) }),
      ...(call.contentType === undefined ? {} : { contentType: call.contentType }),
      ...(options.signal === undefined ? {} : { signal: options.signal }),
    };
  }
}

/** What an error message may include about a call: never its body, nor the server's message about a Secret. */
export function describeCall(call: Pick<Call, "verb" | "path" | "resource">): {
  readonly call: string;
  readonly confidential: boolean;
} {
  const path = call.path.split("?", 1)[0] ?? call.path;
  return { call: `${call.verb} ${path}`, confidential: call.resource.startsWith("secrets") };
}

function failure(response: TransportResponse, call: Call): KubeError {
  return errorOfResponse({ ...response, ...describeCall(call) });
}

function named(error: unknown, call: Call): KubeError {
  const coded = error instanceof KubeError ? error : networkError(error);
  if (coded.status !== 0) return coded;
  const message = `${describeCall(call).call}: ${coded.message}`;
  return new KubeError({ code: coded.code, message, cause: coded.cause });
}

function jsonOf(response: TransportResponse, call: Call): JsonObject {
  const message = `${describeCall(call).call}: the response is not a JSON object`;
  try {
    const value: unknown = JSON.parse(response.body);
    if (isJsonObject(value)) return value;
  } catch {
    // The parser's message quotes its input, which may be a Secret.
    throw new KubeError({ code: "Protocol", message, status: response.status });
  }
  throw new KubeError({ code: "Protocol", message, status: response.status });
}
