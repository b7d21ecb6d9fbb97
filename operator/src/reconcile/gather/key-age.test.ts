import { expect, it } from "vitest";
import { networkOf } from "../../../test/facts-fixture.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { maxKeyAgeMs } from "./key-age.ts";

const TIME = "2026-01-01T00:00:00Z";

function doing(reason: string): TimeCoinNetwork {
  const network = networkOf();
  const condition = { type: "Progressing", status: "False", reason, message: "" } as const;
  const conditions = [{ ...condition, lastTransitionTime: TIME }];
  return { ...network, status: { observedGeneration: network.generation, conditions } };
}

const calm = doing("Complete");
const permit = {
  id: "r-1",
  kind: "Rollout",
  member: "val-1",
  podUID: "1",
  since: TIME,
  deadline: TIME,
} as const;
const experiment = { name: "a", uid: "1", deadline: TIME, members: [], down: [] };

it("reads the keys of a large network less often, while it starts or rests", () => {
  expect([4, 8, 20, 50, 200].map((members) => maxKeyAgeMs(calm, members))).toEqual([
    5_000, 5_000, 12_000, 30_000, 30_000,
  ]);
  expect(maxKeyAgeMs(doing("Creating"), 50)).toBe(30_000);
});

it.each<[string, TimeCoinNetwork]>([
  ["its spec is new", { ...calm, generation: calm.generation + 1 }],
  ["a permit is open", { ...calm, status: { ...calm.status, disruptions: [permit] } }],
  ["an experiment runs", { ...calm, status: { ...calm.status, experiment } }],
  ["it rolls out", doing("RollingOut")],
  ["it scales", doing("Scaling")],
  ["it is suspended", { ...calm, spec: { ...calm.spec, suspend: true } }],
  ["it may expire", { ...calm, spec: { ...calm.spec, ttl: "1h" } }],
  ["it has no status", { ...calm, status: {} }],
])("reads them every five seconds where %s", (_, network) => {
  expect(maxKeyAgeMs(network, 50)).toBe(5_000);
});
