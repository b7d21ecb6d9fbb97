/** The state of a suspension, of the restart after it, and of the ttl. blockers.ts says what they hold back. */

import type { ConditionState } from "../../api/condition.ts";
import { durationMs } from "../../api/quantity.ts";
import { counted, shareOf } from "../../api/wording.ts";
import { lastStateName } from "../../desired/names.ts";
import { imageName, isPromoted } from "../../desired/upgrade/member-image.ts";
import type { MemberFacts } from "../facts.ts";
import { type Facts, isStopped } from "../facts.ts";
import { isKeyLost, lacksKey } from "../keys/lost-keys.ts";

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

/** After this time, a member that is still not back counts as failing, and upgrades continue. */
const RESUME_MS = 300_000;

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

/** Without a key no StatefulSet can be built, so the pod that waits for the key stays. */
const findStoppable = (facts: Facts): readonly MemberFacts[] =>
  facts.members.filter((each) => each.pod?.running === true || !lacksKey(facts, each));

/** The validators with a lost key that a suspension has yet to stop. */
export const findKeylessToStop = (facts: Facts): readonly MemberFacts[] =>
  findStoppable(facts)
    .filter((each) => each.wanted === undefined && isKeyLost(facts, each))
    .filter(({ workload }) => workload !== undefined && workload.isScaledDown !== true);

/** Suspending while pods are left, then Suspended. */
export function describeSuspension(facts: Facts, risk: ConditionState | undefined): ConditionState {
  const pods = findStoppable(facts).flatMap(({ pod, signer }) =>
    [pod ?? [], (signer?.wanted && signer.pod) ?? []].flat(),
  ).length;
  if (pods === 0) return suspendedState(facts.network);
  const message = risk?.message ?? `${counted(pods, "pod is", "pods are")} still there`;
  return { status: "True", reason: "Suspending", message };
}

/** An image that was promoted during a suspension is checked once all members have stopped. */
export const checksPromotedImage = ({ network }: Facts, suspension: ConditionState): boolean =>
  suspension.reason === "Suspended" && isPromoted(network.spec);

/** Undefined unless the members are starting again after a suspension. */
export function describeResumption(
  facts: Facts,
  accepted: ConditionState,
  quorate: ConditionState,
): ConditionState | undefined {
  const { spec, status } = facts.network;
  const wasAway = status.conditions?.some(({ type, reason, lastTransitionTime }) => {
    if (reason === "Suspended" || reason === "Suspending") return true;
    const isYoung = facts.nowMs - Date.parse(lastTransitionTime) < RESUME_MS;
    return type === "Progressing" && reason === "Resuming" && isYoung;
  });
  if (spec.suspend || !wasAway || accepted.status !== "True") return undefined;
  const away = facts.members.filter(
    (each) => each.pod?.ready !== true && !isStopped(facts, each) && !isKeyLost(facts, each),
  );
  if (away.length === 0 && quorate.status === "True") return undefined;
  const message = `${shareOf(away.length, facts.members.length, "member", ["is", "are"])} not ready yet; ${quorate.message}`;
  return { status: "True", reason: "Resuming", message };
}
