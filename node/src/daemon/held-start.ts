// A process's side of a devnet's start: it reports that it is loaded, and waits until all others are
// (docs/design/performance.md#shared-cores).

import { channel } from "node:diagnostics_channel";
import { flushCompileCache } from "node:module";

/** Set by the devnet, for a child with an IPC channel. */
export const HELD_VARIABLE = "TIMED_DEVNET_HELD";
/** A message on it makes the launcher of the bundle save its bytecode. */
export const LOADED_CHANNEL = "timed:loaded";

/**
 * Returns what each of the `nodes` of this process calls when it is loaded. The calls resolve at the parent's message or
 * at `stop`; at once if no devnet holds this process, and for a daemon that starts again in it.
 */
export function heldStart(nodes: number, stop: AbortSignal): () => Promise<void> {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  if (process.env[HELD_VARIABLE] !== "1" || !process.connected) return () => Promise.resolve();
  stop.addEventListener("abort", () => release(), { once: true });
  let loading = nodes;
  return () => {
    if (--loading === 0 && !stop.aborted) reportLoaded(() => release());
    return released;
  };
}

function reportLoaded(release: () => void): void {
  // The caches would be written only at the exit, too late for the next nodes.
  flushCompileCache();
  channel(LOADED_CHANNEL).publish(undefined);
  process.once("message", release);
  process.send?.("loaded", (error: Error | null) => error && release());
}
