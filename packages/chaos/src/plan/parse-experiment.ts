// Parses an experiment: a whole TimeCoinChaos object, or only its spec. Pure.

import { fail, faultsOf, ok, type Result } from "@timecoin/protocol/types/errors";
import { yamlValueOf } from "@timecoin/runtime/pure/user-yaml";
import * as z from "zod";
import { ExperimentSpec } from "./experiment.ts";

/** A valid Kubernetes name. It also names the report directory, so it must not be a path. */
const ObjectName = z
  .string()
  .max(253)
  .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, "must be lowercase letters, digits, dashes and dots");

const Metadata = z.object({
  name: ObjectName,
  namespace: z.string().optional(),
  labels: z.unknown().optional(),
  annotations: z.unknown().optional(),
});

const KubernetesObject = z.object({
  apiVersion: z.literal("timecoin.dev/v1alpha1"),
  kind: z.literal("TimeCoinChaos"),
  metadata: Metadata,
  spec: z.unknown(),
});

export interface Experiment {
  readonly name: string;
  readonly spec: ExperimentSpec;
  /** What is submitted to a cluster: no defaults, and durations as strings. */
  readonly written: { readonly metadata: z.output<typeof Metadata>; readonly spec: object };
}

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** @param name used if the value is only a spec. */
export function experimentOf(value: unknown, name: string): Result<Experiment> {
  if (value === null || value === undefined)
    return fail("CHAOS_EXPERIMENT", "the experiment is empty");
  const isWhole = isObject(value) && "kind" in value;
  const whole = isWhole ? KubernetesObject.safeParse(value) : undefined;
  if (whole?.success === false) return fail("CHAOS_EXPERIMENT", faultsOf(whole.error));
  const { metadata, spec } = whole?.data ?? { metadata: { name }, spec: value };
  const parsed = ExperimentSpec.safeParse(spec);
  if (!parsed.success) return fail("CHAOS_EXPERIMENT", faultsOf(parsed.error));
  return ok({
    name: metadata.name,
    spec: parsed.data,
    written: { metadata, spec: spec as object },
  });
}

/** Like experimentOf, from YAML. */
export function parseExperiment(text: string, name: string): Result<Experiment> {
  const value = yamlValueOf(text);
  return value.ok ? experimentOf(value.value, name) : fail("CHAOS_EXPERIMENT", value.reason);
}
