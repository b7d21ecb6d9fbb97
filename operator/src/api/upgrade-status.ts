/**
 * The state of an upgrade. It is written before it is acted on, so a new leader can resume from it
 * (docs/design/rollouts.md#upgrades).
 */
import { z } from "zod";
import { atomic } from "./schema-parts.ts";

const image = z.string().max(512);
const whole = z.int().min(0);

const PaceSchema = z.object({
  intervalMs: whole.describe("Mean time between two blocks"),
  finalityMs: whole
    .optional()
    .describe("Mean time until a transaction was final. Absent if there were too few transactions"),
});

const ReadingSchema = z.object({
  podUID: z.string().max(64).describe("UID of the pod that was read"),
  atMs: whole.describe("Time of the reading, in milliseconds since the Unix epoch"),
  height: whole.describe("The pod's height"),
  transactions: whole.describe("Number of transactions that it has seen become final"),
  waitedMs: whole.describe("Sum of their times to finality"),
});

export const UpgradeStatusSchema = z.object({
  stable: image.describe("The image with which all members last decided blocks"),
  target: image.optional().describe("The spec's image, while it differs from stable"),
  stage: z
    .enum([
      "Preparing",
      "Rolling",
      "Degraded",
      "RollingBack",
      "RolledBack",
      "AwaitingHeight",
      "Switching",
    ])
    .optional()
    .describe("Stage of the rollout of the target"),
  assigned: z
    .array(
      z.object({
        image: image.describe("The target, or an earlier one"),
        members: z.array(z.string().max(32)).max(900).describe("Names of the members").meta(atomic),
      }),
    )
    .max(900)
    .optional()
    .describe("Members that should run an image other than the stable one")
    .meta(atomic),
  stopHeight: whole.optional().describe("Members with the stable image stop after this height"),
  failure: z.string().max(512).optional().describe("Why the upgrade was stopped"),
  promoted: z.boolean().optional().describe("Whether spec.upgrade.promoted has taken effect"),
  wasDeciding: z
    .boolean()
    .optional()
    .describe(
      "Whether blocks were decided since the spec named the target; with stopHeight, above that height",
    ),
  baseline: PaceSchema.optional().describe("The chain's pace before the first canary"),
  reading: ReadingSchema.optional().describe(
    "A validator's counters at the start of the current observation period",
  ),
  slowPeriods: whole.optional().describe("Consecutive periods that were slower than the baseline"),
  canariesPassed: whole
    .optional()
    .describe("Number of updated validators with which the chain kept its pace"),
});

export type UpgradeStatus = z.output<typeof UpgradeStatusSchema>;
export type Pace = z.output<typeof PaceSchema>;
export type Reading = z.output<typeof ReadingSchema>;
