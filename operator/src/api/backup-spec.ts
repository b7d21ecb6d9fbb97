/**
 * Backups in a bucket, and the restore of a new network from one: their spec and their status (docs/design/backups.md).
 */
import { z } from "zod";
import { BucketSchema } from "./bucket-spec.ts";
import { atomic, dateTime, daysOrDuration, duration, type Rule, text } from "./schema-parts.ts";
import { revokedList, StoredKeysSpecSchema } from "./stored-keys.ts";

const DEFAULT_SCHEDULE = "0 2 * * *";
const NEVER = "Never";
export const DEFAULT_BACKUP_TIMEOUT = "6h";
export const DEFAULT_SHIPPING_INTERVAL = "5s";
export const MAX_BACKUP_MESSAGE = 1024;
/** As many as `timed backup genesis` reports. */
const MAX_SERIES = 100;
/** How many members get old blocks at a time. */
export const MAX_LOADED_MEMBERS = 4;

/** The person who writes it asserts both. It is long so that nobody sets it without reading it. */
export const STATEMENT = "OldValidatorsAreOffAndLaterBlocksAreLost";

export type BucketSpec = z.output<typeof BucketSchema>;

const ContinuousSchema = z.object({
  enabled: z.boolean().optional().describe("Whether new blocks are shipped. Defaults to true"),
  interval: duration("1s", "1m")
    .optional()
    .describe(`How often new blocks are shipped. Defaults to ${DEFAULT_SHIPPING_INTERVAL}`),
});

export type ContinuousSpec = z.output<typeof ContinuousSchema>;

export const BackupSpecSchema = z
  .object({
    schedule: text(
      128,
      /^(Never| *[0-9*,/-]+( +[0-9*,/-]+){4} *)$/,
      'must be five fields of numbers, such as "30 2 * * *", or Never',
    )
      .optional()
      .describe(
        `When backups are taken: minute, hour, day of the month, month and day of the week, in UTC. Defaults to "${DEFAULT_SCHEDULE}" unless keep is set without keepFor. With ${NEVER}, only on request`,
      ),
    keep: z
      .int()
      .min(1)
      .max(10_000)
      .optional()
      .describe(
        "How many of this network's verified backups are kept. Older ones are deleted, unless keepFor keeps them. If both fields are unset, none is deleted",
      ),
    keepFor: daysOrDuration("1s", 3650)
      .optional()
      .describe(
        "Keeps the backups that a restore to any time in this period needs, for example 30d. Older ones are deleted, unless keep keeps them. With image 0.3.0 it makes every backup fail",
      ),
    continuous: ContinuousSchema.optional().describe(
      "Ships new blocks to the bucket every few seconds, so that a restore loses only seconds. It is on by default",
    ),
    timeout: duration("1m", "168h")
      .optional()
      .describe(`How long a backup may take. Defaults to ${DEFAULT_BACKUP_TIMEOUT}`),
    bucket: BucketSchema.describe("Where the backups are stored"),
    keys: StoredKeysSpecSchema,
  })
  .optional()
  .describe(
    "Backups of the chain in an S3 bucket. They stop no member, and contain no key. The node image must have `timed backup`",
  );

export type BackupSpec = NonNullable<z.output<typeof BackupSpecSchema>>;

/** Undefined if no block is shipped. */
export function shippingOf(spec: BackupSpec | undefined): ContinuousSpec | undefined {
  if (spec === undefined || spec.continuous?.enabled === false) return undefined;
  return spec.continuous ?? {};
}

export type Retention = Pick<BackupSpec, "keep" | "keepFor">;

/** Whether a verified backup deletes older ones. */
export const hasRetention = ({ keep, keepFor }: Retention): boolean =>
  (keep ?? keepFor) !== undefined;

/** In the result, `schedule` and `continuous` are set exactly if they are on. */
export function withBackupDefaults(spec: BackupSpec): BackupSpec {
  // With only `keep`, backups that nobody asked for would soon delete those that were taken on request.
  const isByCount = spec.keep !== undefined && spec.keepFor === undefined;
  const { schedule = isByCount ? NEVER : DEFAULT_SCHEDULE } = spec;
  return {
    ...spec,
    schedule: schedule === NEVER ? undefined : schedule,
    continuous: shippingOf(spec),
  };
}

