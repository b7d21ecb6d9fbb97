// The nodes of a devnet as processes that a fault kills, pauses and restarts. Any other exit is a crash.

import { type ChildProcess, spawn } from "node:child_process";
import { relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CRASH_MS, type HostedChange, type MemberHost } from "@timecoin/chaos/live/member-host";
import type { Change } from "@timecoin/chaos/plan/changes";
import type { Absence } from "@timecoin/chaos/plan/experiment";
import type { NewBuild } from "./chaos/devnet-upgrade.ts";
import { endOf, type NodeExit, type NodeProcess } from "./node-process.ts";
import { type StopOptions, stopNodes } from "./node-starter.ts";

export interface Crash {
  readonly node: NodeProcess;
  readonly exit: NodeExit;
  readonly ranMs: number;
}

export interface MembersOptions {
  readonly start: (name: string) => NodeProcess;
  readonly onCrash: (crash: Crash) => void;
  readonly newBuild?: NewBuild | undefined;
}

interface Slot {
  process: NodeProcess;
  /** The process is of the build of the Upgrade. */
  readonly isNew: boolean;
  /** A fault stopped it. */
  isHeldDown: boolean;
  /** Resumes a paused node even if this program dies. */
  waker?: ChildProcess | undefined;
}

/** Sends SIGCONT to a process when this program is gone, which closes the pipe. The node then notices that, and stops. */
function wakeAtExit(pid: number): ChildProcess {
  const command = `read _; kill -CONT ${pid}`;
  return spawn("/bin/sh", ["-c", command], { detached: true, stdio: ["pipe", "ignore", "ignore"] });
}

/** DEVNET/NODE/FILE, from the report's directory. A report must not show where that is. */
const logOf = (logPath: string): string => relative(`${logPath}/../../..`, logPath);

export class DevnetMembers implements MemberHost {
  /** Unexpected exits. */
  readonly crashes: string[] = [];
  /** Nobody joins a devnet. */
  readonly guests = [];
  readonly #start: (name: string) => NodeProcess;
  readonly #onCrash: (crash: Crash) => void;
  readonly #slots = new Map<string, Slot>();
  readonly #newBuild: NewBuild | undefined;
  /** The members whose next process is of the new build. */
  readonly #upgraded = new Set<string>();
  #isStopping = false;

  constructor({ start, onCrash, newBuild }: MembersOptions) {
    this.#start = start;
    this.#onCrash = onCrash;
    this.#newBuild = newBuild;
  }

  get target(): string | undefined {
    return this.#newBuild && `timed ${this.#newBuild.version}`;
  }

  isUpgraded(name: string): boolean {
    return this.#slot(name).isNew;
  }

  buildOf(name: string, version: string | undefined) {
    const isOfProgram = this.isUpgraded(name) || this.#newBuild?.isSame === true;
    return { isTarget: isOfProgram && version === this.#newBuild?.version };
  }

  start(name: string): NodeProcess {
    const build = this.#upgraded.has(name) ? this.#newBuild : undefined;
    const start = build?.start ?? this.#start;
    const slot: Slot = { process: start(name), isNew: build !== undefined, isHeldDown: false };
    this.#slots.set(name, slot);
    const { process } = slot;
    const startMs = performance.now();
    process.exited.then(
      (exit) => {
        if (slot.isHeldDown || this.#isStopping) return;
        const source = exit.source ?? { name, logPath: process.logPath };
        const crash = `${source.name} ${endOf(exit)}; its log: ${logOf(source.logPath)}`;
        // Each node of a shared process reports the same exit.
        if (exit.source === undefined || !this.crashes.includes(crash)) this.crashes.push(crash);
        this.#onCrash({ node: process, exit, ranMs: performance.now() - startMs });
      },
      () => undefined,
    );
    return process;
  }

  async takeAway(name: string, action: Absence): Promise<void> {
    if (action === "Pause") return this.#pause(name);
    const slot = this.#slot(name);
    slot.isHeldDown = true;
    if (action === "Crash") {
      const ended = slot.process.exited.then(() => true);
      slot.isHeldDown = await Promise.race([ended, sleep(CRASH_MS, false, { ref: false })]);
      return;
    }
    slot.process.kill(action === "Kill" ? "SIGKILL" : "SIGTERM");
    // Ends the waker of a paused process, whose id may be used again.
    this.#resume(name);
    await slot.process.exited;
  }

  bringBack(name: string): Promise<void> {
    if (!this.#slot(name).isHeldDown) this.#resume(name);
    else if (!this.#isStopping) this.start(name);
    return Promise.resolve();
  }

  /** A rollout or an upgrade: run-on-devnet.ts has refused the other changes. */
  beginChange(change: Change = "Rollout"): Promise<HostedChange> {
    const due = [...this.#slots].filter(([, slot]) => !slot.isHeldDown).map(([name]) => name);
    const restarted: string[] = [];
    const goOn = async (): Promise<void> => {
      const name = due.shift();
      if (name === undefined) return;
      await this.takeAway(name, "PodDelete");
      // As in a cluster, a member that is held down gets the new build last.
      const upgraded = due.length > 0 ? [name] : this.#slots.keys();
      if (change === "Upgrade") for (const each of upgraded) this.#upgraded.add(each);
      this.start(name);
      restarted.push(name);
    };
    const upgrade = () => ({
      hasBegun: restarted.length > 0,
      isDone: due.length === 0,
      started: restarted,
    });
    const hosted = { restarted: () => restarted, goOn, end: () => undefined };
    return Promise.resolve(change === "Upgrade" ? { ...hosted, upgrade } : hosted);
  }

  #pause(name: string): void {
    const slot = this.#slot(name);
    const { pid } = slot.process;
    if (pid === undefined) return;
    slot.waker ??= wakeAtExit(pid);
    slot.process.kill("SIGSTOP");
  }

  #resume(name: string): void {
    const slot = this.#slot(name);
    slot.process.kill("SIGCONT");
    slot.waker?.kill("SIGKILL");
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
