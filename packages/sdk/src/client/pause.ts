// Waiting that a signal can end, for Node and browsers.

/** The longest delay that a timer takes. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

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

/** The value, or the signal's reason if that is aborted first. The work itself goes on. */
export function unlessAborted<T>(
  work: Promise<T> | T,
  signal: AbortSignal | undefined,
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const abort = (): void => reject(signal?.reason);
  if (signal?.aborted === true) abort();
  signal?.addEventListener("abort", abort);
  Promise.resolve(work).then(resolve, reject);
  return promise.finally(() => signal?.removeEventListener("abort", abort));
}
