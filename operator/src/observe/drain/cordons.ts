/**
 * Finds the validators on cordoned workers, and how each can leave (docs/design/rollouts.md#drains). The Node store
 * holds only cordoned nodes. Volumes are read only with `onDrain: Replace`, and only while a worker is cordoned or may
 * have been deleted. A refused read is reported, and the reconcile continues.
 */

import { isFenced } from "../../api/lifecycle-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { claimName } from "../../desired/names.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { isRefusal } from "../../kube/refusal.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { lacksNode } from "../../plan/drain/drain.ts";
import { type Cordon, type Facts, isValidator, type MemberFacts } from "../../plan/facts.ts";
import { listIn, objectIn, textIn } from "../object-facts.ts";
import type { Observation, ObserveOptions } from "../observation.ts";
import { toleratesCordon } from "./drain-taints.ts";

/** Until Nodes have been listed once, a replacement would look like a surplus validator. */
export const awaitsCordons = ({ reflectors }: ObserveOptions, { spec }: TimeCoinNetwork) =>
  spec.disruption.onDrain === "Replace" && !reflectors.Node.synced && !reflectors.Node.listFails;

export async function cordonsOf(
  options: ObserveOptions,
  observation: Observation,
): Promise<Pick<Facts, "cordons" | "cordonFault">> {
  if (options.reflectors.Node.listFails) return { cordonFault: "the list of nodes fails" };
  const { members, network } = observation.facts;
  const subjects = members.filter(
    (each) => isValidator(each) && !isFenced(network.spec, each.member),
  );
  try {
    const found = await Promise.all(subjects.map((each) => cordonOf(options, observation, each)));
    return { cordons: found.filter((each) => each !== undefined) };
  } catch (error) {
    if (!isRefusal(error)) throw error;
    return { cordonFault: "the API server refuses to show a node or a PersistentVolume" };
  }
}

async function cordonOf(
  options: ObserveOptions,
  observation: Observation,
  subject: MemberFacts,
): Promise<Cordon | undefined> {
  const { member, pod } = subject;
  const own = options.reflectors.Node.store.get(pod?.nodeName ?? "");
  const isReplacing = observation.facts.network.spec.disruption.onDrain === "Replace";
  if (own === undefined) return isReplacing ? strandedOf(options, observation, subject) : undefined;
  const place = { member: member.name, worker: nameOf(own) };
  if (!isReplacing || toleratesCordon(observation.live.pods.get(pod?.name ?? ""), own))
    return { ...place, way: "Stay" };
  const volume = await volumeOf(options, observation, subject);
  // A host path without an affinity would be an empty folder on the next worker.
  const staysThere = volume === undefined || "hostPath" in (volume.spec ?? {});
  return { ...place, way: staysThere || isPinnedTo(volume, own) ? "Replace" : "Move" };
}

/** A validator without a worker may have a volume that binds it to a cordoned or deleted one. */
async function strandedOf(
  options: ObserveOptions,
  observation: Observation,
  subject: MemberFacts,
): Promise<Cordon | undefined> {
  const { member, pod, chainState } = subject;
  const { members, network } = observation.facts;
  const cordoned = options.reflectors.Node.store.all();
  // A pod outlives its Node by a minute. That matters only while a replacement has added a surplus validator.
  const hasSpare = members.filter(isValidator).length === network.spec.validators.replicas + 1;
  const mayBeDeleted = hasSpare || lacksNode(subject);
  const worker = pod?.nodeName ?? "";
  if (!mayBeDeleted && (worker !== "" || cordoned.length === 0)) return undefined;
  if (worker !== "" && (await isWorker(options.http, worker))) return undefined;
  const volume = await volumeOf(options, observation, subject);
  // The volume of the next newcomer would be made in the same place.
  const way = chainState === "New" ? "Stuck" : "Replace";
  const home = cordoned.find((each) => isPinnedTo(volume, each));
  if (home !== undefined) return { member: member.name, worker: nameOf(home), way };
  const deleted = mayBeDeleted ? await deletedWorkerOf(options.http, volume) : undefined;
  return deleted === undefined
    ? undefined
    : { member: member.name, worker: deleted, way, isDeleted: true };
}

async function volumeOf(
  { http }: ObserveOptions,
  { facts: { network }, live }: Observation,
  { member }: MemberFacts,
): Promise<KubeObject | undefined> {
  const name = textIn(live.claims.get(claimName(network.name, member.name))?.spec, "volumeName");
  return name === "" ? undefined : await readIfThere(http, { kind: KINDS.PersistentVolume, name });
}

const nameOf = ({ metadata }: KubeObject) => metadata.name ?? "";

/** Each driver of local disks has a label of its own, and its value is the name of the worker. */
function isPinnedTo(volume: KubeObject | undefined, worker: KubeObject): boolean {
  const names = [nameOf(worker), worker.metadata.labels?.["kubernetes.io/hostname"]];
  const isOnlyThere = ({ operator, values }: JsonObject) =>
    operator === "In" &&
    Array.isArray(values) &&
    values.every((value) => names.includes(String(value)));
  const terms = termsOf(volume);
  return terms.length > 0 && terms.every((term) => term.some(isOnlyThere));
}

/** The volume fits a worker that meets all requirements of one term. */
export function termsOf(volume: KubeObject | undefined): readonly (readonly JsonObject[])[] {
  const required = objectIn(objectIn(volume?.spec, "nodeAffinity"), "required");
  return listIn(required, "nodeSelectorTerms").map((term) => [
    ...listIn(term, "matchExpressions"),
    ...listIn(term, "matchFields"),
  ]);
}

export const isWorker = async (http: KubeHttp, name: string): Promise<boolean> =>
  (await readIfThere(http, { kind: KINDS.Node, name })) !== undefined;

/** Keys that name one worker. A zone without workers may get new ones, so its volumes are not lost. */
const WORKER_KEY = /(hostname|node|nodename|^metadata\.name)$/i;

/** The name of the only worker that fits the volume, if the API server has no Node with that name or label. */
export async function deletedWorkerOf(
  http: KubeHttp,
  volume: KubeObject | undefined,
): Promise<string | undefined> {
  const [term = [], ...otherTerms] = termsOf(volume);
  const pin = term.find(
    (each) => each["operator"] === "In" && WORKER_KEY.test(textIn(each, "key")),
  );
  const [name, ...others] = Array.isArray(pin?.["values"]) ? pin["values"] : [];
  if (typeof name !== "string" || others.length + otherTerms.length > 0) return undefined;
  if (await isWorker(http, name)) return undefined;
  const labelSelector = `${textIn(pin, "key")}=${name}`;
  const { items } = await http.list({ kind: KINDS.Node, labelSelector });
  return items.length === 0 ? name : undefined;
}
