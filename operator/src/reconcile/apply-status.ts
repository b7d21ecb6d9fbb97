/**
 * Every status is written here. A field stays while any manager has it. So each former name of the operator gives up
 * its fields after the write, by an apply of nothing (docs/adr/0028).
 */
import type { KubeHttp } from "../kube/http.ts";
import type { KubeObject, ResourceKind } from "../kube/types.ts";
import { formerManagersOf, STATUS_MANAGER } from "./drift.ts";

export async function applyStatus(
  http: Pick<KubeHttp, "applyStatus">,
  kind: ResourceKind,
  intent: KubeObject,
): Promise<void> {
  let live = await http.applyStatus(kind, intent, { fieldManager: STATUS_MANAGER, force: true });
  for (const fieldManager of formerManagersOf(live, "status")) {
    // The version guards a permit that another operator has written since.
    const metadata = { ...intent.metadata, resourceVersion: live.metadata.resourceVersion ?? "" };
    const nothing = { apiVersion: intent.apiVersion, kind: intent.kind, metadata };
    live = await http.applyStatus(kind, nothing, { fieldManager });
  }
}
