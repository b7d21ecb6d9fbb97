// Every write of a creation, and a sample of the other changes.

import { expect, it } from "vitest";
import { CHANGES, crashTrial } from "../../../../test/crash-trials.ts";

it("a network is the same after a crash at any write of its creation", async () => {
  const { end, deaths, failures } = await crashTrial(CHANGES.create);
  expect(failures).toEqual([]);
  expect(deaths).toBeGreaterThan(20);
  const granted = end.filter((line) => line.includes('"timecoin.dev/first-start"'));
  expect(granted.map((line) => line.split(" ", 2)[1])).toEqual([
    "demo-val-0-data",
    "demo-val-1-data",
  ]);
  expect(end).toContain("stopped: ");
  // A key for each, and one treasury.
  expect(end.filter((line) => line.startsWith("Secret "))).toHaveLength(3);
});

it.each([
  ["rollout", 11, "stopped: demo-val-0-0,demo-val-1-0,demo-val-2-0,demo-val-3-0"],
  ["scale-up", 7, "5 validators after 2 requests"],
  ["scale-down", 5, "4 validators after 1 requests"],
  ["rotation", 9, "4 validators after 1 requests"],
  ["deletion", 2, "no chain"],
  ["return after a deletion", 13, "Quorate CommitsFresh"],
] as const)("a %s has the same end after a crash", async (name, stride, fact) => {
  const { end, deaths, failures } = await crashTrial(CHANGES[name], stride);
  expect(failures).toEqual([]);
  expect(deaths).toBeGreaterThan(0);
  expect(end).toContain(fact);
  expect(end).not.toContain("the chain halted");
});
