/** How a pause, a suspension and the restart after it restrict a decision (docs/design/rollouts.md#lifecycle). */

import type { ConditionState } from "../../api/condition.ts";
import { durationMs } from "../../api/quantity.ts";
import { counted, shareOf } from "../../api/wording.ts";
import { lastStateName } from "../../desired/names.ts";
import { imageName, isPromoted } from "../../desired/upgrade/member-image.ts";
import { type Decision, pendingChange, type UpgradeDecision } from "../decision.ts";
import { type Facts, isStopped } from "../facts.ts";
import { dataAtRisk } from "../keys/at-risk.ts";
import { isKeyLost, lacksKey } from "../keys/lost-keys.ts";
import { NOT_BLOCKED, patchPending } from "../permits/rollout.ts";

export function withLifecycle(facts: Facts, decision: Decision): Decision {
  const { spec } = facts.network;
  const unpaused = spec.suspend ? suspended(facts, decision) : resuming(facts, decision);
  return spec.paused ? paused(facts, unpaused) : unpaused;
}

/**
 * A suspension lasts until an image that was promoted during it has passed its check. Otherwise the members would
 * start with the old image, and the two versions would run side by side.
 */
export function withLastingSuspension(network: Facts["network"]): Facts["network"] {
  const { spec, status } = network;
  const { upgrade, conditions = [] } = status;
  const isDue =
    isPromoted(spec) && upgrade !== undefined && upgrade.stable !== imageName(spec.image);
  const isAway = conditions.some(({ reason }) => reason === "Suspended" || reason === "Suspending");
  return isDue && isAway ? { ...network, spec: { ...spec, suspend: true } } : network;
}

/** When the network is deleted (epoch); undefined for never. */
export const expiryMsOf = ({ createdAtMs, spec: { ttl } }: Facts["network"]) =>
  ttl === undefined ? undefined : createdAtMs + durationMs(ttl);

const REST_MS = 10_000;
/** After this time, a member that is still not back counts as failing, and upgrades continue. */
const RESUME_MS = 300_000;

const NO_STEP = { evict: undefined, scale: undefined, needsFreshResponses: false };

/** Keeps the upgrade as it is, but drops the open measurement: an interrupted period says nothing about a canary. */
export function frozenUpgrade({ network: { status } }: Facts): UpgradeDecision {
  return { status: status.upgrade && { ...status.upgrade, reading: undefined } };
}

function paused(facts: Facts, decision: Decision): Decision {
  const { findings } = decision;
  const isDue = pendingChange(findings).status === "True";
  const message = `spec.paused blocks every change${isDue ? ", and one is due" : ""}`;
  // The chain goes on towards the height of an upgrade.
  const { progress } = decision.upgrade;
  const atHeight = facts.network.spec.upgrade.atHeight && progress ? `; ${progress.message}` : "";
  const pause = { status: "False", reason: "Paused", message: `${message}${atHeight}` } as const;
  const failed = `the new image has failed: ${decision.upgrade.status?.failure}; ${message}`;
  const failedUpgrade = { status: "False", reason: "Degraded", message: failed } as const;
  const wait: ConditionState =
    dataAtRisk(facts) ?? (isDue ? { ...pause, status: "True" } : NOT_BLOCKED);
  return {
    ...decision,
    ...NO_STEP,
    isExpired: false,
    stopKeyless: [],
    genesis: { kind: "Keep" },
    upgrade: frozenUpgrade(facts),
    disruptions: facts.network.status.disruptions ?? [],
    findings: { ...findings, pause: { progress: pause, wait, failedUpgrade } },
    requeueAfterMs: REST_MS,
  };
}

const SUSPENDED: ConditionState = {
  status: "False",
  reason: "Suspended",
  message: "spec.suspend has stopped all members; their keys and data are kept",
};

function suspendedState({ name, namespace, lastBlock }: Facts["network"]): ConditionState {
  if (lastBlock === undefined) return SUSPENDED;
  const lost = `. ConfigMap ${lastStateName(name)} is gone: if the chain has no successor yet, run kubectl timecoin recover-quorum ${name} --successor NAME -n ${namespace} to write it again`;
  const message = `the chain has ended with block ${lastBlock.height}. Its members never start again; their keys and data are kept${lastBlock.hasLastState ? "" : lost}`;
  return { ...SUSPENDED, message };
}

function suspended(facts: Facts, decision: Decision): Decision {
  if (decision.isHeld) return decision;
  const { members, network } = facts;
  const risk = dataAtRisk(facts);
  // Without a key no StatefulSet can be built, so the pod that waits for the key stays.
  const stoppable = members.filter((each) => each.pod?.running === true || !lacksKey(facts, each));
  const pods = stoppable.flatMap(({ pod, signer }) =>
    [pod ?? [], (signer?.wanted && signer.pod) ?? []].flat(),
  ).length;
  const pending = members.filter(patchPending).map(({ member }) => member.name);
  const keyless = stoppable
    .filter((each) => each.wanted === undefined && isKeyLost(facts, each))
    .filter(({ workload }) => workload !== undefined && workload.isScaledDown !== true)
    .map(({ member }) => member.name);
  const upgrade = isPromoted(network.spec) && pods === 0 ? decision.upgrade : frozenUpgrade(facts);
  const message = risk?.message ?? `${counted(pods, "pod is", "pods are")} still there`;
  const stopping = { status: "True", reason: "Suspending", message } as const;
  const state = pods > 0 ? stopping : suspendedState(network);
  const progress = pods > 0 ? stopping : (upgrade.progress ?? state);
  const suspension = { state, progress, wait: risk ?? NOT_BLOCKED };
  return {
    ...decision,
    ...NO_STEP,
    upgrade,
    applyWorkloads: risk === undefined ? pending : [],
    stopKeyless: risk === undefined ? keyless : [],
    // Keep the permit, in case the suspension is cancelled while its member is still down.
    disruptions: pods > 0 ? (network.status.disruptions ?? []) : [],
    findings: { ...decision.findings, suspension },
    requeueAfterMs: REST_MS,
  };
}

function resuming(facts: Facts, decision: Decision): Decision {
  const { findings } = decision;
  const { conditions = [], upgrade } = facts.network.status;
  const wasAway = conditions.some(({ type, reason, lastTransitionTime }) => {
    if (reason === "Suspended" || reason === "Suspending") return true;
    const isYoung = facts.nowMs - Date.parse(lastTransitionTime) < RESUME_MS;
    return type === "Progressing" && reason === "Resuming" && isYoung;
  });
  if (!wasAway || findings.accepted.status !== "True") return decision;
  const away = facts.members.filter(
    (each) => each.pod?.ready !== true && !isStopped(facts, each) && !isKeyLost(facts, each),
  );
  if (away.length === 0 && findings.quorate.status === "True") return decision;
  const message = `${shareOf(away.length, facts.members.length, "member", ["is", "are"])} not ready yet; ${findings.quorate.message}`;
  const progress = { status: "True", reason: "Resuming", message } as const;
  return {
    ...decision,
    // A chain that waits for an upgrade at a height decides no block before it.
    upgrade: upgrade?.stopHeight === undefined ? frozenUpgrade(facts) : decision.upgrade,
    findings: { ...findings, resuming: progress },
  };
}
