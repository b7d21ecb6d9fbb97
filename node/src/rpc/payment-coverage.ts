// How far back a node finds named payments: by their markers, and before that by its history.

import type { Height, UnixMs } from "@timecoin/protocol/types/chain";
import { NAMED_MARKER_MS } from "@timecoin/protocol/types/limits";
import { oncePer } from "@timecoin/protocol/types/once-per";
import type { NodeApi } from "./node-api.ts";

/** A payment expires no earlier than its block, so its marker outlasts that block by NAMED_MARKER_MS. 0 if none has ended. */
export function markersFromMs(api: NodeApi): UnixMs {
  const fromMs = api.head().timestampMs - NAMED_MARKER_MS + 1;
  return fromMs <= api.genesis.timeMs ? 0 : fromMs;
}

/** A header costs the read of its block, and successive calls ask for the same two. */
const knownTimes = oncePer((_store: NodeApi["store"]) => new Map<Height, UnixMs | undefined>());
const MAX_KNOWN_TIMES = 16;

function timeAt(api: NodeApi, height: Height): UnixMs | undefined {
  if (height >= api.head().height) return api.head().timestampMs;
  const known = knownTimes(api.store);
  if (known.size >= MAX_KNOWN_TIMES) known.clear();
  if (!known.has(height)) known.set(height, api.store.header(height)?.header.timestampMs);
  return known.get(height);
}

/** The node finds every named payment that became final at or after this time. 0 if it finds all of this chain. */
export function completeFromMs(api: NodeApi): UnixMs {
  const markersMs = markersFromMs(api);
  const range = api.history?.range;
  if (markersMs === 0 || range === undefined || range.from > range.to) return markersMs;
  // While the history is built, it may end before the markers begin.
  if ((timeAt(api, range.to) ?? 0) < markersMs - 1) return markersMs;
  if (range.from <= 1) return 0;
  const fromMs = timeAt(api, Math.max(range.from, api.store.headerBase()));
  return Math.min(markersMs, fromMs ?? markersMs);
}
