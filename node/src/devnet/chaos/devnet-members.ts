// The nodes of a devnet as processes that an experiment kills, pauses and starts again. A node that ends although
// nobody told it to is not started again: that is a finding.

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

interface Place {
  process: NodeProcess;
  /** An experiment has ended it. */
  isHeldDown: boolean;
  /** Wakes it where this program is gone. */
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
  /** How nodes ended by themselves. */
  readonly crashes: string[] = [];
  /** Nobody joins a devnet. */
  readonly guests = [];
  readonly #start: (name: string) => NodeProcess;
  readonly #places = new Map<string, Place>();
  #isStopping = false;

  constructor(start: (name: string) => NodeProcess) {
    this.#start = start;
  }

  start(name: string): void {
    const place: Place = { process: this.#start(name), isHeldDown: false };
    this.#places.set(name, place);
    const { process } = place;
    process.exited.then(
      (exit) => {
        if (place.isHeldDown || this.#isStopping) return;
        this.crashes.push(`${name} ${endOf(exit)}; its log: ${process.logPath}`);
      },
      () => undefined,
    );
  }

  async takeAway(name: string, action: Absence, forMs: number): Promise<void> {
    if (action === "Pause") return this.#pause(name, forMs + TTL_MARGIN_MS);
    const place = this.#place(name);
    place.isHeldDown = true;
    if (action === "Crash") {
      const ended = place.process.exited.then(() => true);
      place.isHeldDown = await Promise.race([ended, sleep(CRASH_MS, false, { ref: false })]);
      return;
    }
    place.process.kill(action === "Kill" ? "SIGKILL" : "SIGTERM");
    await place.process.exited;
  }

  bringBack(name: string): Promise<void> {
    if (this.#place(name).isHeldDown) this.start(name);
    else this.#resume(name);
    return Promise.resolve();
  }

  /** A rollout: run-on-devnet.ts has refused the other changes. */
  beginChange(): Promise<HostedChange> {
    const due = [...this.#places].filter(([, place]) => !place.isHeldDown).map(([name]) => name);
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

  /** Stops a process; it goes on by itself after the time at the latest. */
  #pause(name: string, atMostMs: number): void {
    const place = this.#place(name);
    const { pid } = place.process;
    if (pid === undefined) return;
    place.waker = wakeLater(pid, atMostMs);
    place.process.kill("SIGSTOP");
  }

  #resume(name: string): void {
    const place = this.#place(name);
    place.process.kill("SIGCONT");
    // With the shell, its `sleep`: they are a group of their own.
    if (place.waker?.pid !== undefined && place.waker.exitCode === null)
      process.kill(-place.waker.pid, "SIGTERM");
    place.waker = undefined;
  }

  async stop(options: StopOptions): Promise<void> {
    this.#isStopping = true;
    for (const [name, { waker }] of this.#places) if (waker !== undefined) this.#resume(name);
    const processes = [...this.#places.values()].map(({ process }) => process);
    await stopNodes(processes, options);
  }

  #place(name: string): Place {
    const place = this.#places.get(name);
    if (place === undefined) throw new RangeError(`the devnet has no node ${name}`);
    return place;
  }
}
