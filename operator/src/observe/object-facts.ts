/**
 * Turns raw Kubernetes objects into facts. Fields are type-checked as they are read: one of the wrong type counts as
 * absent.
 */

import { oncePer } from "@timecoin/protocol/types/once-per";
import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { NETWORK_KIND } from "../api/network.ts";
import { parseNode } from "../api/node.ts";
import { intentOf } from "../desired/intent-hash.ts";
import {
  ARCHIVED_HEIGHT_ANNOTATION,
  CHECK_LABEL,
  FIRST_START_ANNOTATION,
  KEY_NUMBER_ANNOTATION,
  NEXT_KEY_ANNOTATION,
  NEXT_KEY_LABEL,
  RELEASED_ANNOTATION,
  SETTINGS_ANNOTATION,
  SIGNER_ANNOTATION,
  SIGNS_FOR_ANNOTATION,
  TASK_LABEL,
  TEMPLATE_ANNOTATION,
} from "../desired/labels.ts";
import { type Restarts, restartsIn } from "../desired/member/restarts.ts";
import { RELEASE_GATE } from "../desired/task/bound-pod.ts";
import { STOP_FLAG } from "../desired/upgrade/member-image.ts";
import { isJsonObject } from "../kube/errors.ts";
import type { JsonObject, KubeObject } from "../kube/types.ts";
import type {
  CheckFacts,
  ClaimFacts,
  MemberFacts,
  WorkerFacts,
  WorkloadFacts,
} from "../plan/facts.ts";
import { STARTING } from "../plan/permits/rollout.ts";
import type { PodFacts } from "../plan/pod-facts.ts";

export const objectIn = (parent: JsonObject | undefined, field: string): JsonObject => {
  const value = parent?.[field];
  return isJsonObject(value) ? value : {};
};

export const listIn = (parent: JsonObject | undefined, field: string): readonly JsonObject[] => {
  const value = parent?.[field];
  return Array.isArray(value) ? value.filter(isJsonObject) : [];
};

export const textIn = (parent: JsonObject | undefined, field: string): string => {
  const value = parent?.[field];
  return typeof value === "string" ? value : "";
};

/** Several steps of each reconcile read every pod. A store replaces objects and never mutates them. */
export const podFactsOf: (pod: KubeObject) => PodFacts = oncePer(readPod);

function readPod(pod: KubeObject): PodFacts {
  const containers = listIn(pod.status, "containerStatuses");
  const conditions = listIn(pod.status, "conditions");
  const readiness = conditions.find((each) => textIn(each, "type") === "Ready");
  const turnedAtMs = Date.parse(textIn(readiness, "lastTransitionTime"));
  const own = withoutSidecars(containers);
  const { annotations = {}, labels = {} } = pod.metadata;
  const keyNumber = annotations[KEY_NUMBER_ANNOTATION];
  const next = annotations[NEXT_KEY_ANNOTATION];
  const settingsHash = annotations[SETTINGS_ANNOTATION];
  const signer = annotations[SIGNER_ANNOTATION];
  const archived = annotations[ARCHIVED_HEIGHT_ANNOTATION];
  const suspects = [...stuckInitContainers(pod), ...own, ...containers];
  return {
    name: pod.metadata.name ?? "",
    uid: pod.metadata.uid ?? "",
    ready: textIn(readiness, "status") === "True" && pod.metadata.deletionTimestamp === undefined,
    readyTurnedAtMs: Number.isNaN(turnedAtMs) ? undefined : turnedAtMs,
    deleting: pod.metadata.deletionTimestamp !== undefined,
    running: own.some(isRunning),
    templateHash: pod.metadata.annotations?.[TEMPLATE_ANNOTATION] ?? "",
    ...(settingsHash === undefined ? {} : { settingsHash }),
    ...(archived === undefined ? {} : { archivedHeight: Number(archived) || 0 }),
    ...(signer === undefined ? {} : { signer }),
    ...initIn(pod.spec),
    nodeName: textIn(pod.spec, "nodeName"),
    ...(isWorkerDown(conditions) && { isWorkerDown: true }),
    waiting: waitingReason(suspects, conditions),
    ...culpritIn(pod, suspects),
    noNode: schedulerMessage(conditions),
    halted: hasEndedWith(pod, DAEMON_EXITS.halted.number),
    image: textIn(nodeContainerIn(pod.spec), "image"),
    ...stopHeightIn(nodeContainerIn(pod.spec)),
    ...(keyNumber === undefined ? {} : { keyNumber: Number(keyNumber) }),
    ...(next === undefined
      ? {}
      : { nextKey: { number: Number(next), keyHash: labels[NEXT_KEY_LABEL] } }),
    restarts: crashesOf(nodeContainerOf(pod)),
    ...lastCrashOf(nodeContainerOf(pod)),
    ...(lacksTrust(pod) && { lacksTrust: true }),
    createdAtMs: Date.parse(pod.metadata.creationTimestamp ?? ""),
  };
}

