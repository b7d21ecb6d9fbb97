/** How members get a new image, and what a planned stop must leave: two parts of a network's spec (docs/adr/0043). */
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
    .describe("Validators that get the image first. Finality is measured after each of them"),
  observe: duration("1s", "1h")
    .default("30s")
    .describe("How long finality is measured, before the first canary and after each"),
  hold: z
    .boolean()
    .default(false)
    .describe("Give the image to no further member beyond the canaries"),
  onDegraded: z
    .enum(["Hold", "Rollback"])
    .default("Rollback")
    .describe(
      "What happens when an updated member fails or finality degrades: all stay as they are, or all return to the image of before",
    ),
  promoted: z
    .string()
    .max(512)
    .optional()
    .describe(
      "An image, as status.upgrade.target names it. It goes on to all members in spite of hold and of an earlier failure. A member that fails afterwards stops it again",
    ),
  atHeight: z
    .int()
    .min(1)
    .optional()
    .describe(
      "Last height of the old image. All members stop after it, and go on with the new image at once. There is no canary and no rollback then",
    ),
});

export const HEIGHT_LIES_AHEAD: Required<Rule> = {
  rule: "!has(self.spec.upgrade.atHeight) || (has(oldSelf.spec.upgrade.atHeight) && oldSelf.spec.upgrade.atHeight == self.spec.upgrade.atHeight) || !has(oldSelf.status) || !has(oldSelf.status.chain) || !has(oldSelf.status.chain.height) || self.spec.upgrade.atHeight > oldSelf.status.chain.height",
  message: "the chain has passed this height; name one well above status.chain.height",
  fieldPath: ".spec.upgrade.atHeight",
};

export const DisruptionPolicySchema = z.object({
  reserve: z
    .int()
    .min(0)
    .max(32)
    .optional()
    .describe(
      "Further validators that may fail while one is stopped on purpose, as far as the size of the set allows. A scale-down that would lower it is refused. Without it: 0 below 7 validators, else 1",
    ),
  onDrain: z
    .enum(["Wait", "Replace"])
    .optional()
    .describe(
      "Wait: a drain evicts a validator when the others can spare it. Replace: the operator itself takes the validators off a cordoned worker, and a new validator joins for each whose volume cannot move. Without it: Wait",
    ),
});
