/**
 * The last checks before a pod is stopped or a claim is deleted. They bypass the caches, because these actions cannot
 * be undone.
 */

import { CONFIRMED_ANNOTATION } from "../../desired/labels.ts";
import { claimName, genesisName, keysName, podName } from "../../desired/names.ts";
import { isNotFound } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { NetworkView } from "./build.ts";
import type { ReconcileOptions } from "./options.ts";

/** How old a decision may be when it stops a pod or changes the set. Another validator may have failed since. */
const MAX_DECISION_AGE_MS = 10_000;

/** Ends a reconcile whose responses are too old for an action that may cost a vote. */
export function refuseStaleDecision(
  { clock }: ReconcileOptions,
  { readAtMs }: NetworkView,
  subject: string,
): void {
  if (clock.monotonicMs() - readAtMs <= MAX_DECISION_AGE_MS) return;
  throw new Error(
    `the API server is so slow that the decision about ${subject} is too old to act on`,
  );
}

/** Whether claim, key and genesis exist and are not being deleted. If not, the next reconcile reports DataAtRisk. */
export async function wouldComeBack(
  options: ReconcileOptions,
  { facts }: NetworkView,
  member: string,
): Promise<boolean> {
  const { name: network, namespace } = facts.network;
  const subject = facts.members.find((each) => each.member.name === member)?.member;
  const keys = keysName(network, subject ?? { name: member });
  const needed = await Promise.all([
    readIfThere(options.http, {
      kind: KINDS.PersistentVolumeClaim,
      namespace,
      name: claimName(network, member),
    }),
    readIfThere(options.http, { kind: KINDS.Secret, namespace, name: keys }),
    readIfThere(options.http, { kind: KINDS.ConfigMap, namespace, name: genesisName(network) }),
  ]);
  return needed.every(
    (object) => object !== undefined && object.metadata.deletionTimestamp === undefined,
  );
}

/** Whether the member's claim is being deleted and only waits for its pod to stop, by fresh reads. */
export async function wouldLoseClaim(
  { http }: ReconcileOptions,
  { facts }: NetworkView,
  member: string,
): Promise<boolean> {
  const { name: network, namespace } = facts.network;
  const claim = { kind: KINDS.PersistentVolumeClaim, namespace, name: claimName(network, member) };
  if ((await readIfThere(http, claim))?.metadata.deletionTimestamp === undefined) return false;
  const pod = { kind: KINDS.Pod, namespace, name: podName(network, member) };
  return (await readIfThere(http, pod)) !== undefined;
}

/** With `uid`, deletes the claim only if it has that UID. */
export async function deleteClaim(
  { http }: ReconcileOptions,
  { uid, ...place }: { readonly namespace: string; readonly name: string; readonly uid?: string },
): Promise<void> {
  const ref = { kind: KINDS.PersistentVolumeClaim, ...place };
  const claim = await readIfThere(http, ref);
  if (claim === undefined || (uid !== undefined && claim.metadata.uid !== uid)) return;
  // The chart's admission policy requires this annotation before a validator's claim may be deleted.
  const metadata = { annotations: { [CONFIRMED_ANNOTATION]: "true" } };
  if (claim.metadata.annotations?.[CONFIRMED_ANNOTATION] !== "true")
    await http.mergePatch(ref, { metadata });
  await unlessGone(http.delete(ref, { uid: claim.metadata.uid ?? "", propagation: "Background" }));
}

export async function unlessGone(deletion: Promise<void>): Promise<void> {
  try {
    await deletion;
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
