/**
 * Drift: fields that the operator applied and someone else has since changed or removed. Whoever changes a field takes
 * it from its owner in `metadata.managedFields`, so values are never compared. Defaults, injected sidecars, another
 * spelling of a quantity and fields that others add are not drift, except for RIVALS. One apply takes the fields back,
 * so the same drift is never found twice (docs/design/operator.md#drift).
 */
import type { Manifest } from "../../api/manifest.ts";
import { INTENT_ANNOTATION } from "../../desired/labels.ts";
import { hasTrust, withoutTrust } from "../../desired/member/pod-template.ts";
import { isJsonObject } from "../../kube/errors.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { listIn, nodeContainerIn, objectIn, textIn } from "../object-facts.ts";

/** The prefix of the field managers of all operator versions. */
const MANAGER_PREFIX = "timecoin-operator";
export const FIELD_MANAGER = "timecoin-operator";
export const STATUS_MANAGER = "timecoin-operator-status";

export interface Drift {
  /** E.g. `spec.template.spec.containers[timed].image`; "" if the whole object was replaced. */
  readonly field: string;
  /** Who has the field now; undefined if nobody has. */
  readonly manager: string | undefined;
}

/** The fields of `intent` that the operator no longer owns in the live object. */
export function driftOf(intent: Manifest, live: KubeObject): readonly Drift[] {
  const entries = (live.metadata.managedFields ?? []).filter(isJsonObject);
  const isOurs = (entry: JsonObject) => entry["manager"] === FIELD_MANAGER;
  const ours = entries.find((entry) => isOurs(entry) && entry["operation"] === "Apply");
  const others = entries.filter((entry) => !isOurs(entry) && entry["subresource"] !== "status");
  const lost = lostPaths(withoutIdentity(intent), ours?.["fieldsV1"], []);
  return [
    ...lost.map((path) => ({ field: fieldOf(path), manager: managerOf(path, others) })),
    ...rivalFields(intent, live).map((fields) => driftAt(live, fields)),
    ...addedCommand(live),
  ];
}

const COMMAND = [
  "f:spec",
  "f:template",
  "f:spec",
  "f:containers",
  'k:{"name":"timed"}',
  "f:command",
];

/** The operator leaves the node's command to the image. One that someone adds makes the pod run something else. */
function addedCommand({ metadata }: KubeObject): readonly Drift[] {
  const entries = (metadata.managedFields ?? []).filter(isJsonObject);
  const manager = managerOf(
    COMMAND,
    entries.filter((entry) => entry["manager"] !== FIELD_MANAGER),
  );
  return manager === undefined ? [] : [{ field: fieldOf(COMMAND), manager }];
}

/**
 * The merge patch that removes such a command from a StatefulSet; undefined if it has none. A merge patch replaces a
 * list as a whole, so this one repeats the other containers, and holds only for the version that was read.
 */
export function withoutCommand(live: KubeObject): JsonObject | undefined {
  if (addedCommand(live).length === 0) return undefined;
  const pod = objectIn(objectIn(live.spec, "template"), "spec");
  const containers = listIn(pod, "containers").map((container) => {
    const { command: _, ...rest } = container;
    return container["name"] === "timed" ? rest : container;
  });
  const { resourceVersion } = live.metadata;
  return { metadata: { resourceVersion }, spec: { template: { spec: { containers } } } };
}

/** Other managers' fields in a StatefulSet's pod template. They are not drift, but may keep a member from running. */
export function additionsTo({ metadata }: KubeObject): readonly string[] {
  return (metadata.managedFields ?? [])
    .filter(isJsonObject)
    .filter((entry) => !textIn(entry, "manager").startsWith(MANAGER_PREFIX))
    .flatMap((entry) => {
      const path = ["fieldsV1", "f:spec", "f:template", "f:spec"];
      const owned = path.reduce((parent, field) => objectIn(parent, field), entry);
      const fields = Object.keys(owned).flatMap((key) =>
        key.startsWith("f:") ? [key.slice(2)] : [],
      );
      return fields.length === 0
        ? []
        : [`${textIn(entry, "manager")} has written ${fields.join(", ")}`];
    });
}

/** The drift of a field that is known to differ, in an object that is never applied. */
export function driftAt(live: KubeObject, fields: readonly string[]): Drift {
  const path = fields.map((field) => `f:${field}`);
  const entries = (live.metadata.managedFields ?? []).filter(isJsonObject);
  return { field: fieldOf(path), manager: managerOf(path, entries) };
}

