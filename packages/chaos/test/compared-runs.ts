// Runs with chosen figures, for the tests of comparisons.

import type { Run, Runs } from "../src/compare/run.ts";
import type { Tested } from "../src/plan/tested.ts";
import type { Period } from "../src/verdict/period.ts";

const figuresOf = (samples: number, ms: number) => ({
  samples,
  p50: ms,
  p90: ms,
  p99: ms,
  max: ms,
});

/** Its samples suffice for the median finality only. */
export const periodOf = (
  step: string,
  finalityMs: number,
  changes: Partial<Period> = {},
): Period => ({
  name: step,
  step,
  repetitions: 1,
  durationMs: 5_000,
  mayHalt: false,
  finalityMs: figuresOf(100, finalityMs),
  blockIntervalMs: figuresOf(10, 500),
  paymentsPerSecond: 20,
  ...changes,
});

export const testedOf = (version: string, changes: Partial<Tested> = {}): Tested => ({
  place: "Devnet",
  builds: [{ version, members: ["node-1"] }],
  settings: { validators: 1 },
  hardware: { runner: { model: "CPU", cores: 2, memoryBytes: 2 ** 33, platform: "linux/amd64" } },
  ...changes,
});

export const runOf = (changes: Partial<Run> = {}): Run => ({
  name: "trial",
  seed: 1,
  startedAt: "2026-01-01T00:00:00.000Z",
  outcome: "Passed",
  reasons: [],
  checks: [],
  experiment: { baseline: 5_000, steps: [{ name: "slow", for: 5_000 }] },
  tested: testedOf("1"),
  periods: [periodOf("slow", 500)],
  ...changes,
});

export const failing = (...checks: readonly string[]): Partial<Run> => ({
  outcome: "Failed",
  reasons: checks,
  checks: checks.map((name) => ({ name, result: "Fail" })),
});

type Changes = (pair: number) => Partial<Run>;

/** Alternating runs of the versions 1 and 2. Pairs count from 0. */
export function runsOf(pairs: number, candidate: Changes, baseline: Changes = () => ({})): Runs {
  const sideOf = (version: number, changes: Changes) =>
    Array.from({ length: pairs }, (_, pair) => {
      const startedAt = new Date((2 * pair + version) * 60_000).toISOString();
      return runOf({ startedAt, tested: testedOf(String(version)), ...changes(pair) });
    });
  return { baseline: sideOf(1, baseline), candidate: sideOf(2, candidate) };
}
