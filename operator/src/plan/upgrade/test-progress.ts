/**
 * How the rollout of an experiment's image (tested-image.ts) is reported: to people in the condition Progressing, and to
 * the runner through the permit. The first failure is kept, with its blame, because only a bad build may fail the run.
 */

import { MAX_TEXT, type UpgradeState } from "@timecoin/chaos/plan/runner-protocol";
import type { UpgradeFailure } from "@timecoin/chaos/plan/upgrade";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { ExperimentPermit } from "../../api/network-chaos.ts";
import { imageName } from "../../desired/upgrade/member-image.ts";
import type { UpgradeDecision } from "../decision.ts";
import { type Facts, isValidator, type MemberFacts } from "../facts.ts";
import { withRulesVerdict } from "../rules/chain-rules.ts";
import { isCurrent } from "./upgrade.ts";

/** The ordinary messages advise a change of `spec.image`, which does not name this image. */
export function withTestProgress({ network }: Facts, decision: UpgradeDecision): UpgradeDecision {
  const { spec, status, storedImage } = network;
  if (storedImage === undefined) return decision;
  const { progress } = decision;
  const isRolling = status.experiment?.changes?.open === "Upgrade" && progress?.status === "True";
  const state = isRolling
    ? progress.message
    : `the members return to ${imageName(storedImage)} after its verdict`;
  const message = `experiment ${status.experiment?.name} tests ${imageName(spec.image)}; ${state}`;
  const reason = isRolling ? progress.reason : "RollingOut";
  return { ...decision, progress: { status: "True", reason, message } };
}

/** @param decision the ordinary one, before withTestProgress. */
export function withTestFailure(
  facts: Facts,
  permit: ExperimentPermit | undefined,
  decision: UpgradeDecision,
): ExperimentPermit | undefined {
  if (permit?.upgrade === undefined || permit.upgrade.failure !== undefined) return permit;
  if (facts.network.storedImage === undefined || permit.changes?.open !== "Upgrade") return permit;
  const judged = decision.status?.failure;
  const [found] = [
    ...checkFailureOf(facts, decision),
    ...facts.members.flatMap((each) => memberFailureOf(facts, each) ?? []),
    ...(judged === undefined ? [] : [{ blame: "Build", cause: judged } as const]),
  ];
  if (found === undefined) return permit;
  const failure = { ...found, cause: found.cause.slice(0, MAX_TEXT) };
  return { ...permit, upgrade: { ...permit.upgrade, failure } };
}

/** The kubelet's reasons for a container that has run or cannot run, and the operator's own findings about an image. */
const OF_IMAGE = /^(Error|OOMKilled|StartError|ContainerCannotRun|the image)\b/;

function checkFailureOf(facts: Facts, { progress }: UpgradeDecision): readonly UpgradeFailure[] {
  if (progress?.reason !== "PreparationFailed") return [];
  const { spec, status } = facts.network;
  const failure = facts.checks
    .map((check) => withRulesVerdict(status, check).failure)
    .find((each) => each !== "");
  if (failure !== undefined) {
    const blame = OF_IMAGE.test(failure) ? "Build" : "Cluster";
    return [{ blame, cause: `the check of ${imageName(spec.image)} failed: ${failure}` }];
  }
  // Passed checks disagree on the digest. Without checks, the image is known to be too old.
  const [cause = ""] = progress.message.split(". ", 1);
  return [{ blame: spec.upgrade.prepare ? "Cluster" : "Build", cause }];
}

const NO_IMAGE = /^(ErrImagePull|ImagePullBackOff|ErrImageNeverPull|InvalidImageName)$/;

/** For a pod to get its worker, its volume and its image. */
const START_MS = 180_000;

/** The canary's rules wait ten minutes for some of this, and end with the rollout. A runner may not see full nodes. */
function memberFailureOf(facts: Facts, subject: MemberFacts): UpgradeFailure | undefined {
  const { network, nowMs, experiments } = facts;
  const { member, pod, signer } = subject;
  const image = imageName(network.spec.image);
  const waiting = [pod?.waiting, signer?.pod?.waiting].find((each) => NO_IMAGE.test(each ?? ""));
  if (waiting !== undefined)
    return { blame: "Cluster", cause: `${member.name} cannot pull ${image} (${waiting})` };
  if (pod === undefined || pod.deleting || pod.image !== image || !isCurrent(subject))
    return undefined;
  if (pod.crash !== undefined)
    return { blame: "Build", cause: `${member.name} has crashed with ${pod.crash.cause}` };
  if (!pod.running && pod.restarts === 0 && nowMs - pod.createdAtMs > START_MS) {
    const cause = `${member.name} has not started after ${START_MS / 1_000} s (${pod.noNode || pod.waiting})`;
    return { blame: "Cluster", cause };
  }
  const own = experiments.find(({ uid }) => uid === network.status.experiment?.uid);
  const withinMs = own?.spec?.recovery.within ?? Number.POSITIVE_INFINITY;
  const isLate = pod.running && !pod.ready && nowMs - (pod.readyTurnedAtMs ?? nowMs) > withinMs;
  if (isValidator(subject) || !isLate) return undefined;
  return { blame: "Build", cause: `${member.name} is not ready after ${withinMs / 1_000} s` };
}

/** The report to the runner; undefined before the network has taken up its request. */
export function upgradeStateOf({ status }: TimeCoinNetwork): UpgradeState | undefined {
  const { image, failure } = status.experiment?.upgrade ?? {};
  if (image === undefined) return undefined;
  const { stable, assigned = [] } = status.upgrade ?? {};
  const isDone = stable === image;
  const detail = status.conditions?.find(({ type }) => type === "Progressing")?.message;
  return { hasBegun: isDone || assigned.length > 0, isDone, detail, failure };
}
