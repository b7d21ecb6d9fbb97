/**
 * Evicts a pod for a rollout. The pod, and everything that its successor needs, is read again first: an object deleted
 * since the plan would be lost with the pod. The UID binds the eviction to that pod, and the eviction API enforces the
 * disruption budgets.
 */

import { isBudgetRefusal, isConflict, isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { podFactsOf } from "../../../observe/object-facts.ts";
import type { Decision } from "../../../plan/decision.ts";
import { movedForDrain } from "../../../plan/drain/drain.ts";
import type { NetworkView } from "../../shared/build.ts";
import { refuseStaleDecision, wouldComeBack } from "../../shared/guards.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import type { Refusals } from "../failures/refusals.ts";

export async function evictAsDecided(
  options: ReconcileOptions,
  view: NetworkView,
  work: {
    readonly decision: Decision;
    readonly object: NetworkObject;
    readonly refusals: Refusals;
  },
): Promise<void> {
  const { evict } = work.decision;
  if (evict === undefined) return;
  const { namespace } = view.facts.network;
  const name = evict.podName;
  const refused = `eviction of ${evict.podUID}`;
  const budgetMessage = `a disruption budget refuses the eviction of ${evict.member}; it is retried later`;
  // A budget lags behind every rollout for some seconds. If it keeps refusing, retry only every 30 s.
  if (options.streaks.lasts(refused) && !options.pace.isDue(refused)) {
    work.refusals.noteBudget(budgetMessage);
    return;
  }
  const pod = await readIfThere(options.http, { kind: KINDS.Pod, namespace, name });
  const believed = view.facts.members.find(({ member }) => member.name === evict.member)?.pod;
  if (pod?.metadata.uid !== evict.podUID) return;
  // The pod has started since the plan saw it, so stopping it now needs the arbiter.
  if (believed?.running === false && podFactsOf(pod).running) return;
  if (!(await wouldComeBack(options, view, evict.member))) return;
  if (believed?.running === true) refuseStaleDecision(options, view, name);
  const event = { regarding: work.object, related: pod, action: "EvictPod" } as const;
  try {
    await options.http.evict({ namespace, name }, { uid: evict.podUID });
  } catch (error) {
    if (isNotFound(error) || isConflict(error)) return; // that pod is gone already
    if (!isBudgetRefusal(error)) throw error;
    work.refusals.noteBudget(budgetMessage);
    options.streaks.failed(refused);
    if (!options.pace.isDue(refused)) return;
    options.pace.note(refused);
    options.events.record({
      ...event,
      type: "Warning",
      reason: "EvictionRefused",
      note: budgetMessage,
    });
    return;
  }
  const note = movedForDrain(view.facts).includes(evict.member)
    ? `stopped pod ${name} so that it leaves its cordoned worker`
    : `stopped pod ${name} so that an up-to-date one replaces it`;
  options.events.record({ ...event, type: "Normal", reason: "PodEvicted", note });
}
