// Computes the verdict. Any violated check makes it Failed. Passed also requires that every fault took effect and was
// cleared, every check had samples, and all members responded at the end. Anything else is Inconclusive. Pure.

import type { ExperimentSpec } from "../plan/experiment.ts";
import { alertChecks } from "./alerts.ts";
import { type Check, figureOf, noneOf, whyUnmeasured } from "./check.ts";
import { invariantsOf } from "./invariants.ts";
import type { Observations } from "./observations.ts";
import { lostPayments, paymentSafety, refusedPayments } from "./payments.ts";
import { serviceChecks } from "./service-levels.ts";
import { unreadReasons } from "./unread-blocks.ts";
import { isExcusedByUpgrade, upgradeChecks } from "./upgrade.ts";

export type Outcome = "Passed" | "Failed" | "Inconclusive";

export interface Verdict {
  readonly outcome: Outcome;
  /** Why the run did not pass, most important first. */
  readonly reasons: readonly string[];
  readonly checks: readonly Check[];
}

/** Fails for members that could not be read at the end. */
function allMembersAnswer({ members, chain }: Observations): Check {
  const responding = new Set(chain.members.map(({ member }) => member.name));
  const silent = members.map(({ name }) => name).filter((name) => !responding.has(name));
  return noneOf("AllMembersAnswer", silent, members.length);
}

/** A member can recover by following the chain through other peers while some of its links stay down. */
function healed({ steps }: Observations, spec: ExperimentSpec): readonly Check[] {
  if (spec.steps.every(({ faults }) => faults.length === 0)) return [];
  const injections = steps.flatMap((step) => step.injections);
  const faults = injections
    .filter(({ isCleared, isHealed }) => isCleared && !isHealed)
    .map(
      ({ kind, members, metric, before, after }) =>
        `${metric} after the ${kind} fault of ${members.join(", ")}: ${after}, before it ${before}`,
    );
  return [noneOf("Healed", faults, injections.length)];
}

/** A change that never started proves nothing: the operator may have been down. */
function changeFinished({ steps }: Observations): readonly Check[] {
  const all = steps.flatMap(({ name, change }) =>
    change === undefined || change.upgrade !== undefined ? [] : [{ name, ...change }],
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

/** A halted chain exhausts the coins of any load, so runs that may halt are exempt. */
function tooLittleLoad({ steps, load }: Observations): readonly string[] {
  const mayHalt = steps.some(({ prediction }) => prediction === "SafeMayHalt");
  if (mayHalt || load === undefined || load.withheld === 0) return [];
  return [
    `the load was below its rate: ${load.withheld} payments were not sent, because all coins were in pending payments`,
  ];
}

/** Problems of the experiment itself, as opposed to the network. */
function doubtsOf({ steps, cutShort }: Observations, spec: ExperimentSpec): readonly string[] {
  const planned = spec.steps.reduce((sum, { repeat }) => sum + repeat, 0);
  const injections = steps.flatMap((step) =>
    step.injections.map((injection) => ({ ...injection, step: step.name })),
  );
  const describe = (faults: typeof injections, what: string): readonly string[] =>
    faults.map(
      ({ step, kind, members, metric, before, during, after }) =>
        `${what}: ${kind} of ${members.join(", ")} in ${step} (${metric}: ${before}, ${during}, ${after})`,
    );
  return [
    ...(cutShort === undefined ? [] : [cutShort]),
    ...(steps.length < planned ? [`${steps.length} of ${planned} steps were run`] : []),
    ...steps
      .filter(({ change }) => change?.made === 0 && change.upgrade === undefined)
      .map(({ name, change }) => `the ${change?.change} in ${name} did not begin`),
    ...describe(
      injections.filter(({ hasBitten }) => !hasBitten),
      "a fault had no effect",
    ),
    ...describe(
      injections.filter(({ isCleared }) => !isCleared),
      "a fault did not end",
    ),
  ];
}

/** Downgrades a failure that a leftover fault or a stopped run may have caused. */
const excused = (check: Check): Check =>
  check.result === "Fail" ? { ...check, result: "NotMeasured" } : check;

/** These checks cover the whole run minus the halts that its steps allow, so they need every step's record. */
const NEED_ALL_STEPS = new Set([
  "NoProgress",
  "BlockIntervalP99",
  "FinalityP50",
  "FinalityP99",
  "Throughput",
]);

/** These checks can fail on the blocks that were read, but pass only on all blocks. */
const NEED_ALL_BLOCKS = new Set([
  "NoFork",
  "NoDoubleSign",
  "EqualStateRoot",
  "OneWinner",
  "InvalidRefused",
  "LostTransactions",
  "ValidAccepted",
]);

const withUnreadBlocks = (check: Check): Check =>
  check.result === "Pass" && NEED_ALL_BLOCKS.has(check.name)
    ? { ...check, result: "NotMeasured" }
    : check;

/** A leftover fault or a stopped run excuses a missed service level, but never a safety violation or a crash. */
export function judge(spec: ExperimentSpec, seen: Observations): Verdict {
  const safety = [...invariantsOf(seen), ...paymentSafety(seen, spec)];
  const service = [
    ...lostPayments(seen, spec),
    ...refusedPayments(seen),
    ...serviceChecks(seen, spec),
    ...healed(seen, spec),
    ...changeFinished(seen),
    allMembersAnswer(seen),
    ...alertChecks(seen, spec),
  ];
  const noCrash = noneOf("NoCrash", seen.crashes, seen.members.length);
  const hasLeftovers = seen.steps.some(({ injections }) =>
    injections.some(({ isCleared }) => !isCleared),
  );
  const isExcused = ({ name }: Check): boolean =>
    hasLeftovers ||
    seen.isStopped ||
    isExcusedByUpgrade(seen, name) ||
    (seen.hasBrokenOff === true && NEED_ALL_STEPS.has(name));
  const unread = unreadReasons(seen);
  const checks = [
    ...safety,
    ...upgradeChecks(seen),
    ...service.map((one) => (isExcused(one) ? excused(one) : one)),
    noCrash,
  ].map((check) => (unread.length === 0 ? check : withUnreadBlocks(check)));
  const failed = checks.filter(({ result }) => result === "Fail");
  const unmeasured = checks.filter(({ result }) => result === "NotMeasured");
  const reasons = [
    ...failed.map((check) => `${check.name}: ${figureOf(check)}, allowed ${check.limit}`),
    ...doubtsOf(seen, spec),
    ...unread,
    ...tooLittleLoad(seen),
    ...unmeasured.map((check) => `${check.name}: ${whyUnmeasured(check)}`),
  ];
  const outcome = failed.length > 0 ? "Failed" : reasons.length > 0 ? "Inconclusive" : "Passed";
  return { outcome, reasons, checks };
}
