// Ends a process that leads its own session, with everything that it has started. On Linux that includes children in
// other process groups, as under `timeout`, and in other sessions while their parent lives. Elsewhere it is the
// process group.

import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

const POLL_MS = 25;
/** A process in uninterruptible sleep survives SIGKILL for any length of time. */
const KILL_WAIT_MS = 2_000;

interface ProcessRow {
  readonly pid: number;
  readonly parent: number;
  readonly session: number;
}

/** Empty for a process that has ended, reaped or not. */
function rowOf(pid: string): readonly ProcessRow[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    const [state, parent, , session] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return state === "Z"
      ? []
      : [{ pid: Number(pid), parent: Number(parent), session: Number(session) }];
  } catch {
    return [];
  }
}

/** False if there is no such process or group. */
function send(target: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, signal);
  } catch {
    return false;
  }
}

/** The targets for `kill` that are left. Adds the sessions that their children have opened to `sessions`. */
function targetsOf(leader: number, sessions: Set<number>): readonly number[] {
  if (process.platform !== "linux") return send(-leader, 0) ? [-leader] : [];
  const rows = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap(rowOf);
  for (;;) {
    const pids = rows.filter(({ session }) => sessions.has(session)).map(({ pid }) => pid);
    const { size } = sessions;
    for (const { parent, session } of rows) if (pids.includes(parent)) sessions.add(session);
    if (sessions.size === size) return pids;
  }
}

/** Sends SIGTERM, and SIGKILL to what is left once `graceOver` is aborted. */
export async function endTree(leader: number, graceOver: AbortSignal): Promise<void> {
  const sessions = new Set([leader]);
  const left = () => targetsOf(leader, sessions);
  for (const target of left()) send(target, "SIGTERM");
  while (left().length > 0 && !graceOver.aborted) await pause(POLL_MS);
  for (let waitedMs = 0; waitedMs < KILL_WAIT_MS; waitedMs += POLL_MS) {
    if (left().filter((target) => send(target, "SIGKILL")).length === 0) return;
    await pause(POLL_MS);
  }
}
