import { hitsOf } from "@timecoin/chaos/plan/check-plan";
import { experimentOf } from "@timecoin/chaos/plan/parse-experiment";
import { LatencyMap, latencyRules, oneWay, PRESETS } from "@timecoin/chaos/plan/regions";
import { inRegions } from "@timecoin/chaos/plan/targets";
import { twinMembers } from "@timecoin/chaos/test/chaos-twin";
import { injectionOf } from "@timecoin/chaos/verdict/proof";
import type { Reading } from "@timecoin/chaos/verdict/reading";
import { orThrow } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { rulesOf } from "./link-rules.ts";

const AWS = { preset: "aws-13" };
const REGIONS = [{ name: "London", weight: 3 }, { name: "Tokyo" }];

function hitOf(fault: object, regions?: object, size = 4) {
  const steps = [{ name: "a", for: "1s", faults: [{ target: { all: true }, ...fault }] }];
  const { spec } = orThrow(experimentOf({ regions, steps }, "a"));
  const draw = { spec, members: inRegions(spec, twinMembers(size)), leader: undefined };
  const [hit] = spec.steps.flatMap((step) => orThrow(hitsOf(step, 1, draw)));
  if (hit === undefined) throw new Error("nobody is hit");
  return hit;
}

it("gives each direction of each link the delay of the table, once", () => {
  const { members } = hitOf({ latency: AWS }, undefined, 26);
  const { regions, oneWayMs } = PRESETS["aws-13"];
  expect(new Set(members.map(({ region }) => region)).size).toBe(13);
  for (const self of members) {
    const faults = { network: latencyRules(LatencyMap.parse(AWS), self, members), partition: [] };
    const row = oneWayMs[regions.indexOf(self.region ?? "")];
    for (const { nodeId, region = "" } of members) {
      expect(rulesOf(faults, nodeId, "Egress").delayMs).toBe(row?.[regions.indexOf(region)]);
      expect(rulesOf(faults, nodeId, "Ingress").delayMs).toBe(0);
    }
  }
});

it.each([
  [true, 300],
  [false, 104],
])("lets a link replace the table; symmetric: %s", (symmetric, backMs) => {
  const map = LatencyMap.parse({
    ...AWS,
    links: [{ from: "London", to: "Tokyo", delay: "300ms", symmetric }],
  });
  expect([oneWay(map, "London", "Tokyo").delay, oneWay(map, "Tokyo", "London").delay]).toEqual([
    300,
    backMs,
  ]);
});

it("chooses targets in a region, which has its share of the members", () => {
  const { members } = hitOf(
    { target: { regions: ["Tokyo"], all: true }, partition: {} },
    REGIONS,
    8,
  );
  expect(members.map(({ region }) => region)).toEqual(["Tokyo", "Tokyo"]);
});

it.each([
  [{ latency: {} }, REGIONS, "needs a preset or links"],
  [{ latency: AWS }, [{ name: "Tokio" }], "neither preset nor links know Tokio"],
  [
    { latency: { links: [{ from: "London", to: "Tokio", delay: "1ms" }] } },
    REGIONS,
    "a link names Tokio",
  ],
  [{ latency: AWS }, [{ name: "Tokyo" }], "delays no link"],
  [
    { target: { regions: ["Seoul"], all: true }, partition: {} },
    REGIONS,
    "no member is in region Seoul",
  ],
  [
    { target: { regions: ["Tokyo"], size: "MinBreaking" }, partition: {} },
    REGIONS,
    "too few votes",
  ],
])("refuses %j in %j", (fault, regions, reason) => {
  expect(() => hitOf(fault, regions)).toThrow(reason);
});

it.each([
  ["all links are slow", [2, 2, 2], [210, 210, 210], [2, 2, 2], [true, true]],
  ["one link lacks a direction", [2, 2, 2], [210, 210, 106], [2, 2, 2], [false, true]],
  ["they were as slow before", [210, 210, 210], [210, 210, 210], [210, 210, 210], [false, true]],
  ["they stay slow", [2, 2, 2], [210, 210, 210], [210, 210, 210], [true, false]],
  ["nobody responds", [2, 2, 2], [], [], [false, false]],
])("proves a map link by link: %s", (...[, before, during, after, expected]) => {
  const hit = hitOf({ latency: AWS }, REGIONS);
  const { Tokyo: [from] = [], London = [] } = Object.groupBy(
    hit.members,
    ({ region = "" }) => region,
  );
  const reading = (rttsMs: readonly number[]) =>
    ({
      faulty: 0,
      tallies: [[{ counts: { delayMs: 1 } }]],
      trips: rttsMs.map((rttMs, n) => ({ from, to: London[n], rttMs })),
    }) as unknown as Reading;
  const proof = injectionOf(hit, {
    before: reading(before),
    during: reading(during),
    after: reading(after),
  });
  expect([proof.hasBitten, proof.isCleared]).toEqual(expected);
});
