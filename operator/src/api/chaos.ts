/**
 * TimeCoinChaos: one run of an experiment on a network (docs/design/experiments.md#in-a-cluster). Its spec is the
 * schema of an experiment file, and most of its status is reported by the runner.
 */
import { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { Changes, HeldDown, RunProgress, RunVerdict } from "@timecoin/chaos/plan/runner-protocol";
import { faultsOf } from "@timecoin/protocol/types/errors";
import { z } from "zod";
import { ConditionsSchema } from "./condition.ts";
import { CHAOS_CONDITIONS, conditionsHelp } from "./conditions.ts";
import { readStatus } from "./read-status.ts";
import { dateTime, rules, StoredObjectSchema, unchanged } from "./schema-parts.ts";

export const CHAOS_KIND = "TimeCoinChaos";
/** Short enough for the name suffixes of its Job and that Job's pod. */
export const MAX_CHAOS_NAME = 48;

export const ChaosSpecSchema = ExperimentSpec.meta(
  rules(
    ...Object.keys(ExperimentSpec.shape)
      .filter((field) => field !== "abort")
      .map(unchanged("only abort can be changed: delete the experiment and apply it again")),
  ),
);

const name = (what: string) => z.string().max(253).describe(what);

export const ChaosStatusSchema = z
  .object({
    observedGeneration: z.int().min(0).describe("Generation of the spec that this status reflects"),
    network: name("The target network"),
    job: name("The runner's Job. Its log shows the progress of the run"),
    startTime: dateTime.describe("When the Job was created"),
    completionTime: dateTime.describe("When the verdict was written"),
    lastScheduleTime: dateTime.describe("For a schedule, the last time a run was due"),
    ...RunProgress.shape,
    down: HeldDown,
    changes: Changes,
    ...RunVerdict.shape,
    reportRef: z
      .object({
        configMap: name("ConfigMap with junit.xml, report.json.gz, chart.svg and report.html.gz"),
      })
      .describe("The report. It is deleted with this object"),
    conditions: ConditionsSchema.describe(conditionsHelp(CHAOS_CONDITIONS)),
  })
  .partial();

export type ChaosStatus = z.output<typeof ChaosStatusSchema>;

export interface TimeCoinChaos {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly generation: number;
  readonly createdAtMs: number;
  /** The spec as it is stored, for the runner. */
  readonly writtenSpec: unknown;
  /** Undefined if the spec or the status fails a check that the API server does not make. `specFaults` says which. */
  readonly spec: ExperimentSpec | undefined;
  readonly specFaults: string;
  readonly status: ChaosStatus;
}

/**
 * Returns undefined if the object is absent, is being deleted, or has a verdict in an unreadable status. An unreadable
 * status without a verdict ends the experiment, because it must never start a second run.
 */
export function parseChaos(object: unknown): TimeCoinChaos | undefined {
  const { data } = StoredObjectSchema.safeParse(object);
  if (data === undefined || data.metadata.deletionTimestamp !== undefined) return undefined;
  const { status, faults } = readStatus(ChaosStatusSchema, CHAOS_CONDITIONS, data.status);
  if (faults !== "" && "verdict" in data.status) return undefined;
  const spec = ExperimentSpec.safeParse(data.spec);
  return {
    ...data.metadata,
    createdAtMs: Date.parse(data.metadata.creationTimestamp),
    writtenSpec: data.spec,
    spec: faults === "" ? spec.data : undefined,
    specFaults: spec.success ? faults : faultsOf(spec.error),
    status,
  };
}
