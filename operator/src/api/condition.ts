/**
 * metav1.Condition: its schema, and the rule that lastTransitionTime changes only when the status does. Types and
 * reasons are in conditions.ts.
 */
import { z } from "zod";
import type { Reason } from "./conditions.ts";
import type { NextStep } from "./next-steps.ts";

export const ConditionSchema = z.object({
  type: z.string().max(64).describe("Type of the condition"),
  status: z.enum(["True", "False", "Unknown"]).describe("Whether the condition holds"),
  observedGeneration: z
    .int()
    .min(0)
    .optional()
    .describe("Generation of the spec that the condition is based on"),
  lastTransitionTime: z
    .string()
    .max(40)
    .describe("When the status last changed")
    .meta({ format: "date-time" }),
  reason: z
    .string()
    .max(128)
    .regex(/^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/)
    .describe("Stable, machine-readable reason"),
  message: z.string().max(2048).describe("Human-readable explanation"),
});

export type Condition = z.output<typeof ConditionSchema>;

/** A condition without its type and timestamps, as plan/ computes it. */
export interface ConditionState {
  readonly status: Condition["status"];
  readonly reason: Reason;
  readonly message: string;
  /** Set by `advice` of next-steps.ts. The status lists them if this state makes the network Stalled. */
  readonly nextSteps?: readonly NextStep[];
}

export const MAX_CONDITIONS = 16;

export const ConditionsSchema = z
  .array(ConditionSchema)
  .max(MAX_CONDITIONS)
  .meta({ "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["type"] });

/**
 * Builds a condition. It keeps the previous transition time if the status is unchanged. `now` is RFC 3339 in UTC, in
 * whole seconds.
 */
export function conditionOf(
  type: string,
  verdict: Pick<Condition, "status" | "reason" | "message">,
  context: {
    readonly previous: readonly Condition[];
    readonly generation: number;
    readonly now: string;
  },
): Condition {
  const before = context.previous.find((condition) => condition.type === type);
  const lastTransitionTime =
    before !== undefined && before.status === verdict.status
      ? before.lastTransitionTime
      : context.now;
  return {
    type,
    status: verdict.status,
    observedGeneration: context.generation,
    lastTransitionTime,
    reason: verdict.reason,
    message: verdict.message.slice(0, 2048),
  };
}
