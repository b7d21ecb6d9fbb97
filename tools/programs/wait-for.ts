// Waits for a condition instead of a fixed time.

import { ToolingError } from "./coded-error.ts";

export type Probe<T> = () => Promise<{ readonly done: T } | { readonly waiting: string }>;

/**
 * Reads the stages that some work is in, such as "pod demo-val-0-0 is scheduled". A stage that was not seen before
 * is progress. A stage must not contain a time or a count of retries, or a hang would look like progress.
 */
export type ReadStages = () => Promise<readonly string[]>;

const POLL_MS = 250;
/** Stages are read this often within a timeout, so a short wait reads none. */
const READS_PER_TIMEOUT = 10;

/** Calls `onProgress` whenever the work has reached a new stage, until the result is disposed. */
export function watchStages(
  read: ReadStages,
  timeoutMs: number,
  onProgress: () => void,
): Disposable {
  const seen = new Set<string>();
  let isDisposed = false;
  const check = async (): Promise<void> => {
    const before = seen.size;
    // A read that fails shows no progress. The wait itself reports what is wrong.
    for (const stage of await read().catch(() => [])) seen.add(stage);
    if (isDisposed) return;
    if (seen.size > before) onProgress();
    timer.refresh();
  };
  const timer = setTimeout(() => void check(), timeoutMs / READS_PER_TIMEOUT);
  return {
    [Symbol.dispose]: () => {
      isDisposed = true;
      clearTimeout(timer);
    },
  };
}

/** Polls `probe` until it is done, for work of one step. The error contains the last reason for waiting. */
export async function waitFor<T>(
  what: string,
  timeoutMs: number,
  probe: Probe<T>,
  everyMs = POLL_MS,
): Promise<T> {
  return await waitWhileProgressing(what, timeoutMs, probe, {
    everyMs,
    stages: () => Promise.resolve([]),
  });
}

export interface ProgressOptions {
  /** Without it, the probe's reasons for waiting are the stages, such as "height 7". */
  readonly stages?: ReadStages;
  readonly everyMs?: number | undefined;
}

/**
 * Like `waitFor`, for work of many steps: each new stage starts the timeout again. So a slow machine passes, and a
 * hang or a loop does not.
 */
export async function waitWhileProgressing<T>(
  what: string,
  timeoutMs: number,
  probe: Probe<T>,
  { stages, everyMs = POLL_MS }: ProgressOptions = {},
): Promise<T> {
  let progressAtMs = performance.now();
  const noteProgress = (): void => void (progressAtMs = performance.now());
  using _watch = stages && watchStages(stages, timeoutMs, noteProgress);
  const reasons = new Set<string>();
  for (;;) {
    const result = await probe().catch((error: unknown) => ({ waiting: String(error), error }));
    if ("done" in result) return result.done;
    if (stages === undefined && !("error" in result) && !reasons.has(result.waiting)) {
      reasons.add(result.waiting);
      noteProgress();
    } else if (performance.now() - progressAtMs >= timeoutMs) {
      const reason = `no progress for ${Math.round(timeoutMs / 1000)} s; last seen: ${result.waiting}`;
      throw new ToolingError({ code: "WAIT_TIMEOUT", thing: what, place: "here", reason });
    }
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
