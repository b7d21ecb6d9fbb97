// Runs one release check in a process group of its own. The group ends with the check or with the runner, even if the
// runner gets SIGKILL. So no node of an interrupted check competes with the next run.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { createInterface } from "node:readline";
import type { Figure } from "../figure.ts";

/**
 * A background shell waits for the end of standard input, and then kills the group. That pipe closes when the runner
 * dies, and Node.js closes it when the check exits.
 */
const WITH_WATCHDOG =
  'exec 3<&0; (read -r line <&3; kill -s KILL -- -$$) & exec "$@" </dev/null 3<&-';
/** No check takes this long unless it hangs. */
const TIMEOUT_MS = 12 * 3_600_000;

export interface CheckProcessOptions {
  readonly cwd: string;
  /** Added to the environment of this process; `undefined` removes a variable. */
  readonly env: NodeJS.ProcessEnv;
  /** All output is appended here, and printed on standard error. */
  readonly logFile: string;
}

/** Runs `node ARGS`. Returns the figures of its line of JSON, or none if the program crashed. */
export async function figuresOfProcess(
  args: readonly string[],
  { cwd, env, logFile }: CheckProcessOptions,
): Promise<readonly Figure[]> {
  const child = spawn("sh", ["-c", WITH_WATCHDOG, "sh", process.execPath, ...args], {
    cwd,
    env: { ...process.env, ...env },
    detached: true,
    timeout: TIMEOUT_MS,
    killSignal: "SIGKILL",
  });
  let report: string | undefined;
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on("line", (line) => {
      appendFileSync(logFile, `${line}\n`);
      if (input === child.stdout && line.startsWith('{"name":')) report = line;
      else console.error(line);
    });
  await once(child, "close");
  if (report === undefined || child.signalCode !== null) return [];
  const { pass, figures } = JSON.parse(report) as { pass: boolean; figures: readonly Figure[] };
  return child.exitCode === (pass ? 0 : 1) ? figures : [];
}
