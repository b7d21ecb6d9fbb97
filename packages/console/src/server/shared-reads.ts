// Lets all open pages share one read of a source. Nothing is read unless a page asks.

import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";

const MAX_KEYS = 64;

interface Read<T> {
  readonly result: Promise<T>;
  /** Infinite while it runs. */
  expiresAtMs: number;
}

/** A call gets the result of a read of the same key that is running, or ended within `keptMs`. So does a failure. */
export function sharedReads<T>(
  keptMs: number,
  read: (key: string) => Promise<T>,
): (key: string) => Promise<T> {
  const reads = new BoundedMap<string, Read<T>>(MAX_KEYS);
  return (key) => {
    const last = reads.get(key);
    if (last !== undefined && performance.now() < last.expiresAtMs) return last.result;
    const next: Read<T> = {
      expiresAtMs: Infinity,
      result: read(key).finally(() => {
        next.expiresAtMs = performance.now() + keptMs;
      }),
    };
    reads.set(key, next);
    return next.result;
  };
}
