// A bounded sample; `npm run sim -- --members --runs N` makes more runs.

import { describe, expect, it } from "vitest";
import { simulateChurn } from "./churn.ts";
import { simulateMembers } from "./members.ts";

describe("validators that join and leave", () => {
  it("break no rule, and every set decides", () => {
    const reports = Array.from({ length: 8 }, (_, seed) => simulateMembers({ seed }));
    expect(reports.filter(({ outcome }) => outcome !== "ok")).toEqual([]);
    for (const { byzantine } of reports) {
      expect(byzantine).toContain("new key");
      expect(byzantine.replaceAll(", new key", "")).toContain("sets of 4, 5, 6, 5, 4");
    }
    // Every fourth seed is a busy chain with distant joiners.
    expect(reports.filter(({ transactions }) => transactions > 15)).toHaveLength(2);
    expect(reports.some(({ deaths }) => deaths > 1)).toBe(true);
    expect(reports.some(({ convicted }) => convicted > 0)).toBe(true);
    expect(reports.some(({ coverage }) => coverage.epochs > 0)).toBe(true);
  });

  it("grow past 31 and shrink again", () => {
    const { outcome, byzantine } = simulateMembers({ seed: 511 });
    expect(outcome).toBe("ok");
    expect(byzantine.replaceAll(", new key", "")).toContain("sets of 31, 32, 33, 32, 31");
  });

  it("is the same run for the same seed", () => {
    expect(simulateMembers({ seed: 3 })).toEqual(simulateMembers({ seed: 3 }));
  });

  it("change at most once per epoch, and those that left are removed from the state", () => {
    // In six epochs, seven validators have been members.
    const changes = Array.from({ length: 6 }, () => 1);
    expect(simulateChurn(changes.length)).toMatchObject({ outcome: "ok", changes, mostMembers: 6 });
  });
});
