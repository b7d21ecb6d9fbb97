// The settings of a step with `change: Upgrade` (docs/design/experiments.md#upgrades). A file names an image, which a
// network must allow. It never names a program for a devnet. Pure.

import * as z from "zod";
import { type Change, timesOf } from "./changes.ts";
import { duration } from "./duration.ts";

const OBSERVE_MS = 30_000;

const PART = "[a-z0-9]+([._-]+[a-z0-9]+)*";
export const REPOSITORY_PATTERN = `([a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]+)?/)?${PART}(/${PART})*`;
export const TAG_PATTERN = "[A-Za-z0-9_][A-Za-z0-9._-]{0,127}(@sha256:[0-9a-f]{64})?";

export const ImageName = z
  .string()
  .max(456)
  .regex(
    new RegExp(`^${REPOSITORY_PATTERN}:${TAG_PATTERN}$`),
    "must be an image with its tag, such as registry.example/timed:1.5.0, optionally followed by @sha256: and 64 hex digits",
  );

export const Upgrade = z
  .strictObject({
    image: ImageName.optional().describe(
      "Cluster only: the new image, which the network's spec.chaos.images must allow. A devnet runs the program of --upgrade-to instead",
    ),
    observe: duration(
      "How long the old build runs under the faults before the upgrade, and the new build after it",
    ).prefault(`${OBSERVE_MS / 1_000}s`),
  })
  .describe("Settings of an Upgrade");

export const StageName = z.enum(["old", "mixed", "new"]);
export type StageName = z.output<typeof StageName>;

/** Why an upgrade cannot go on. */
export const UpgradeFailure = z.object({
  cause: z
    .string()
    .max(1_024)
    .describe("What has happened. It begins with the member's name, if it concerns one member"),
  blame: z
    .enum(["Build", "Cluster", "Time"])
    .describe(
      "Build: the new build is bad. Cluster: it could not be tried. Time: the step or the run ended first",
    ),
});
export type UpgradeFailure = z.output<typeof UpgradeFailure>;

interface UpgradeStep {
  readonly for: number;
  readonly repeat: number;
  readonly change?: Change | undefined;
  readonly upgrade?: z.output<typeof Upgrade> | undefined;
}

export const observeMsOf = ({ upgrade }: UpgradeStep): number => upgrade?.observe ?? OBSERVE_MS;

export const hasUpgrade = ({ steps }: { readonly steps: readonly UpgradeStep[] }): boolean =>
  timesOf(steps, "Upgrade") > 0;

export const upgradeImageOf = ({ steps }: { readonly steps: readonly UpgradeStep[] }) =>
  steps.find(({ change }) => change === "Upgrade")?.upgrade?.image;

/** What is wrong with the upgrade of a step, if anything. */
export function whyNoUpgrade(step: UpgradeStep, steps: readonly UpgradeStep[]): string | undefined {
  if (step.change !== "Upgrade")
    return step.upgrade === undefined ? undefined : "has upgrade, which needs change: Upgrade";
  if (timesOf(steps, "Upgrade") > 1) return "an experiment can have one Upgrade, which runs once";
  const stagesMs = 2 * observeMsOf(step);
  if (step.for > stagesMs) return undefined;
  return `the stages old and new take ${stagesMs / 1_000} s, and leave the upgrade no time. Raise for, or lower upgrade.observe`;
}
