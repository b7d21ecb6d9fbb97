/** TimeCoinTask: a one-time operation on a network, with safety checks (docs/design/backups.md#tasks). */

import { faultsOf } from "@timecoin/protocol/types/errors";
import { z } from "zod";
import { BACKUP_CHOICE, backupMessage, bucketUrl, StoredBackupSchema } from "./backup-spec.ts";
import { ConditionsSchema } from "./condition.ts";
import { conditionsHelp, TASK_CONDITIONS } from "./conditions.ts";
import { NETWORK_KIND } from "./network.ts";
import { MAX_NETWORK_NAME } from "./network-spec.ts";
import { readStatus } from "./read-status.ts";
import { dateTime, quantity, rules, StoredObjectSchema, text, unchanged } from "./schema-parts.ts";
import { memberNames, TaskAction } from "./task-permit.ts";
import { traitsOf } from "./task-traits.ts";
import { MIN_STORAGE } from "./template-spec.ts";

export const TASK_KIND = "TimeCoinTask";
/** The task's name is part of its pods' names. */
export const MAX_TASK_NAME = 63;

const objectName = (example: string) =>
  text(253, /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, `must be the name of an object, e.g. ${example}`);

const SuccessorSchema = z.object({
  name: text(
    MAX_NETWORK_NAME,
    /^[a-z]([a-z0-9-]*[a-z0-9])?$/,
    "must be the name of a network, e.g. demo2",
  ).describe("Name of the new network"),
  chainId: text(
    48,
    /^[a-z0-9][a-z0-9-]*$/,
    "must be lowercase letters, digits and dashes, e.g. demo-2",
  ).describe("Id of the new chain"),
  skipMembers: z
    .array(z.string().min(1).max(32))
    .max(100)
    .optional()
    .describe("Members whose claims are not read, because they are damaged or cannot be mounted"),
  acceptLostBlocks: z
    .boolean()
    .optional()
    .describe(
      "Continue even if no claim proves a block that is known to be decided. The payments in the missing blocks are undone",
    ),
});

export type SuccessorSpec = z.output<typeof SuccessorSchema>;

const FIXED = {
  networkRef: z
    .object({ name: z.string().min(1).max(24).describe("Name of the network") })
    .describe("The network, in the same namespace"),
  action: TaskAction.describe(
    "RotateKey gives a validator a new key. Backup copies the chain to the bucket of the network's spec.backup, and stops no member. Snapshot stops a member, and copies its chain to a claim. Restore replaces a member's chain. RecoverQuorum lets validators that have lost their sign state sign again, if the chain is halted. With successor, it ends the chain instead. Move carries a member's data and sign state to a new claim",
  ),
  member: z
    .string()
    .min(1)
    .max(32)
    .optional()
    .describe("The member, e.g. val-2. A Restore from Bucket without one restores all members"),
  backup: z
    .object({
      claimName: objectName("demo-backup-1").describe(
        "The claim that holds the backup, one backup per claim. A Snapshot creates it if it is missing, and nothing deletes it. An existing claim needs the label timecoin.dev/backup-of with the network's name",
      ),
      storageClassName: objectName("standard")
        .optional()
        .describe(
          "StorageClass of a claim that a Snapshot creates. Defaults to that of the member's claim",
        ),
    })
    .optional()
    .describe("Where a Snapshot writes, and where a Restore from Backup reads"),
  source: z
    .enum(["Backup", "Peers", "PeerSnapshot", "Bucket"])
    .optional()
    .describe(
      "Where a Restore takes the chain from. Backup: a claim. Bucket: the network's bucket. Peers: every block from the other members. PeerSnapshot: their newest state, without the old blocks",
    ),
  ...BACKUP_CHOICE,
  newClaim: z
    .boolean()
    .optional()
    .describe(
      "A Restore deletes the member's claim and creates a new one, which may be on another worker. A validator loses its sign state with the claim",
    ),
  move: z
    .object({
      size: quantity("20Gi", MIN_STORAGE)
        .optional()
        .describe("Size of the new claim. Defaults to the member's size in the network's spec"),
      transferClassName: objectName("standard")
        .optional()
        .describe(
          "StorageClass of the claim that holds the data in between. Defaults to the member's. With a class that every worker can mount, a local volume can move to another worker",
        ),
    })
    .optional()
    .describe("The claims of a Move"),
  successor: SuccessorSchema.optional().describe(
    "RecoverQuorum ends the chain permanently, and writes the manifest of a new network that starts from its last state",
  ),
};

