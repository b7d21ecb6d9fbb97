// The delays between validators that are in the regions of a table, which is data with a source and a date.

import { PRESETS, placeByWeight } from "@timecoin/chaos/plan/regions";

/** The mean one-way delay between any two validators, which are spread evenly over the 13 regions. */
export function delayInRegions(nodes: number): (from: number, to: number) => number {
  const { regions, sameRegionMs, oneWayMs } = PRESETS["aws-13"];
  const regionOf = placeByWeight(
    regions.map(() => 1),
    nodes,
  );
  return (from, to) => {
    const [a, b] = [regionOf[from], regionOf[to]];
    if (a === undefined || b === undefined) throw new RangeError(`no place of ${from} or ${to}`);
    return a === b ? sameRegionMs : (oneWayMs[a]?.[b] ?? 0);
  };
}
