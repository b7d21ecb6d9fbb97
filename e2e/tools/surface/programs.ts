// Runs the programs of this checkout. Their entry files come from the npm scripts, so moving one changes nothing here.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { programPath } from "../program-path.ts";

export const ROOT = join(import.meta.dirname, "../../..");

export const readText = (path: string): string => readFileSync(join(ROOT, path), "utf8");

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly workspaces?: readonly string[];
  readonly scripts?: Readonly<Record<string, string>>;
  readonly bin?: Readonly<Record<string, string>>;
  readonly exports?: Readonly<Record<string, string>>;
}

export const manifestOf = (folder: string): Manifest =>
  JSON.parse(readText(join(folder, "package.json"))) as Manifest;

/** The programs that no npm script starts. */
const ENTRY_FILES: Readonly<Record<string, string>> = {
  "timecoin-operator": "operator/src/main.ts",
  "kubectl-timecoin": "operator/src/plugin/main.ts",
};

function entryOf(program: string): string {
  const script = manifestOf(".").scripts?.[program] ?? "";
  const file = ENTRY_FILES[program] ?? /\bnode (\S+)/.exec(script)?.[1];
  if (file === undefined) throw new Error(`npm run ${program} was removed, or starts no file`);
  return join(ROOT, file);
}

/** Detects a hang. */
export const LONGEST_RUN_MS = 240_000;

/** Starts a program in `folder`, with none of the caller's settings. It ends with this process. */
export function start(
  folder: string,
  [program = "", ...args]: readonly string[],
  nodeFlags: readonly string[] = [],
) {
  // A module that a flag preloads can patch only the sources.
  const mayBeBundled = nodeFlags.length === 0 && (program === "timed" || program === "time-cli");
  const entry = mayBeBundled ? programPath(program) : entryOf(program);
  return execa(process.execPath, [...nodeFlags, entry, ...args], {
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
export async function outputOf(
  folder: string,
  command: readonly string[],
  nodeFlags: readonly string[] = [],
): Promise<string> {
  const { exitCode, stdout, stderr } = await start(folder, command, nodeFlags);
  if (exitCode === 0) return stdout;
  throw new Error(`${command.join(" ")} ended with exit code ${exitCode}: ${stderr}`);
}
