// Restarts a devnet node when it exits, as a supervisor would, so that users can kill nodes and watch the others
// continue. Backs off after quick exits, and gives up if a restart cannot help.

import { setTimeout as sleep } from "node:timers/promises";
import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import type { Crash } from "./devnet-members.ts";
import { endOf } from "./node-process.ts";

/** An exit within this time of the start counts as quick. */
const QUICK_MS = 10_000;
const MAX_QUICK_ENDS = 5;
const HOPELESS: readonly (number | null)[] = [
  DAEMON_EXITS.usage.number,
  DAEMON_EXITS.halted.number,
];

export interface RestartOptions {
  readonly start: (name: string) => unknown;
  /** The wait after the first exit. It doubles after each quick exit. */
  readonly firstWaitMs: number;
  readonly out: (text: string) => void;
  /** After this signal, exits are expected. */
  readonly stop: AbortSignal;
}

export function restarter(options: RestartOptions): (crash: Crash) => void {
  const { start, firstWaitMs, out, stop } = options;
  const quickEnds = new Map<string, number>();
  const restart = async ({ node: { name, logPath }, exit, ranMs }: Crash): Promise<void> => {
    if (stop.aborted) return;
    const before = quickEnds.get(name) ?? 0;
    const isQuick = ranMs < QUICK_MS;
    quickEnds.set(name, isQuick ? before + 1 : 0);
    const what = `==> ${name} ${endOf(exit)}`;
    if (HOPELESS.includes(exit.code) || (isQuick && before + 1 >= MAX_QUICK_ENDS))
      return out(`${what}; it is not restarted, and the others continue. Its log: ${logPath}\n`);
    const waitMs = firstWaitMs * 2 ** before;
    out(`${what}; restarting it in ${waitMs / 1_000} s\n`);
    await sleep(waitMs, undefined, { signal: stop }).catch(() => undefined);
    if (!stop.aborted) start(name);
  };
  return (crash) => {
    restart(crash).catch((error: unknown) => {
      out(`==> ${crash.node.name} cannot be restarted: ${String(error)}; the others continue\n`);
    });
  };
}
