// A bounded sample; e2e/release/rules-upgrade-simulated.test.ts has 5,000 runs.

import { describe, expect, it } from "vitest";
import type { RunReport } from "../command/run-report.ts";
import type { Attempt } from "../faults/plan.ts";
import { LONG_LIFETIME_MS } from "../world/attempts.ts";
import { simulateRules } from "./rules.ts";
import { KNOWN_VERSION, type Scene } from "./rules-scene.ts";

const UPGRADE: Scene = {
  from: 1,
  ballots: [{ version: 2, ahead: 0 }],
  quietBlocks: 0,
  eagerness: 1,
  isHeavy: false,
};

/** The coverage of a scene without faults, apart from one culprit that proposes bad blocks. */
function play(
  scene: Partial<Scene>,
  kind: "badProposer" | "silent" = "badProposer",
  attempts: readonly Attempt[] = [],
): RunReport["coverage"] {
  const change = { delayMs: 1, culprits: [{ index: 0, kind }], attempts };
  const report = simulateRules({ seed: 1, only: [], change, scene: { ...UPGRADE, ...scene } });
  expect([report.outcome, report.reason]).toEqual(["ok", ""]);
  return report.coverage;
}

describe("runs across activations", () => {
  it("are safe and live with crashes and Byzantine validators, and repeat exactly", () => {
    const reports = Array.from({ length: 6 }, (_, i) => simulateRules({ seed: 1 + i }));
    expect(reports.filter(({ outcome }) => outcome !== "ok")).toEqual([]);
    expect(reports.filter(({ coverage }) => coverage.activations === 0)).toEqual([]);
    expect(reports.some(({ coverage }) => coverage.outlawedPayments > 0)).toBe(true);
    expect(reports.filter(({ deaths }) => deaths > 0).length).toBeGreaterThan(2);
    expect(simulateRules({ seed: 1 })).toEqual(reports[0]);
  });

  it("raise the version to 2, 3 and 4, and then pay each id once", () => {
    const ballots = [2, 3, 4].map((version) => ({ version, ahead: 0 }));
    const attempt = { payment: "first", atMs: 0, expiresMs: LONG_LIFETIME_MS };
    const attempts = [1, 2, 3].map((machine) => ({ ...attempt, machine, coin: 3 + machine }));
    const coverage = play({ ballots }, "badProposer", attempts);
    expect(coverage).toMatchObject({ activations: 3, unsupportedStops: 0, repeatedAttempts: 2 });
  });

  it("stop every node before a version that it lacks", () => {
    const coverage = play({ ballots: [{ version: KNOWN_VERSION + 1, ahead: 4 }] });
    expect(coverage).toMatchObject({ unsupportedStops: 1, strandedNodes: 0 });
  });

  it.each([
    ["blocks and time have passed", 10, 1_000, { silentRemovals: 1, sparedByTime: 0 }],
    ["one block is missing", 11, 1_000, { silentRemovals: 0, sparedByTime: 0 }],
    ["time is missing", 10, 2, { silentRemovals: 0, sparedByTime: 1 }],
  ])("remove a silent validator only if due: %s", (_case, lastSigned, intervalMs, expected) => {
    const ballots = [{ version: 2, settings: "dust", ahead: 0 }] as const;
    const scene = { from: 2, ballots, quietBlocks: 5, silence: { lastSigned, intervalMs } };
    expect(play(scene, "silent")).toMatchObject(expected);
  });
});
