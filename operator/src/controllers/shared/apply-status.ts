/**
 * Every status is written here. A field stays as long as any manager owns it, so after the write each former field
 * manager of the operator releases its fields with an empty apply (docs/design/operator.md#drift). Fields that others
 * added are removed, because readers would trust them as the operator's. Only their conditions stay.
 */
import { isJsonObject } from "../../kube/errors.ts";
import type { KubeHttp } from "../../kube/http.ts";
import type { JsonObject, KubeObject, ResourceKind } from "../../kube/types.ts";
import { formerManagersOf, STATUS_MANAGER } from "../../observe/drift/drift.ts";
import { wholeStatus } from "./old-crd.ts";

const AS_OWNER = { fieldManager: STATUS_MANAGER, force: true };

/**
 * A dry run.
 * @throws OldCrd if the CRD lacks a field of this status.
 */
export async function tryStatus(
  http: Pick<KubeHttp, "tryApplyStatus">,
  kind: ResourceKind,
  intent: KubeObject,
): Promise<void> {
  await wholeStatus(intent, http.tryApplyStatus(kind, intent, AS_OWNER));
}

/** @throws OldCrd if the CRD lacks a field of this status. */
export async function applyStatus(
  http: Pick<KubeHttp, "applyStatus" | "mergePatchStatus">,
  kind: ResourceKind,
  intent: KubeObject,
): Promise<void> {
  let live = await wholeStatus(intent, http.applyStatus(kind, intent, AS_OWNER));
  for (const fieldManager of formerManagersOf(live, "status")) {
    // The resourceVersion protects a permit that another operator has written since.
    const metadata = { ...intent.metadata, resourceVersion: live.metadata.resourceVersion ?? "" };
    const nothing = { apiVersion: intent.apiVersion, kind: intent.kind, metadata };
    live = await http.applyStatus(kind, nothing, { fieldManager });
  }
  const status = surplusOf(live.status ?? {}, intent.status ?? {});
  if (Object.keys(status).length === 0) return;
  const { name = "", namespace = "", resourceVersion } = live.metadata;
  await http.mergePatchStatus({ kind, name, namespace }, { metadata: { resourceVersion }, status });
}

/** The merge patch that removes the fields which `live` has and `wanted` has not. It does not look into lists. */
function surplusOf(live: JsonObject, wanted: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(live).flatMap(([name, value]): [string, JsonObject | null][] => {
      const own = wanted[name];
      if (own === undefined) return [[name, null]];
      const inner = isJsonObject(value) && isJsonObject(own) ? surplusOf(value, own) : {};
      return Object.keys(inner).length === 0 ? [] : [[name, inner]];
    }),
  );
}
