// Runs a daemon as a child process whose output goes to a log file. The devnet, its experiments and the end-to-end
// tests all start their daemons here.

import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";

export interface NodeExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** In a shared process: the node that has ended it, or else the process itself. */
  readonly source?: Pick<NodeProcess, "name" | "logPath">;
}

export interface NodeProcess {
  readonly name: string;
  readonly logPath: string;
  /** Undefined if the program could not be started. */
  readonly pid: number | undefined;
  readonly exited: Promise<NodeExit>;
  isRunning(): boolean;
  kill(signal: NodeJS.Signals): void;
  /** A held node is ready to dial, or has exited. */
  readonly loaded: Promise<unknown>;
  /** Lets a held node dial. */
  release(): void;
}

export interface NodeProcessOptions {
  readonly name: string;
  readonly logPath: string;
  /** Default: the Node.js binary that runs this process. */
  readonly command?: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * By default the child leads its own process group, so that Ctrl-C reaches only the parent, which then stops its
   * nodes in order. If the parent is killed, the child sees its IPC channel close and stops. With `false` it has
   * neither a group nor a channel, like a program started by a script.
   */
  readonly isSupervised?: boolean;
}

export const endOf = ({ code, signal }: NodeExit): string =>
  `ended with ${signal === null ? `exit code ${code ?? "unknown"}` : `signal ${signal}`}`;

/** A program that cannot be started is reported like one that exited immediately. */
export function startNode(options: NodeProcessOptions): NodeProcess & { child: ChildProcess } {
  const { name, logPath, command = process.execPath, args, env, isSupervised = true } = options;
  const log = openSync(logPath, "a");
  let child: ChildProcess;
  try {
    const channel = isSupervised ? "ipc" : "ignore";
    const stdio: StdioOptions = ["ignore", log, log, channel];
    child = spawn(command, args, { detached: isSupervised, env, stdio });
  } finally {
    closeSync(log);
  }
  let isRunning = true;
  const exited = new Promise<NodeExit>((resolve) => {
    const end = (exit: NodeExit): void => {
      isRunning = false;
      resolve(exit);
    };
    child.once("exit", (code, signal) => end({ code, signal }));
    child.once("error", () => end({ code: null, signal: null }));
  });
  const loaded = new Promise((resolve) => {
    child.on("message", (message) => message === "loaded" && resolve(message));
  });
  return {
    name,
    logPath,
    child,
    pid: child.pid,
    exited,
    loaded: Promise.race([exited, loaded]),
    release() {
      // A failure means that the node has exited, which `exited` reports.
      if (child.connected) child.send("released", () => undefined);
    },
    isRunning: () => isRunning,
    kill: (signal) => void child.kill(signal),
  };
}

/** Calls `stop` in a child process when the devnet that started it is gone. */
export function onParentGone(stop: () => void): void {
  if (process.connected) process.once("disconnect", stop);
}

const TAIL_BYTES = 16 * 1024;
const TAIL_COLUMNS = 400;

/** The last lines of a log file; long ones are truncated. */
export function tailOf(path: string, lines: number): readonly string[] {
  const file = openSync(path, "r");
  try {
    const { size } = fstatSync(file);
    const buffer = Buffer.alloc(Math.min(size, TAIL_BYTES));
    readSync(file, buffer, 0, buffer.length, size - buffer.length);
    const all = buffer.toString("utf8").trimEnd().split("\n");
    return all.slice(-lines).map((line) => line.slice(0, TAIL_COLUMNS));
  } finally {
    closeSync(file);
  }
}
