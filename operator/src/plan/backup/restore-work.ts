/** Turns the step of restore.ts into an action: the step itself, and the pods and tasks that it no longer needs. */

import type { Facts } from "../facts.ts";
import type { RestoreWork } from "./actions.ts";
import type { RestoreInput } from "./restore.ts";
import { isUnstarted, nextRestoreStep, stepWithoutRequest } from "./restore.ts";
import type { RestoreReport } from "./restore-report.ts";
import { storedReport } from "./restore-report.ts";

export interface RestorePlan {
  /** The result of the action may replace it. */
  readonly status: RestoreReport | undefined;
  readonly work?: RestoreWork;
}

export function planRestore(facts: Facts, findings: RestoreInput["findings"]): RestorePlan {
  const { network, bucket } = facts;
  const { restore: request } = network.spec;
  if (bucket === undefined || (request ?? network.status.restore) === undefined)
    return { status: storedReport(facts) };
  const { runs, restorePods: pods } = bucket;
  const input = { facts, findings, runs, pods };
  const step = request ? nextRestoreStep({ ...input, request }) : stepWithoutRequest(input);
  const removePods = pods
    .filter(({ ownerUid, deleting }) => ownerUid === network.uid && !deleting)
    .filter(({ name }) => step?.pods?.includes(name) !== true);
  const removeTasks = runs.filter((run) => isUnstarted(run) && run.name !== step?.task);
  return {
    // The restore ends only once the rotations are checked, because its last message is final.
    status: step?.act?.kind === "CheckRotations" ? storedReport(facts) : step?.status,
    work: { step, removePods, removeTasks },
  };
}
