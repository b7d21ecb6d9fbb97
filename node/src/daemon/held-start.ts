// A node's side of a devnet's start: it reports that it is loaded, and waits until all others are
// (docs/design/performance.md#shared-cores).

import { channel } from "node:diagnostics_channel";
import { flushCompileCache } from "node:module";

/** Set by the devnet, for a child with an IPC channel. */
export const HELD_VARIABLE = "TIMED_DEVNET_HELD";
/** A message on it makes the launcher of the bundle save its bytecode. */
export const LOADED_CHANNEL = "timed:loaded";

/** Resolves at the parent's message or at `stop`; at once if no devnet holds this process. */
export async function awaitRelease(stop: AbortSignal): Promise<void> {
  if (process.env[HELD_VARIABLE] !== "1" || !process.connected || stop.aborted) return;
  // A daemon that starts again in this process is not held again.
  process.env[HELD_VARIABLE] = "0";
  // The caches would be written only at the exit, too late for the next nodes.
  flushCompileCache();
  channel(LOADED_CHANNEL).publish(undefined);
  await new Promise((resolve) => {
    process.once("message", resolve);
    stop.addEventListener("abort", resolve, { once: true });
    process.send?.("loaded", (error: Error | null) => error && resolve(undefined));
  });
}
