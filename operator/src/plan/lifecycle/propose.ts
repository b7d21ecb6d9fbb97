/** Proposes the expiry and the stops of a suspension, and reports a pause, a suspension and the restart after it. */

import type { Findings, Proposal } from "../decision.ts";
import { listNames } from "../facts.ts";
import { NOT_BLOCKED, patchPending } from "../permits/rollout.ts";
import type { Situation } from "../situation.ts";
import { expiryMsOf, findKeylessToStop } from "./lifecycle.ts";

export function proposeLifecycle(situation: Situation): Proposal {
  const { facts, suspension, dataAtRisk, resuming } = situation;
  const { network, nowMs } = facts;
  const expire = nowMs >= (expiryMsOf(network) ?? Number.POSITIVE_INFINITY);
  const pause = network.spec.paused ? reportPause(situation) : undefined;
  if (suspension === undefined) return { actions: { expire }, findings: { pause, resuming } };
  const progress = situation.suspensionProgress ?? suspension;
  return {
    actions: {
      expire,
      suspendWorkloads: listNames(facts.members.filter(patchPending)),
      stopKeyless: listNames(findKeylessToStop(facts)),
    },
    findings: {
      pause,
      suspension: { state: suspension, progress, wait: dataAtRisk ?? NOT_BLOCKED },
    },
  };
}

function reportPause(situation: Situation): NonNullable<Findings["pause"]> {
  const { facts, upgrade, suspension, dataAtRisk } = situation;
  const isDue = situation.pendingChange.status === "True";
  const message = `spec.paused blocks every change${isDue ? ", and one is due" : ""}`;
  // The chain goes on towards the height of an upgrade.
  const nearsHeight = facts.network.spec.upgrade.atHeight !== undefined && suspension === undefined;
  const note = nearsHeight && upgrade.progress ? `; ${upgrade.progress.message}` : "";
  const progress = { status: "False", reason: "Paused", message: `${message}${note}` } as const;
  const failed = `the new image has failed: ${upgrade.status?.failure}; ${message}`;
  return {
    progress,
    wait: dataAtRisk ?? (isDue ? { ...progress, status: "True" } : NOT_BLOCKED),
    failedUpgrade: { status: "False", reason: "Degraded", message: failed },
  };
}
