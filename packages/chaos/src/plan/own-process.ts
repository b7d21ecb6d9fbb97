// The faults and changes that a node can only get in a process of its own. In a shared process they would hit every
// node. Pure.

import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { aChange, restartsMembers } from "./changes.ts";
import type { ExperimentSpec } from "./experiment.ts";

/** Every disk fault blocks the main thread, or ends in a restart. */
const KINDS = ["process", "disk", "stress"] as const;

const needsOwn = (what: string): string =>
  `${what} needs a process for each node. Start the devnet without --shared-processes`;

/** Takes a fault of an experiment or of the admin API. Undefined if it works in a shared process. */
export function whyOwnProcess(
  fault: Readonly<Partial<Record<(typeof KINDS)[number], unknown>>>,
): string | undefined {
  const kind = KINDS.find((one) => fault[one] !== undefined);
  return kind && needsOwn(`a ${kind} fault`);
}

/** In an experiment, a node looks a name up only after its peer was killed. */
const whyOwnInStep = (
  fault: ExperimentSpec["steps"][number]["faults"][number],
): string | undefined =>
  fault.dns === undefined
    ? whyOwnProcess(fault)
    : needsOwn("a dns fault, which acts after a kill,");

export function checkSharedProcesses({ steps }: ExperimentSpec): Result<void, "CHAOS_EXPERIMENT"> {
  for (const { name, change, faults } of steps) {
    const why =
      change !== undefined && restartsMembers(change)
        ? needsOwn(aChange(change))
        : faults.map(whyOwnInStep).find((reason) => reason !== undefined);
    if (why !== undefined) return fail("CHAOS_EXPERIMENT", `step ${name}: ${why}`);
  }
  return ok(undefined);
}
