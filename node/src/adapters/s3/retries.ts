// Repeats a request after a failure that may pass. The SDK's own retries would keep credentials that have been
// renewed meanwhile, and would accept a listing that is not whole.

import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import { printable } from "@timecoin/runtime/pure/print";
import type { Refusal } from "./refusals.ts";
import type { HttpProxy } from "./transport.ts";

const MAX_PAUSE_MS = 15_000;

export type Outcome<T> = { readonly result: T } | Refusal;

export interface RetryOptions {
  /** The request and its server, for the error. */
  readonly what: string;
  readonly proxy: HttpProxy | undefined;
  /** Called after each failure. */
  readonly maxAttempts: () => number;
  /** The longest pause before the first retry; it doubles with each. 250 ms by default. */
  readonly backoffMs: number | undefined;
  readonly signal: AbortSignal;
}

/** @throws CodedError with the code of the last refusal, or the signal's reason. */
export async function retrying<T>(
  { what, proxy, maxAttempts, backoffMs = 250, signal }: RetryOptions,
  tryOnce: () => Promise<Outcome<T>>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    signal.throwIfAborted();
    const outcome = await tryOnce();
    if ("result" in outcome) return outcome.result;
    signal.throwIfAborted();
    if (attempt >= maxAttempts() || !outcome.isTransient) {
      const route = proxy === undefined ? "" : ` through the proxy ${proxy.url.origin}`;
      const tries = attempt === 1 ? "" : ` (${attempt} attempts)`;
      const reason = printable(shortened(outcome.reason, 400));
      throw new CodedError(outcome.code, `${what}${route}: ${reason}${tries}`);
    }
    const mostMs = Math.min(MAX_PAUSE_MS, backoffMs * 2 ** (attempt - 1));
    await pause((mostMs * (1 + Math.random())) / 2, undefined, { signal }).catch(() =>
      signal.throwIfAborted(),
    );
  }
}
