// The schedule of a recurring experiment (docs/design/experiments.md#schedules), and a cron parser. All times are UTC.
// Pure.

import * as z from "zod";

interface Field {
  readonly min: number;
  readonly max: number;
  /** The end of `*` and `5/2`, if it is not `max`. */
  readonly openEnd?: number;
}

/** Minute, hour, day of the month, month and day of the week. Sunday is 0 and 7. */
const FIELDS: readonly Field[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12 },
  { min: 0, max: 7, openEnd: 6 },
];

/** The values of a field such as `1,10-20/5`; undefined if it is invalid. */
function numbersOf(
  text: string,
  { min, max, openEnd = max }: Field,
): readonly number[] | undefined {
  const numbers: number[] = [];
  for (const part of text.split(",")) {
    const found = /^(?:\*|(\d+)(?:-(\d+))?)(?:\/([1-9]\d*))?$/.exec(part);
    if (found === null) return undefined;
    const [, first, last, step] = found;
    const from = Number(first ?? min);
    const isOpen = first === undefined || step !== undefined;
    const to = Number(last ?? (isOpen ? openEnd : first));
    if (from < min || to > max || from > to) return undefined;
    for (let number = from; number <= to; number += Number(step ?? 1)) numbers.push(number);
  }
  return numbers;
}

/** As in robfig/cron, the parser of CronJobs: a step above 1 restricts, and a list with a plain star does not. */
const isRestricted = (text = ""): boolean =>
  !text.split(",").some((part) => part === "*" || part === "*/1");

/** Returns a predicate for the minutes that the line matches; undefined if the line is invalid. */
export function parseCron(line: string): ((atMs: number) => boolean) | undefined {
  const texts = line.trim().split(/\s+/);
  const [minutes, hours, days, months, weekdays] = FIELDS.map((field, position) =>
    numbersOf(texts[position] ?? "", field),
  );
  if (texts.length > FIELDS.length || !(minutes && hours && days && months && weekdays))
    return undefined;
  // If both kinds of day are restricted, one of them is enough.
  const isEither = isRestricted(texts[2]) && isRestricted(texts[4]);
  return (atMs) => {
    const time = new Date(atMs);
    const isDay = days.includes(time.getUTCDate());
    const isWeekday = weekdays.some((day) => day % 7 === time.getUTCDay());
    return (
      minutes.includes(time.getUTCMinutes()) &&
      hours.includes(time.getUTCHours()) &&
      months.includes(time.getUTCMonth() + 1) &&
      (isEither ? isDay || isWeekday : isDay && isWeekday)
    );
  };
}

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
