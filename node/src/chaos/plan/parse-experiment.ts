// An experiment as people write it: a whole TimeCoinChaos object, or its spec alone. Pure.

import { parse } from "yaml";
import * as z from "zod";
import { fail, faultsOf, ok, type Result, reasonOf } from "../../types/errors.ts";
import { ExperimentSpec } from "./experiment.ts";

/** As Kubernetes admits it. It names the folder of the report, too, so it must not be a path. */
const ObjectName = z
  .string()
  .max(253)
  .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, "must be lowercase letters, digits, dashes and dots");

const KubernetesObject = z.object({
  apiVersion: z.literal("timecoin.dev/v1alpha1"),
  kind: z.literal("TimeCoinChaos"),
  metadata: z.object({ name: ObjectName }),
  spec: z.unknown(),
});

export interface Experiment {
  readonly name: string;
  readonly spec: ExperimentSpec;
}

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** @param name of one that is only a spec. */
export function experimentOf(value: unknown, name: string): Result<Experiment> {
  const isWhole = isObject(value) && "kind" in value;
  const whole = isWhole ? KubernetesObject.safeParse(value) : undefined;
  if (whole?.success === false) return fail("CHAOS_EXPERIMENT", faultsOf(whole.error));
  const spec = ExperimentSpec.safeParse(whole === undefined ? value : whole.data.spec);
  if (!spec.success) return fail("CHAOS_EXPERIMENT", faultsOf(spec.error));
  return ok({ name: whole?.data.metadata.name ?? name, spec: spec.data });
}

/** The same from YAML. */
export function parseExperiment(text: string, name: string): Result<Experiment> {
  try {
    return experimentOf(parse(text), name);
  } catch (cause) {
    return fail("CHAOS_EXPERIMENT", reasonOf(cause));
  }
}
