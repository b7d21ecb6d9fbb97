/** The facts of backups. No decision about a running member depends on them. */
import type { ChainsFound } from "@timecoin/sdk/node/backup";
import type { StoredBackup } from "../../api/backup-spec.ts";
import type { TaskSpec, TaskStatus } from "../../api/task.ts";
import type { BucketAccess } from "../../desired/backup/bucket.ts";

/** A task of the network, finished or not. */
export interface TaskRun {
  readonly name: string;
  readonly uid: string;
  readonly createdAtMs: number;
  /** The network is its owner. A task that a person has created is never deleted. */
  readonly isOwned: boolean;
  readonly spec: TaskSpec;
  readonly status: TaskStatus;
}

export const isFinished = ({ status }: TaskRun): boolean => status.completionTime !== undefined;

/** The reason and message of its condition Complete. */
export const stateOfRun = ({
  status,
}: Pick<TaskRun, "status">): { reason: string; message: string } =>
  status.conditions?.find(({ type }) => type === "Complete") ?? {
    reason: "Waiting",
    message: "it has no status yet",
  };

/** A pod that runs a command of `timed backup`. */
export interface BucketPodFacts {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly ownerUid: string;
  readonly createdAtMs: number;
  readonly deleting: boolean;
  readonly attempt: number;
  /** The validators that it stores with its backup. */
  readonly members: string | undefined;
  /** Why it has not started; "" once it has, or if it gives no reason. */
  readonly waiting: string;
  readonly hasStarted: boolean;
  /** Undefined until it has ended. */
  readonly end: BucketPodEnd | undefined;
}

export interface BucketPodEnd {
  readonly atMs: number;
  /** Undefined if the command has done its work. `code` is the node's error code, or "" without one. */
  readonly failure?: { readonly code: string; readonly message: string };
  /** The backup that it has written, checked, restored or chosen. */
  readonly backup?: StoredBackup;
  /** The last of the shipped blocks that it has left out. */
  readonly leftOutHeight?: number;
  readonly deletionFailure?: string;
  /** The chains that it has found. */
  readonly chains?: ChainsFound["chains"];
  /** The folder in which a restore has set the old chain aside. */
  readonly oldChain?: string | undefined;
}

/** The search of chain-search.ts. One of the two fields is set. */
export interface ChainSearch {
  readonly pod?: BucketPodFacts;
  /** What a new pod needs, or why none can start. */
  readonly access?: BucketAccess | { readonly fault: string };
}

/** How `timed backup` ends the message about a missing or damaged shipped object. */
export const INTACT_BLOCKS = /\. This fault does not affect the blocks up to (\d{1,15})/;

/** The height up to which a restore works in spite of this failure; undefined if the failure names none. */
export const intactHeightIn = (failure: string): string | undefined =>
  INTACT_BLOCKS.exec(failure)?.[1];

/** How long a pod may wait for a worker or its image. */
const START_MS = 300_000;

/** Why the pod has failed, or will not start; undefined while it may still succeed. */
export function failureOfPod(pod: BucketPodFacts, nowMs: number): string | undefined {
  if (pod.end !== undefined) return pod.end.failure?.message;
  const isStuck = !pod.hasStarted && nowMs - pod.createdAtMs > START_MS;
  return isStuck ? `pod ${pod.name} did not start: ${pod.waiting || "it is pending"}` : undefined;
}
