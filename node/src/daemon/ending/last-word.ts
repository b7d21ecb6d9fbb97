// Tells Kubernetes the error code with which `timed run` ends. The kubelet copies the file into the pod's status, and
// the operator reads it there.

import { writeFileSync } from "node:fs";
import type { ErrorCode } from "../../types/errors.ts";

/** Never throws, and makes no file: outside of a pod there is none. */
export function leaveLastWord(code: ErrorCode | "NODE_FATAL", file = "/dev/termination-log"): void {
  try {
    writeFileSync(file, code, { flag: "r+" });
  } catch {
    // The log has the code, too.
  }
}
