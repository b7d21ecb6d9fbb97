/**
 * Fields that the operator leaves unset, and that undo its own if someone adds them. An apply does not remove another
 * manager's field, and the API server refuses most of these next to ours. So they count as drift, and are removed
 * before the apply.
 */
import type { Manifest } from "../api/manifest.ts";
import { isJsonObject } from "../kube/errors.ts";
import type { JsonObject, KubeObject } from "../kube/types.ts";

type Path = readonly string[];

const RIVALS: Readonly<Record<string, readonly Path[]>> = {
  PodDisruptionBudget: [
    ["spec", "minAvailable"],
    ["spec", "maxUnavailable"],
  ],
  StatefulSet: [
    ["spec", "ordinals"],
    ["spec", "updateStrategy", "rollingUpdate"],
  ],
  Service: [["spec", "externalName"]],
};

const valueAt = (object: unknown, path: Path): unknown =>
  path.reduce((value, name) => (isJsonObject(value) ? value[name] : undefined), object);

/** The paths of those that `live` has and `intent` has not. */
export const rivalFields = (intent: Manifest, live: KubeObject): readonly Path[] =>
  (RIVALS[intent.kind] ?? []).filter(
    (path) => valueAt(live, path) !== undefined && valueAt(intent, path) === undefined,
  );

/**
 * The merge patch that removes them; undefined if there are none. It also restores their sibling fields, so the object
 * is always valid and a budget never allows more in between.
 */
export function withoutRivals(intent: Manifest, live: KubeObject): JsonObject | undefined {
  const paths = rivalFields(intent, live);
  if (paths.length === 0) return undefined;
  const { template: _, ...own } = structuredClone(valueAt(intent, ["spec"])) as JsonObject;
  const patch = { spec: own };
  for (const path of paths) {
    const parent = valueAt(patch, path.slice(0, -1));
    if (isJsonObject(parent)) Object.assign(parent, { [path.at(-1) ?? ""]: null });
  }
  return patch;
}