/**
 * If a kubelet stops reporting, Kubernetes sets its pods' Ready to False, without a reason, and leaves ContainersReady
 * as it was. The kubelet itself always gives a reason. This needs no permission to read Nodes.
 */
function isWorkerDown(conditions: readonly JsonObject[]): boolean {
  const [pod, containers] = ["Ready", "ContainersReady"].map((type) =>
    conditions.find((each) => textIn(each, "type") === type),
  );
  const isMarked = textIn(pod, "status") === "False" && textIn(pod, "reason") === "";
  return isMarked && textIn(containers, "status") === "True";
}

/** A node that exits for lack of a trusted block has not crashed, however often the kubelet restarts it. */
function crashesOf(container: JsonObject | undefined): number {
  const [now, before] = ["state", "lastState"].map(
    (field) => objectIn(objectIn(container, field), "terminated")["exitCode"],
  );
  const asks = (now ?? before) === DAEMON_EXITS.untrusting.number;
  return asks ? 0 : Number(container?.["restartCount"] ?? 0);
}

/** Only an error code is taken from the termination message, so no other text of a pod reaches a status. */
function lastCrashOf(container: JsonObject | undefined): Pick<PodFacts, "crash"> {
  const end = ["state", "lastState"]
    .map((field) => objectIn(objectIn(container, field), "terminated"))
    .find((each) => "exitCode" in each);
  const exitCode = Number(end?.["exitCode"] ?? 0);
  if (exitCode === 0 || exitCode === DAEMON_EXITS.untrusting.number) return {};
  const [code] = /^[A-Z][A-Z_]{2,40}$/.exec(textIn(end, "message")) ?? [];
  const other = textIn(end, "reason") === "OOMKilled" ? "OOMKilled" : `exit code ${exitCode}`;
  return { crash: { cause: code ?? other, atMs: Date.parse(textIn(end, "finishedAt")) } };
}

function stopHeightIn(container: JsonObject | undefined): Pick<PodFacts, "stopHeight"> {
  const args = container?.["args"];
  const flag = (Array.isArray(args) ? args.map(String) : []).find((arg) =>
    arg.startsWith(STOP_FLAG),
  );
  return flag === undefined ? {} : { stopHeight: Number(flag.slice(STOP_FLAG.length)) };
}

function initIn(podSpec: JsonObject | undefined): Pick<PodFacts, "hasInit"> {
  const args = nodeContainerIn(podSpec)?.["args"];
  return Array.isArray(args) && args.includes("--init") ? { hasInit: true } : {};
}

const isNode = (container: JsonObject) => textIn(container, "name") === "timed";
const isRunning = (container: JsonObject) => "running" in objectIn(container, "state");

/** Sidecars may have been injected next to the node's container. A runner's pod has no node container. */
const withoutSidecars = (containers: readonly JsonObject[]) =>
  containers.some(isNode) ? containers.filter(isNode) : containers;

/** Others may have added them. While one is stuck, the node's container says only "PodInitializing". */
const stuckInitContainers = (pod: KubeObject) =>
  listIn(pod.status, "initContainerStatuses").filter(
    (each) => !STARTING.has(textIn(objectIn(objectIn(each, "state"), "waiting"), "reason")),
  );

export const nodeContainerOf = (pod: KubeObject) =>
  listIn(pod.status, "containerStatuses").find(isNode);

export const nodeContainerIn = (podSpec: JsonObject | undefined) =>
  withoutSidecars(listIn(podSpec, "containers"))[0];

/** While a sidecar runs, the pod has its volumes and the node may start again. */
export const runsAnything = (pod: KubeObject): boolean =>
  listIn(pod.status, "containerStatuses").some(isRunning);

