import { expect, it } from "vitest";
import { ChaosTwin } from "../test/chaos-twin.ts";
import type { ProcessReading } from "./chaos-network.ts";
import type { Member } from "./plan/member.ts";
import { beginUsage } from "./usage.ts";

type Readings = readonly (ProcessReading | undefined)[];

const reading = (cpuMs: number, memoryBytes = 1, startedAtMs = 0): ProcessReading => ({
  cpuMs,
  memoryBytes,
  startedAtMs,
});

/** Over ten seconds, with the readings of each member in order. */
async function measure(before: Readings, after: Readings, downCount = 0) {
  let [readings, nowMs] = [before, 0];
  const twin = new ChaosTwin(before.length);
  twin.process = (member: Member) => Promise.resolve(readings[twin.members.indexOf(member)]);
  const end = await beginUsage(twin, () => nowMs);
  [readings, nowMs] = [after, 10_000];
  return await end(twin.members.slice(0, downCount));
}

it("gives the mean CPU time of the members, and the memory of the largest", async () => {
  const usage = await measure([reading(500), reading(900)], [reading(1_500, 7), reading(3_900, 5)]);
  expect(usage).toEqual({ cpuMsPerSecond: 200, memoryBytes: 7 });
});

it("counts a restarted process from its start", async () => {
  const usage = await measure([reading(500)], [reading(2_000, 1, 4_000)]);
  expect(usage?.cpuMsPerSecond).toBe(200);
});

it("leaves out a member that is down or misses a reading", async () => {
  const before = [reading(0), undefined, reading(0), reading(0)];
  const after = [reading(9_000, 9), reading(9_000, 9), undefined, reading(1_000)];
  expect(await measure(before, after, 1)).toEqual({ cpuMsPerSecond: 100, memoryBytes: 1 });
  expect(await measure(before, after, 4)).toBeUndefined();
});
