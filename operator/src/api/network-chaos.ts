/** The experiment fields of a TimeCoinNetwork: the chaos policy, the simulated latency, and the experiment permit. */

import { LatencyMap, Regions } from "@timecoin/chaos/plan/regions";
import { Changes, HeldDown } from "@timecoin/chaos/plan/runner-protocol";
import {
  ImageName,
  REPOSITORY_PATTERN,
  TAG_PATTERN,
  UpgradeFailure,
} from "@timecoin/chaos/plan/upgrade";
import { z } from "zod";
import { atomic, dateTime, text } from "./schema-parts.ts";

const AllowedImage = text(
  456,
  new RegExp(`^${REPOSITORY_PATTERN}:(\\*|${TAG_PATTERN})$`),
  "must be an image with its tag, or REPOSITORY:* for any tag, e.g. registry.example/timed:*",
);

export const ChaosPolicySchema = z
  .object({
    policy: z
      .enum(["Forbidden", "WithinBudget", "AllowQuorumLoss"])
      .default("WithinBudget")
      .describe(
        "WithinBudget allows faults that leave a quorum. AllowQuorumLoss also allows faults that halt the chain, eject validators permanently, or wipe or damage disks. Tightening the policy ends a run that it forbids",
      ),
    images: z
      .array(AllowedImage)
      .max(32)
      .optional()
      .describe(
        "The images that an experiment's Upgrade may run, with the keys of this network. An entry is an exact name, or REPOSITORY:* for every image of a repository. Without an entry, no Upgrade runs",
      )
      .meta(atomic),
  })
  .prefault({})
  .describe("What experiments may do. No experiment runs unless the genesis has faultInjection");

export const LatencySchema = z
  .object({ ...LatencyMap.shape, regions: Regions.optional() })
  .optional()
  .describe(
    "Simulated delays between the validators, as if they were in these regions or in those of their groups. Requires faultInjection. A change restarts no member",
  );

/** The most members that one experiment may target. */
export const MAX_MEMBERS = 100;

export const ExperimentPermitSchema = z
  .object({
    name: z.string().max(253).describe("Name of the TimeCoinChaos object"),
    uid: z.string().max(64).describe("Its UID"),
    deadline: dateTime.describe("When the permit expires"),
    members: z
      .array(z.string().max(32))
      .max(MAX_MEMBERS)
      .describe("The members that it may target"),
    down: HeldDown,
    changes: Changes.optional(),
    upgrade: z
      .object({
        image: ImageName.describe("It replaces spec.image until the permit ends"),
        failure: UpgradeFailure.optional().describe("Why no further member gets it"),
      })
      .optional()
      .describe("The experiment's Upgrade, once its runner has requested it"),
    generation: z
      .int()
      .optional()
      .describe(
        "Generation of the spec, if the experiment makes changes. A different generation ends the experiment",
      ),
    latency: z.string().max(64).optional().describe("Hash of spec.latency when the run began"),
  })
  .describe(
    "The permit of the running experiment. Drains wait for it, and so do rollouts and scaling that it did not request",
  );

export type ExperimentPermit = z.output<typeof ExperimentPermitSchema>;
