/** Expands the claims that the plan names. A refusal is reported in StorageAtRisk, and holds up nothing else. */

import { rfc3339 } from "../../../api/rfc3339.ts";
import { GROWN_AT_ANNOTATION } from "../../../desired/labels.ts";
import { claimName } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../../kube/refusal.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import type { Work } from "../apply.ts";

export async function growClaims(
  { http, backoff, events }: ReconcileOptions,
  { facts, live }: NetworkView,
  { decision, object, refusals }: Work,
): Promise<void> {
  const { name: network, namespace } = facts.network;
  for (const { member, size } of decision.growClaims) {
    const name = claimName(network, member);
    // The version makes sure that no step is taken twice from a stale cache.
    const { uid, resourceVersion } = live.claims.get(name)?.metadata ?? {};
    const patch = {
      metadata: { resourceVersion, annotations: { [GROWN_AT_ANNOTATION]: rfc3339(facts.nowMs) } },
      spec: { resources: { requests: { storage: size } } },
    };
    const action = { what: `expand claim ${namespace}/${name}`, intent: `${uid}/${size}` };
    try {
      await backoff.run(action, () =>
        http.mergePatch({ kind: KINDS.PersistentVolumeClaim, namespace, name }, patch),
      );
    } catch (error) {
      if (!isRefusal(error)) throw error;
      refusals.noteGrowth(`claim ${name} cannot grow to ${size}: ${describeRefusal(error)}`);
      continue;
    }
    const note = `expanded claim ${name} to ${size}`;
    events.record({
      regarding: object,
      type: "Normal",
      reason: "ClaimGrown",
      action: "Apply",
      note,
    });
  }
}
