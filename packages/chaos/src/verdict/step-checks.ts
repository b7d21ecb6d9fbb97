// Judges each step, or each of its stages, by its own samples, with the baseline's figure beside the result. A step's
// own limit always applies. The experiment's limit applies in its place, unless the step may halt the chain. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { quantile } from "@timecoin/runtime/pure/quantile";
import type { ExperimentSpec } from "../plan/experiment.ts";
import type { Check } from "./check.ts";
import {
  type Level,
  NO_PROGRESS,
  noted,
  PERCENTILES,
  perSecond,
  qualified,
  throughput,
  within,
} from "./limits.ts";
import { MIN_PAYMENTS } from "./period.ts";
import type { Lengths, Samples, Stretch } from "./samples.ts";

/** The runner polls a member every 100 ms, so a smaller difference may be its own. */
const SLOWDOWN_MARGIN_MS = 100;

const figureIn = (lengths: Lengths, { of, share }: Pick<Level, "of" | "share">): number =>
  quantile(lengths[of], share);

const MEDIAN = { of: "payments", share: 0.5 } as const;

const beside = (check: Check, baselineMs: number): Check =>
  Number.isNaN(baselineMs) ? check : { ...check, baseline: formatDuration(baselineMs) };

export class StepJudge {
  readonly #samples: Samples;
  readonly #slo: ExperimentSpec["slo"];
  readonly #baseline: Lengths;

  constructor(samples: Samples, { slo }: ExperimentSpec) {
    this.#samples = samples;
    this.#slo = slo;
    this.#baseline = samples.lengthsIn(samples.baseline.parts);
  }

  judge(stretch: Stretch): readonly Check[] {
    const { name, step, stage, parts } = stretch;
    if (step === undefined) return [];
    const own = step.slo ?? {};
    const all = this.#samples.lengthsIn(parts);
    const liveParts = parts.filter(({ mayHalt }) => !mayHalt);
    const live = this.#samples.lengthsIn(liveParts);
    const shared = this.#slo.scope === "Run" || liveParts.length === 0 ? undefined : this.#slo;
    const inherited = PERCENTILES.filter(({ key }) => own[key] === undefined).flatMap((level) =>
      this.#level(level, live, shared?.[level.key]),
    );
    const checks = [
      ...[NO_PROGRESS, ...PERCENTILES].flatMap((level) => this.#level(level, all, own[level.key])),
      ...inherited,
      ...(own.minPaymentsPerSecond === undefined
        ? this.#throughput(live, shared?.minPaymentsPerSecond)
        : this.#throughput(all, own.minPaymentsPerSecond)),
      ...this.#slowdown(stretch, all),
    ];
    const place = { step: step.name, ...(stage === undefined ? {} : { stage }) };
    return checks.map((check) => ({ ...check, name: `${check.name} during ${name}`, ...place }));
  }

  #level(level: Level, lengths: Lengths, limitMs: number | undefined): readonly Check[] {
    if (limitMs === undefined) return [];
    const check = within(level.name, figureIn(lengths, level), limitMs, lengths[level.of].length);
    const doubts = { open: lengths.open, hasUnknown: this.#samples.hasUnknown };
    return [beside(qualified(check, level.of, doubts), figureIn(this.#baseline, level))];
  }

  #throughput(lengths: Lengths, least: number | undefined): readonly Check[] {
    if (least === undefined) return [];
    const check = throughput(lengths, least, this.#samples.hasUnknown);
    return [{ ...check, baseline: `${perSecond(this.#baseline)}/s` }];
  }

  /** A stage is compared with the first stage of its step, which had the same faults. */
  #slowdown(stretch: Stretch, lengths: Lengths): readonly Check[] {
    const { stretches, baseline, hasUnknown } = this.#samples;
    const percent = stretch.step?.slo?.slowdownPercent;
    const first = stretches.find(({ step, stage }) => step === stretch.step && stage !== undefined);
    if (percent === undefined || first === stretch) return [];
    const { name, parts } = first ?? baseline;
    const before = this.#samples.lengthsIn(parts);
    const beforeMs = figureIn(before, MEDIAN);
    const limitMs = (beforeMs || 0) * (1 + percent / 100) + SLOWDOWN_MARGIN_MS;
    const check = beside(
      within("Slowdown", figureIn(lengths, MEDIAN), limitMs, lengths.payments.length),
      figureIn(this.#baseline, MEDIAN),
    );
    const { length } = before.payments;
    if (length < MIN_PAYMENTS) {
      const { shareOfLimit: _, ...rest } = check;
      const observed = `${check.observed} after only ${length} payments in ${name}`;
      return [{ ...rest, result: "NotMeasured", observed, limit: `${percent}% more` }];
    }
    const rule = `the limit is ${percent}% and ${formatDuration(SLOWDOWN_MARGIN_MS)} above the ${formatDuration(beforeMs)} of ${name}`;
    return [qualified(noted(check, rule), "payments", { open: lengths.open, hasUnknown })];
  }
}
