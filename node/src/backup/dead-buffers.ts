// Frees dead buffers early. V8 does not count them as part of its young generation, and lets about
// 32 MiB pile up. Without this, a large backup takes that much more memory than a small one.

import { collectGarbage, stopYoungGrowth } from "../adapters/collect-garbage.ts";

/** Each collection takes about a millisecond. */
const EVERY_BYTES = 256 * 1024;

let hasBegun = false;
let handledBytes = 0;

/** Call it after each piece of data. */
export function freeDeadBuffers(sizeBytes: number): void {
  if (!hasBegun) stopYoungGrowth();
  hasBegun = true;
  handledBytes += sizeBytes;
  if (handledBytes < EVERY_BYTES) return;
  handledBytes = 0;
  collectGarbage("minor");
}