export const TaskSpecSchema = z
  .object({
    ...FIXED,
    approvedPlan: z
      .string()
      .max(64)
      .optional()
      .describe("status.planHash of the plan that you approve. Restore and RecoverQuorum need it"),
  })
  .meta(
    rules(
      {
        rule: "has(self.member) == !(self.action in ['RecoverQuorum', 'Backup']) || (has(self.source) && self.source == 'Bucket' && !has(self.newClaim))",
        message:
          "RecoverQuorum and Backup take no member. Every other action needs one, except a Restore from Bucket without newClaim",
        fieldPath: ".member",
      },
      {
        rule: "!(has(self.backupId) || has(self.lastHash)) || (has(self.source) && self.source == 'Bucket')",
        message: "only a Restore from Bucket takes backupId and lastHash",
        fieldPath: ".source",
      },
      {
        rule: "!has(self.untilHeight) || (has(self.source) && self.source == 'Bucket')",
        message: "only a Restore from Bucket takes untilHeight",
        fieldPath: ".source",
      },
      {
        rule: "has(self.source) == (self.action == 'Restore')",
        message: "Restore needs a source, and no other action takes one",
        fieldPath: ".source",
      },
      {
        rule: "has(self.backup) == (self.action == 'Snapshot' || (has(self.source) && self.source == 'Backup'))",
        message: "Snapshot and a Restore from Backup need backup, and nothing else takes it",
        fieldPath: ".backup",
      },
      {
        rule: "!has(self.newClaim) || self.action == 'Restore'",
        message: "only Restore takes newClaim",
        fieldPath: ".newClaim",
      },
      {
        rule: "!has(self.successor) || self.action == 'RecoverQuorum'",
        message: "only RecoverQuorum takes a successor",
        fieldPath: ".successor",
      },
      {
        rule: "!has(self.move) || self.action == 'Move'",
        message: "only Move takes move",
        fieldPath: ".move",
      },
      ...Object.keys(FIXED).map(
        unchanged("only approvedPlan can be changed: delete the task and apply it again"),
      ),
    ),
  );

export type TaskSpec = z.output<typeof TaskSpecSchema>;

const sentences = (what: string) => z.array(z.string().max(2048)).max(8).describe(what);

const PlanSchema = z.object({
  genesisHash: z.string().max(64).describe("The chain that the plan is for"),
  members: memberNames("The members that are stopped"),
  steps: sentences("The steps, in order"),
  risks: sentences("What is lost or may go wrong"),
  keyNumber: z.int().min(2).optional().describe("Number of the new key, and of its Secret"),
  deletesClaim: z.string().max(64).optional().describe("UID of the one claim that is deleted"),
  size: z.string().max(24).optional().describe("Size of the claim that a Move creates"),
  emptyClaims: memberNames(
    "The other validators that get an empty claim, because none of them has data",
  ).optional(),
  isEmpty: z
    .boolean()
    .optional()
    .describe("The member has no blocks, so a Restore replaces nothing"),
  keepsOldChain: z
    .boolean()
    .optional()
    .describe("A Restore sets the member's chain aside, because the others may lack its blocks"),
  signedUpTo: z.int().min(0).optional().describe("The members sign again above this height"),
  reads: memberNames(
    "The validators without a key whose claims must have no block above signedUpTo",
  ).optional(),
  successor: z
    .object({
      reads: memberNames("The members whose claims are read"),
      decidedHeight: z.int().min(0).describe("The highest block that is known to be decided"),
      treasury: z
        .string()
        .max(253)
        .optional()
        .describe("The Secret of the treasury that the successor keeps. Absent if it is lost"),
    })
    .optional()
    .describe("Set if the task ends the chain"),
});

export type TaskPlan = z.output<typeof PlanSchema>;