/** The pods among these that check an image. */
export const checkFactsOf = (pods: Iterable<KubeObject>): readonly CheckFacts[] =>
  [...pods]
    .filter(({ metadata }) => metadata.labels?.[CHECK_LABEL] !== undefined)
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map((pod) => {
      const { name = "", uid = "" } = pod.metadata;
      const state = objectIn(nodeContainerOf(pod), "state");
      const hasPassed = objectIn(state, "terminated")["exitCode"] === 0;
      const imageID = textIn(nodeContainerOf(pod), "imageID");
      const { image, noNode } = podFactsOf(pod);
      const message = textIn(objectIn(state, "terminated"), "message");
      const [, newest] = /^rules (\d{1,5})$/.exec(message) ?? [];
      const failure = hasPassed ? "" : checkFailure(pod, state);
      const rules = newest === undefined ? {} : { newestRules: Number(newest) };
      return { name, uid, hasPassed, imageID, image, noNode, failure, ...rules };
    });

/** The pods among these that work for a task. */
export const workerFactsOf = (pods: Iterable<KubeObject>): readonly WorkerFacts[] =>
  [...pods].flatMap((pod) => {
    const task = pod.metadata.labels?.[TASK_LABEL];
    if (task === undefined) return [];
    const { name, uid, deleting, noNode, waiting, createdAtMs } = podFactsOf(pod);
    const isOnClaim = listIn(pod.spec, "volumes").some(
      (each) => textIn(each, "name") === "data" && "persistentVolumeClaim" in each,
    );
    const state = objectIn(nodeContainerOf(pod), "state");
    const end = objectIn(state, "terminated");
    const hasPassed = end["exitCode"] === 0;
    const hasFailed = !hasPassed && ("terminated" in state || pod.status?.["phase"] === "Failed");
    const message = hasPassed
      ? textIn(end, "message").trim().slice(0, MAX_MESSAGE_CHARS)
      : noNode || checkFailure(pod, state) || waiting;
    const isPending = !hasPassed && !hasFailed && !("running" in state);
    const outcome = { hasPassed, hasFailed, isPending, message };
    return [{ name, uid, task, isOnClaim, createdAtMs, deleting, ...outcome, ...bindingOf(pod) }];
  });

function bindingOf({ metadata, spec }: KubeObject): Pick<WorkerFacts, "binding"> {
  const { [RELEASED_ANNOTATION]: released = metadata.uid } = metadata.annotations ?? {};
  if (released !== metadata.uid) return { binding: "Copy" };
  const isGated = listIn(spec, "schedulingGates").some(({ name }) => name === RELEASE_GATE);
  return isGated ? { binding: "Gated" } : {};
}

const MAX_MESSAGE_CHARS = 400;

function checkFailure(pod: KubeObject, state: JsonObject): string {
  const reported = [pod.status, objectIn(state, "terminated"), objectIn(state, "waiting")].find(
    (each) => !STARTING.has(textIn(each, "reason")),
  );
  if (reported === undefined) return "";
  const detail = textIn(reported, "message")
    .replaceAll(/\s+/g, " ")
    .trim()
    .slice(0, MAX_MESSAGE_CHARS);
  return `${textIn(reported, "reason")}${detail === "" ? "" : ` (${detail})`}`;
}

/** Whether the node's container does not run, and has ended with this exit code. */
export const hasEndedWith = (pod: KubeObject, exitCode: number): boolean =>
  withoutSidecars(listIn(pod.status, "containerStatuses"))
    .filter((container) => !isRunning(container))
    .flatMap((container) => [objectIn(container, "state"), objectIn(container, "lastState")])
    .some((state) => objectIn(state, "terminated")["exitCode"] === exitCode);

function reasonOf(container: JsonObject): string {
  const state = objectIn(container, "state");
  return (
    textIn(objectIn(state, "waiting"), "reason") || textIn(objectIn(state, "terminated"), "reason")
  );
}

function culpritIn(pod: KubeObject, suspects: readonly JsonObject[]): Pick<PodFacts, "culprit"> {
  const node = nodeContainerOf(pod);
  if (node === undefined) return {};
  const waiter = suspects.find((each) => reasonOf(each) !== "");
  // An init container that never ends leaves the node in PodInitializing.
  const isInnocent = node["ready"] === true || reasonOf(node) === "PodInitializing";
  const unready = [...listIn(pod.status, "initContainerStatuses"), ...suspects].find(
    (each) => isRunning(each) && each["ready"] === false,
  );
  const culprit = waiter !== undefined && waiter !== node ? waiter : isInnocent && unready;
  return culprit ? { culprit: textIn(culprit, "name") } : {};
}

