// stress.fifty: what `npm run stress` measures, with 50 validators. `--validators 100`, or the name stress.hundred,
// adds 50 full nodes. stress.hundred-validators: the start and the load with 100 validators.

import type { Benchmark } from "./benchmark.ts";
import type { Figure } from "./figure.ts";
import { stress } from "./stress/stress-run.ts";
import { txPerSecOf } from "./stress/targets.ts";

const VALIDATORS = 50;
const LARGE_VALIDATORS = 100;
const MINUTES = 5;

export const STRESS_BENCHMARK: Benchmark = {
  name: "stress.fifty",
  aliases: ["stress.hundred"],
  target:
    "Quorate within 60 s; blocks of 2 s under 50 payments a second for 5 minutes; 16 killed at once: no gap above 10 s, all back within 90 s",
  what: "50 validators on one cluster",
  async measure(say, scale, { name, validators: sizes } = {}) {
    const figures: Figure[] = [];
    for (const members of sizes ?? [name === "stress.hundred" ? 100 : VALIDATORS]) {
      const request = {
        validators: Math.max(4, Math.round(Math.min(members, VALIDATORS) * scale)),
        fullNodes: Math.round(Math.max(0, members - VALIDATORS) * scale),
        minutes: Math.max(1, Math.round(MINUTES * scale)),
        txPerSec: txPerSecOf(VALIDATORS),
      };
      const { figures: measured, detail = "" } = await stress(request, say);
      const prefix = members === VALIDATORS ? "" : `${members} members: `;
      figures.push(...measured.map((one) => ({ ...one, name: prefix + one.name })));
      say(detail);
    }
    return { figures };
  },
  small: (say) => stress({ validators: 4, fullNodes: 1, minutes: 0.2, txPerSec: 5 }, say),
};

export const LARGE_STRESS_BENCHMARK: Benchmark = {
  name: "stress.hundred-validators",
  target:
    "Quorate within 200 s; 20 payments a second for 5 minutes at the pace of the genesis, with no gap above 10 s",
  what: "100 validators on one cluster",
  measure(say, scale) {
    const request = {
      validators: LARGE_VALIDATORS,
      fullNodes: 0,
      minutes: Math.max(1, Math.round(MINUTES * scale)),
      txPerSec: txPerSecOf(LARGE_VALIDATORS),
      isLoadOnly: true,
    };
    return stress(request, say);
  },
  // The kill is its control.
  small: (say) => stress({ validators: 4, fullNodes: 0, minutes: 0.2, txPerSec: 5 }, say),
};