/** Selects a backup in a bucket. */
export const BACKUP_CHOICE = {
  backupId: text(128, /^[0-9][0-9A-Za-z-]*$/, "must be the id of a backup, as the status shows it")
    .optional()
    .describe(
      "Id of the backup in the bucket. Defaults to the newest verified one that is not above untilHeight",
    ),
  lastHash: text(64, /^[0-9a-f]{64}$/, "must be 64 lowercase hex digits")
    .optional()
    .describe("The hash that the last restored block must have"),
  untilHeight: z
    .int()
    .min(1)
    .optional()
    .describe("Ends the restore at this height, and leaves out the later blocks"),
};

/** How long a request is valid after its `requestedAt`. */
export const RESTORE_VALID_MS = 24 * 3_600_000;

export const RestoreSpecSchema = z
  .object({
    requestedAt: dateTime.describe(
      "The time at which you write this request. It is valid for 24 hours",
    ),
    statement: z
      .enum([STATEMENT])
      .optional()
      .describe(
        "Lets the validators sign again above the backup's last block. You assert that no other node runs with their keys or ever will, and you give up all later blocks and their payments. It counts once for each requestedAt, in all clusters. If unset, the chain stays halted, and a network with external peers gets no data",
      ),
    ...BACKUP_CHOICE,
    giveUpBlocksUntil: dateTime
      .optional()
      .describe(
        "Needed if the bucket has later blocks than backupId or untilHeight: the time of the newest, as the status shows it",
      ),
    replacesImage: z
      .string()
      .max(512)
      .optional()
      .describe(
        "Needed if spec.image may be older than the image that the chain last ran: that image, as the status shows it",
      ),
    revokedRecipients: revokedList(
      "Recipients that reencrypt-keys had revoked. The restored genesis lists them, so they get no keys. The plugin's restore takes them from the saved keys",
    ).optional(),
    bucket: BucketSchema.optional().describe("Where the backup is. Defaults to spec.backup.bucket"),
  })
  .optional()
  .describe(
    "Restores the genesis and all members from a backup in a bucket. In a network that has or has had data, it restores nothing",
  );

export type RestoreSpec = NonNullable<z.output<typeof RestoreSpecSchema>>;

export const RESTORE_RULES: readonly Rule[] = [
  {
    rule: "!has(self.restore) || has(self.expectedGenesisHash)",
    message: "restore needs expectedGenesisHash, which names the chain",
    fieldPath: ".restore",
  },
  {
    rule: "!has(self.restore) || has(self.restore.bucket) || has(self.backup)",
    message: "restore needs restore.bucket or backup.bucket",
    fieldPath: ".restore",
  },
];

export const StoredBackupSchema = z.object({
  id: z.string().max(128).describe("Its id in the bucket"),
  height: z.int().min(0).describe("Height of its last block"),
  hash: z.string().max(64).describe("Hash of that block"),
  blockTime: dateTime.describe("Time of that block"),
  firstHeight: z
    .int()
    .min(0)
    .describe("The lowest block that the bucket has for it; 1 if it has all blocks"),
  sizeBytes: z
    .int()
    .min(0)
    .describe("The size of its snapshot and its blocks. Backups share their blocks"),
  fullHeight: z
    .int()
    .min(0)
    .optional()
    .describe(
      "Set if it includes shipped blocks: the height of its snapshot. The other fields then describe the last shipped block",
    ),
  signer: z.string().max(64).optional().describe("Id of the node that it was made from"),
});

export type StoredBackup = z.output<typeof StoredBackupSchema>;

export const backupMessage = (what: string) => z.string().max(MAX_BACKUP_MESSAGE).describe(what);

export const bucketUrl = z.string().max(600).describe("URL of the bucket, with its prefix");

const LoadingSchema = z.object({
  members: z
    .array(
      z.object({
        name: z.string().max(32).describe("Name of the member"),
        lowestBlock: z.int().min(0).describe("Its lowest block"),
      }),
    )
    .max(MAX_LOADED_MEMBERS)
    .describe("The members that lack old blocks and are first in line")
    .meta(atomic),
  firstHeight: z.int().min(0).describe("The lowest block that the bucket is known to have"),
  blocksLeft: z.int().min(0).describe("The sum of the blocks that all such members lack"),
  message: backupMessage("What the loading does, or what it waits for"),
  failure: z
    .object({
      since: dateTime.describe("When it first failed"),
      message: backupMessage("Why it last failed"),
    })
    .optional()
    .describe("Set from a failure until the next block is loaded"),
});

