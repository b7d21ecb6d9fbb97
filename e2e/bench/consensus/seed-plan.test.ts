import { expect, it } from "vitest";
import { MEMBERS_PLAN, partOfPlan, WHOLE_PLAN } from "./seed-plan.ts";
import type { SeedRange } from "./simulations.ts";

const seedsOf = (plan: readonly SeedRange[]): readonly string[] =>
  plan.flatMap(({ nodes, firstSeed, runs }) =>
    Array.from({ length: runs }, (_, run) => `${nodes} ${firstSeed + run}`),
  );

it.each([
  [30_000, WHOLE_PLAN],
  [5_000, MEMBERS_PLAN],
])("divides %i runs into parts that have each seed once", (runs, plan) => {
  const parts = Array.from({ length: 13 }, (_, i) =>
    partOfPlan(plan, { number: i + 1, count: 13 }),
  );
  const seeds = seedsOf(parts.flat());
  expect([seeds.length, new Set(seeds).size]).toEqual([runs, runs]);
  expect(new Set([...seeds, ...seedsOf(plan)]).size).toBe(runs);
});
