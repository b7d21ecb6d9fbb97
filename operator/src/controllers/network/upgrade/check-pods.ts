/**
 * Creates the pods that check a new image, and removes those that are no longer needed. They are evicted, because the
 * operator has no permission to delete pods: that would bypass the members' disruption budgets.
 */

import { checkName, checkPod, FIRST_CONFIG } from "../../../desired/upgrade/check-pod.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { isAlreadyExists, isConflict, isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { isRefusal } from "../../../kube/refusal.ts";
import type { Decision } from "../../../plan/decision.ts";
import { needsVersion } from "../../../plan/rules/first-rules.ts";
import type { NetworkView } from "../../shared/build.ts";
import { contextOf } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

/** False if the API server refuses the check of a new network's image, and the spec names its rules. */
export async function keepCheckPods(
  options: ReconcileOptions,
  view: NetworkView,
  { upgrade: { checks = [] } }: Decision,
): Promise<boolean> {
  const { http, actionLog } = options;
  const { facts, live, workloads } = view;
  const { network } = facts;
  const wanted = new Map(checks.map((check) => [checkName(network, check), check]));
  // Until the status says that they have passed, the pods are the only record of it.
  const isRecord =
    checks.every(({ image }) => image !== undefined) &&
    network.status.upgrade?.stage === "Preparing";
  for (const { name, uid } of facts.checks) {
    if (wanted.has(name) || isRecord) continue;
    await http.evict({ namespace: network.namespace, name }, { uid }).catch((error: unknown) => {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    });
  }
  for (const [name, check] of wanted) {
    const config = check.isFirst ? FIRST_CONFIG : workloads.get(check.member.name)?.config;
    if (live.pods.has(name) || config === undefined) continue;
    const subject = check.settings === undefined ? "a new image" : "new settings";
    try {
      await http.create(KINDS.Pod, checkPod(contextOf(options, view), check, config));
      const reason = `the spec names ${subject}`;
      actionLog.did("created a check pod", { network: view.key, object: `Pod ${name}`, reason });
    } catch (error) {
      if (isAlreadyExists(error)) continue;
      if (!isRefusal(error)) throw error;
      if (facts.genesis.state === "Missing") {
        if (network.spec.rules !== undefined) return false;
        throw new TerminalError(needsVersion(`the check pod is refused (${error.message})`));
      }
      const or = check.isFirst ? "" : ", or set spec.upgrade.prepare to false";
      throw new TerminalError(`${error.message}. This pod checks ${subject}: allow it${or}`);
    }
  }
  return true;
}
