// One check of the verdict. A check without samples does not pass: it makes the run Inconclusive. Pure.

import { firstFew } from "./first-few.ts";

export type CheckResult = "Pass" | "Fail" | "NotMeasured";

export interface Check {
  readonly name: string;
  readonly result: CheckResult;
  readonly observed: string;
  readonly limit: string;
  /** Number of observations checked. */
  readonly samples: number;
  /** What `observed` leaves out, or what else explains it. */
  readonly note?: string;
  /** For a time: the observed value divided by the limit. */
  readonly shareOfLimit?: number;
  /** The step that it judges, if it judges only one. */
  readonly step?: string;
  readonly stage?: string;
  /** The same figure in the baseline. */
  readonly baseline?: string;
  /** For a longest time of the whole run: the steps or stages that exceeded the limit. */
  readonly missedIn?: readonly string[];
  /** Only if it is NotMeasured because it has fewer samples than this. */
  readonly neededSamples?: number;
}

/** A check that passes if there are no violations. */
export const noneOf = (name: string, faults: readonly string[], samples: number): Check => ({
  name,
  result: faults.length > 0 ? "Fail" : samples === 0 ? "NotMeasured" : "Pass",
  observed: faults.length === 0 ? "0" : `${faults.length}: ${firstFew(faults)}`,
  limit: "0",
  samples,
});

/** The observed value with its baseline and its note. */
export function figureOf({
  observed,
  baseline,
  note,
}: Pick<Check, "observed"> & {
  readonly baseline?: string | undefined;
  readonly note?: string | undefined;
}): string {
  const remarks = [baseline && `baseline ${baseline}`, note].filter((one) => one !== undefined);
  return remarks.length === 0 ? observed : `${observed} (${remarks.join("; ")})`;
}

/** Why a NotMeasured check is inconclusive. */
export function whyUnmeasured({ samples, observed, neededSamples, step }: Check): string {
  if (samples === 0) return "there were no samples";
  if (neededSamples === undefined) return `${observed}, which proves nothing in this run`;
  const longer = step === undefined ? "baseline" : "step";
  return `${observed} from only ${samples} of the ${neededSamples} samples that a pass needs. Make the ${longer} longer`;
}
