/**
 * Recognizes a worker that is being drained. `kubectl drain` cordons it, but Karpenter and the cluster autoscaler only
 * set a taint. The rest of the operator calls all of these workers cordoned.
 */

import type { KubeObject } from "../../kube/types.ts";
import { listIn, textIn } from "../object-facts.ts";

const CORDON_TAINT = "node.kubernetes.io/unschedulable";
const AUTOSCALER_TAINTS: ReadonlySet<string> = new Set([
  "karpenter.sh/disrupted",
  // Karpenter before version 1.0.
  "karpenter.sh/disruption",
  "ToBeDeletedByClusterAutoscaler",
]);

const listDrainTaints = ({ spec }: KubeObject): readonly string[] => [
  ...(spec?.["unschedulable"] === true ? [CORDON_TAINT] : []),
  ...listIn(spec, "taints")
    .map((taint) => textIn(taint, "key"))
    .filter((key) => AUTOSCALER_TAINTS.has(key)),
];

export const isCordoned = (worker: KubeObject): boolean => listDrainTaints(worker).length > 0;

/** The scheduler may put such a pod back on the worker, and each of its successors, too. */
export const toleratesCordon = (pod: KubeObject | undefined, worker: KubeObject): boolean =>
  listDrainTaints(worker).every((taint) =>
    listIn(pod?.spec, "tolerations").some(
      (each) =>
        ["", taint].includes(textIn(each, "key")) &&
        ["", "NoSchedule"].includes(textIn(each, "effect")),
    ),
  );
