// Derives view changes from the times at which nodes entered rounds. A view change lasts from the first node entering a
// failing round until a quorum is in the next round of that height, as in node/sim/timed. Pure.

/** A node entered a round. */
export interface RoundEntry {
  readonly node: number;
  readonly height: number;
  readonly round: number;
  readonly atMs: number;
}

export interface ViewChange {
  readonly height: number;
  /** The round that failed. */
  readonly round: number;
  readonly tookMs: number;
}

/** `quorum` counts nodes. A node in a later round of a height has left the earlier rounds. */
export function viewChangesOf(
  entries: readonly RoundEntry[],
  quorum: number,
): readonly ViewChange[] {
  const heights = Map.groupBy(entries, ({ height }) => height);
  return [...heights].flatMap(([height, ofHeight]) => {
    const last = Math.max(...ofHeight.map(({ round }) => round));
    return Array.from({ length: last }, (_, round) => round).flatMap((round) => {
      const startMs = entryTimes(ofHeight, round)[0];
      const endMs = entryTimes(ofHeight, round + 1)[quorum - 1];
      return startMs === undefined || endMs === undefined
        ? []
        : [{ height, round, tookMs: endMs - startMs }];
    });
  });
}

/**
 * The start of the first round that no quorum has left, given the entries of one height; undefined if there are none.
 */
export function openSinceMs(entries: readonly RoundEntry[], quorum: number): number | undefined {
  let round = 0;
  while (entryTimes(entries, round + 1).length >= quorum) round++;
  return entryTimes(entries, round)[0];
}

/** When each node was first in this round or a later one, earliest first. */
function entryTimes(entries: readonly RoundEntry[], round: number): readonly number[] {
  const first = new Map<number, number>();
  for (const entry of entries) {
    if (entry.round < round) continue;
    first.set(entry.node, Math.min(entry.atMs, first.get(entry.node) ?? entry.atMs));
  }
  return [...first.values()].sort((a, b) => a - b);
}
