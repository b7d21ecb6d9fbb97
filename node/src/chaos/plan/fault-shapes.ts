// The faults of an experiment, one key each, and what a node is told for each: the same in milliseconds and with the
// peers named. Pure; part of experiment.ts.

import { z } from "zod";
import { duration, signedDuration } from "./duration.ts";
import { LatencyMap } from "./regions.ts";

const direction = z
  .enum(["Egress", "Ingress", "Both"])
  .default("Both")
  .describe("What the targets send, what they receive, or both");

const ProcessAction = z
  .enum(["Kill", "PodDelete", "Pause"])
  .describe(
    "Kill: ended by SIGKILL. PodDelete: stopped in order, by SIGTERM. Pause: it stands still",
  );
export type ProcessAction = z.output<typeof ProcessAction>;

export const FaultShapes = {
  process: z
    .strictObject({ action: ProcessAction })
    .optional()
    .describe("The targets are away until the step is over"),
  network: z
    .strictObject({
      delay: duration("Time that each message takes longer"),
      jitter: duration("The delay varies by so much, up and down").optional(),
      lossPermille: z.int().min(1).max(500).optional().describe("Packets that are sent again"),
      direction,
    })
    .refine(({ delay, jitter = 0 }) => jitter <= delay, {
      message: "is more than the delay",
      path: ["jitter"],
    })
    .optional()
    .describe("The targets' links are bad"),
  latency: LatencyMap.optional().describe(
    "What the targets send takes as long as between their regions",
  ),
  partition: z
    .strictObject({
      from: z.literal("Rest").default("Rest").describe("The targets stay connected to each other"),
      direction,
    })
    .optional()
    .describe("The targets' links are cut"),
  clock: z
    .strictObject({ skew: signedDuration("The targets' clocks are ahead by so much, or behind") })
    .optional()
    .describe("The targets' clocks are wrong"),
  disk: z
    .strictObject({
      action: z.literal("Slow").describe("What is wrong with them"),
      delay: duration("Time that each durable write takes longer"),
    })
    .optional()
    .describe("The targets' disks are bad"),
  byzantine: z
    .strictObject({
      behaviour: z
        .enum(["Silent", "Equivocate", "DoubleVote"])
        .describe(
          "Silent: it signs nothing. Equivocate: it proposes two blocks. DoubleVote: it votes for two. Who signs twice is ejected for good",
        ),
    })
    .optional()
    .describe("The targets lie"),
};
