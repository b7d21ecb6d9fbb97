// Runs the programs of this checkout.

import { join } from "node:path";
import { execa } from "execa";
import { programPath } from "../../../tools/programs/program-path.ts";

const ROOT = join(import.meta.dirname, "../../..");

/** Detects a hang. */
export const LONGEST_RUN_MS = 240_000;

/** Starts a program in `folder`, with none of the caller's settings. It ends with this process. */
export function start(folder: string, [program = "", ...args]: readonly string[]) {
  const entry =
    program === "timed" || program === "time-cli"
      ? programPath(program)
      : join(ROOT, "operator/src/main.ts");
  return execa(process.execPath, [entry, ...args], {
    cwd: folder,
    extendEnv: false,
    env: { NODE_COMPILE_CACHE: join(ROOT, "node_modules/.cache/surface") },
    stdin: "ignore",
    timeout: LONGEST_RUN_MS,
    // By default a program is killed 5 s after SIGTERM, and its exit code would depend on the machine's speed.
    forceKillAfterDelay: LONGEST_RUN_MS,
    reject: false,
  });
}

/** The standard output of a command that must succeed. */
export async function outputOf(folder: string, command: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await start(folder, command);
  if (exitCode === 0) return stdout;
  throw new Error(`${command.join(" ")} ended with exit code ${exitCode}: ${stderr}`);
}
