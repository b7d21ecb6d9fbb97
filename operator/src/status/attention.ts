/** How closely the collector watches the members of a network until its next reconcile. */

import type { Assessment } from "./conditions.ts";

export function chooseAttention({
  needsFreshResponses,
  conditions,
}: Assessment): "Arbiter" | "Attentive" | "Relaxed" {
  if (needsFreshResponses) return "Arbiter";
  const atRest = conditions.Quorate.status === "True" && conditions.Progressing.status === "False";
  return atRest ? "Relaxed" : "Attentive";
}
