/**
 * Releases the reservation of a key once no pod can have that key (docs/design/custody.md#reservations). Cached data
 * can only keep a reservation. A release is confirmed with the API server, and deletes only the version that was read.
 */
import { type Holder, holderOf } from "../../../api/reservation.ts";
import { NETWORK_LABEL } from "../../../desired/labels.ts";
import { podName, workloadName } from "../../../desired/names.ts";
import type { ReconcileResult } from "../../../kube/controller/controller.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isConflict, isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { mayHave } from "../../../observe/keys/mounted-key.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

/** On a reservation: the class of the operator that releases it after its network was deleted. */
export const CLASS_ANNOTATION = "timecoin.dev/operator-class";

const PARALLEL = 8;
/** The deletion of a pod that has lost its labels triggers no reconcile. */
const LOOK_AGAIN_MS = 10_000;

type NetworkRef = { readonly namespace: string; readonly name: string };

/** Releases those of a network's reservations that `isUnwanted` names, each once its workload is gone. */
export async function releaseUnused(
  options: ReconcileOptions,
  network: NetworkRef,
  isUnwanted: (reservation: KubeObject, holder: Holder) => boolean,
): Promise<void> {
  const unwanted = heldBy(options, network).filter((each) => isUnwanted(...each));
  await releaseAll(options, unwanted);
}

/** The reconcile of a deleted network. No finalizer is needed, because the reservations themselves trigger it. */
export async function releaseOfDeleted(
  options: ReconcileOptions,
  key: string,
): Promise<ReconcileResult> {
  const [namespace = "", name = ""] = key.split("/");
  if ((options.watchNamespace ?? namespace) !== namespace) return {};
  const left = heldBy(options, { namespace, name }).filter(
    ([{ metadata }]) => metadata.annotations?.[CLASS_ANNOTATION] === options.operatorClass,
  );
  if (left.length === 0) return {};
  const idle = left.filter((each) => !isUsedInCache(options, each));
  const ref = { kind: KINDS.TimeCoinNetwork, namespace, name };
  if (idle.length > 0 && (await readIfThere(options.http, ref)) === undefined)
    await releaseAll(options, idle);
  return { requeueAfterMs: LOOK_AGAIN_MS };
}

/**
 * Releases a contested key if its holder's namespace is gone. That holder's operator may have gone with it, and no pod
 * outlives its namespace.
 */
export async function releaseWithoutNamespace(
  options: ReconcileOptions,
  reservation: KubeObject,
): Promise<void> {
  const holder = holderOf(reservation);
  const { uid = "" } = reservation.metadata;
  if (holder === undefined || !options.pace.isDue(uid)) return;
  const ref = { kind: KINDS.Namespace, name: holder.namespace };
  if ((await readIfThere(options.http, ref)) === undefined)
    await release(options, [reservation, holder], "its namespace is gone");
  options.pace.note(uid);
}

type Held = readonly [reservation: KubeObject, holder: Holder];

const heldBy = ({ reflectors }: ReconcileOptions, network: NetworkRef): readonly Held[] =>
  reflectors.TimeCoinKeyReservation.store.byLabel(NETWORK_LABEL, network.name).flatMap((each) => {
    const holder = holderOf(each);
    const isOwn = holder?.namespace === network.namespace && holder.network === network.name;
    return isOwn ? [[each, holder] as const] : [];
  });

/**
 * A StatefulSet without a pod counts regardless of its template: its controller may still create one from an older
 * revision.
 */
const isUsed = (
  { metadata: { name = "" } }: KubeObject,
  statefulSet: KubeObject | undefined,
  pod: KubeObject | undefined,
): boolean =>
  mayHave(pod, name) ||
  mayHave(statefulSet, name) ||
  (statefulSet !== undefined && pod === undefined);

const isUsedInCache = (
  { reflectors }: ReconcileOptions,
  [reservation, { namespace, network, member }]: Held,
): boolean =>
  isUsed(
    reservation,
    reflectors.StatefulSet.store.get(`${namespace}/${workloadName(network, member)}`),
    reflectors.Pod.store.get(`${namespace}/${podName(network, member)}`),
  );

async function releaseAll(options: ReconcileOptions, unwanted: readonly Held[]): Promise<void> {
  await eachLimited(unwanted, PARALLEL, async (held) => {
    if (isUsedInCache(options, held)) return;
    const [reservation, { namespace, network, member }] = held;
    // The StatefulSet first: while it is there, a new pod may follow the one that is found missing.
    const set = { kind: KINDS.StatefulSet, namespace, name: workloadName(network, member) };
    const statefulSet = await readIfThere(options.http, set);
    const pod = { kind: KINDS.Pod, namespace, name: podName(network, member) };
    if (isUsed(reservation, statefulSet, await readIfThere(options.http, pod))) return;
    await release(options, held, "no StatefulSet and no pod has it");
  });
}

async function release(
  { http, actionLog }: ReconcileOptions,
  [{ metadata }, { namespace, network, member }]: Held,
  reason: string,
): Promise<void> {
  const { name = "", uid = "", resourceVersion = "" } = metadata;
  const ref = { kind: KINDS.TimeCoinKeyReservation, name };
  if (!(await unlessOvertaken(http.delete(ref, { uid, resourceVersion })))) return;
  actionLog.did("released a key", { network: `${namespace}/${network}`, member, reason });
}

/** False if someone has changed or deleted the reservation meanwhile. The cache will show that. */
export async function unlessOvertaken(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    if (isNotFound(error) || isConflict(error)) return false;
    throw error;
  }
}
