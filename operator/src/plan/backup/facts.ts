/** The facts of backups. No decision about a running member depends on them. */

import type { ChainsFound, ShippingStatus } from "@timecoin/sdk/node/backup";
import type { BackupStatus, StoredBackup } from "../../api/backup-spec.ts";
import type { KeysUpload } from "../../api/stored-keys.ts";
import type { TaskSpec, TaskStatus } from "../../api/task.ts";
import type { BucketAccess } from "../../desired/backup/bucket.ts";
import type { ShippingSource } from "../../desired/backup/shipping.ts";
import type { PodFacts } from "../pod-facts.ts";

export interface BucketFacts {
  readonly runs: readonly TaskRun[];
  /** The pods that work on the bucket, except those for the keys, for old blocks and for a copy. */
  readonly restorePods: readonly BucketPodFacts[];
  readonly loadPod?: LoadPodFacts | undefined;
  readonly hasShippingObjects: boolean;
  /** Undefined if the spec has no backup, or turns the shipping off. */
  readonly shipping: ShippingObservation | undefined;
  /** Undefined without a genesis. */
  readonly keys: StoredKeysFacts | undefined;
}

export interface ShippingObservation {
  readonly deployment:
    | {
        /** It ships to the bucket of the spec. */
        readonly hasDestination: boolean;
        readonly sources: readonly ShippingSource[];
        /** Why it has no pod, or "". */
        readonly podRefusal: string;
      }
    | undefined;
  readonly pod: PodFacts | undefined;
  /** The same object as `last.probe`, unless the pod was asked again. */
  readonly probe: ShippingProbe;
  /** Undefined if this process has none for the bucket of the spec. */
  readonly last: ShippingCheck | undefined;
}

/** A request for the status of the shipping pod. */
export interface ShippingProbe {
  readonly atMs: number;
  readonly destination: string;
  /** Changes with everything that makes a new probe due. */
  readonly inputs: string;
  readonly response: ShippingStatus | undefined;
  /** The last backup that the pod has made. */
  readonly fullBackup: StoredBackup | undefined;
}

/** What the plan has made of a probe. */
export interface ShippingCheck {
  readonly probe: ShippingProbe;
  /** Why no pod could start. */
  readonly wait: string | undefined;
  /** Since when some member has had no pod. */
  readonly podlessSinceMs: number | undefined;
  /** Newer than the stored status. */
  readonly record: ShippingRecord;
  /** Why the objects could not be written. */
  readonly fault?: string;
}

export type ShippingRecord = Pick<BackupStatus, "shipped" | "continuous">;

export interface LoadPodFacts extends BucketPodFacts {
  readonly intent: string;
  readonly targets: readonly ShippingSource[];
}

export interface KeysPodFacts extends BucketPodFacts {
  /** Undefined if the pod is not this network's. */
  readonly upload: KeysUpload | undefined;
  /** It waits for its ConfigMap, which is created after the pod. */
  readonly lacksFile: boolean;
}

export interface StoredKeysFacts {
  readonly pod: KeysPodFacts | undefined;
  /** Of an upload of the keys as they are now. Undefined if none is wanted, or the keys could not be read. */
  readonly digest: string | undefined;
  /** The API server has refused a read. */
  readonly fault: string | undefined;
  /** The annotation with which the plugin records that it has encrypted the old files again. */
  readonly reencrypted: string | undefined;
}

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
  readonly missingBlocks?: string;
  /** The time of the oldest backup that remains in its series. */
  readonly earliestTime?: string;
  /** The lowest block that it has loaded into all its members. */
  readonly firstHeight?: number;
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

/** Ends the message of a pod whose image lacks a command or a flag. */
export const IMAGE_TOO_OLD = ". The node image is too old";

/** By the node's error code: a member has restarted or is busy, or the pod was evicted. */
export const isPassing = (code: string): boolean =>
  ["BACKUP_SOURCE_FAILED", "BACKUP_SOURCE_BUSY", "BACKUP_INTERRUPTED"].includes(code);

/** How long a pod may wait for a worker or its image. */
const START_MS = 300_000;

/** Why the pod has failed, or will not start; undefined while it may still succeed. */
export function failureOfPod(pod: BucketPodFacts, nowMs: number): string | undefined {
  if (pod.end !== undefined) return pod.end.failure?.message;
  const isStuck = !pod.hasStarted && nowMs - pod.createdAtMs > START_MS;
  return isStuck ? `pod ${pod.name} did not start: ${pod.waiting || "it is pending"}` : undefined;
}