/** Whether someone else has one of the fields. A field that is new in the intent has no manager yet. */
export const hasEditor = (drift: readonly Drift[]): boolean =>
  drift.some(({ manager }) => manager !== undefined);

/**
 * The merge patch for an edit that an apply cannot undo, because the API server refuses our fields beside the
 * editor's. Examples: a Service with a renumbered port would have two ports of one name, and only a LoadBalancer may
 * have source ranges. The patch replaces lists as a whole, and removes what the managers in `drift` added to the spec.
 */
export function withoutEdit(
  intent: Manifest,
  live: KubeObject,
  drift: readonly Drift[],
): JsonObject {
  const spec = (live.metadata.managedFields ?? [])
    .filter(isJsonObject)
    .filter((entry) => drift.some(({ manager }) => manager === entry["manager"]))
    .map((entry) => objectIn(objectIn(entry, "fieldsV1"), "f:spec"))
    .reduce(withoutAdded, objectIn(intent, "spec"));
  return { spec };
}

/** `wanted`, and null for each field that only `owned` has. */
function withoutAdded(wanted: JsonObject, owned: JsonObject): JsonObject {
  const names = Object.keys(owned).flatMap((key) => (key.startsWith("f:") ? [key.slice(2)] : []));
  const fields = names.map((name) => {
    const value = wanted[name] ?? null;
    return [name, isJsonObject(value) ? withoutAdded(value, objectIn(owned, `f:${name}`)) : value];
  });
  return { ...wanted, ...Object.fromEntries(fields) };
}

/** Whether the intent hash itself has drifted. Then a different hash does not mean a new intent. */
export const hasLostIntent = (drift: readonly Drift[]): boolean =>
  drift.some(({ field }) =>
    ["metadata", "metadata.annotations", `metadata.annotations.${INTENT_ANNOTATION}`].includes(
      field,
    ),
  );

/** Whether the operator ever applied the object: then it is ours, whatever labels it has lost. */
export const isApplied = (live: KubeObject): boolean =>
  (live.metadata.managedFields ?? []).some(
    (entry) => isJsonObject(entry) && entry["manager"] === FIELD_MANAGER,
  );

/** The names under which other versions of the operator have applied the object, or its status. */
export const formerManagersOf = (
  live: KubeObject | undefined,
  subresource?: "status",
): readonly string[] =>
  (live?.metadata.managedFields ?? [])
    .filter(isJsonObject)
    .filter((entry) => entry["operation"] === "Apply" && entry["subresource"] === subresource)
    .map((entry) => textIn(entry, "manager"))
    .filter((manager) => manager !== (subresource === "status" ? STATUS_MANAGER : FIELD_MANAGER))
    .filter((manager) => manager.startsWith(MANAGER_PREFIX));

/** The fields that identify an object have no manager. */
function withoutIdentity({ apiVersion: _a, kind: _k, metadata, ...rest }: Manifest): JsonObject {
  const { name: _n, namespace: _s, ...others } = metadata;
  return { ...rest, metadata: others };
}

/** Keys of FieldsV1: `f:name` for a field, `k:{"name":"timed"}` for the item of a list with keys. */
type Path = readonly string[];

/**
 * The topmost paths of `value` that are missing in `owned`. A node of FieldsV1 without children is owned
 * as a whole; one with "." alone is an item or a map whose fields are all lost.
 */
function lostPaths(value: unknown, owned: unknown, path: Path): readonly Path[] {
  if (isEmpty(value)) return [];
  if (!isJsonObject(owned)) return [path];
  if (Object.keys(owned).length === 0) return [];
  if (Array.isArray(value)) {
    return value.flatMap((item: unknown) => {
      const key = Object.keys(owned).find((each) => isKeyOf(each, item));
      return key === undefined
        ? [[...path, itemKey(item)]]
        : lostPaths(item, owned[key], [...path, key]);
    });
  }
  if (!isJsonObject(value)) return [path];
  return Object.entries(value).flatMap(([name, field]) =>
    lostPaths(field, owned[`f:${name}`], [...path, `f:${name}`]),
  );
}

/** Nothing to own: the API server keeps no empty lists and maps, nor what is not there. */
const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  (typeof value === "object" && Object.keys(value).length === 0);

/** Whether `k:{...}` names this item. A key field that the item leaves to its default may be anything. */
function isKeyOf(key: string, item: unknown): boolean {
  if (key.startsWith("v:")) return key.slice(2) === JSON.stringify(item);
  if (!key.startsWith("k:") || !isJsonObject(item)) return false;
  const fields: unknown = JSON.parse(key.slice(2));
  return (
    isJsonObject(fields) &&
    Object.entries(fields).every(([name, value]) => (item[name] ?? value) === value)
  );
}

