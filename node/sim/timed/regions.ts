// Where the validators of a timed run stand: one delay for all links, or the regions of a table, which
// are data with a source and a date. Called by the runs that need links.

import { PRESETS, placeByWeight } from "../../src/chaos/plan/regions.ts";

/** Mean one-way delay between two validators, by index. */
export type DelayBetween = (from: number, to: number) => number;

export const evenDelay =
  (delayMs: number): DelayBetween =>
  () =>
    delayMs;

/** The delays between so many validators that stand in the 13 regions, equally many in each. */
export function delayInRegions(nodes: number): DelayBetween {
  const { regions, sameRegionMs, oneWayMs } = PRESETS["aws-13"];
  const placeOf = placeByWeight(
    regions.map(() => 1),
    nodes,
  );
  return (from, to) => {
    const [a, b] = [placeOf[from], placeOf[to]];
    if (a === undefined || b === undefined) throw new RangeError(`no place of ${from} or ${to}`);
    return a === b ? sameRegionMs : (oneWayMs[a]?.[b] ?? 0);
  };
}
