// Waits for a condition instead of a fixed time.

import { ToolingError } from "./coded-error.ts";

type Probe<T> = () => Promise<{ readonly done: T } | { readonly waiting: string }>;

/** Polls `probe` until it is done. On timeout, the error contains the last reason for waiting. */
export async function waitFor<T>(
  what: string,
  timeoutMs: number,
  probe: Probe<T>,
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

/**
 * Like `waitFor`, for work of many steps: each reason for waiting that is new starts the timeout again. So a slow
 * machine passes, and a hang or a loop does not. The probe must have a finite number of reasons.
 */
export async function waitWhileProgressing<T>(
  what: string,
  stepTimeoutMs: number,
  probe: Probe<T>,
): Promise<T> {
  const seen = new Set<string>();
  for (;;) {
    const step = await waitFor(what, stepTimeoutMs, async () => {
      const result = await probe();
      return "waiting" in result && seen.has(result.waiting) ? result : { done: result };
    });
    if ("done" in step) return step.done;
    seen.add(step.waiting);
  }
}
