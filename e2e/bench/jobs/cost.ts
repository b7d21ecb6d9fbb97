// What a job costs, and how that is read from Linux: for a program that runs to its end, and for a running daemon.

import { type RunOptions, run } from "../../../tools/programs/run-command.ts";
import type { DaemonProcess } from "../../harness/processes/daemon-process.ts";

export const WAIT_MS = 600_000;
export const MB_PER_MIB = 1.048576;

export interface Usage {
  readonly cpuMs: number;
  readonly peakMiB: number;
}

export interface Cost {
  readonly ms: number;
  /** By the role of a process, such as "client" or "node". */
  readonly usage: Readonly<Record<string, Usage>>;
}

/** One job at one size. A job throws if its result is wrong. */
export interface JobRun extends Cost {
  readonly job: string;
  readonly input: number;
  readonly unit: string;
}

const REPORT_USAGE = `--import=${import.meta.resolve("./report-usage.mjs")}`;

export interface ProgramRun {
  readonly ms: number;
  readonly usage: Usage;
  readonly stdout: string;
}

/** Runs a compiled program that must succeed. `args` are those of Node.js: its options, if any, and then the path. */
export async function runMeasured(
  args: readonly string[],
  options: Partial<RunOptions> = {},
): Promise<ProgramRun> {
  const startedAtMs = performance.now();
  const { stdout, stderr } = await run(process.execPath, [REPORT_USAGE, ...args], {
    timeoutMs: WAIT_MS,
    ...options,
  });
  const ms = performance.now() - startedAtMs;
  // Its threads and forks inherit the option, and end before it.
  const line = stderr.match(/(?<=^usage ).*/gm)?.at(-1);
  if (line === undefined) throw new Error(`${args[0]} has not reported its usage`);
  return { ms, usage: JSON.parse(line) as Usage, stdout };
}

/** The result returns the daemon's CPU time since this call, and its peak since its start. */
export function watchUsage(daemon: DaemonProcess): () => Usage {
  const beforeMs = daemon.cpuMs();
  return () => ({ cpuMs: daemon.cpuMs() - beforeMs, peakMiB: daemon.peakResidentMiB() });
}

/** Runs a client of a running node, and parses the JSON that it prints. */
export async function runClient(
  node: DaemonProcess,
  args: readonly string[],
): Promise<{ readonly cost: Cost; readonly result: unknown }> {
  const nodeUsage = watchUsage(node);
  const { ms, usage, stdout } = await runMeasured(args);
  return {
    cost: { ms, usage: { client: usage, node: nodeUsage() } },
    result: JSON.parse(stdout),
  };
}
