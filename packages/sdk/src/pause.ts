// A delay for Node and browsers.

/** Resolves after `delayMs`, or as soon as `signal` is aborted. */
export const pause = (delayMs: number, signal?: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal?.aborted === true ? 0 : delayMs);
    signal?.addEventListener("abort", end);
  });
