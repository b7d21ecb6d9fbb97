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
}

/** A check that passes if there are no violations. */
export const noneOf = (name: string, faults: readonly string[], samples: number): Check => ({
  name,
  result: faults.length > 0 ? "Fail" : samples === 0 ? "NotMeasured" : "Pass",
  observed: faults.length === 0 ? "0" : `${faults.length}: ${firstFew(faults)}`,
  limit: "0",
  samples,
});

/** The observed value with its note. */
export const figureOf = ({
  observed,
  note,
}: Pick<Check, "observed"> & { readonly note?: string | undefined }): string =>
  note === undefined ? observed : `${observed} (${note})`;

/** Why a NotMeasured check is inconclusive. */
export const whyUnmeasured = ({ samples, observed }: Check): string =>
  samples === 0 ? "there were no samples" : `${observed}, which proves nothing in this run`;
