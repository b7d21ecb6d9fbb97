/** Chooses the claim whose last state a successor starts from, by the reports of a task's pods. Pure. */

import type { LastBlockReport } from "@timecoin/protocol/genesis/last-state";
import type { TimeCoinTask } from "../../../api/task.ts";
import { type Facts, isValidator } from "../../../plan/facts.ts";
import { toleratedFaults } from "../../../plan/health/quorum.ts";
import { jobName } from "../jobs.ts";
import { reportOf } from "../reader-pod.ts";

export interface ClaimReport extends LastBlockReport {
  readonly member: string;
}

/** The pod that reads the state on the newest claim. */
export const stateJobName = (task: TimeCoinTask): string => jobName(task, "state");

/** The highest first. Undefined until every claim of the plan has been read. */
export function reportsOf(facts: Facts, task: TimeCoinTask): ClaimReport[] | undefined {
  const reads = task.status.plan?.successor?.reads ?? [];
  const reports = reads.flatMap((member) => {
    const report = reportOf(facts, jobName(task, member));
    return report === undefined ? [] : [{ ...report, member }];
  });
  return reports.length < reads.length
    ? undefined
    : reports.toSorted((a, b) => b.height - a.height);
}

/**
 * Without old blocks, certificates may not reach back to the genesis. Such a block counts as proven if more than a
 * third of the validators end with it, as for the block that new members trust.
 */
export function newestOf(facts: Facts, reports: readonly ClaimReport[]): ClaimReport | undefined {
  const validators = facts.members.filter(isValidator).map(({ member }) => member.name);
  const holders = ({ blockHash }: ClaimReport): number =>
    reports.filter((each) => each.blockHash === blockHash && validators.includes(each.member))
      .length;
  return reports.find(
    (each) =>
      each.height > 0 && (each.isProven || holders(each) > toleratedFaults(validators.length)),
  );
}

/** Names two members that have different blocks at one height; undefined if there are none. */
export function contradictionOf(
  reports: readonly ClaimReport[],
  newest: ClaimReport,
  ancestors: readonly string[],
): string | undefined {
  const earlier = ancestors.map((blockHash, i) => ({
    member: newest.member,
    height: newest.height - 1 - i,
    blockHash,
  }));
  const byHeight = Map.groupBy([...reports, ...earlier], ({ height }) => height);
  for (const [height, [first, ...others]] of byHeight) {
    const other = others.find(({ blockHash }) => blockHash !== first?.blockHash);
    if (first !== undefined && other !== undefined)
      return `block ${height} has the hash ${first.blockHash} for ${first.member}, and ${other.blockHash} for ${other.member}`;
  }
  return undefined;
}
