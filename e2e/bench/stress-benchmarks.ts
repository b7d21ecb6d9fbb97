// stress.fifty: what `npm run stress` measures, with 50 validators. `--validators 100`, or the name stress.hundred,
// adds 50 full nodes.

import type { Benchmark } from "./benchmark.ts";
import type { Figure } from "./figure.ts";
import { stress } from "./stress/stress-run.ts";

const VALIDATORS = 50;
const MINUTES = 5;
const TX_PER_SEC = 50;

export const STRESS_BENCHMARK: Benchmark = {
  name: "stress.fifty",
  aliases: ["stress.hundred"],
  target:
    "blocks of 2 s under 50 payments a second for 5 minutes; 16 killed at once: no gap above 10 s, all back within 90 s",
  what: "50 validators on one cluster",
  async measure(say, scale, { name, validators: sizes } = {}) {
    const figures: Figure[] = [];
    for (const members of sizes ?? [name === "stress.hundred" ? 100 : VALIDATORS]) {
      const request = {
        validators: Math.max(4, Math.round(Math.min(members, VALIDATORS) * scale)),
        fullNodes: Math.round(Math.max(0, members - VALIDATORS) * scale),
        minutes: Math.max(1, Math.round(MINUTES * scale)),
        txPerSec: TX_PER_SEC,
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
