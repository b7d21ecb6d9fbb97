// The schema of each kind of fault. Pure.

import * as z from "zod";
import { duration, signedDuration } from "./duration.ts";
import { MAX_DELAY_MS, MAX_SKEW_MS, FAULT_KINDS as NODE_FAULTS } from "./fault-spec.ts";
import { LatencyMap } from "./regions.ts";

const delayOf = (what: string) =>
  duration(what)
    .refine((ms) => ms <= MAX_DELAY_MS, `must be at most ${MAX_DELAY_MS}ms`)
    .optional()
    .describe(what);

const { lossPermille, duplicatePermille, reorderPermille, bytesPerSecond } =
  NODE_FAULTS.network.shape;

const direction = z
  .enum(["Egress", "Ingress", "Both"])
  .default("Both")
  .describe("What the targets send, what they receive, or both");

const ProcessAction = z
  .enum(["Kill", "PodDelete", "Pause"])
  .describe("Kill: SIGKILL. PodDelete: graceful stop by SIGTERM. Pause: the process is frozen");
export type ProcessAction = z.output<typeof ProcessAction>;

export const FaultShapes = {
  process: z
    .strictObject({ action: ProcessAction })
    .optional()
    .describe("The targets are down until the step ends"),
  network: z
    .strictObject({
      delay: delayOf("Delay added to each message"),
      jitter: duration("Maximum deviation from the delay, in either direction").optional(),
      lossPermille,
      duplicatePermille,
      reorderPermille,
      bytesPerSecond,
      direction,
    })
    .refine((fault) => Object.keys(fault).length > 1, "needs an effect, such as delay")
    .refine(({ delay = 0, jitter = 0 }) => jitter <= delay, {
      message: "is more than the delay",
      path: ["jitter"],
    })
    .optional()
    .describe("Degrades the targets' links"),
  latency: LatencyMap.optional().describe(
    "Delays the targets' outgoing messages by the latency between regions",
  ),
  partition: z
    .strictObject({
      from: z
        .enum(["Rest", "AllButNeighbours"])
        .default("Rest")
        .describe(
          "Rest: the targets stay connected to each other. AllButNeighbours: each keeps the member before it and the one after it",
        ),
      direction,
    })
    .optional()
    .describe("The targets' links are cut"),
  clock: z
    .strictObject({
      skew: signedDuration("Offset of the targets' clocks; negative values set them back"),
    })
    .refine(({ skew }) => Math.abs(skew) <= MAX_SKEW_MS, {
      message: "must be at most a day",
      path: ["skew"],
    })
    .optional()
    .describe("The targets' clocks are wrong"),
  disk: z
    .strictObject({
      action: z
        .enum(["Slow", "Full", "Wipe", "Damage"])
        .describe(
          "Full: the node exits at its next write and restarts after the step. Wipe, Damage: it is killed and restarts with no data, or with a corrupt block and log",
        ),
      delay: delayOf("For Slow: delay added to each durable write"),
    })
    .refine(({ action, delay }) => (action === "Slow") === (delay !== undefined), {
      message: "belongs to Slow, which needs it",
      path: ["delay"],
    })
    .optional()
    .describe("Disk faults on the targets"),
  dns: z
    .strictObject({ action: z.literal("Fail").describe("Every lookup fails") })
    .optional()
    .describe(
      "The targets cannot resolve peer names. Has an effect only while they dial a peer by name",
    ),
  stress: NODE_FAULTS.stress.optional().describe("CPU time or memory is taken from the targets"),
  byzantine: z
    .strictObject({
      behaviour: NODE_FAULTS.byzantine.shape.behaviour.describe(
        "Equivocate and DoubleVote get the target ejected permanently; Nil and InvalidProposal may",
      ),
    })
    .optional()
    .describe("The targets behave as Byzantine validators"),
};
