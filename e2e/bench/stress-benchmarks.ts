// stress.fifty: what `npm run stress` measures, with 50 validators, in three runs. `--validators 100`
// adds 50 full nodes and runs once. stress.hundred-validators: one run with 100 validators.

import type { Benchmark, Say } from "./benchmark.ts";
import { describeFigure, type Figure, worstOf } from "./figure.ts";
import { HIGHER_IS_BETTER, type StressRequest, stress } from "./stress/stress-run.ts";
import { txPerSecOf } from "./stress/targets.ts";

const VALIDATORS = 50;
const LARGE_VALIDATORS = 100;
const MINUTES = 5;
const RUNS = 3;

/** Each run has a new network. */
async function worstOfRuns(request: StressRequest, runs: number, say: Say): Promise<Figure[]> {
  const all: Figure[] = [];
  for (let run = 1; run <= runs; run++) {
    const { figures, detail } = await stress(request, say);
    say(`run ${run} of ${runs}: ${figures.map(describeFigure).join("; ")}; ${detail}`);
    all.push(...figures);
  }
  return worstOf(all, HIGHER_IS_BETTER);
}

export const STRESS_BENCHMARK: Benchmark = {
  name: "stress.fifty",
  target:
    "Quorate within 60 s; blocks of 2 s under 50 payments a second for 5 minutes; 16 killed at once are back within 90 s; no gap above 10 s, also after the kills",
  what: "50 validators on one cluster; each figure is the worst of three runs",
  async measure(say, scale, { validators: sizes, repeats } = {}) {
    const figures: Figure[] = [];
    for (const members of sizes ?? [VALIDATORS]) {
      const request = {
        validators: Math.max(4, Math.round(Math.min(members, VALIDATORS) * scale)),
        fullNodes: Math.round(Math.max(0, members - VALIDATORS) * scale),
        minutes: Math.max(1, Math.round(MINUTES * scale)),
        txPerSec: txPerSecOf(VALIDATORS),
      };
      const runs = repeats ?? (members === VALIDATORS ? Math.ceil(RUNS * scale) : 1);
      const measured = await worstOfRuns(request, runs, say);
      const prefix = members === VALIDATORS ? "" : `${members} members: `;
      figures.push(...measured.map((one) => ({ ...one, name: prefix + one.name })));
    }
    return { figures };
  },
};

export const LARGE_STRESS_BENCHMARK: Benchmark = {
  name: "stress.hundred-validators",
  target:
    "Quorate within 200 s; 20 payments a second for 5 minutes at the pace of the genesis; no gap above 10 s; after 33 are killed at once, no gap above 30 s and no further restart",
  what: "100 validators on one cluster",
  measure(say, scale) {
    const request = {
      validators: LARGE_VALIDATORS,
      fullNodes: 0,
      minutes: Math.max(1, Math.round(MINUTES * scale)),
      txPerSec: txPerSecOf(LARGE_VALIDATORS),
    };
    return stress(request, say);
  },
};
