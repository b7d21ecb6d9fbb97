// Reads a past state of the database beside other work: some records at a time, with pauses between them. Called by
// the snapshots and by the audit of a large state.

import { performance } from "node:perf_hooks";
import { setTimeout as pause } from "node:timers/promises";
import type { ReadRange } from "./audit.ts";
import type { LevelDatabase } from "./reads.ts";
import type { StoreView } from "./view.ts";

/** Records per slice (about 2 ms), and the pause after each as a multiple of its duration. */
const SLICE_RECORDS = 200;
const PAUSE_FACTOR = 9;

/** Reads a past state in the background, in slices with pauses. Stops early once `isOver`. */
export const inSlices =
  (db: LevelDatabase, { options }: StoreView, isOver: () => boolean): ReadRange =>
  async (range, take) => {
    const iterator = db.iterator({ ...range, ...options, fillCache: false });
    try {
      while (!isOver()) {
        const records = await iterator.nextv(SLICE_RECORDS);
        if (records.length === 0) return;
        const startedAtMs = performance.now();
        await take(records);
        await pause(Math.ceil(PAUSE_FACTOR * (performance.now() - startedAtMs)));
      }
    } finally {
      await iterator.close();
    }
  };
