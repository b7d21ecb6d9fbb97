/** What the controller needs to perform the actions of a restore, of backups, the shipping and the loading. */

import type { BackupSpec, BackupStatus, ContinuousSpec } from "../../api/backup-spec.ts";
import type { TaskSpec } from "../../api/task.ts";
import type { RestoreCommand } from "../../desired/backup/bucket-pods.ts";
import type { ShippingSource } from "../../desired/backup/shipping.ts";
import type { BucketPodFacts, TaskRun } from "./facts.ts";
import type { RestoreReport } from "./restore-report.ts";

export interface GenesisRead {
  readonly pod: string;
  readonly choice: string;
  /** Covers the choice and the image. */
  readonly intent: string;
}

export type RestoreAction =
  | { readonly kind: "StartPod"; readonly command: RestoreCommand }
  | ({ readonly kind: "ReadGenesis" } & GenesisRead)
  | { readonly kind: "CreateTask"; readonly name: string; readonly spec: TaskFields }
  | { readonly kind: "Approve"; readonly task: TaskRun }
  | { readonly kind: "CheckRotations" };

type TaskFields = Omit<TaskSpec, "networkRef">;

export interface RestoreStep {
  readonly status: RestoreReport;
  readonly act?: RestoreAction;
  /** The pods and the one unstarted task of the restore that are still needed. */
  readonly pods?: readonly string[];
  readonly task?: string;
}

export interface RestoreWork {
  readonly step: RestoreStep | undefined;
  readonly removePods: readonly BucketPodFacts[];
  readonly removeTasks: readonly TaskRun[];
}

export interface BackupTasks {
  /** The name of the task to create. */
  readonly create: string | undefined;
  readonly remove: readonly TaskRun[];
  /** A backup that the status does not have yet. */
  readonly verified: BackupStatus["last"];
}

export interface ShippingJob {
  readonly bucket: BackupSpec["bucket"];
  readonly continuous: ContinuousSpec;
  readonly sources: readonly ShippingSource[];
  /** A pod does not start without a token for each source. */
  readonly checksTokens: boolean;
}

export interface LoadJob {
  readonly bucket: BackupSpec["bucket"];
  readonly targets: readonly ShippingSource[];
}

export type LoadStep = { readonly start: LoadJob } | { readonly remove: BucketPodFacts };
