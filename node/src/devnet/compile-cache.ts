// The compile cache saves much of the CPU time of a node's start. It is in the user's own directory, because whoever can write
// there controls what runs.

import { homedir } from "node:os";
import { join } from "node:path";

export function compileCacheDirectory(env: Readonly<Record<string, string | undefined>>): string {
  return join(env["TIMECOIN_CACHE"] ?? join(homedir(), ".cache", "timecoin"), "compile");
}
