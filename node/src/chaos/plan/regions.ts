// Latency between regions as data (docs/adr/0042): who stands where, and the rules that follow for each member. One
// schema for experiments and for `spec.latency` of a network. Pure.

import * as z from "zod";
import { MAX_DELAY_MS, type SpecOf } from "../../faults/fault-spec.ts";
import { duration } from "./duration.ts";
import AWS from "./regions-aws.json" with { type: "json" };

export const PRESETS = { "aws-13": AWS };
export const MAX_REGIONS = 16;

export const RegionName = z.string().min(1).max(32);

export const Regions = z
  .array(
    z.strictObject({
      name: RegionName.describe("Name of the region"),
      weight: z.int().min(1).max(1_000).default(1).describe("Its share of the validators"),
    }),
  )
  .min(1)
  .max(MAX_REGIONS)
  .describe("Where the validators stand. Without it: evenly in the regions of the latency map");
export type Regions = z.output<typeof Regions>;

const Link = z.strictObject({
  from: RegionName.describe("Region of the sender"),
  to: RegionName.describe("Region of the receiver"),
  delay: duration("One way"),
  jitter: duration("The delay varies by so much, up and down").optional(),
  lossPermille: z.int().min(1).max(500).optional().describe("Packets that are sent again"),
  symmetric: z.boolean().default(true).describe("The way back is the same"),
});

export const LatencyMap = z.strictObject({
  preset: z
    .enum(["aws-13"])
    .optional()
    .describe(`Measured delays between ${AWS.regions.join(", ")}`),
  links: z
    .array(Link)
    .max(MAX_REGIONS ** 2)
    .default([])
    .describe("Each replaces what the preset or an earlier link says of its regions"),
});
export type LatencyMap = z.output<typeof LatencyMap>;

/** All regions that the maps name, with equal weights. */
export function regionsOf(...maps: readonly LatencyMap[]): Regions {
  const names = maps.flatMap(({ preset, links }) => [
    ...(preset === undefined ? [] : PRESETS[preset].regions),
    ...links.flatMap(({ from, to }) => [from, to]),
  ]);
  return Array.from(new Set(names), (name) => ({ name, weight: 1 }));
}

/** What is wrong with a map for these regions; undefined where nothing is. A misspelt name would mean no delay. */
export function mapFault(map: LatencyMap, regions: Regions = regionsOf(map)): string | undefined {
  const [known, listed] = [regionsOf(map).map(nameOf), regions.map(nameOf)];
  if (known.length === 0) return "needs a preset or links";
  if (listed.length > MAX_REGIONS) return `has more than ${MAX_REGIONS} regions`;
  const stray = map.links
    .flatMap(({ from, to }) => [from, to])
    .find((name) => !listed.includes(name));
  if (stray !== undefined) return `a link names ${stray}, and the regions are ${listed.join(", ")}`;
  const unknown = listed.find((name) => !known.includes(name));
  if (map.preset !== undefined && unknown !== undefined)
    return `neither preset nor links know ${unknown}; they know ${known.join(", ")}`;
  const bad = map.links.find(({ delay, jitter = 0 }) => delay > MAX_DELAY_MS || jitter > delay);
  return (
    bad &&
    `the link from ${bad.from} to ${bad.to} needs a delay of at most ${MAX_DELAY_MS}ms, and no jitter above it`
  );
}

const nameOf = ({ name }: Regions[number]): string => name;

/** For each of so many members the index of its weight. The next one goes where most is missing of the share. */
export function placeByWeight(weights: readonly number[], count: number): readonly number[] {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const placed = weights.map(() => 0);
  return Array.from({ length: count }, (_, index) => {
    const behind = weights.map((weight, at) => ((index + 1) * weight) / total - (placed[at] ?? 0));
    const next = behind.indexOf(Math.max(...behind));
    placed[next] = (placed[next] ?? 0) + 1;
    return next;
  });
}

/** The region of the validator with this number, from 0 on. */
export function regionAt(regions: Regions, index: number): string | undefined {
  const places = placeByWeight(
    regions.map(({ weight }) => weight),
    index + 1,
  );
  return regions[places[index] ?? -1]?.name;
}

export interface Placed {
  readonly nodeId: string;
  readonly region?: string | undefined;
}

type OneWay = Pick<z.output<typeof Link>, "delay" | "jitter" | "lossPermille">;

/** From one region to another. The delay is 0 where the map says nothing. */
export function oneWay({ preset, links }: LatencyMap, from = "", to = ""): OneWay {
  const link = links.findLast(
    (one) =>
      (one.from === from && one.to === to) || (one.symmetric && one.from === to && one.to === from),
  );
  if (link !== undefined || preset === undefined) return link ?? { delay: 0 };
  const { regions, oneWayMs } = PRESETS[preset];
  return { delay: oneWayMs[regions.indexOf(from)]?.[regions.indexOf(to)] ?? 0 };
}

/** What one member is told. Each peer is in one rule at most. */
export function latencyRules(
  map: LatencyMap,
  self: Placed,
  all: readonly Placed[],
): readonly SpecOf<"network">[] {
  const others = all.filter(({ nodeId }) => nodeId !== self.nodeId);
  return [...Map.groupBy(others, ({ region }) => region)].flatMap(([region, there]) => {
    const { delay: delayMs, jitter: jitterMs, lossPermille } = oneWay(map, self.region, region);
    const peers = there.map(({ nodeId }) => nodeId);
    return delayMs === 0 ? [] : [{ peers, direction: "Egress", delayMs, jitterMs, lossPermille }];
  });
}
