// Runs systemd-analyze, from PATH or from Debian's package.
import { globSync } from "node:fs";
import { join } from "node:path";
import { isOnPath, unpackedPackage } from "../../../tools/cluster/packages/unpacked-package.ts";
import { type RunResult, run } from "../../../tools/programs/run-command.ts";

const PROGRAM = "systemd-analyze";
const OPTIONS = { timeoutMs: 120_000, allowFailure: true };

/** Returns any exit code. Errors: CLUSTER_TOOL_MISSING, and RUN_FAILED if the download fails. */
export async function systemdAnalyze(args: readonly string[]): Promise<RunResult> {
  if (isOnPath(PROGRAM)) return await run(PROGRAM, args, OPTIONS);
  const path = await unpackedPackage("systemd", PROGRAM);
  const libraries = globSync(["lib/*-linux-gnu", "usr/lib/*-linux-gnu{,/systemd}"], { cwd: path });
  const env = { LD_LIBRARY_PATH: libraries.map((folder) => join(path, folder)).join(":") };
  return await run(join(path, "usr/bin", PROGRAM), args, { ...OPTIONS, env });
}
