/** Starts and removes the pod of plan/backup/chain-search.ts. */
import { isSearchPodName, searchPod } from "../../../desired/backup/search-pod.ts";
import { serviceAccount } from "../../../desired/desired.ts";
import { withIntentHash } from "../../../desired/intent-hash.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { bucketPodsOf } from "../../../observe/backup/bucket-pods.ts";
import { isRetryDue } from "../../../plan/backup/chain-search.ts";
import { createOnce, evictBucketPod } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { keepBucketPolicy } from "./backups.ts";

export async function keepSearchPod(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<void> {
  const { facts } = view;
  const { network, chainSearch: { pod: current, access } = {} } = facts;
  for (const pod of bucketPodsOf(options.reflectors, network)) {
    const isKept = pod.uid === current?.uid && !isRetryDue(facts, pod);
    if (isSearchPodName(network, pod.name) && !isKept && !pod.deleting)
      await evictBucketPod(options, network.namespace, pod);
  }
  if (access === undefined || "fault" in access) return;
  const context = contextOf(options, view);
  // The network has no object yet.
  await applyOne(options, work.object, withIntentHash(serviceAccount(context)));
  await keepBucketPolicy(options, view, work);
  await createOnce(options, KINDS.Pod, searchPod(context, access));
}
