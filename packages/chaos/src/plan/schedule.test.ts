import { expect, it } from "vitest";
import { nextCronTime, Schedule } from "./schedule.ts";

// The first of March 2026 is a Sunday.
it.each([
  ["* * * * *", "01T00:00", true],
  ["30 2 * * *", "01T02:30", true],
  ["30 2 * * *", "01T03:30", false],
  ["*/15 * * * *", "01T02:45", true],
  ["*/15 * * * *", "01T02:50", false],
  ["1,10-20/5 * * * *", "01T00:15", true],
  ["1,10-20/5 * * * *", "01T00:25", false],
  ["0 0 * 4 *", "01T00:00", false],
  ["0 0 * 3 7", "01T00:00", true],
  ["0 0 * * 1-5", "01T00:00", false],
  ["0 0 1 * 1", "02T00:00", true],
  ["0 0 1 * 1", "03T00:00", false],
  ["0 0 */2 * 1", "02T00:00", true],
  ["0 0 */2 * 1", "03T00:00", true],
  ["0 0 */2 * 1", "04T00:00", false],
  ["0 0 */2 * *", "02T00:00", false],
  ["0 0 2 * */2", "02T00:00", true],
  ["0 0 2 * */2", "03T00:00", true],
  ["0 0 2 * */2", "04T00:00", false],
  ["0 0 */1 * 1", "03T00:00", false],
  ["0 0 3,* * 1", "03T00:00", false],
  ["*/90 * * * *", "01T01:00", true],
  ["*/90 * * * *", "01T01:30", false],
  ["0 0 1-31 * 1", "03T00:00", true],
  ["0 0 2/10 * *", "22T00:00", true],
  ["0 0 2/10 * *", "23T00:00", false],
  ["0 0 * * 1/2", "06T00:00", true],
  ["0 0 * * 1/2", "01T00:00", false],
])("%s at 2026-03-%s is %s", (line, time, isNamed) => {
  const atMs = Date.parse(`2026-03-${time}:00Z`);
  expect(nextCronTime(line, atMs - 1) === atMs).toBe(isNamed);
});

it.each([
  ["* * * * *", "2027-01-30T22:59"],
  ["30 2 * * *", "2027-01-31T02:30"],
  ["*/20 9-17 * * 1-5", "2027-02-01T09:00"],
  [" 5  4 31 * * ", "2027-01-31T04:05"],
  ["0 0 30 * *", "2027-03-30T00:00"],
  ["0 0 29 2 *", "2028-02-29T00:00"],
  ["0 0 30 2 *", undefined],
])("the next time of %s is %s", (line, time) => {
  const nextMs = nextCronTime(line, Date.parse("2027-01-30T22:58:30Z"));
  expect(nextMs).toBe(time && Date.parse(`${time}Z`));
});

it.each([
  "",
  "@daily",
  "* * * *",
  "* * * * * *",
  "60 * * * *",
  "* * 0 * *",
  "5-1 * * * *",
  "*/0 * * * *",
  "60/5 * * * *",
  "* * * * MON",
  "* * L * *",
])("%j is no cron line", (line) => expect(Schedule.safeParse({ cron: line }).success).toBe(false));
