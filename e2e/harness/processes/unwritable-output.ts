// A standard output for a program, on which every write fails as it would on a full disk.

import { closeSync, openSync } from "node:fs";
import { devNull } from "node:os";
import { onTestFinished } from "vitest";

/** A file descriptor that is open only for reading, so a write fails with EBADF. macOS has no /dev/full. */
export function unwritableOutput(): number {
  const descriptor = openSync(devNull, "r");
  onTestFinished(() => closeSync(descriptor));
  return descriptor;
}
