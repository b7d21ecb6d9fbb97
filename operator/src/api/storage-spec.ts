/**
 * How much the members keep, and how their claims grow (docs/design/backups.md#complete-copies). plan/storage checks
 * what CEL cannot.
 */
import { z } from "zod";
import { atomic, dateTime, listedQuantity } from "./schema-parts.ts";

export const GROW_DEFAULTS = { atPercent: 80, byPercent: 50 } as const;

/** The fields of `storage`, in spec.template and in a group's template. */
export const STORAGE_FIELDS = {
  retainBlocks: z
    .int()
    .min(0)
    .optional()
    .describe(
      "Number of recent blocks that each member keeps: at least three times the setting store.snapshotEveryBlocks, so 3000 by default. 0, or unset, keeps all. Members prune only while another one has every block, or with spec.discardOldBlocksOf. A change restarts them",
    ),
  grow: z
    .object({
      max: listedQuantity()
        .optional()
        .describe(
          "Size beyond which no claim grows. Unset means no limit. Set it to size to turn growth off",
        ),
      atPercent: z
        .int()
        .min(10)
        .max(90)
        .optional()
        .describe(`A claim grows once it is this full. Defaults to ${GROW_DEFAULTS.atPercent}`),
      byPercent: z
        .int()
        .min(10)
        .max(400)
        .optional()
        .describe(`By how much of its size it grows. Defaults to ${GROW_DEFAULTS.byPercent}`),
    })
    .optional()
    .describe(
      "How the operator expands a claim that fills. Claims grow by default if their StorageClass allows expansion",
    ),
};

export const DiscardSchema = z
  .string()
  .min(1)
  .max(48)
  .optional()
  .describe(
    "Set it to spec.chain.id to give up the chain's old blocks permanently. Otherwise no retention, removal or task may take the last copy that has every block",
  );

export const StartFromSchema = z.enum(["Genesis", "Snapshot"]).optional();

export const MAX_COMPLETE_COPIES = 8;

const CompleteCopySchema = z.object({
  member: z.string().max(32).describe("Name of the member"),
  claimUID: z.string().max(64).describe("UID of its claim"),
  height: z.int().min(0).describe("It has every block up to this one"),
});

export type CompleteCopy = z.output<typeof CompleteCopySchema>;

export const StorageStatusSchema = z.object({
  pruning: z
    .enum(["Active", "Held"])
    .optional()
    .describe(
      "Held: all members keep their blocks, because none is known to have every block. Absent without retainBlocks",
    ),
  completeCopies: z
    .array(CompleteCopySchema)
    .max(MAX_COMPLETE_COPIES)
    .describe(`Up to ${MAX_COMPLETE_COPIES} members that had block 1 when they last responded`)
    .meta(atomic),
});

export type StorageStatus = z.output<typeof StorageStatusSchema>;

const bytes = (what: string) => z.int().min(0).describe(what);

export const DiskStatusSchema = z.object({
  freeBytes: bytes("Free space of the volume"),
  totalBytes: bytes("Size of the volume's file system"),
  daysLeft: z
    .int()
    .min(0)
    .optional()
    .describe(
      "Days until the volume is full at its recent rate. Absent while that rate is unknown, and if the data levels off first",
    ),
  lowestBlock: z.int().min(0).describe("Its lowest block. Above 1, it lacks old blocks"),
  summary: z.string().max(48).describe("Human-readable free space and days left"),
  observedAt: dateTime.describe("When these figures were read"),
});

export type DiskStatus = z.output<typeof DiskStatusSchema>;
