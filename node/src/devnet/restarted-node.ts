// Restarts a devnet node when it exits, as a supervisor would, so that users can kill nodes and watch the others
// continue. Backs off after quick exits, and gives up if a restart cannot help.

import { setTimeout as sleep } from "node:timers/promises";
import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { endOf, type NodeExit, type NodeProcess } from "./node-process.ts";

/** An exit within this time of the start counts as quick. */
const QUICK_MS = 10_000;
const MAX_QUICK_ENDS = 5;
const HOPELESS: readonly (number | null)[] = [
  DAEMON_EXITS.usage.number,
  DAEMON_EXITS.halted.number,
];

export interface RestartOptions {
  readonly start: () => NodeProcess;
  /** The wait after the first exit. It doubles after each quick exit. */
  readonly firstWaitMs: number;
  readonly out: (text: string) => void;
  /** After this signal, exits are expected. */
  readonly stop: AbortSignal;
}

/** The process changes with each restart. */
export interface RestartedNode {
  readonly current: () => NodeProcess;
}

export function restartedNode(options: RestartOptions): RestartedNode {
  const { start, firstWaitMs, out, stop } = options;
  let node = start();
  const watch = async (): Promise<void> => {
    let quickEnds = 0;
    for (let waitMs = firstWaitMs; ; waitMs = firstWaitMs * 2 ** quickEnds) {
      const startedAtMs = performance.now();
      const exit = await node.exited;
      if (stop.aborted) return;
      quickEnds = performance.now() - startedAtMs < QUICK_MS ? quickEnds + 1 : 0;
      const what = `==> ${node.name} ${endOf(exit)}`;
      if (isHopeless(exit, quickEnds))
        return out(
          `${what}; it is not restarted, and the others continue. Its log: ${node.logPath}\n`,
        );
      out(`${what}; restarting it in ${waitMs / 1_000} s\n`);
      await sleep(waitMs, undefined, { signal: stop }).catch(() => undefined);
      if (stop.aborted) return;
      node = start();
    }
  };
  watch().catch((error: unknown) => {
    out(`==> ${node.name} cannot be restarted: ${String(error)}; the others continue\n`);
  });
  return { current: () => node };
}

const isHopeless = ({ code }: NodeExit, quickEnds: number): boolean =>
  HOPELESS.includes(code) || quickEnds >= MAX_QUICK_ENDS;
