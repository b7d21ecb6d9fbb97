/** A task that belongs to its network: it is deleted with it, and no backup tool saves it. */
import type { Manifest } from "../../api/manifest.ts";
import { API_VERSION, ownerOf, type TimeCoinNetwork } from "../../api/network.ts";
import { TASK_KIND, type TaskSpec } from "../../api/task.ts";
import { NOT_BACKED_UP } from "../labels.ts";

export const ownTask = (
  network: Pick<TimeCoinNetwork, "name" | "namespace" | "uid">,
  name: string,
  fields: Omit<TaskSpec, "networkRef">,
): Manifest => ({
  apiVersion: API_VERSION,
  kind: TASK_KIND,
  metadata: {
    name,
    namespace: network.namespace,
    labels: NOT_BACKED_UP,
    // Blocking the owner's deletion needs a permission that the users of the plugin may lack.
    ownerReferences: [{ ...ownerOf(network), blockOwnerDeletion: false }],
  },
  spec: { networkRef: { name: network.name }, ...fields },
});
