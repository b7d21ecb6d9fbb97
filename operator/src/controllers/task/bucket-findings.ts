/** Reads what a Restore from the bucket needs: its pods' reports, and whether the backup fits the members' chain. */
import { ask } from "@timecoin/sdk/rpc-client";
import { z } from "zod";
import type { BucketSpec, StoredBackup } from "../../api/backup-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { TaskSpec, TimeCoinTask } from "../../api/task.ts";
import { restoreBucketOf } from "../../desired/backup/bucket.ts";
import { bucketPodsOf } from "../../observe/backup/bucket-pods.ts";
import { resultOrNothing } from "../../observe/membership/validator-list.ts";
import type { BucketPodFacts } from "../../plan/backup/facts.ts";
import { healthOf, quorateState } from "../../plan/health/health.ts";
import type { NetworkView } from "../shared/build.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { checkerName } from "./worker-pod.ts";

export interface BucketFindings {
  readonly pods: readonly BucketPodFacts[];
  /** Why the checked backup is not a part of the members' chain. */
  readonly otherHistory?: string | undefined;
}

/** One member takes the network's own backups. All members come from the bucket of spec.restore. */
export const bucketOfTask = (
  network: TimeCoinNetwork,
  { member }: TaskSpec,
): BucketSpec | undefined =>
  (member === undefined ? undefined : network.spec.backup?.bucket) ?? restoreBucketOf(network);

export async function bucketFindingsOf(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
): Promise<BucketFindings> {
  const pods = bucketPodsOf(options.reflectors, view.facts.network);
  const backup = pods.find(({ name }) => name === checkerName(task))?.end?.backup;
  if (backup === undefined || task.status.step !== "Preparing") return { pods };
  return { pods, otherHistory: await otherHistoryOf(options, view, backup) };
}

/**
 * After a restore, the bucket may hold blocks that were given up. They are validly signed, so a member with them would
 * show the others a fork, and all would halt.
 */
async function otherHistoryOf(
  { collector }: ReconcileOptions,
  { key, facts }: NetworkView,
  { id, height, hash, blockTime }: StoredBackup,
): Promise<string | undefined> {
  const advice = "It is of a history that was given up. Name another one in backupId";
  const hashes = await Promise.all(
    [...collector.clientsOf(key)]
      .filter(([name]) => facts.members.some(({ member }) => member.name === name))
      .map(([, client]) => resultOrNothing(ask(client, "getblockhash", { height }, z.string()))),
  );
  const others = hashes.filter((each) => each !== undefined && each !== hash).length;
  const same = hashes.filter((each) => each === hash).length;
  if (others > same) return `the members have another block ${height} than backup ${id}. ${advice}`;
  const health = healthOf(facts);
  const isRunning = quorateState(facts, health).status === "True";
  const isAhead = same === 0 && isRunning && height > (health.height ?? 0);
  return isAhead
    ? `backup ${id} has a block ${height} of ${blockTime}, which the running chain has not reached. ${advice}`
    : undefined;
}
