// Follows the rollout, join or leave of a step until it completes or the step times out. The step's faults stay active
// throughout.

import type { ChaosNetwork, RunClock } from "./chaos-network.ts";
import type { Change } from "./plan/changes.ts";
import { downBy, type Hit } from "./plan/prediction.ts";
import type { ChangeFacts } from "./verdict/observations.ts";
import type { Watcher } from "./watcher.ts";

const POLL_MS = 250;

export interface ChangeContext {
  readonly network: ChaosNetwork;
  readonly watcher: Watcher;
  readonly clock: RunClock;
  readonly stop: AbortSignal;
  readonly hits: readonly Hit[];
  readonly forMs: number;
}

export async function runChange(change: Change, context: ChangeContext): Promise<ChangeFacts> {
  const { network, watcher, clock, stop, hits, forMs } = context;
  const down = downBy(hits);
  const endMs = watcher.nowMs() + forMs;
  const running = await network.beginChange(change, hits);
  const leftMs = (): number => Math.max(0, Math.ceil(endMs - watcher.nowMs()));
  try {
    let sinceMs = watcher.nowMs();
    let progress = await running.advance(false, leftMs());
    while (!stop.aborted && watcher.nowMs() < endMs) {
      watcher.followNew();
      const isSettled = network.members.every(
        (member) => down.includes(member) || watcher.isBackSince(member, sinceMs),
      );
      if (isSettled && progress.made === progress.wanted)
        return { change, ...progress, isFinished: true };
      const next = await running.advance(isSettled, leftMs());
      if (next.made !== progress.made) sinceMs = watcher.nowMs();
      progress = next;
      await clock.sleep(POLL_MS, stop);
    }
    return { change, ...progress, isFinished: false };
  } finally {
    running.end();
  }
}
