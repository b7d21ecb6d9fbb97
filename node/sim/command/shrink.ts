// Shrinks a failing run while it keeps failing in the same way: fewer heights, culprits, crashes and partitions,
// accurate clocks, a better network. It is one greedy search over the parts of the fault plan, bounded by runs and
// events.

import { drawFaults } from "../faults/draw.ts";
import type { FaultName, FaultPlan, PlanChange } from "../faults/plan.ts";
import { FAULT_NAMES } from "../faults/weights.ts";
import { planOfRules } from "../modes/rules.ts";
import type { RunReport } from "./run-report.ts";
import { type RunRequest, runRequest } from "./run-request.ts";

const MAX_RUNS = 250;
const MAX_EVENTS = 3_000_000;

/** The kind of failure, without its position. For a process that ended, also the error. */
export function kindOf({ outcome, reason }: RunReport): string {
  if (outcome !== "unsafe" && outcome !== "unfair") return outcome;
  const [line = ""] = reason.split("\n");
  const [what = ""] = line.split(":");
  return what === "fatal" ? line.replaceAll(/\d+/g, "") : what;
}

/** The smallest request found that fails as `report` does. Runs with a scene of their own are left as they are. */
export function shrink(request: RunRequest, report: RunReport): RunRequest {
  const { twins, members, fair, pauses, storage, takeover } = request;
  if ([twins, members, fair, pauses, storage, takeover].includes(true)) return request;
  const kind = kindOf(report);
  let smallest = request;
  let runs = 0;
  let events = 0;
  const fails = (candidate: RunRequest): boolean => {
    runs++;
    const tried = runRequest(candidate);
    events += tried.events;
    return kindOf(tried) === kind;
  };
  const isSpent = () => runs >= MAX_RUNS || events >= MAX_EVENTS;
  for (;;) {
    const smaller = simpler(smallest).find((candidate) => !isSpent() && fails(candidate));
    if (smaller === undefined) return smallest;
    smallest = smaller;
  }
}

/** Every request that is one step simpler, largest step first. */
function simpler(request: RunRequest): readonly RunRequest[] {
  const { change } = request;
  const lower = [1, 2, 4].filter((heights) => heights < request.heights);
  return [
    ...lower.map((heights) => ({ ...request, heights })),
    ...lesser(request).map((smaller) => ({ ...request, change: fitted(request, smaller) })),
  ].filter((candidate) => candidate.change === change || isChanged(candidate, request));
}

const planOf = (request: RunRequest): FaultPlan =>
  request.rules === true ? planOfRules(request) : drawFaults(request);

/** Removing a culprit also removes its amnesia events. */
function fitted(request: RunRequest, smaller: PlanChange): PlanChange {
  const change = { ...request.change, ...smaller };
  if (change.forgets === undefined) return change;
  return { ...change, forgets: planOf({ ...request, change }).forgets };
}

const isChanged = (a: RunRequest, b: RunRequest): boolean =>
  JSON.stringify(planOf(a)) !== JSON.stringify(planOf(b));

/** Parts that can be removed only as a whole: a missing clock or link is a perfect one. */
const POSITIONAL_PARTS: ReadonlySet<FaultName> = new Set<FaultName>([
  "clocks",
  "unevenLinks",
  "slowWays",
]);

/** Every reduction of one part of the plan: a number becomes 0, and a list loses one or all of its entries. */
function lesser(request: RunRequest): readonly PlanChange[] {
  const plan = planOf(request);
  return FAULT_NAMES.flatMap((name) => {
    const held: unknown = plan[name];
    const values = Array.isArray(held)
      ? fewer(held, POSITIONAL_PARTS.has(name))
      : held === 0
        ? []
        : [0];
    return values.map((value): PlanChange => ({ [name]: value }));
  });
}

/** The shorter versions of a list: the empty one, and each that lacks one entry. */
function fewer(list: readonly unknown[], isWhole: boolean): readonly (readonly unknown[])[] {
  if (list.length === 0) return [];
  if (list.length === 1 || isWhole) return [[]];
  return [[], ...list.map((_, gone) => list.filter((_kept, i) => i !== gone))];
}