function waitingReason(
  containers: readonly JsonObject[],
  conditions: readonly JsonObject[],
): string {
  const reason = containers.map(reasonOf).find((each) => each !== "");
  if (reason !== undefined) return reason;
  const scheduled = conditions.find((each) => textIn(each, "type") === "PodScheduled");
  return textIn(scheduled, "status") === "False" ? textIn(scheduled, "reason") : "";
}

/** Its first sentence: the rest is about pods that could be evicted for this one. */
function schedulerMessage(conditions: readonly JsonObject[]): string {
  const scheduled = conditions.find((each) => textIn(each, "type") === "PodScheduled");
  if (textIn(scheduled, "status") !== "False") return "";
  const [sentence = ""] = textIn(scheduled, "message").split(/\. |\.$/, 1);
  return sentence;
}

/** The address of a pod whose container runs; undefined otherwise. */
export function podAddressOf(pod: KubeObject): string | undefined {
  const address = textIn(pod.status, "podIP");
  return address === "" || !podFactsOf(pod).running ? undefined : address;
}

/** Whether it belongs to an earlier network of this name, with which Kubernetes removes it. */
export function isLeftover(
  { metadata }: KubeObject,
  network: { readonly name: string; readonly uid: string },
) {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  return owner?.kind === NETWORK_KIND && owner.name === network.name && owner.uid !== network.uid;
}

/** Keyed by the object itself. That is safe because a store replaces objects and never mutates them. */
export type ParsedNodes = WeakMap<KubeObject, MemberFacts["node"]>;

/**
 * The facts of a TimeCoinNode. Each version of the object is parsed once. With 1,000 pods, parsing in every reconcile
 * took an eighth of the operator's CPU time.
 */
export function nodeFactsOf(node: KubeObject, parsedNodes: ParsedNodes): MemberFacts["node"] {
  const deleting = node.metadata.deletionTimestamp !== undefined;
  const facts = parsedNodes.get(node) ?? { ...parseNode(node), deleting };
  parsedNodes.set(node, facts);
  return facts;
}

export function claimFactsOf(claim: KubeObject): ClaimFacts {
  const firstStart = claim.metadata.annotations?.[FIRST_START_ANNOTATION];
  return {
    ...(firstStart === undefined ? {} : { firstStart }),
    ...(claim.status?.["phase"] === "Lost" ? { isLost: true } : {}),
    uid: claim.metadata.uid ?? "",
    deleting: claim.metadata.deletionTimestamp !== undefined,
    signsFor: claim.metadata.annotations?.[SIGNS_FOR_ANNOTATION] ?? "",
  };
}

/** The restarts that a StatefulSet's pod template asks for. */
export const restartsOf = (statefulSet: KubeObject | undefined): Restarts =>
  restartsIn(podAnnotationsOf(statefulSet));

export const podAnnotationsOf = (statefulSet: KubeObject | undefined): JsonObject =>
  objectIn(objectIn(objectIn(statefulSet?.spec, "template"), "metadata"), "annotations");

export const templateHashOf = (statefulSet: KubeObject | undefined): string =>
  textIn(podAnnotationsOf(statefulSet), TEMPLATE_ANNOTATION);

export function workloadFactsOf(statefulSet: KubeObject): WorkloadFacts {
  // A terminating StatefulSet creates no more pods, so it never counts as up to date.
  if (statefulSet.metadata.deletionTimestamp !== undefined) return { intent: "", observed: false };
  const observed = statefulSet.status?.["observedGeneration"];
  return {
    ...initIn(objectIn(objectIn(statefulSet.spec, "template"), "spec")),
    ...(SIGNER_ANNOTATION in podAnnotationsOf(statefulSet) && { usesSigner: true }),
    ...(statefulSet.spec?.["replicas"] === 0 && { isScaledDown: true }),
    intent: intentOf(statefulSet) ?? "",
    observed: typeof observed === "number" && observed >= (statefulSet.metadata.generation ?? 0),
  };
}

export const lacksTrust = (pod: KubeObject): boolean =>
  hasEndedWith(pod, DAEMON_EXITS.untrusting.number);
