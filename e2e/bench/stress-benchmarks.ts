// stress.fifty and stress.hundred: what `npm run stress` measures, as benchmarks.

import type { Benchmark, Measurement, Say } from "./benchmark.ts";
import { conditionsOf, rowsOf, tableOf } from "./stress/report.ts";
import { stress } from "./stress/stress-run.ts";

const MINUTES = 5;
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
    const judged = rows.filter(({ must }) => must !== "");
    const failing = judged.filter(({ holds }) => !holds);
    return {
      figure: `${judged.length - failing.length} of ${judged.length} targets met`,
      pass: scale === 1 && failing.length === 0,
      detail: `${conditionsOf(asked, found)}\n${tableOf(rows)}`,
      tables: { stress: rows },
    };
  };

export const STRESS_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "stress.fifty",
    target:
      "blocks of 2 s under 50 payments a second for 5 minutes; 16 killed at once: no gap above 10 s, all back within 90 s",
    what: "50 validators on one cluster",
    measure: measure(50, 0),
  },
  {
    name: "stress.hundred",
    target: "as for stress.fifty",
    what: "50 validators and 50 full nodes on one cluster",
    measure: measure(50, 50),
  },
];
