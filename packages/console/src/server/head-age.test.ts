import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { expect, it } from "vitest";
import { HeadAge } from "./head-age.ts";
import type { Probe } from "./live-view.ts";

const blockAt = (height: number) => ({ blockHash: `${height}` });

function at(height: number, state: "caughtUp" | "catchingUp" = "caughtUp"): Probe {
  const status = fakeStatus();
  return { ...status, ...blockAt(height), height, sync: { ...status.sync, state } };
}

function observe(head: HeadAge, nowMs: number, ...probes: readonly Probe[]): void {
  head.observe(
    probes.map((probe, index) => ({ facts: { name: `${index}`, role: "Validator" }, probe })),
    nowMs,
  );
}

it("knows no age until it sees a block arrive, and then counts from there", () => {
  const head = new HeadAge();
  observe(head, 0, at(5));
  observe(head, 1_000, at(5));
  expect(head.ageMs(blockAt(5), 1_000)).toBeUndefined();
  observe(head, 2_000, at(6));
  observe(head, 3_000, at(6));
  expect(head.ageMs(blockAt(6), 93_000)).toBe(91_000);
});

it.each<[string, Probe, number]>([
  ["returns", { failure: "refused" }, 1_000],
  ["catches up", at(3, "catchingUp"), 1_000],
  ["was not watched", at(5), 60_000],
])("does not take the block of a member that %s for new", (_, before, nowMs) => {
  const head = new HeadAge();
  head.date(blockAt(5), -90_000);
  observe(head, 0, at(5), before);
  observe(head, nowMs, at(5), at(6));
  expect(head.ageMs(blockAt(6), nowMs)).toBeUndefined();
});

it("keeps the age while a member reaches the others", () => {
  const head = new HeadAge();
  head.date(blockAt(5), -90_000);
  observe(head, 0, at(5), at(4));
  observe(head, 1_000, at(5), at(5));
  expect(head.ageMs(blockAt(5), 1_000)).toBe(91_000);
});

it("follows a chain that is restored to a lower height", () => {
  const head = new HeadAge();
  for (const [second, height] of [99, 100, 50, 51].entries())
    observe(head, 1_000 * second, at(height));
  expect(head.ageMs(blockAt(51), 10_000)).toBe(7_000);
});
