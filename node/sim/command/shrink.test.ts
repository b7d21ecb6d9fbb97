// With more culprits than the protocol tolerates, one of the first seeds fails. That seed passes without them, and its
// run shrinks to a smaller one that fails in the same way.

import { describe, expect, it } from "vitest";
import type { CulpritKind } from "../faults/culprit-kinds.ts";
import { drawFaults } from "../faults/draw.ts";
import type { FaultPlan, PlanChange } from "../faults/plan.ts";
import type { RunReport } from "./run-report.ts";
import { type RunRequest, runRequest } from "./run-request.ts";
import { kindOf, shrink } from "./shrink.ts";

const FIRST_SEED = 4;
const SEARCHED = 40;

const requestOf = (seed: number, change: PlanChange): RunRequest => {
  const way = {
    mode: "whole",
    twins: false,
    members: false,
    faulty: "f",
    only: undefined,
    without: [],
  } as const;
  return { seed, nodes: 4, heights: 8, ...way, change };
};

/** The first run that fails with two culprits of this kind among four. */
function found(kind: CulpritKind): { readonly request: RunRequest; readonly report: RunReport } {
  const culprits = [0, 1].map((index) => ({ index, kind }));
  for (let seed = FIRST_SEED; seed <= SEARCHED; seed++) {
    const request = requestOf(seed, { culprits });
    const report = runRequest(request);
    if (report.outcome !== "ok") return { request, report };
  }
  throw new Error(`no seed up to ${SEARCHED} finds: ${kind}`);
}

/** The number of faults in a plan, plus its heights. */
const sizeOf = (request: RunRequest): number =>
  Object.values(drawFaults(request)).reduce<number>(
    (sum, part: unknown) => sum + (Array.isArray(part) ? part.length : part === 0 ? 0 : 1),
    request.heights,
  );

describe.each(["plotter", "silent", "runaway"] as const)("two of four: %s", (kind) => {
  const state: { request?: RunRequest; report?: RunReport; smallest?: RunRequest } = {};

  it("fails for a seed that passes without the culprits", () => {
    const { request, report } = found(kind);
    Object.assign(state, { request, report, smallest: shrink(request, report) });
    expect(runRequest({ ...request, change: {} }).outcome).toBe("ok");
  });

  it("shrinks to a smaller run that always fails in the same way", () => {
    const { request, report, smallest } = state as Required<typeof state>;
    const again = runRequest(smallest);
    expect(kindOf(again)).toBe(kindOf(report));
    expect(runRequest(smallest)).toEqual(again);
    expect(sizeOf(smallest)).toBeLessThan(sizeOf(request));
  });

  it("leaves the other parts of the plan unchanged", () => {
    const { request, smallest } = state as Required<typeof state>;
    const [before, after] = [drawFaults(request), drawFaults(smallest)];
    for (const key of Object.keys(before) as (keyof FaultPlan)[]) {
      if (!(key in smallest.change)) expect(after[key]).toEqual(before[key]);
    }
  });
});
