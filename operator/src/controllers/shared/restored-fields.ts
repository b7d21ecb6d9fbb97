/**
 * Whoever creates an object from a backup becomes the manager of all its fields. The operator's apply then only shares
 * them, so a field that leaves the intent would stay. The restorer's fields are therefore assigned to a former field
 * manager of the operator, which releases them after the next apply, even if the operator restarts in between
 * (docs/design/operator.md#drift). Other managers keep their fields.
 *
 * A backup also holds what others added to the original, indistinguishably. Such fields stay with the restorer if
 * losing them could do harm: metadata, the spec of a Service (such as a load balancer's source ranges), and the default
 * class of an Ingress, which admission sets only at creation.
 */
import type { Manifest } from "../../api/manifest.ts";
import { MANAGED_BY_LABEL, NETWORK_LABEL } from "../../desired/labels.ts";
import { isJsonObject } from "../../kube/errors.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { FIELD_MANAGER, formerManagersOf } from "../../observe/drift/drift.ts";
import { objectIn, textIn } from "../../observe/object-facts.ts";

const RESTORED_MANAGER = `${FIELD_MANAGER}-restored`;

const entriesOf = ({ metadata }: KubeObject): readonly JsonObject[] =>
  (metadata.managedFields ?? []).filter(isJsonObject);

const fieldsAt = (entry: JsonObject | undefined, ...path: readonly string[]): JsonObject =>
  path.reduce((parent, name) => objectIn(parent, `f:${name}`), objectIn(entry, "fieldsV1"));

/**
 * Nobody else writes the operator's own labels together with a spec. A controller that applies a copy again and again
 * is not taken for a restorer: it would take the fields back each time.
 */
function isRestorer(entry: JsonObject): boolean {
  const manager = textIn(entry, "manager");
  if (manager.startsWith(FIELD_MANAGER)) return false;
  if (entry["operation"] === "Apply" && manager !== "kubectl") return false;
  const labels = fieldsAt(entry, "metadata", "labels");
  const hasLabels = [NETWORK_LABEL, MANAGED_BY_LABEL].every((name) => `f:${name}` in labels);
  return hasLabels && "f:spec" in fieldsAt(entry);
}

/** A claim is left as it is: nothing can be taken out of its spec. */
const hasRestorer = (live: KubeObject): boolean =>
  live.kind !== "PersistentVolumeClaim" && entriesOf(live).some(isRestorer);

/** Whether a restorer or a former name of the operator has fields of the object. Then an apply is due. */
export const hasFieldsToTake = (live: KubeObject): boolean =>
  hasRestorer(live) || formerManagersOf(live).length > 0;

/** The merge patch that takes the fields over; undefined if there is no restorer. It holds for the version that was read. */
export function withoutRestorer(intent: Manifest, live: KubeObject): JsonObject | undefined {
  const entries = entriesOf(live);
  const restorer = entries.find(isRestorer);
  // A manager has only one entry, so a second restorer waits until the first one's fields are released.
  const isBusy = entries.some(({ manager }) => manager === RESTORED_MANAGER);
  if (restorer === undefined || isBusy || !hasRestorer(live)) return undefined;
  const applied = entries.find(
    ({ manager, operation }) => manager === FIELD_MANAGER && operation === "Apply",
  );
  const divide = (...path: readonly string[]) => {
    const wanted = path.reduce<JsonObject>((parent, name) => objectIn(parent, name), { ...intent });
    const isOurs = (key: string) =>
      (path[0] === "spec" && live.kind !== "Service" && key !== "f:ingressClassName") ||
      key.slice(2) in wanted ||
      key in fieldsAt(applied, ...path);
    const fields = Object.entries(fieldsAt(restorer, ...path));
    return {
      taken: Object.fromEntries(fields.filter(([key]) => isOurs(key))),
      left: Object.fromEntries(fields.filter(([key]) => !isOurs(key))),
    };
  };
  const parts = {
    labels: divide("metadata", "labels"),
    annotations: divide("metadata", "annotations"),
    spec: divide("spec"),
  };
  const fieldsOf = (side: "taken" | "left", others: JsonObject) =>
    withoutEmpty({
      ...others,
      "f:metadata": withoutEmpty({
        ...objectIn(others, "f:metadata"),
        "f:labels": parts.labels[side],
        "f:annotations": parts.annotations[side],
      }),
      "f:spec": parts.spec[side],
    });
  const managedFields = [
    ...entries.filter((entry) => entry !== restorer),
    { ...restorer, fieldsV1: fieldsOf("left", fieldsAt(restorer)) },
    { ...restorer, manager: RESTORED_MANAGER, operation: "Apply", fieldsV1: fieldsOf("taken", {}) },
  ];
  return { metadata: { resourceVersion: live.metadata.resourceVersion, managedFields } };
}

const DIVIDED: ReadonlySet<string> = new Set(["f:metadata", "f:labels", "f:annotations", "f:spec"]);

/** In FieldsV1 an empty object means that the field is owned as a whole. */
const withoutEmpty = (fields: Readonly<Record<string, unknown>>): JsonObject =>
  Object.fromEntries(
    Object.entries(fields).filter(
      ([key, value]) => !DIVIDED.has(key) || Object.keys(value ?? {}).length > 0,
    ),
  );