export type LoadingStatus = z.output<typeof LoadingSchema>;

export const BackupStatusSchema = z
  .object({
    bucket: bucketUrl,
    earliestTime: dateTime
      .optional()
      .describe("The earliest time that the chain is known to be restorable to"),
    latestTime: dateTime.optional().describe("The latest such time. It is updated once a minute"),
    last: StoredBackupSchema.extend({ verifiedAt: dateTime.describe("When it was verified") })
      .optional()
      .describe("The last backup that was written and read back"),
    lastComplete: StoredBackupSchema.extend({
      shippedHeight: z.int().min(0).optional().describe("Shipped blocks follow it up to here"),
    })
      .optional()
      .describe("Set while the last backup lacks old blocks: the newest backup that has block 1"),
    restoredFrom: StoredBackupSchema.optional().describe(
      "The backup of an earlier network that all members were restored from. This network never deletes it",
    ),
    loading: LoadingSchema.optional().describe(
      "Set while members that should have all blocks lack old blocks that the bucket has. It is updated once a minute",
    ),
    shipped: StoredBackupSchema.pick({ height: true, hash: true, blockTime: true })
      .optional()
      .describe("The last block that is known to be shipped. It is updated once a minute"),
    continuous: z
      .object({
        completeAt: dateTime.describe("When the bucket last had every block, or shipping was due"),
        lagSeconds: z.int().min(0).describe("The time since then. It is updated once a minute"),
        message: backupMessage("Why no block is shipped at present").optional(),
        makesFullBackup: z.boolean().optional().describe("The shipping pod makes a backup"),
      })
      .optional()
      .describe("The state of spec.backup.continuous"),
    failure: z
      .object({
        time: dateTime.describe("When it failed"),
        message: backupMessage("Why it failed"),
      })
      .optional()
      .describe("The last failed backup, until a later one is verified"),
    missingBlocks: backupMessage(
      "The blocks that the last backup found missing, and could not upload again",
    ).optional(),
    deletionFailure: backupMessage("Why the last backup could not delete older ones").optional(),
    since: dateTime.optional().describe("Since when scheduled backups are expected"),
    lastRunAt: dateTime.optional().describe("When the last Backup task was created"),
    nextRunAt: dateTime.optional().describe("When the next scheduled one is due"),
  })
  .optional()
  .describe("The backups of spec.backup. The condition Ready does not depend on them");

export type BackupStatus = NonNullable<z.output<typeof BackupStatusSchema>>;

/** A restore from the bucket reaches at least this height. */
export const heightInBucket = (status: BackupStatus | undefined): number =>
  Math.max(status?.last?.height ?? 0, status?.shipped?.height ?? 0);

export const RESTORE_STATES = [
  "Restoring",
  "AwaitingStatement",
  "RestoreFailed",
  "Restored",
  "NotNeeded",
] as const;

export const RestoreStatusSchema = z
  .object({
    state: z.enum(RESTORE_STATES).describe("How far the restore is"),
    message: backupMessage("Its state for people, and the next step"),
    backup: StoredBackupSchema.optional().describe("The backup that is restored"),
    image: z.string().max(512).optional().describe("The image that the chain ran at that time"),
    choice: z.string().max(64).optional().describe("Hash of the fields that selected that backup"),
    candidate: z
      .object({
        id: z.string().max(128).describe("Its id in the bucket"),
        foundBy: z.string().max(64).describe("Hash of the fields and the image that found it"),
      })
      .optional()
      .describe("In a shared bucket, the backup of this network that is read next"),
    otherSeries: z
      .array(z.string().max(63))
      .max(MAX_SERIES)
      .optional()
      .describe("The series in the bucket that other networks of this chain have written")
      .meta({ "x-kubernetes-list-type": "atomic" }),
    hasData: z.boolean().optional().describe("The members have the backup's blocks"),
  })
  .optional()
  .describe("The restore of spec.restore");

export type RestoreStatus = NonNullable<z.output<typeof RestoreStatusSchema>>;

/** Whether the network waits for a restore from its bucket, or is in the middle of one. */
export const isRestoreOpen = <Status extends RestoreStatus>(
  status: Status | undefined,
): status is Status & { state: "Restoring" | "AwaitingStatement" | "RestoreFailed" } =>
  status !== undefined && status.state !== "Restored" && status.state !== "NotNeeded";
