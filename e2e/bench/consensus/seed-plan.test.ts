import { expect, it } from "vitest";
import { partOfPlan, SAFETY_PLAN } from "./seed-plan.ts";
import type { SeedRange } from "./simulations.ts";

const seedsOf = (plan: readonly SeedRange[]): readonly string[] =>
  plan.flatMap(({ nodes, firstSeed, runs, mode }) =>
    Array.from({ length: runs }, (_, run) => `${mode} ${nodes} ${firstSeed + run}`),
  );

it("gives `safety` at least 200 runs with more than 31 validators", () => {
  expect(seedsOf(SAFETY_PLAN.filter(({ nodes }) => nodes > 31)).length).toBeGreaterThanOrEqual(200);
});

it("divides the 10,000 runs into parts that have each seed once", () => {
  const parts = Array.from({ length: 13 }, (_, i) =>
    partOfPlan(SAFETY_PLAN, { number: i + 1, count: 13 }),
  );
  const seeds = seedsOf(parts.flat());
  expect([seeds.length, new Set(seeds).size]).toEqual([10_000, 10_000]);
  expect(new Set([...seeds, ...seedsOf(SAFETY_PLAN)]).size).toBe(10_000);
});
