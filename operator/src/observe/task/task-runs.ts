/** Reads all tasks of a network from the cache, also the finished ones. */
import { TASK_CONDITIONS } from "../../api/conditions.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { readStatus } from "../../api/read-status.ts";
import { TaskSpecSchema, TaskStatusSchema } from "../../api/task.ts";
import { isFinished, type TaskRun } from "../../plan/backup/facts.ts";
import { objectIn, textIn } from "../object-facts.ts";
import type { Reflectors } from "../stores.ts";
import { isRestored } from "./run-record.ts";

type Network = Pick<TimeCoinNetwork, "name" | "namespace" | "uid" | "createdAtMs">;

/** The oldest first. Restored copies, and tasks that ended before this network existed, are left out. */
export const runsOf = (
  { TimeCoinTask }: Reflectors,
  network: Network,
  action?: TaskRun["spec"]["action"],
): readonly TaskRun[] =>
  TimeCoinTask.store
    .all()
    .filter(({ spec }) => action === undefined || textIn(spec, "action") === action)
    .filter(({ metadata }) => metadata.namespace === network.namespace)
    .filter(({ spec }) => textIn(objectIn(spec, "networkRef"), "name") === network.name)
    .filter((object) => object.metadata.deletionTimestamp === undefined && !isRestored(object))
    .flatMap(({ metadata, ...object }) => {
      const spec = TaskSpecSchema.safeParse(object.spec).data;
      const { status } = readStatus(TaskStatusSchema, TASK_CONDITIONS, object.status);
      const isEarlier = Date.parse(status.completionTime ?? "") < network.createdAtMs;
      if (spec === undefined || isEarlier) return [];
      const { name = "", uid = "", creationTimestamp = "", ownerReferences = [] } = metadata;
      const isOwned = ownerReferences.some((owner) => owner.uid === network.uid);
      return [{ name, uid, createdAtMs: Date.parse(creationTimestamp), isOwned, spec, status }];
    })
    .toSorted((a, b) => a.createdAtMs - b.createdAtMs || a.name.localeCompare(b.name));

export const lastBucketRestoreOf = (
  reflectors: Reflectors,
  network: Network,
): TaskRun | undefined =>
  runsOf(reflectors, network, "Restore").findLast(({ spec }) => spec.source === "Bucket");

export const snapshotsOf = (reflectors: Reflectors, network: Network): readonly TaskRun[] =>
  runsOf(reflectors, network, "Snapshot").filter(isFinished);
