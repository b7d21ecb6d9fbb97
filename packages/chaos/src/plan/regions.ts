// Latency between regions (docs/design/experiments.md#regions): the placement of members, and the resulting rules for
// each. Experiments and a network's `spec.latency` share the schema. Pure.

import * as z from "zod";
import { duration } from "./duration.ts";
import { MAX_DELAY_MS, type SpecOf } from "./fault-spec.ts";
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
  .describe(
    "Regions of the validators. Defaults to an even spread over the regions of the latency map",
  );
export type Regions = z.output<typeof Regions>;

const Link = z.strictObject({
  from: RegionName.describe("Region of the sender"),
  to: RegionName.describe("Region of the receiver"),
  delay: duration("One-way delay"),
  jitter: duration("Maximum deviation from the delay, in either direction").optional(),
  lossPermille: z
    .int()
    .min(1)
    .max(500)
    .optional()
    .describe("Packets per thousand that are lost and retransmitted"),
  symmetric: z.boolean().default(true).describe("Also applies in the opposite direction"),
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
    .describe("Each link overrides the preset and earlier links between its regions"),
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

/** Why a map is invalid for these regions; undefined if it is valid. A misspelt name would silently mean no delay. */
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

/** Assigns each of `count` members the index of a weight, always choosing the one furthest below its share. */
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

/** The region of the validator with this zero-based index. */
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

/** From one region to another. The delay is 0 if the map has no entry. */
export function oneWay({ preset, links }: LatencyMap, from = "", to = ""): OneWay {
  const link = links.findLast(
    (one) =>
      (one.from === from && one.to === to) || (one.symmetric && one.from === to && one.to === from),
  );
  if (link !== undefined || preset === undefined) return link ?? { delay: 0 };
  const { regions, oneWayMs } = PRESETS[preset];
  return { delay: oneWayMs[regions.indexOf(from)]?.[regions.indexOf(to)] ?? 0 };
}

/** The network faults for one member. Each peer is in at most one rule. */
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
