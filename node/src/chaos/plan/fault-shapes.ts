// The faults of an experiment, one key each, and what a node is told for each: the same in milliseconds and with the
// peers named. Pure; part of experiment.ts.

import * as z from "zod";
import { MAX_DELAY_MS, MAX_SKEW_MS, FAULT_KINDS as NODE_FAULTS } from "../../faults/fault-spec.ts";
import { duration, signedDuration } from "./duration.ts";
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
      delay: delayOf("Time that each message takes longer"),
      jitter: duration("The delay varies by so much, up and down").optional(),
      lossPermille,
      duplicatePermille,
      reorderPermille,
      bytesPerSecond,
      direction,
    })
    .refine(
      (fault) => Object.keys(fault).length > 1,
      "says nothing that is to happen, such as delay",
    )
    .refine(({ delay = 0, jitter = 0 }) => jitter <= delay, {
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
    .strictObject({ skew: signedDuration("The targets' clocks are ahead by so much, or behind") })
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
          "Full: the node ends at its next write, and is started again when the step is over. Wipe, Damage: it is killed, and starts with no data, or with a bad block and a bad log",
        ),
      delay: delayOf("With Slow: time that each durable write takes longer"),
    })
    .refine(({ action, delay }) => (action === "Slow") === (delay !== undefined), {
      message: "belongs to Slow, which needs it",
      path: ["delay"],
    })
    .optional()
    .describe("The targets' disks are bad"),
  dns: z
    .strictObject({ action: z.literal("Fail").describe("No name has an address") })
    .optional()
    .describe("The targets cannot look up peers. It acts only while they dial one by name"),
  stress: NODE_FAULTS.stress.optional().describe("CPU time or memory is taken from the targets"),
  byzantine: z
    .strictObject({
      behaviour: NODE_FAULTS.byzantine.shape.behaviour.describe(
        "Equivocate and DoubleVote get it ejected for good; Nil and InvalidProposal can",
      ),
    })
    .optional()
    .describe("The targets lie"),
};
