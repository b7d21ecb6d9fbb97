// stress.fifty and stress.hundred: what `npm run stress` measures, as benchmarks.

import type { Benchmark, Measurement, Say } from "./benchmark.ts";
import { conditionsOf, rowsOf } from "./stress/report.ts";
import { stress } from "./stress/stress-run.ts";

const MINUTES = 10;
const TX_PER_SEC = 50;

const measure =
  (validators: number, fullNodes: number) =>
  async (say: Say, scale: number): Promise<Measurement> => {
    const asked = {
      validators: Math.max(4, Math.round(validators * scale)),
      fullNodes: Math.round(fullNodes * scale),
      minutes: Math.max(1, Math.round(MINUTES * scale)),
      txPerSec: TX_PER_SEC,
    };
    const found = await stress(asked, say);
    const rows = rowsOf(found, asked);
    const failing = rows.filter(({ holds }) => !holds);
    return {
      figure: `${rows.length - failing.length} of ${rows.length} rows`,
      pass: scale === 1 && failing.length === 0,
      detail: conditionsOf(asked, found),
      tables: { stress: rows },
    };
  };

export const STRESS_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "stress.fifty",
    target:
      "Quorate within 60 s, all ready within 90 s; blocks of 2 s held with 50 payments a second; 16 killed at once are back within 60 s",
    what: "50 validators on one cluster",
    measure: measure(50, 0),
  },
  {
    name: "stress.hundred",
    target: "all ready within 4 minutes, and the rest as for 50",
    what: "50 validators and 50 full nodes on one cluster",
    measure: measure(50, 50),
  },
];
