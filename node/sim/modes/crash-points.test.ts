// A sample of the crash points.

import { describe, expect, it } from "vitest";
import { crashPoints } from "./crash-points.ts";
import { CRASH_NODES } from "./crash-scenario.ts";

describe("a crash at a boundary of log, sign state or store", () => {
  it("is recovered from, without a second signature", () => {
    const stride = 401;
    const report = crashPoints({ stride });
    expect(report.failures).toEqual([]);
    expect(report).toMatchObject({ recovered: report.tried, doubleSigns: 0 });
    // Every node is covered, although votes that are relayed by the leader take fewer frames.
    expect(report.tried).toBe(Math.ceil(report.deaths / stride));
    expect(report.tried).toBeGreaterThan(3 * CRASH_NODES);
    expect(report.points.disk).toBeGreaterThan(500);
    expect(report.points.store).toBe(64);
  });

  it("is recovered from across a join and a key rotation, when the quorum needs the node", () => {
    const report = crashPoints({ members: true, stride: 301 });
    expect(report.failures).toEqual([]);
    expect(report).toMatchObject({ recovered: report.tried, doubleSigns: 0 });
    expect(report.recovered).toBeGreaterThan(20);
  });

  it("is detected if a disk acknowledges writes that are not durable", () => {
    const { failures } = crashPoints({ stride: 997, lyingDisks: true });
    expect(failures.length).toBeGreaterThan(0);
  });

  it("is detected if log and sign state are lost", () => {
    const report = crashPoints({ stride: 499, forgetful: true });
    expect(report.doubleSigns).toBeGreaterThan(0);
    expect(report.failures[0]).toContain("double sign: validator");
  });
});
