// A daemon as a process of its own that can be started again and again: its output goes to a log file, and it ends with
// this process. What it costs is read from /proc.

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { endWithThisProcess } from "../child-processes.ts";

/** The end of a process: its exit code, or the signal that ended it. */
export interface ProcessEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** The kernel counts CPU time in hundredths of a second. */
const MS_PER_TICK = 10;

export class DaemonProcess {
  readonly #logFile: string;
  #child: ChildProcess | undefined;
  #ended: Promise<ProcessEnd> = Promise.resolve({ code: null, signal: null });

  constructor(logFile: string) {
    this.#logFile = logFile;
  }

  /** @param env added to the environment of this process. */
  protected run(
    command: string,
    args: readonly string[],
    env: Readonly<Record<string, string>> = {},
  ): void {
    const log = openSync(this.#logFile, "a");
    const stdio = ["ignore", log, log] as const;
    const child = spawn(command, args, { stdio: [...stdio], env: { ...process.env, ...env } });
    closeSync(log);
    // A process that was stopped takes no other signal.
    endWithThisProcess(child, "SIGKILL");
    this.#child = child;
    this.#ended = new Promise((resolve) => {
      child.once("exit", (code, signal) => resolve({ code, signal }));
    });
  }

  /** Sends a signal; SIGSTOP and SIGCONT leave it running. */
  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Waits until it has ended by itself. */
  async ended(): Promise<ProcessEnd> {
    return await this.#ended;
  }

  /** Sends a signal that ends it, and waits for the end. */
  async end(signal: NodeJS.Signals): Promise<ProcessEnd> {
    this.signal(signal);
    return await this.#ended;
  }

  /** Resident size of the running process; 0 where there is none, or no /proc. */
  residentMiB(): number {
    return Number(/VmRSS:\s+(\d+)/.exec(this.#told("status"))?.[1] ?? 0) / 1024;
  }

  /** The largest that it has been. */
  peakResidentMiB(): number {
    return Number(/VmHWM:\s+(\d+)/.exec(this.#told("status"))?.[1] ?? 0) / 1024;
  }

  /** CPU time of the running process so far, all threads; 0 where there is none, or no /proc. */
  cpuMs(): number {
    return this.#cpuMsIn("stat");
  }

  /** The same of its main thread alone. */
  mainCpuMs(): number {
    return this.#cpuMsIn(`task/${this.#child?.pid}/stat`);
  }

  #cpuMsIn(file: string): number {
    const stat = this.#told(file);
    // After the name in brackets: state is field 3, utime and stime are 14 and 15.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return MS_PER_TICK * (Number(fields[11] ?? 0) + Number(fields[12] ?? 0));
  }

  log(): string {
    return readFileSync(this.#logFile, "utf8");
  }

  #told(file: string): string {
    try {
      return readFileSync(`/proc/${this.#child?.pid}/${file}`, "utf8");
    } catch {
      return "";
    }
  }
}
