// When an experiment is run again and again (docs/adr/0058): its schedule, and the minutes that a cron line names.
// All times are UTC. Pure.

import * as z from "zod";

/** Least and most of minute, hour, day of the month, month and day of the week. Sunday is 0 and 7. */
const FIELDS = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12],
  [0, 7],
] as const;

/** The numbers of a field such as `1,10-20/5`; undefined where it is none. */
function numbersOf(field: string, least: number, most: number): readonly number[] | undefined {
  const numbers: number[] = [];
  for (const part of field.split(",")) {
    const found = /^(?:(\d+)|(?:\*|(\d+)-(\d+))(?:\/([1-9]\d*))?)$/.exec(part);
    if (found === null) return undefined;
    const [from, to] = [
      Number(found[1] ?? found[2] ?? least),
      Number(found[1] ?? found[3] ?? most),
    ];
    if (from < least || to > most || from > to) return undefined;
    for (let number = from; number <= to; number += Number(found[4] ?? 1)) numbers.push(number);
  }
  return numbers;
}

/** Whether the line names the minute of a time; undefined where it is no cron line. */
export function parseCron(line: string): ((atMs: number) => boolean) | undefined {
  const texts = line.trim().split(/\s+/);
  const [minutes, hours, days, months, weekdays] = FIELDS.map(([least, most], place) =>
    numbersOf(texts[place] ?? "", least, most),
  );
  if (texts.length > FIELDS.length || !(minutes && hours && days && months && weekdays))
    return undefined;
  // As in every cron: where both kinds of day are restricted, one of them is enough.
  const isEither = [texts[2], texts[4]].every((text) => text?.startsWith("*") === false);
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
      "While an earlier run is not over. Forbid: none is added. Allow: it waits for its turn",
    ),
  historyLimit: z
    .int()
    .min(1)
    .max(100)
    .default(5)
    .describe("So many finished runs are kept with their reports, of each verdict"),
});
export type Schedule = z.output<typeof Schedule>;
