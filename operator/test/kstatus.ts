/**
 * How kstatus (fluxcd/cli-utils) classifies a custom resource. e2e/release/gitops.test.ts runs the library itself.
 */
import { ConditionsSchema } from "../src/api/condition.ts";
import { UNOBSERVED } from "../src/api/kstatus.ts";
import type { KubeObject } from "../src/kube/types.ts";

/** The result, and the reason of the condition that decides it. */
export function kstatusOf(object: KubeObject | undefined): string {
  const status: KubeObject["status"] = object?.status ?? UNOBSERVED;
  if (status["observedGeneration"] !== object?.metadata.generation) return "InProgress Unobserved";
  const conditions = ConditionsSchema.parse(status["conditions"] ?? []);
  for (const { type, status: holds, reason } of conditions) {
    if (holds === "True" && type === "Reconciling") return `InProgress ${reason}`;
    if (holds === "True" && type === "Stalled") return `Failed ${reason}`;
  }
  const ready = conditions.find(({ type }) => type === "Ready");
  return ready === undefined || ready.status === "True" ? "Current" : `InProgress ${ready.reason}`;
}
