import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { waitFor, waitWhileProgressing } from "./wait-for.ts";

const MINUTE_MS = 60_000;

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

const minute = () => Math.floor(Date.now() / MINUTE_MS);
const doneAfterTenMinutes = (reason: () => string) => async () =>
  minute() >= 10 ? { done: "done" } : { waiting: reason() };

/** The minute in which the wait ends on the virtual clock, and its result or error. */
async function endOf(wait: Promise<unknown>) {
  const end = wait.catch(String).then((result) => [minute(), result]);
  await vi.runAllTimersAsync();
  return await end;
}

it.each([
  ["continues while each reason is new", () => `step ${minute()}`, 10, "done"],
  ["takes a loop for a hang", () => `step ${minute() % 2}`, 3, "last seen: step 1"],
  ["takes no error for progress", () => JSON.parse(`step ${minute()}`), 2, "SyntaxError"],
])("%s", async (_, reason, endMinute, result) => {
  const wait = waitWhileProgressing("steps", 2 * MINUTE_MS, doneAfterTenMinutes(reason));
  expect(await endOf(wait)).toEqual([endMinute, expect.stringContaining(result)]);
});

it.each([
  ["continues while there are new stages", () => [`${minute()}`], 10, "done"],
  ["fails one timeout after the last stage", () => [`${Math.min(3, minute())}`], 5, "for 120 s"],
  ["fails if the stages cannot be read", () => JSON.parse(""), 2, "WAIT_TIMEOUT"],
])("%s, whatever the reason is", async (_, read, endMinute, result) => {
  const probe = doneAfterTenMinutes(() => `halted for ${Date.now()} ms`);
  const wait = waitWhileProgressing("pods", 2 * MINUTE_MS, probe, { stages: async () => read() });
  expect(await endOf(wait)).toEqual([endMinute, expect.stringContaining(result)]);
});

it("gives work of one step a fixed time", async () => {
  const wait = waitFor(
    "a step",
    2 * MINUTE_MS,
    doneAfterTenMinutes(() => `${minute()}`),
  );
  expect(await endOf(wait)).toEqual([2, expect.stringContaining("WAIT_TIMEOUT")]);
});
