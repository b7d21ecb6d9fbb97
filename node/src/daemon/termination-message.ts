// Writes the error code with which `timed run` exits as the container's termination message. The
// kubelet copies it into the pod's status, where the operator reads it.

import { writeFileSync } from "node:fs";
import type { ErrorCode } from "@timecoin/protocol/types/errors";

/** Never throws, and never creates the file: outside a pod it does not exist. */
export function writeTerminationMessage(
  code: ErrorCode | "NODE_FATAL",
  file = "/dev/termination-log",
): void {
  try {
    writeFileSync(file, code, { flag: "r+" });
  } catch {
    // The log has the code, too.
  }
}
