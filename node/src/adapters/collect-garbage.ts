// Runs V8's garbage collector, for bulk work whose dead objects hold memory that V8 does not count.
// A major collection pauses the process, so a node that takes part in consensus never calls it.

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

type Kind = "minor" | "major";

let collect: ((options: { readonly type: Kind }) => void) | undefined;

export function collectGarbage(type: Kind): void {
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as NonNullable<typeof collect>;
  }
  collect({ type });
}

/**
 * V8 doubles its young generation whenever enough objects have survived in total. So it grows with the length of a job,
 * even if few objects are alive at a time. This keeps its present size for the rest of the process.
 */
export function stopYoungGrowth(): void {
  setFlagsFromString("--semi-space-growth-factor=1");
}
