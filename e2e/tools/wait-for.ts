// Waits for a condition instead of a fixed time.

import { ToolingError } from "./coded-error.ts";

/** Polls `probe` until it is done. On timeout, the error contains the last reason for waiting. */
export async function waitFor<T>(
  what: string,
  timeoutMs: number,
  probe: () => Promise<{ readonly done: T } | { readonly waiting: string }>,
  everyMs = 250,
): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const result = await probe().catch((error: unknown) => ({ waiting: String(error) }));
    if ("done" in result) return result.done;
    if (performance.now() >= deadlineMs) {
      throw new ToolingError({
        code: "WAIT_TIMEOUT",
        thing: what,
        place: "here",
        reason: `timed out after ${Math.round(timeoutMs / 1000)} s; last seen: ${result.waiting}`,
      });
    }
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
