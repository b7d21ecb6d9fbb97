/**
 * `spec.upgrade` and `spec.disruption`: how a new image is rolled out, and the limits on planned stops
 * (docs/design/rollouts.md#upgrades).
 */
import { z } from "zod";
import { duration, type Rule } from "./schema-parts.ts";

export const UpgradeSchema = z.object({
  prepare: z
    .boolean()
    .default(true)
    .describe(
      "Pull the image on the members' workers and let it check their configuration, before any member stops",
    ),
  canary: z
    .int()
    .min(0)
    .max(100)
    .default(1)
    .describe(
      "Number of validators that get the image first. Finality is measured after each of them, and again once every quorum includes the image. 0 measures nothing",
    ),
  observe: duration("1s", "1h").default("30s").describe("Length of each measurement of finality"),
  hold: z.boolean().default(false).describe("Stop the rollout after the canaries"),
  onDegraded: z
    .enum(["Hold", "Rollback"])
    .default("Rollback")
    .describe(
      "What happens when an updated member fails or finality degrades. Hold leaves all members as they are. Rollback returns them to the previous image",
    ),
  promoted: z
    .string()
    .max(512)
    .optional()
    .describe(
      "An image, as shown in status.upgrade.target, to roll out to all members despite hold or an earlier failure. A later failure of a member stops the rollout again",
    ),
  atHeight: z
    .int()
    .min(1)
    .optional()
    .describe(
      "Last height of the old image. All members stop after it, and continue together with the new image. There is no canary and no rollback",
    ),
});

export const HEIGHT_IS_AHEAD: Required<Rule> = {
  rule: "!has(self.spec.upgrade.atHeight) || (has(oldSelf.spec.upgrade.atHeight) && oldSelf.spec.upgrade.atHeight == self.spec.upgrade.atHeight) || !has(oldSelf.status) || !has(oldSelf.status.chain) || !has(oldSelf.status.chain.height) || self.spec.upgrade.atHeight > oldSelf.status.chain.height",
  message: "the chain has passed this height; choose one well above status.chain.height",
  fieldPath: ".spec.upgrade.atHeight",
};

export const DisruptionPolicySchema = z.object({
  reserve: z
    .int()
    .min(0)
    .max(32)
    .optional()
    .describe(
      "Additional validators that may fail while one is stopped on purpose, as far as the size of the set allows. A scale-down that would lower it is refused. Defaults to 0 for fewer than 7 validators, otherwise 1",
    ),
  onDrain: z
    .enum(["Wait", "Replace"])
    .optional()
    .describe(
      "Wait, the default: a drain evicts a validator when the others can spare it. Replace: the operator itself moves the validators off a cordoned worker, and a new validator joins for each one whose volume cannot move",
    ),
});
