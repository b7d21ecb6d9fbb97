// Loads data for a view, and again after a while. After a failure it keeps the last data, and tries again by itself. A
// hidden tab asks nothing.

import { pause } from "@timecoin/sdk/client/pause";
import { useEffect, useState } from "preact/hooks";
import { type Path, urlOf } from "./location.ts";

export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly action: string;
  readonly details?: Readonly<Record<string, unknown>> | undefined;
}

/** With neither data nor a failure it is loading, and with both the data is stale. */
export interface Load<T> {
  readonly data?: T | undefined;
  readonly failure?: Failure | undefined;
  readonly loadedAtMs?: number | undefined;
}

const RETRY_MS = 2_000;
const REQUEST_MS = 10_000;
/** Data is stale if its refresh takes longer, even before that fails. */
const OVERDUE_MS = 4_000;
const SLOW: Failure = { code: "SLOW", message: "The console takes long to respond.", action: "" };
const PAUSED: Failure = { code: "PAUSED", message: "This tab was paused.", action: "" };
const GONE: Failure = {
  code: "GONE",
  message: "The console does not respond.",
  action: "If it was stopped, start it again and open the new URL that it prints.",
};

export function failureOf(error: unknown): Failure {
  const {
    code = "",
    message = String(error),
    action = "",
    details,
  } = (error ?? {}) as Partial<Failure>;
  // The SDK names the URL of the call, which has the token.
  const isOwn = message.startsWith(location.origin);
  if (isOwn && code === "RPC_UNREACHABLE") return GONE;
  return {
    code,
    message: isOwn ? message.replace(/^\S+/, "The member") : message,
    action,
    ...(details && { details }),
  };
}

interface Refusal {
  readonly error: { readonly message: string; readonly data: Omit<Failure, "message"> };
}

/** A response of the console's own API. */
export async function read<T>(path: Path, signal?: AbortSignal): Promise<T> {
  const timeout = AbortSignal.timeout(REQUEST_MS);
  const url = urlOf(["api", ...path]);
  const response = await fetch(url, {
    signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
  }).catch(() => {
    const failure = timeout.aborted ? SLOW : GONE;
    throw Object.assign(new Error(failure.message), failure);
  });
  if (response.ok) return (await response.json()) as T;
  const { error } = (await response.json()) as Refusal;
  throw Object.assign(new Error(error.message), error.data);
}

interface Repetition<T> {
  readonly load: (signal: AbortSignal) => Promise<T>;
  readonly periodMs: number | undefined;
  readonly signal: AbortSignal;
  readonly report: (change: Load<T>) => void;
}

async function repeat<T>({ load, periodMs, signal, report }: Repetition<T>): Promise<void> {
  let askedAtMs = performance.now();
  for (let hasData = false, isFirst = true; !signal.aborted; isFirst = false) {
    const startMs = performance.now();
    // The data of a hidden tab is stale until the next response.
    if (hasData && startMs - askedAtMs > (periodMs ?? 0) + OVERDUE_MS) report({ failure: PAUSED });
    let delayMs = periodMs;
    if (isFirst || !document.hidden) {
      const overdue = hasData ? setTimeout(() => report({ failure: SLOW }), OVERDUE_MS) : undefined;
      try {
        report({ data: await load(signal), failure: undefined, loadedAtMs: Date.now() });
        hasData = true;
      } catch (error) {
        report({ failure: failureOf(error) });
        delayMs = RETRY_MS;
      }
      clearTimeout(overdue);
      askedAtMs = performance.now();
    } else delayMs = 250;
    if (delayMs === undefined) return;
    await pause(Math.max(100, delayMs - (performance.now() - startMs)), signal);
  }
}

/**
 * @param key names the data. A new key starts again, with the `load` of that render.
 * @param periodMs without it, the data is loaded once.
 */
export function useLoad<T>(
  key: string,
  load: (signal: AbortSignal) => Promise<T>,
  periodMs?: number,
): Load<T> {
  const [state, setState] = useState<Load<T> & { readonly key: string }>({ key });
  useEffect(() => {
    const stop = new AbortController();
    const { signal } = stop;
    const report = (change: Load<T>): void => {
      if (!signal.aborted)
        setState((before) => ({ ...(before.key === key ? before : { key }), ...change }));
    };
    void repeat({ load, periodMs, signal, report });
    return () => stop.abort();
  }, [key, periodMs]);
  return state.key === key ? state : {};
}
