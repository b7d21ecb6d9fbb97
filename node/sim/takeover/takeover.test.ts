// A bounded sample; e2e/release/takeover.test.ts has 2,000 runs.

import { describe, expect, it } from "vitest";
import type { RunReport } from "../command/run-report.ts";
import type { TakeoverScene } from "./scene.ts";
import { simulateTakeover } from "./takeover.ts";

const PLAIN: Partial<TakeoverScene> = {
  from: 3,
  hasAdmissionKey: false,
  hasSleeper: false,
  minValidators: 3,
  setChangesPerEpoch: 8,
  startHeight: 2,
  departure: "removal",
  rotation: "never",
  exit: "never",
  admitAfter: 0,
  departAfter: 6,
  snapshotAfter: undefined,
  deaths: 0,
};

const play = (scene: Partial<TakeoverScene>, nodes = 4): RunReport =>
  simulateTakeover({ seed: 1, nodes, scene: { ...PLAIN, ...scene } });

function coverageOf(report: RunReport): RunReport["coverage"] {
  expect([report.outcome, report.reason]).toEqual(["ok", ""]);
  return report.coverage;
}

describe("takeover runs", () => {
  it("keep the invariant by seed, and repeat exactly", () => {
    const reports = [1, 2, 3, 4].map((seed) => simulateTakeover({ seed }));
    for (const report of reports)
      expect(coverageOf(report)).toMatchObject({
        admissionsByVote: 1,
        lateConvictions: 1,
        returnedBonds: 1,
        lightClients: 1,
      });
    expect(simulateTakeover({ seed: 1 })).toEqual(reports[0]);
  });

  it("keep out a member of the old admission key, and withdraw a thief that has rotated", () => {
    const keyed = { from: 2, hasAdmissionKey: true, hasSleeper: true, snapshotAfter: 3 };
    const coverage = coverageOf(play({ ...keyed, departure: "withdrawal", rotation: "late" }));
    expect(coverage).toMatchObject({
      adoptions: 1,
      withdrawals: 1,
      rotatedTargets: 1,
      snapshotsWithVotes: 1,
    });
  });

  it("give the first change of an epoch to the removal that waits", () => {
    const limited = { setChangesPerEpoch: 1, startHeight: 46, departAfter: 8 };
    const report = play({ ...limited, exit: "nextEpoch" }, 7);
    expect(coverageOf(report)).toMatchObject({ contestedEpochs: 1, removalsByVote: 1 });
    expect(report.heights).toBeLessThan(60);
  });

  it("fail if the culprits do have a quorum", () => {
    const late = { admitAfter: 30, departAfter: 30, sympathizers: 2 };
    const { outcome, reason } = play({ ...late, aim: "eviction" });
    expect([outcome, reason]).toEqual(["unsafe", expect.stringContaining("is evicted")]);
  });
});
