// Repeats a payment that the node refused with RPC_BUSY. The refusal admitted nothing, and each
// attempt sends the same bytes, so this cannot pay twice.

import * as z from "zod/mini";
import { orAbsent } from "../validate.ts";
import { pause } from "./pause.ts";

const MIN_DELAY_MS = 50;
/** The node is not trusted, so its time to retry is bounded. */
const MAX_DELAY_MS = 10_000;
/** The longest random addition to the node's time, as a share of it. */
const JITTER = 0.5;

/** `error.data.retryAfterMs` of a response. An unusable value counts as absent. */
export const RetryAfterMs = orAbsent(z.number().check(z.gte(0)));

/**
 * The pause before the next attempt. The jitter keeps refused clients from returning together.
 * @param random from 0 to 1.
 */
export const busyDelayMs = (retryAfterMs: number, random: number): number =>
  Math.round(Math.min(Math.max(retryAfterMs, MIN_DELAY_MS), MAX_DELAY_MS) * (1 + JITTER * random));

export interface BusyRetry {
  /** The time that is left for further attempts. */
  readonly leftMs: () => number;
  readonly pause: (delayMs: number) => Promise<void>;
}

/** Allows attempts for `timeoutMs` from now, and none once `signal` is aborted. */
export function retryFor(timeoutMs: number, signal?: AbortSignal): BusyRetry {
  const deadlineMs = performance.now() + timeoutMs;
  return {
    leftMs: () => (signal?.aborted === true ? 0 : deadlineMs - performance.now()),
    // An abort only ends the pause; leftMs then ends the attempts.
    pause: (delayMs) => pause(delayMs, signal),
  };
}

/** Pauses before the next attempt. False if there is no time for one. */
export async function pauseWhileBusy(retryAfterMs: number, retry: BusyRetry): Promise<boolean> {
  const delayMs = busyDelayMs(retryAfterMs, Math.random());
  if (delayMs >= retry.leftMs()) return false;
  await retry.pause(delayMs);
  return retry.leftMs() > 0;
}
