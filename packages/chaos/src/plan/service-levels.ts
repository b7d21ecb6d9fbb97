// The limits of an experiment and of its steps. A new key has no default: the CRD would write it into every object,
// and the runner of an older node image refuses keys that it does not know. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import * as z from "zod";
import { duration } from "./duration.ts";

const MAX_SLOWDOWN_PERCENT = 10_000;

const noProgress = duration("Longest time without a block");
const catchUp = duration("Longest time for a member to recover after a fault");

const SHARED = {
  blockIntervalP99: duration("99th percentile of the block interval").optional(),
  finalityP50: duration("Median time from sending a payment to its finality").optional(),
  finalityP99: duration(
    "99th percentile of the time from sending a payment to its finality",
  ).optional(),
  minPaymentsPerSecond: z
    .int()
    .min(1)
    .optional()
    .describe("Least throughput: payments that must become final per second"),
  viewChange: duration(
    "Longest time from the start of a round that fails until a quorum is in the next",
  ).optional(),
};

export const ServiceLevels = z.strictObject({
  ...SHARED,
  noProgress: noProgress.prefault("15s"),
  catchUp: catchUp.prefault("60s"),
  lostTransactions: z
    .int()
    .min(0)
    .default(0)
    .describe("Allowed number of payments that were accepted but never became final"),
  scope: z
    .enum(["Step", "Run"])
    .optional()
    .describe(
      "Step, if absent: each step must meet the percentiles and the throughput by itself. Run: only the whole run must, with its baseline",
    ),
});

export const StepLevels = z.strictObject({
  ...SHARED,
  noProgress: noProgress.optional(),
  catchUp: catchUp.optional(),
  slowdownPercent: z
    .int()
    .min(0)
    .max(MAX_SLOWDOWN_PERCENT)
    .optional()
    .describe(
      "How much longer the median time to finality may be than in the baseline, or in the first stage of the step",
    ),
});
export type StepLevels = z.output<typeof StepLevels>;

const NEED_LOAD = [
  "finalityP50",
  "finalityP99",
  "minPaymentsPerSecond",
  "slowdownPercent",
] as const;

interface Rate {
  readonly ratePerSecond: number;
}

interface Limited {
  readonly slo: StepLevels & Pick<z.output<typeof ServiceLevels>, "scope">;
  readonly steps: readonly {
    readonly slo?: StepLevels | undefined;
    readonly load?: Rate | undefined;
  }[];
  readonly load?:
    | (Rate & {
        readonly burst?: { readonly every: number; readonly payments: number } | undefined;
      })
    | undefined;
}

/** The limits that no network could meet under the load of their steps, each with its path and the reason. */
export function unreachableLevels({ slo, steps, load }: Limited): readonly [string, string][] {
  const rateIn = (step: Limited["steps"][number]): number =>
    (step.load ?? load)?.ratePerSecond ?? 0;
  const inheriting = steps.filter((step) => step.slo?.minPaymentsPerSecond === undefined);
  // A whole run may reach any of its rates. Otherwise each step must reach the limit.
  const sharedRate =
    slo.scope === "Run" || inheriting.length === 0
      ? Math.max(...[{}, ...steps].map(rateIn))
      : Math.min(...inheriting.map(rateIn));
  const all = [
    { path: "slo", levels: slo, rate: sharedRate },
    ...steps.map((step, position) => ({
      path: `steps.${position}.slo`,
      levels: step.slo ?? {},
      rate: rateIn(step),
    })),
  ];
  return all.flatMap(({ path, levels, rate }): [string, string][] => {
    if (load === undefined) {
      return NEED_LOAD.filter((key) => levels[key] !== undefined).map((key) => [
        `${path}.${key}`,
        "needs a load: without payments there is nothing to measure",
      ]);
    }
    const { burst } = load;
    const offered = rate + (burst ? (1_000 * burst.payments) / burst.every : 0);
    const reason = `is more than the load, which offers ${Math.floor(offered)} payments a second`;
    return (levels.minPaymentsPerSecond ?? 0) > offered
      ? [[`${path}.minPaymentsPerSecond`, reason]]
      : [];
  });
}

/** Examples: "finalityP99 10s", "minPaymentsPerSecond 15". */
export function levelTexts(levels: StepLevels): readonly string[] {
  const { minPaymentsPerSecond, slowdownPercent, ...times } = levels;
  return [
    ...Object.entries(times).flatMap(([key, ms]) =>
      ms === undefined ? [] : [`${key} ${formatDuration(ms)}`],
    ),
    ...Object.entries({ minPaymentsPerSecond, slowdownPercent }).flatMap(([key, count]) =>
      count === undefined ? [] : [`${key} ${count}`],
    ),
  ];
}
