/** Starts and removes the pod that plan/copy/propose.ts asks for. */
import { statePod } from "../../../desired/copy/state-pod.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { createOnce, evictBucketPod } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import type { Work } from "../apply.ts";
import { keepBucketPolicy } from "../backup/backups.ts";

export async function keepStatePod(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<void> {
  const { start, remove } = work.decision.statePod ?? {};
  if (remove !== undefined) await evictBucketPod(options, view.facts.network.namespace, remove);
  if (start === undefined) return;
  // In a namespace that denies all traffic, the pod would fail without its policy.
  await keepBucketPolicy(options, view, work);
  const pod = statePod(contextOf(options, view), start);
  if (!(await createOnce(options, KINDS.Pod, pod))) return;
  const reason = "the chain begins with the state of another one";
  const object = `Pod ${pod.metadata.name}`;
  options.actionLog.did("started a pod", { network: view.key, object, reason });
}
