// The figures and the result of each period, for report.json. Pure.

import { quantile } from "@timecoin/runtime/pure/quantile";
import type { ExperimentSpec, Step } from "../plan/experiment.ts";
import type { Check } from "./check.ts";
import { perSecond } from "./limits.ts";
import type { Observations } from "./observations.ts";
import type { Figures, Period } from "./period.ts";
import { type Part, Samples, type Stretch } from "./samples.ts";
import { countBlocks, SEEN_LATE_MS } from "./timeline.ts";

function figuresOf(waitsMs: readonly number[], open: number): Figures {
  const at = (share: number): number | null =>
    waitsMs.length === open ? null : Math.round(quantile(waitsMs, share));
  return {
    samples: waitsMs.length,
    ...(open > 0 && { open }),
    p50: at(0.5),
    p90: at(0.9),
    p99: at(0.99),
    max: at(1),
  };
}

/** A step without a quorum must not show a block that was decided before it. */
const blocksIn = (seen: Observations, { fromMs, toMs, mayHalt }: Part): number =>
  countBlocks(seen, { fromMs: fromMs + (mayHalt ? SEEN_LATE_MS : 0), toMs });

/** Delays add up. With direction Both, the sender and the receiver each delay a message. */
function delayOf({ faults }: Step): number {
  return faults.reduce((sum, { target, network }) => {
    const isAll = target.all === true && target.role === "Validator" && !target.regions?.length;
    const sides = network?.direction === "Both" ? 2 : 1;
    return sum + (isAll ? sides * (network?.delay ?? 0) : 0);
  }, 0);
}

/** What concerns a whole step counts for the last stage that it reached. */
function checksOf(stretch: Stretch, { stretches }: Samples, checks: readonly Check[]) {
  const isLast = stretches.findLast(({ step }) => step === stretch.step) === stretch;
  const names = [stretch.name, ...(isLast ? [stretch.step?.name] : [])];
  return checks.filter(({ step, stage, missedIn = [] }) =>
    step === undefined
      ? missedIn.some((name) => names.includes(name))
      : step === stretch.step?.name && (stage === undefined ? isLast : stage === stretch.stage),
  );
}

/** @param checks those of the verdict, after it has excused what proves nothing. */
export function periodsOf(
  spec: ExperimentSpec,
  seen: Observations,
  checks: readonly Check[],
): readonly Period[] {
  const samples = new Samples(seen, spec);
  const resultOf = (stretch: Stretch, step: Step): Pick<Period, "result"> => {
    const results = new Set(checksOf(stretch, samples, checks).map(({ result }) => result));
    const isProved = seen.steps
      .filter(({ name }) => name === step.name)
      .every(({ injections }) => injections.every((one) => one.hasBitten && one.isCleared));
    if (results.has("Fail")) return { result: "Fail" };
    if (results.has("NotMeasured") || !isProved) return { result: "NotMeasured" };
    return spec.slo.scope === "Run" && step.slo === undefined ? {} : { result: "Pass" };
  };
  const hasRates = spec.steps.some(({ load }) => load !== undefined);
  return [samples.baseline, ...samples.stretches].map((stretch): Period => {
    const { name, step, stage, parts } = stretch;
    const lengths = samples.lengthsIn(parts);
    const load = step?.load ?? spec.load;
    const delayMs = step === undefined ? 0 : delayOf(step);
    return {
      name,
      ...(step === undefined ? {} : { step: step.name }),
      ...(stage === undefined ? {} : { stage }),
      repetitions: parts.length,
      durationMs: Math.round(lengths.durationMs),
      mayHalt: parts.some(({ mayHalt }) => mayHalt),
      ...(delayMs === 0 ? {} : { delayMs }),
      ...(hasRates && load && { ratePerSecond: load.ratePerSecond }),
      finalityMs: figuresOf(lengths.payments, lengths.open),
      blockIntervalMs: figuresOf(lengths.blocks, lengths.openBlocks),
      blocks: parts.reduce((sum, part) => sum + blocksIn(seen, part), 0),
      paymentsPerSecond: seen.load === undefined ? null : perSecond(lengths),
      ...(step === undefined ? {} : resultOf(stretch, step)),
    };
  });
}
