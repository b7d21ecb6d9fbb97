/** Words the waits that no feature reports, so that a row of plan/blockers.ts is never silent by omission. */

import type { Step, Wait } from "../plan/blockers.ts";
import { BLOCKERS } from "../plan/blockers.ts";

/** A step without an entry is shown by its own name. */
const SUBJECTS: Readonly<Partial<Record<Step, string>>> = {
  StartRollout: "the next restart",
  applyWorkloads: "the start",
  suspendWorkloads: "the suspension",
};

export const describeWaits = (waits: readonly Wait[]): readonly string[] =>
  waits
    .filter(({ blocker }) => !("reportedIn" in BLOCKERS[blocker]))
    .map(({ step, members, message }) => {
      const whose = members === undefined ? "" : ` of ${members.join(", ")}`;
      return `${SUBJECTS[step] ?? step}${whose} waits while ${message}`;
    });
