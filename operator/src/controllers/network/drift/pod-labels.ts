/**
 * Restores the labels that select a member's pod. Without them its StatefulSet orphans it, and no budget, Service or
 * NetworkPolicy covers it. A StatefulSet does not restore them itself.
 */

import {
  INSTANCE_LABEL,
  MANAGED_BY,
  MANAGED_BY_LABEL,
  memberSelector,
  roleSelector,
} from "../../../desired/labels.ts";
import { claimName, podName, workloadName } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { driftAt } from "../../../observe/drift/drift.ts";
import { listIn, objectIn, textIn } from "../../../observe/object-facts.ts";
import type { MemberFacts } from "../../../plan/facts.ts";
import { isPodless } from "../../../plan/health/failing.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { reportRepair } from "../apply.ts";

const STOPPED_MS = 600_000;

export async function keepPodLabels(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const { name: network, namespace } = view.facts.network;
  for (const subject of view.facts.members) {
    const { member } = subject;
    const name = podName(network, member.name);
    const live = view.live.pods.get(name) ?? (await unlistedPod(options, view, subject));
    if (live === undefined || live.metadata.deletionTimestamp !== undefined) continue;
    const labels = {
      [MANAGED_BY_LABEL]: MANAGED_BY,
      ...memberSelector(network, member),
      ...roleSelector(network, member.role),
      // A budget with signers selects by it.
      ...(subject.signer && { [INSTANCE_LABEL]: network }),
    };
    const drift = Object.entries(labels)
      .filter(([label, value]) => live.metadata.labels?.[label] !== value)
      .map(([label]) => driftAt(live, ["metadata", "labels", label]));
    const { uid = "", resourceVersion } = live.metadata;
    if (drift.length === 0 || !options.pace.isDue(uid)) continue;
    const ref = { kind: KINDS.Pod, namespace, name };
    await options.http.mergePatch(ref, { metadata: { resourceVersion, labels } });
    options.pace.note(uid);
    const reason = "somebody changed them";
    options.actionLog.did("restored labels", { network: view.key, member: member.name, reason });
    reportRepair(options, object, { live, drift });
  }
}

/**
 * The stores know pods by their labels, so a pod without them is read by name. That happens every 30 s while the
 * member should have a pod. For a member that is stopped on purpose, it happens at the stop and then every 10 minutes.
 * A pod of that name that does not mount the member's claim is not ours.
 */
async function unlistedPod(
  { http, pace }: ReconcileOptions,
  { facts, live }: NetworkView,
  subject: MemberFacts,
): Promise<KubeObject | undefined> {
  const { name: network, namespace } = facts.network;
  const member = subject.member.name;
  const statefulSet = live.statefulSets.get(workloadName(network, member));
  const search = `pod of ${statefulSet?.metadata.uid}/${statefulSet?.metadata.generation}`;
  const isDue =
    statefulSet?.spec?.["replicas"] === 0
      ? pace.isDue(search, STOPPED_MS)
      : isPodless(facts, subject) && pace.isDue(search);
  if (!isDue) return undefined;
  const ref = { kind: KINDS.Pod, namespace, name: podName(network, member) };
  const pod = await readIfThere(http, ref);
  const claims = listIn(pod?.spec, "volumes").map((volume) =>
    textIn(objectIn(volume, "persistentVolumeClaim"), "claimName"),
  );
  if (claims.includes(claimName(network, member))) return pod;
  pace.note(search);
  return undefined;
}
