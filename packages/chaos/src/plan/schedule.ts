// The schedule of a recurring experiment (docs/design/experiments.md#schedules), and the times of a cron line. All
// times are UTC. Pure.

import { Cron } from "croner";
import * as z from "zod";

/** One entry of a field's list. The library also reads names and letters, which a schedule may not have. */
const ENTRY = /^(\*|\d+(-\d+)?)(\/[1-9]\d*)?$/;
/** The number of minutes, hours, days of a month, months and days of a week. */
const FIELD_SIZES = [60, 24, 31, 12, 7];

/**
 * Rewrites the two forms that the library reads differently from a Kubernetes CronJob. A list with a plain star is a
 * star, which matters when both kinds of day are given. A step may be longer than its field.
 */
function normalizeField(field: string, position: number): string {
  if (field.split(",").some((entry) => entry === "*" || entry === "*/1")) return "*";
  const size = FIELD_SIZES[position] ?? 1;
  return field.replace(/\/(\d+)/g, (_, step: string) => `/${Math.min(Number(step), size)}`);
}

/** Undefined if the line is invalid. */
function parseCron(line: string): Cron | undefined {
  const fields = line.trim().split(/\s+/);
  const entries = fields.flatMap((field) => field.split(","));
  if (fields.length !== FIELD_SIZES.length || !entries.every((entry) => ENTRY.test(entry)))
    return undefined;
  try {
    // Without a callback, it starts no timer.
    return new Cron(fields.map(normalizeField).join(" "), { utcOffset: 0, sloppyRanges: true });
  } catch {
    return undefined;
  }
}

/** The first minute after `afterMs` that the line names; undefined if it is invalid or names no day that exists. */
export const nextCronTime = (line: string, afterMs: number): number | undefined =>
  Number.isNaN(afterMs) ? undefined : parseCron(line)?.nextRun(new Date(afterMs))?.getTime();

const CRON_HELP = "Minute, hour, day of the month, month and day of the week, as numbers, in UTC";

export const Schedule = z.strictObject({
  cron: z
    .string()
    .max(128)
    .refine((line) => parseCron(line) !== undefined, 'must be five fields such as "30 2 * * 1-5"')
    .describe(CRON_HELP),
  concurrency: z
    .enum(["Forbid", "Allow"])
    .default("Forbid")
    .describe(
      "What happens while an earlier run is active. Forbid: no run is created. Allow: the new run waits",
    ),
  historyLimit: z
    .int()
    .min(1)
    .max(100)
    .default(5)
    .describe("Number of finished runs of each verdict that are kept with their reports"),
});
export type Schedule = z.output<typeof Schedule>;
