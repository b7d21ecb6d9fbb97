// A Python with the package `cryptography`: the machine's, or else that of conda-forge, which needs no root.

import { join } from "node:path";
import { ensureCondaEnvironment } from "../../../tools/cluster/packages/conda-programs.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import { ToolingError } from "../../../tools/programs/coded-error.ts";
import { run } from "../../../tools/programs/run-command.ts";

/** The path of the interpreter. Errors: RUN_NOT_FOUND if it is needed and micromamba is missing. */
export async function ensurePython(): Promise<string> {
  try {
    const program =
      "import cryptography, sys; assert sys.version_info >= (3, 9); print(sys.executable)";
    return (await run("python3", ["-c", program], { timeoutMs: 60_000 })).stdout.trim();
  } catch (error) {
    if (!(error instanceof ToolingError)) throw error;
    return join(await ensureCondaEnvironment(versions.condaPython), "bin", "python3");
  }
}
