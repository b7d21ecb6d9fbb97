/**
 * Which validators a cordoned worker has, and how each can leave it (docs/adr/0059). The store of nodes holds only
 * the cordoned ones. A volume is read only with `onDrain: Replace`, and only while a worker is cordoned. Called by
 * network.ts.
 */
import { isFenced } from "../../api/lifecycle-spec.ts";
import { claimName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { type Cordon, isValidator, type MemberFacts } from "../../plan/facts.ts";
import type { Gathered } from "../gather/gather.ts";
import { listIn, objectIn, textIn } from "../gather/read.ts";
import type { ReconcileOptions } from "../options.ts";
import { readIfThere } from "../read-if-there.ts";

export async function cordonsOf(
  options: ReconcileOptions,
  gathered: Gathered,
): Promise<readonly Cordon[]> {
  if (options.reflectors.Node.store.size === 0) return [];
  const { members, network } = gathered.facts;
  const subjects = members.filter(
    (each) => isValidator(each) && !isFenced(network.spec, each.member),
  );
  const found = await Promise.all(subjects.map((each) => cordonOf(options, gathered, each)));
  return found.filter((each) => each !== undefined);
}

async function cordonOf(
  { http, reflectors }: ReconcileOptions,
  { facts: { network }, live }: Gathered,
  { member: { name: member }, pod }: MemberFacts,
): Promise<Cordon | undefined> {
  const workers = reflectors.Node.store;
  const own = workers.get(pod?.nodeName ?? "");
  if (network.spec.disruption.onDrain !== "Replace")
    return own && { member, worker: nameOf(own), way: "Stay" };
  // A validator without a worker may have a volume that keeps it from every other one.
  if (own === undefined && (pod?.nodeName ?? "") !== "") return undefined;
  if (own !== undefined && toleratesCordon(live.pods.get(pod?.name ?? "")))
    return { member, worker: nameOf(own), way: "Stay" };
  const name = textIn(live.claims.get(claimName(network.name, member))?.spec, "volumeName");
  const volume =
    name === "" ? undefined : await readIfThere(http, { kind: KINDS.PersistentVolume, name });
  if (own === undefined) {
    const home = workers.all().find((worker) => isPinnedTo(volume, worker));
    return home && { member, worker: nameOf(home), way: "Replace" };
  }
  // A host path without an affinity would be an empty folder on the next worker.
  const staysThere = volume === undefined || "hostPath" in (volume.spec ?? {});
  const way = staysThere || isPinnedTo(volume, own) ? "Replace" : "Move";
  return { member, worker: nameOf(own), way };
}

const nameOf = ({ metadata }: KubeObject) => metadata.name ?? "";

/** Each driver of local disks has a label of its own, and its value is the name of the worker. */
function isPinnedTo(volume: KubeObject | undefined, worker: KubeObject): boolean {
  const names = [nameOf(worker), worker.metadata.labels?.["kubernetes.io/hostname"]];
  const isOnlyThere = ({ operator, values }: JsonObject) =>
    operator === "In" &&
    Array.isArray(values) &&
    values.every((value) => names.includes(String(value)));
  const required = objectIn(objectIn(volume?.spec, "nodeAffinity"), "required");
  const terms = listIn(required, "nodeSelectorTerms");
  const isPinned = (term: JsonObject) =>
    [...listIn(term, "matchExpressions"), ...listIn(term, "matchFields")].some(isOnlyThere);
  return terms.length > 0 && terms.every(isPinned);
}

const CORDON_TAINT = "node.kubernetes.io/unschedulable";

/** The scheduler may put such a pod back, and each of its successors, too. */
const toleratesCordon = (pod: KubeObject | undefined): boolean =>
  listIn(pod?.spec, "tolerations").some(
    (each) =>
      ["", CORDON_TAINT].includes(textIn(each, "key")) &&
      ["", "NoSchedule"].includes(textIn(each, "effect")),
  );
