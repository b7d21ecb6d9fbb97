/** What a TimeCoinNetwork says of experiments: its owner's policy, its latency, and the permit of the one that runs. */

import { LatencyMap, Regions } from "@timecoin/chaos/plan/regions";
import { Changes, HeldDown } from "@timecoin/chaos/plan/runner-protocol";
import { z } from "zod";
import { dateTime } from "./schema-parts.ts";

export const ChaosPolicySchema = z
  .object({
    policy: z
      .enum(["Forbidden", "WithinBudget", "AllowQuorumLoss"])
      .default("WithinBudget")
      .describe(
        "WithinBudget: faults that leave a quorum. AllowQuorumLoss: also faults that stop the chain, eject validators for good, or wipe or damage disks. A stricter policy ends a run that it forbids",
      ),
  })
  .prefault({})
  .describe("What experiments may do. None runs unless the genesis has faultInjection");

export const LatencySchema = z
  .object({ ...LatencyMap.shape, regions: Regions.optional() })
  .optional()
  .describe(
    "Delays between the validators, as if they stood in these regions, or in those of their groups. It needs faultInjection. A change restarts nobody",
  );

/** Of one experiment. */
export const MAX_MEMBERS = 100;

export const ExperimentPermitSchema = z
  .object({
    name: z.string().max(253).describe("Name of the TimeCoinChaos object"),
    uid: z.string().max(64).describe("Its UID"),
    deadline: dateTime.describe("When the permit ends at the latest"),
    members: z.array(z.string().max(32)).max(MAX_MEMBERS).describe("The members that it may hit"),
    down: HeldDown,
    changes: Changes.optional(),
    generation: z
      .int()
      .optional()
      .describe("Of the spec, where the experiment makes changes. Another one ends it"),
    latency: z.string().max(64).optional().describe("Hash of spec.latency when the run began"),
  })
  .describe(
    "The permit of the experiment that runs. Rollouts and scaling that are not its own wait for it, and so do drains",
  );

export type ExperimentPermit = z.output<typeof ExperimentPermitSchema>;
