// Writes the container's termination message: the error code with which `timed run` or `timed faucet` exits, or the
// newest version of the rules after `timed config`. The kubelet copies it into the pod's status, where the operator
// reads it.

import { writeFileSync } from "node:fs";
import type { ErrorCode } from "@timecoin/protocol/types/errors";

/** Never throws, and never creates the file: outside a pod it does not exist. */
export function writeTerminationMessage(
  message: ErrorCode | "NODE_FATAL" | `rules ${number}`,
  file = "/dev/termination-log",
): void {
  try {
    writeFileSync(file, message, { flag: "r+" });
  } catch {
    // The log has the code, too.
  }
}
