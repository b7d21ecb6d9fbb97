/**
 * The status of a finished task or experiment. Its result never changes. But its spec can still be edited (`abort`,
 * `approvedPlan`), and an older operator wrote neither Reconciling nor Stalled. kstatus would then wait forever, or
 * take a failure for a success. So these two conditions and the observed generation are kept current.
 */
import { isDeepStrictEqual } from "node:util";
import { type Condition, conditionOf } from "../../api/condition.ts";
import { KSTATUS_TYPES, type Kstatus, withoutKstatus } from "../../api/kstatus.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { KubeObject, ResourceKind } from "../../kube/types.ts";
import { applyStatus } from "./apply-status.ts";
import type { ReconcileOptions } from "./options.ts";

interface Finished {
  readonly kind: ResourceKind;
  readonly object: KubeObject;
  readonly status: { readonly conditions?: readonly Condition[] | undefined };
  readonly kstatus: Kstatus;
}

export async function keepFinalStatus(
  { http, clock }: Pick<ReconcileOptions, "http" | "clock">,
  { kind, object, status: before, kstatus }: Finished,
): Promise<void> {
  const { name = "", namespace = "", resourceVersion = "", generation = 1 } = object.metadata;
  const previous = before.conditions ?? [];
  const context = { previous, generation, now: rfc3339(clock.epochMs()) };
  const conditions = [
    ...withoutKstatus(previous).map((each) => ({ ...each, observedGeneration: generation })),
    ...KSTATUS_TYPES.map((type) => conditionOf(type, kstatus[type], context)),
  ];
  const status = { ...before, observedGeneration: generation, conditions };
  if (isDeepStrictEqual(status, before)) return;
  const metadata = { name, namespace, resourceVersion };
  await applyStatus(http, kind, {
    apiVersion: object.apiVersion,
    kind: object.kind,
    metadata,
    status,
  });
}
