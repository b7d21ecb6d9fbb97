// The check of an Upgrade step: no failure in any stage, and afterwards every member runs the new build. Pure.

import type { Check } from "./check.ts";
import { firstFew } from "./first-few.ts";
import type { MemberBuild, Observations, StepFacts, UpgradeFacts } from "./observations.ts";

const versionsOf = (builds: readonly MemberBuild[]): string =>
  [...new Set(builds.flatMap(({ version }) => version ?? []))].join(" and ") || "none";

/** An image can have several names. */
const isSameBuild = ({ before, after }: UpgradeFacts): boolean =>
  before.length > 0 &&
  before.every(
    ({ isTarget, imageID }) =>
      isTarget || (imageID !== undefined && after.some((one) => one.imageID === imageID)),
  );

function checkOf({ name: step, stages = [] }: StepFacts, upgrade: UpgradeFacts): Check {
  const { target, before, after, failure } = upgrade;
  const stage = stages.at(-1)?.name ?? "old";
  const check = {
    name: "Upgraded",
    limit: "no failure",
    samples: Math.max(1, after.length),
    step,
    stage,
  };
  if (failure !== undefined) {
    const observed = `stage ${stage} of ${step}: ${failure.cause}`;
    return {
      ...check,
      result: failure.blame === "Build" ? "Fail" : "NotMeasured",
      observed,
    };
  }
  const others = after.filter(({ isTarget }) => !isTarget).map(({ member }) => member);
  const observed = `${after.length - others.length} of ${after.length} members run ${target}`;
  if (others.length > 0 || after.length === 0)
    return {
      ...check,
      result: "NotMeasured",
      observed: `${observed}, but not ${firstFew(others)}`,
    };
  const note = isSameBuild(upgrade)
    ? "that is the build which they ran before"
    : `they reported version ${versionsOf(before)} before, and ${versionsOf(after)} after`;
  return { ...check, result: "Pass", observed, note };
}

export const upgradeChecks = ({ steps }: Observations): readonly Check[] =>
  steps.flatMap((step) => (step.change?.upgrade ? checkOf(step, step.change.upgrade) : []));

/**
 * Whether an upgrade has ended in a way that may fail this check through no fault of the build. A member that the
 * cluster did not start is missing and slows the chain. One whose turn had just come when the time ran out is missing.
 */
export const isExcusedByUpgrade = ({ steps }: Observations, check: string): boolean =>
  steps.some(({ change }) => {
    const blame = change?.upgrade?.failure?.blame;
    return blame === "Cluster" || (blame === "Time" && /^(CatchUp|AllMembersAnswer)/.test(check));
  });