const itemKey = (item: unknown): string =>
  `k:${JSON.stringify(isJsonObject(item) ? { name: item["name"] } : item)}`;

/** The path as people write it. */
function fieldOf(path: Path): string {
  const parts = path.map((part) => {
    if (part.startsWith("f:")) return `.${part.slice(2)}`;
    const key: unknown = JSON.parse(part.slice(2));
    const values = isJsonObject(key) ? Object.values(key) : [key];
    return `[${values.join(",")}]`;
  });
  return parts.join("").replace(/^\./, "");
}

/** The last of `others` that wrote at `path` or below. */
function managerOf(path: Path, others: readonly JsonObject[]): string | undefined {
  const writers = others.filter((entry) => {
    const at = path.reduce<unknown>(
      (node, part) => (isJsonObject(node) ? node[part] : undefined),
      entry["fieldsV1"],
    );
    return at !== undefined;
  });
  const [last] = writers.toSorted((a, b) => (String(a["time"]) < String(b["time"]) ? 1 : -1));
  return typeof last?.["manager"] === "string" ? last["manager"] : undefined;
}

/**
 * Whether the pod was created from a template that someone edited and the operator has since repaired. Its annotations
 * would not show that. A first pod is exempt: `--trust` is removed from the template while it runs.
 */
export function isStray(pod: KubeObject, statefulSet: KubeObject): boolean {
  const { updateRevision, observedGeneration } = statefulSet.status ?? {};
  const revision = pod.metadata.labels?.["controller-revision-hash"];
  if (revision === undefined || typeof updateRevision !== "string") return false;
  if (observedGeneration !== statefulSet.metadata.generation) return false;
  return revision !== updateRevision && !isFirstPodOf(pod, statefulSet);
}

/**
 * Whether the pod matches the template except for `--trust`. Only here are values compared. That cannot
 * loop, because the next pod is not a first one. A webhook may have changed the registry, pinned a digest or added
 * variables.
 */
function isFirstPodOf(pod: KubeObject, { spec }: KubeObject): boolean {
  const actual = nodeContainerIn(pod.spec) ?? {};
  const wanted = nodeContainerIn(objectIn(objectIn(spec, "template"), "spec")) ?? {};
  const variables = listIn(wanted, "env").map(({ name }) => name);
  const programOf = (container: JsonObject) =>
    JSON.stringify([
      textIn(container, "image").replaceAll(/^.*\/|@.*$/g, ""),
      [container["command"], withoutTrust(container["args"])].flat(),
      listIn(container, "env").filter(({ name }) => variables.includes(name)),
    ]);
  return hasTrust(actual["args"]) && programOf(actual) === programOf(wanted);
}

/**
 * Whether someone has set, on the pod itself, the image of the node or of another container of its template. The pod's
 * creator also owns the name and the arguments, and changes by an admission webhook are attributed to the creator.
 */
export function hasEditedImage({ metadata }: KubeObject, statefulSet?: KubeObject): boolean {
  const template = objectIn(objectIn(statefulSet?.spec, "template"), "spec");
  const containers = ["containers", "initContainers"].flatMap((list) =>
    listIn(template, list).map(({ name }) => [list, name] as const),
  );
  const entries = (metadata.managedFields ?? []).filter(isJsonObject);
  return [["containers", "timed"] as const, ...containers].some(([list, name]) =>
    entries.some((entry) => {
      const path = ["fieldsV1", "f:spec", `f:${list}`, itemKey({ name })];
      const owned = path.reduce((parent, field) => objectIn(parent, field), entry);
      return "f:image" in owned && !((name === "timed" ? "f:args" : "f:name") in owned);
    }),
  );
}

/**
 * Fields that the operator leaves unset, and that undo its own if someone adds them. An apply does not remove another
 * manager's field, and the API server refuses most of these next to ours. So they count as drift, and are removed
 * before the apply.
 */
const RIVALS: Readonly<Record<string, readonly Path[]>> = {
  PodDisruptionBudget: [
    ["spec", "minAvailable"],
    ["spec", "maxUnavailable"],
  ],
  StatefulSet: [
    ["spec", "ordinals"],
    ["spec", "updateStrategy", "rollingUpdate"],
  ],
  Deployment: [
    ["spec", "paused"],
    ["spec", "strategy", "rollingUpdate"],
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
