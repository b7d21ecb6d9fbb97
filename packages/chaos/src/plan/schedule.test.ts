import { expect, it } from "vitest";
import { parseCron } from "./schedule.ts";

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
  ["0 0 1-31 * 1", "03T00:00", true],
  ["0 0 2/10 * *", "22T00:00", true],
  ["0 0 2/10 * *", "23T00:00", false],
  ["0 0 * * 1/2", "06T00:00", true],
  ["0 0 * * 1/2", "01T00:00", false],
])("%s at 2026-03-%s is %s", (line, time, isNamed) => {
  expect(parseCron(line)?.(Date.parse(`2026-03-${time}:30Z`))).toBe(isNamed);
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
])("%j is no cron line", (line) => expect(parseCron(line)).toBeUndefined());
