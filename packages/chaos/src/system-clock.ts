// The system clock, for runs and loads.

import { setTimeout as sleepFor } from "node:timers/promises";
import type { RunClock } from "./chaos-network.ts";

export const SYSTEM_CLOCK: RunClock = {
  nowMs: () => performance.now(),
  sleep: async (durationMs, signal) => {
    await sleepFor(durationMs, undefined, { signal }).catch(() => undefined);
  },
};
