// Another build of `timed` for a devnet, from a path that the user has typed. A scenario file never names a program.

import { execFile } from "node:child_process";
import { existsSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";

export interface TimedProgram {
  /** The absolute path of its timed.js or timed.ts, without links. */
  readonly entry: string;
  /** What its `--version` prints, and so what its nodes must report. */
  readonly version: string;
}

/** In a `dist`, a package and a checkout. A checkout's sources precede its bundle, which may be of an older commit. */
const ENTRIES = ["timed.js", "src/timed.ts", "dist/timed.js", "node/src/timed.ts", "lib/timed.js"];
const VERSION_TIMEOUT_MS = 60_000;
const MAX_REASON_CHARS = 300;

function entryOf(path: string): string {
  if (!existsSync(path)) throw new CodedError("CLI_FILE", `${path} does not exist`);
  if (!statSync(path).isDirectory()) return realpathSync(path);
  const entry = ENTRIES.map((name) => join(path, name)).find(existsSync);
  if (entry !== undefined) return realpathSync(entry);
  throw new CodedError("CLI_FILE", `${path} has none of ${ENTRIES.join(", ")}`);
}

/** Node.js prints the source line and a stack around the line that names an error. */
function whyFailed(error: unknown): string {
  const text = reasonOf(error);
  return (/^\w*Error\b.*/m.exec(text)?.[0] ?? text).trim().slice(0, MAX_REASON_CHARS);
}

/**
 * @param path timed.js, timed.ts, a link to one, or the directory of a checkout, a package or its `dist`.
 * @throws CodedError CLI_FILE unless this Node.js can run the program.
 */
export async function timedProgramOf(
  path: string,
  env: Readonly<Record<string, string | undefined>>,
): Promise<TimedProgram> {
  const entry = entryOf(path);
  const refusal = (why: string, cause?: unknown) =>
    new CodedError("CLI_FILE", `${entry} is not a timed that Node.js can run: ${why}`, { cause });
  const run = promisify(execFile);
  const options = { env, timeout: VERSION_TIMEOUT_MS };
  const { stdout } = await run(process.execPath, [entry, "--version"], options).catch(
    (cause: unknown) => {
      throw refusal(whyFailed(cause), cause);
    },
  );
  const version = stdout.trim();
  if (!/^[\w.+-]{1,128}$/.test(version)) throw refusal("--version printed no version");
  return { entry, version };
}
