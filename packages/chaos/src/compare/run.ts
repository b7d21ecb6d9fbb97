// A run as a comparison sees it: a part of its report.json, which may be of any release. Pure.

import { fail, faultsOf, ok, type Result } from "@timecoin/protocol/types/errors";
import { parseJson } from "@timecoin/sdk/client/http";
import * as z from "zod";
import { Tested } from "../plan/tested.ts";
import { Period, Usage } from "../verdict/period.ts";

/** The fields that the reports of all releases have. */
const AnyReport = z.object({
  name: z.string(),
  seed: z.number(),
  startedAt: z.iso.datetime(),
  outcome: z.enum(["Passed", "Failed", "Inconclusive"]),
  reasons: z.array(z.string()).readonly(),
  checks: z
    .array(z.object({ name: z.string(), result: z.string(), limit: z.string().optional() }))
    .readonly(),
  experiment: z.record(z.string(), z.unknown()),
});

const Step = z.object({
  name: z.string(),
  injectedFromMs: z.number().optional(),
  startedAtMs: z.number(),
  endedAtMs: z.number(),
  prediction: z.string(),
  injections: z.array(z.unknown()).readonly(),
  backMs: z.record(z.string(), z.number().optional()),
});

/** The optional fields are absent if the network did not start. A report of 0.3.0 has no usage. */
const Run = AnyReport.extend({
  tested: Tested.optional(),
  periods: z.array(Period).readonly(),
  members: z
    .array(z.object({ name: z.string(), isGuest: z.boolean().optional() }))
    .readonly()
    .optional(),
  steps: z.array(Step).readonly().optional(),
  halts: z
    .array(z.object({ fromMs: z.number(), toMs: z.number() }))
    .readonly()
    .optional(),
  series: z
    .object({ blockInterval: z.array(z.object({ atMs: z.number(), ms: z.number() })).readonly() })
    .optional(),
  usage: Usage.optional(),
});
export type Run = z.output<typeof Run> & {
  /** The path of its report.html from the comparison's directory. No report can set it. */
  readonly page?: string | undefined;
};

export const SIDES = ["baseline", "candidate"] as const;
export type Side = (typeof SIDES)[number];

/** The runs of each build, oldest first. Runs with the same position are a pair. */
export type Runs = Readonly<Record<Side, readonly Run[]>>;

/** Where a comparison on devnets keeps a run, below its own directory. Pairs count from 1. */
export const runDirectory = (side: Side, pair: number): string =>
  `${side}/${String(pair).padStart(3, "0")}`;

/** Takes the place of report.json in the directory of a run whose network did not start. It holds a Run. */
export const FAILED_START = "failed-start.json";

export function parseRun(text: string): Result<Run, "CHAOS_REPORT"> {
  const value = parseJson(text);
  if (typeof value !== "object" || value === null)
    return fail("CHAOS_REPORT", "is damaged, or is no report.json: it is not a JSON object");
  if (!("checks" in value && "experiment" in value))
    return fail("CHAOS_REPORT", "is not the report.json of an experiment");
  const { data, error } = Run.safeParse(value);
  // A run that did not start has tested nothing, and has no periods.
  if (data?.periods.length === 0) return ok(data);
  if (AnyReport.safeParse(value).success && !("tested" in value && "periods" in value))
    return fail(
      "CHAOS_REPORT",
      "is too old: it does not name the tested build, or has no figures for each step",
    );
  if (data !== undefined) return ok(data);
  return fail("CHAOS_REPORT", `is damaged: ${faultsOf(error)}`);
}
