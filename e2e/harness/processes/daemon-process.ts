// A restartable daemon on the devnet's process runner, with its memory and CPU time from /proc. It is killed when this
// process ends.

import { readdirSync, readFileSync } from "node:fs";
import { type NodeExit, type NodeProcess, startNode } from "@timecoin/node/devnet/node-process";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { endWithThisProcess } from "../child-processes.ts";

/** The kernel counts CPU time in hundredths of a second. */
const MS_PER_TICK = 10;

/** Empty if there is no such process, or no /proc. */
function readProc(pid: number | undefined, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}

export const readPeakResidentMiB = (pid: number | undefined): number =>
  Number(/VmHWM:\s+(\d+)/.exec(readProc(pid, "status"))?.[1] ?? 0) / 1024;

export class DaemonProcess {
  readonly #logFile: string;
  #process: NodeProcess | undefined;
  /** The processes that were asked to end. */
  readonly #told = new WeakSet<NodeProcess>();

  constructor(logFile: string) {
    this.#logFile = logFile;
  }

  protected run(command: string, args: readonly string[], env = process.env): void {
    const logPath = this.#logFile;
    const started = startNode({ name: command, logPath, command, args, env, isSupervised: false });
    // A process frozen by SIGSTOP reacts to no other signal.
    endWithThisProcess(started.child, "SIGKILL");
    this.#process = started;
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }

  /** Sends SIGSTOP, and waits until every thread has stopped. SIGCONT ends that. */
  async freeze(): Promise<void> {
    this.signal("SIGSTOP");
    const probe = async () => {
      const threads = readdirSync(`/proc/${this.#process?.pid}/task`);
      const running = threads.find((id) => !/\) T /.test(this.#proc(`task/${id}/stat`)));
      return running === undefined ? { done: undefined } : { waiting: `thread ${running}` };
    };
    await waitFor(`the process of ${this.#logFile} stops`, 60_000, probe, 5);
  }

  async ended(): Promise<NodeExit> {
    return (await this.#process?.exited) ?? { code: null, signal: null };
  }

  /** Waits for the exit of the current process. Undefined if `end` has asked for that exit. */
  async endedByItself(): Promise<NodeExit | undefined> {
    const current = this.#process;
    const exit = await current?.exited;
    return current === undefined || this.#told.has(current) ? undefined : exit;
  }

  /** Sends a signal and waits for the exit. */
  async end(signal: NodeJS.Signals): Promise<NodeExit> {
    if (this.#process !== undefined) this.#told.add(this.#process);
    this.signal(signal);
    return await this.ended();
  }

  /** Resident size of the running process; 0 if there is none, or no /proc. */
  residentMiB(): number {
    return Number(/VmRSS:\s+(\d+)/.exec(this.#proc("status"))?.[1] ?? 0) / 1024;
  }

  /** The resident size without mapped files, such as LevelDB's tables. */
  anonymousMiB(): number {
    return Number(/RssAnon:\s+(\d+)/.exec(this.#proc("status"))?.[1] ?? 0) / 1024;
  }

  peakResidentMiB(): number {
    return readPeakResidentMiB(this.#process?.pid);
  }

  /** CPU time of the running process so far, all threads; 0 if there is none, or no /proc. */
  cpuMs(): number {
    return this.#cpuMsIn("stat");
  }

  mainCpuMs(): number {
    return this.#cpuMsIn(`task/${this.#process?.pid}/stat`);
  }

  #cpuMsIn(file: string): number {
    const stat = this.#proc(file);
    // After the name in brackets: state is field 3, utime and stime are 14 and 15.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return MS_PER_TICK * (Number(fields[11] ?? 0) + Number(fields[12] ?? 0));
  }

  log(): string {
    return readFileSync(this.#logFile, "utf8");
  }

  /** Waits until the log has `text`. A match within `earlierLog`, an earlier result of `log`, does not count. */
  async waitForLog(text: string, timeoutMs: number, earlierLog = ""): Promise<void> {
    await waitFor(`"${text}" in ${this.#logFile}`, timeoutMs, async () => {
      const log = this.log();
      return log.includes(text, earlierLog.length)
        ? { done: undefined }
        : { waiting: log.slice(-500) };
    });
  }

  #proc(file: string): string {
    return readProc(this.#process?.pid, file);
  }
}
