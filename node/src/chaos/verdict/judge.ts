// The verdict on a run. What was seen to be wrong makes it Failed. Passed takes more than that nothing was: every
// fault did what it should and is gone, every check had something to look at, and all members are there at the end.
// Anything less is Inconclusive. Pure.

import type { ExperimentSpec } from "../plan/experiment.ts";
import { type Check, noneOf, whyUnmeasured } from "./check.ts";
import { invariantsOf } from "./invariants.ts";
import type { Observations } from "./observations.ts";
import { lostPayments, paymentSafety, refusedPayments } from "./payments.ts";
import { serviceChecks } from "./service-levels.ts";

export type Outcome = "Passed" | "Failed" | "Inconclusive";

export interface Verdict {
  readonly outcome: Outcome;
  /** Why it is not Passed, the weightiest first. */
  readonly reasons: readonly string[];
  readonly checks: readonly Check[];
}

/** Members of which nothing could be learned at the end. */
function allMembersAnswer({ members, chain }: Observations): Check {
  const answering = new Set(chain.members.map(({ member }) => member.name));
  const silent = members.map(({ name }) => name).filter((name) => !answering.has(name));
  return noneOf("AllMembersAnswer", silent, members.length);
}

/** A member can follow the chain through others, and so be back, while some of its links never are. */
function healed({ steps }: Observations): Check {
  const injections = steps.flatMap((step) => step.injections);
  const faults = injections
    .filter(({ isCleared, isHealed }) => isCleared && !isHealed)
    .map(
      ({ kind, members, metric, before, after }) =>
        `${metric} after the ${kind} fault of ${members.join(", ")}: ${after}, before it ${before}`,
    );
  return noneOf("Healed", faults, injections.length);
}

/** A change that never began proves nothing: the operator may not have been there. */
function changeFinished({ steps }: Observations): readonly Check[] {
  const all = steps.flatMap(({ name, change }) =>
    change === undefined ? [] : [{ name, ...change }],
  );
  if (all.length === 0) return [];
  const faults = all
    .filter(({ made, isFinished }) => made > 0 && !isFinished)
    .map(
      ({ change, name, made, wanted }) =>
        `the ${change} in ${name} ran out of time at ${made} of ${wanted}`,
    );
  return [noneOf("ChangeFinished", faults, all.filter(({ made }) => made > 0).length)];
}

/** A chain that may stand still uses up the coins of any load. */
function tooLittleLoad({ steps, load }: Observations): readonly string[] {
  const mayHalt = steps.some(({ prediction }) => prediction === "SafeMayHalt");
  if (mayHalt || load === undefined || load.withheld === 0) return [];
  return [
    `the load was below its rate: ${load.withheld} payments were not sent, as all coins were on their way`,
  ];
}

/** Where the experiment itself went wrong. */
function doubtsOf({ steps, cutShort }: Observations, spec: ExperimentSpec): readonly string[] {
  const planned = spec.steps.reduce((sum, { repeat }) => sum + repeat, 0);
  const injections = steps.flatMap((step) =>
    step.injections.map((injection) => ({ ...injection, step: step.name })),
  );
  const told = (faults: typeof injections, what: string): readonly string[] =>
    faults.map(
      ({ step, kind, members, metric, before, during, after }) =>
        `${what}: ${kind} of ${members.join(", ")} in ${step} (${metric}: ${before}, ${during}, ${after})`,
    );
  return [
    ...(cutShort === undefined ? [] : [cutShort]),
    ...(steps.length < planned ? [`${steps.length} of ${planned} steps were run`] : []),
    ...steps
      .filter(({ change }) => change?.made === 0)
      .map(({ name, change }) => `the ${change?.change} in ${name} did not begin`),
    ...told(
      injections.filter(({ hasBitten }) => !hasBitten),
      "a fault had no effect",
    ),
    ...told(
      injections.filter(({ isCleared }) => !isCleared),
      "a fault did not end",
    ),
  ];
}

/** It may have failed by what was still going on. */
const excused = (check: Check): Check =>
  check.result === "Fail" ? { ...check, result: "NotMeasured" } : check;

/** These measure the whole run, without the halts that its steps allow. */
const NEED_ALL_STEPS = new Set(["NoProgress", "BlockIntervalP99", "FinalityP50", "FinalityP99"]);

/**
 * Faults that go on may keep a healthy network from its service levels, but never from its safety, and they end no
 * member. The same holds for a run that was stopped.
 */
export function judge(spec: ExperimentSpec, seen: Observations): Verdict {
  const safety = [...invariantsOf(seen), ...paymentSafety(seen, spec)];
  const service = [
    ...lostPayments(seen, spec),
    ...refusedPayments(seen),
    ...serviceChecks(seen, spec),
    healed(seen),
    ...changeFinished(seen),
    allMembersAnswer(seen),
  ];
  const noCrash = noneOf("NoCrash", seen.crashes, seen.members.length);
  const hasLeftovers = seen.steps.some(({ injections }) =>
    injections.some(({ isCleared }) => !isCleared),
  );
  const isExcused = ({ name }: Check): boolean =>
    hasLeftovers || seen.isStopped || (seen.hasBrokenOff === true && NEED_ALL_STEPS.has(name));
  const checks = [
    ...safety,
    ...service.map((one) => (isExcused(one) ? excused(one) : one)),
    noCrash,
  ];
  const failed = checks.filter(({ result }) => result === "Fail");
  const unmeasured = checks.filter(({ result }) => result === "NotMeasured");
  const reasons = [
    ...failed.map(({ name, observed, limit }) => `${name}: ${observed}, allowed ${limit}`),
    ...doubtsOf(seen, spec),
    ...tooLittleLoad(seen),
    ...unmeasured.map((check) => `${check.name}: ${whyUnmeasured(check)}`),
  ];
  const outcome = failed.length > 0 ? "Failed" : reasons.length > 0 ? "Inconclusive" : "Passed";
  return { outcome, reasons, checks };
}
