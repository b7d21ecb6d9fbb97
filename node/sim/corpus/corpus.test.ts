// Regression runs, fast and whole. Each is a plan, not a seed, so that changes to the drawing do not affect it.

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { PlanChange } from "../faults/plan.ts";
import { simulateRules } from "../modes/rules.ts";
import type { Scene } from "../modes/rules-scene.ts";
import { simulate } from "../modes/simulation.ts";

interface Entry {
  /** What went wrong before it was fixed. */
  readonly why: string;
  readonly nodes: number;
  readonly plan: PlanChange;
  /** Set for a run that changes the rules. */
  readonly scene?: Scene;
}

const corpus = JSON.parse(
  readFileSync(new URL("corpus.json", import.meta.url), "utf8"),
) as readonly Entry[];

describe.each([
  ["fast", 1],
  ["whole", 2],
  ["timed", 3],
  ["fast", 4],
] as const)("%s runs of rules version %i that found something", (mode, rulesVersion) => {
  it.each(corpus)("$why", ({ nodes, plan, scene }) => {
    const run = { seed: 1, mode, nodes, only: [] };
    const report =
      scene === undefined
        ? simulate({ ...run, change: { rulesVersion, ...plan } })
        : simulateRules({ ...run, change: plan, scene });
    expect([report.outcome, report.reason]).toEqual(["ok", ""]);
  });
});
