// The nodes of a devnet as processes that an experiment kills, pauses and restarts. A node that exits unexpectedly is
// not restarted: the verdict reports it as a crash.

import { type ChildProcess, spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import {
  CRASH_MS,
  type HostedChange,
  type MemberHost,
  TTL_MARGIN_MS,
} from "@timecoin/chaos/live/member-host";
import type { Absence } from "@timecoin/chaos/plan/experiment";
import { endOf, type NodeProcess } from "../node-process.ts";
import { type StopOptions, stopNodes } from "../node-starter.ts";

interface Slot {
  process: NodeProcess;
  /** The experiment stopped it. */
  isHeldDown: boolean;
  /** Resumes a paused node even if this program dies. */
  waker?: ChildProcess | undefined;
}

/** Sends SIGCONT to a process after a time, whatever becomes of this program. */
function wakeLater(pid: number, afterMs: number): ChildProcess {
  const command = `sleep ${Math.ceil(afterMs / 1_000)}; kill -CONT ${pid}`;
  const waker = spawn("/bin/sh", ["-c", command], { detached: true, stdio: "ignore" });
  waker.unref();
  return waker;
}

export class DevnetMembers implements MemberHost {
  /** Unexpected exits. */
  readonly crashes: string[] = [];
  /** Nobody joins a devnet. */
  readonly guests = [];
  readonly #start: (name: string) => NodeProcess;
  readonly #slots = new Map<string, Slot>();
  #isStopping = false;

  constructor(start: (name: string) => NodeProcess) {
    this.#start = start;
  }

  start(name: string): NodeProcess {
    const slot: Slot = { process: this.#start(name), isHeldDown: false };
    this.#slots.set(name, slot);
    const { process } = slot;
    process.exited.then(
      (exit) => {
        if (slot.isHeldDown || this.#isStopping) return;
        this.crashes.push(`${name} ${endOf(exit)}; its log: ${process.logPath}`);
      },
      () => undefined,
    );
    return process;
  }

  async takeAway(name: string, action: Absence, forMs: number): Promise<void> {
    if (action === "Pause") return this.#pause(name, forMs + TTL_MARGIN_MS);
    const slot = this.#slot(name);
    slot.isHeldDown = true;
    if (action === "Crash") {
      const ended = slot.process.exited.then(() => true);
      slot.isHeldDown = await Promise.race([ended, sleep(CRASH_MS, false, { ref: false })]);
      return;
    }
    slot.process.kill(action === "Kill" ? "SIGKILL" : "SIGTERM");
    await slot.process.exited;
  }

  bringBack(name: string): Promise<void> {
    if (this.#slot(name).isHeldDown) this.start(name);
    else this.#resume(name);
    return Promise.resolve();
  }

  /** A rollout: run-on-devnet.ts has refused the other changes. */
  beginChange(): Promise<HostedChange> {
    const due = [...this.#slots].filter(([, slot]) => !slot.isHeldDown).map(([name]) => name);
    const restarted: string[] = [];
    const goOn = async (): Promise<void> => {
      const name = due.shift();
      if (name === undefined) return;
      await this.takeAway(name, "PodDelete", 0);
      this.start(name);
      restarted.push(name);
    };
    return Promise.resolve({ restarted: () => restarted, goOn, end: () => undefined });
  }

  /** Freezes a process for at most this long. */
  #pause(name: string, atMostMs: number): void {
    const slot = this.#slot(name);
    const { pid } = slot.process;
    if (pid === undefined) return;
    slot.waker = wakeLater(pid, atMostMs);
    slot.process.kill("SIGSTOP");
  }

  #resume(name: string): void {
    const slot = this.#slot(name);
    slot.process.kill("SIGCONT");
    // Signals the group, so that the shell's `sleep` ends too.
    if (slot.waker?.pid !== undefined && slot.waker.exitCode === null)
      process.kill(-slot.waker.pid, "SIGTERM");
    slot.waker = undefined;
  }

  async stop(options: StopOptions): Promise<void> {
    this.#isStopping = true;
    for (const [name, { waker }] of this.#slots) if (waker !== undefined) this.#resume(name);
    const processes = [...this.#slots.values()].map(({ process }) => process);
    await stopNodes(processes, options);
  }

  #slot(name: string): Slot {
    const slot = this.#slots.get(name);
    if (slot === undefined) throw new RangeError(`the devnet has no node ${name}`);
    return slot;
  }
}
