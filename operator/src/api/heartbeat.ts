/** When `status.observedAt` says that no operator keeps the status. For the plugin and the client. */

/** The operator writes the status once a minute. */
const STALE_MS = 150_000;

/** A time far ahead says that a clock is wrong, and proves nothing. */
export const isFresh = (observedAt: string, nowMs: number): boolean =>
  Math.abs(nowMs - Date.parse(observedAt)) <= STALE_MS;
