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

export interface Recovery {
  readonly catchUpMs?: number;
  readonly haltMs?: number;
  /** The step removes the quorum, and the chain resumes this long after it. */
  readonly recoveryMs?: number;
  readonly cpuMsPerSecond?: number;
  readonly memoryMiB?: number;
}

/** The step "slow" from 5 s to 10 s, with what follows it, and the members' usage. */
export function recovering(figures: Recovery = {}): Partial<Run> {
  const {
    catchUpMs = 5_000,
    haltMs = 300,
    recoveryMs,
    cpuMsPerSecond = 150,
    memoryMiB = 120,
  } = figures;
  const step = {
    name: "slow",
    startedAtMs: 5_000,
    endedAtMs: 10_000,
    prediction: recoveryMs === undefined ? "SafeAndLive" : "SafeMayHalt",
    injections: [{}],
    backMs: { "node-1": 200, "node-2": catchUpMs },
  };
  return {
    members: [{ name: "node-1" }, { name: "node-2" }],
    steps: [step],
    halts: recoveryMs === undefined ? [] : [{ fromMs: 5_000, toMs: 10_000 + recoveryMs }],
    series: {
      blockInterval: [
        { atMs: 4_000, ms: 4_000 },
        { atMs: 10_000 + haltMs, ms: haltMs },
      ],
    },
    usage: { cpuMsPerSecond, memoryBytes: memoryMiB * 2 ** 20 },
  };
}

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