export const TaskStatusSchema = z
  .object({
    observedGeneration: z.int().min(0).describe("Generation of the spec that this status reflects"),
    plan: PlanSchema.describe("What the task will do. It does not change after startTime"),
    planHash: z.string().max(64).describe("Hash of this task's UID and of what its plan does"),
    startTime: dateTime.describe("When the task started. Nothing was changed before"),
    step: z
      .enum(["Rotating", "Preparing", "Stopping", "Working", "Starting"])
      .describe("The current step. A restarted operator resumes from here"),
    waitingSince: dateTime.describe(
      "Since when the task waits for its next change. After 10 minutes it reports Failed. Absent while a pod copies data or a member catches up",
    ),
    result: z.string().max(2048).describe("The result of the task"),
    backup: StoredBackupSchema.describe("The backup in the bucket that was written or is restored"),
    bucket: bucketUrl,
    attempt: z.int().min(1).describe("How often a Backup has started its pod"),
    retriedAt: dateTime.describe("When it last began again"),
    earliestTime: dateTime.describe(
      "After a Backup, the time of the oldest backup that this network still has",
    ),
    missingBlocks: backupMessage(
      "The blocks that a Backup found missing in the bucket, and could not upload again",
    ),
    deletionFailure: backupMessage("Why a Backup could not delete older backups"),
    lastBlock: z
      .object({
        height: z.int().min(1).describe("Its height"),
        hash: z.string().max(64).describe("Its hash"),
      })
      .describe(
        "The last block of a Snapshot, or of the ended chain. A successor starts from the state after it",
      ),
    failure: z
      .string()
      .max(2048)
      .describe("Why the task is giving up. It is refused once its pods are gone"),
    completionTime: dateTime.describe("When the task finished"),
    conditions: ConditionsSchema.describe(conditionsHelp(TASK_CONDITIONS)),
  })
  .partial();

export type TaskStatus = z.output<typeof TaskStatusSchema>;

interface TaskHead {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly generation: number;
  readonly createdAtMs: number;
  /** Its network is its owner, as for the tasks of a schedule and of spec.restore. */
  readonly isOwned?: boolean;
  readonly status: TaskStatus;
}

const OwnedSchema = z.object({
  metadata: z.object({
    ownerReferences: z
      .array(z.object({ kind: z.string() }))
      .refine((owners) => owners.some(({ kind }) => kind === NETWORK_KIND)),
  }),
});

export interface TimeCoinTask extends TaskHead {
  readonly spec: TaskSpec;
}

/** A task with an unreadable part is refused, because it must never start a second time. */
interface UnreadableTask extends TaskHead {
  readonly faults: string;
}

/** Returns undefined if the object is absent, is being deleted, or has finished. */
export function parseTask(object: unknown): TimeCoinTask | UnreadableTask | undefined {
  const { data } = StoredObjectSchema.safeParse(object);
  if (data === undefined || data.metadata.deletionTimestamp !== undefined) return undefined;
  if ("completionTime" in data.status) return undefined;
  const { status, faults } = readStatus(TaskStatusSchema, TASK_CONDITIONS, data.status);
  const head = {
    ...data.metadata,
    createdAtMs: Date.parse(data.metadata.creationTimestamp),
    isOwned: OwnedSchema.safeParse(object).success,
    status,
  };
  const spec = TaskSpecSchema.safeParse(data.spec);
  if (!spec.success) return { ...head, faults: faultsOf(spec.error) };
  return faults === "" ? { ...head, spec: spec.data } : { ...head, faults };
}

/** The status of a finished task. Undefined if the task has not finished or its status is partly unreadable. */
export function finalStatusOf(object: unknown): TaskStatus | undefined {
  const { data } = StoredObjectSchema.safeParse(object);
  if (data === undefined || data.metadata.deletionTimestamp !== undefined) return undefined;
  const { status, faults } = readStatus(TaskStatusSchema, TASK_CONDITIONS, data.status);
  return faults === "" && status.completionTime !== undefined ? status : undefined;
}

/** Whether the plan with this hash may be carried out. */
export const isApproved = (spec: TaskSpec, planHash: string): boolean =>
  !traitsOf(spec).needsApproval || spec.approvedPlan === planHash;
