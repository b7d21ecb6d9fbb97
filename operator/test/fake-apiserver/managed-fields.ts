/**
 * Simplified server-side apply, in which a field is a path to a scalar, a whole list or a whole selector. A field that
 * a manager omits since its last apply is removed, unless another manager owns it. Changing another manager's field is
 * a conflict, unless forced. A plain update takes ownership of what it changes.
 */
import { isJsonObject } from "../../src/kube/errors.ts";
import type { JsonObject } from "../../src/kube/types.ts";
import { conflict } from "./failure.ts";

/** The owned paths by manager and operation, e.g. "operator Apply" or "kubectl Update status". */
export type Ownership = ReadonlyMap<string, ReadonlySet<string>>;

export interface Applied {
  readonly object: JsonObject;
  readonly ownership: Ownership;
}

/** A path is its field names joined by this, which no name contains. */
export const SEPARATOR = "\n";

const SERVER_FIELDS = new Set([
  "apiVersion",
  "kind",
  ...[
    "name",
    "namespace",
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "managedFields",
  ].map((field) => `metadata${SEPARATOR}${field}`),
]);

/** The leaves of `object` by path, without the fields that the server sets. */
function leavesOf(object: JsonObject, prefix = "", leaves = new Map<string, unknown>()) {
  for (const [field, value] of Object.entries(object)) {
    const path = prefix + field;
    if (SERVER_FIELDS.has(path)) continue;
    if (isJsonObject(value) && field !== "selector" && Object.keys(value).length > 0)
      leavesOf(value, path + SEPARATOR, leaves);
    else leaves.set(path, value);
  }
  return leaves;
}

/** A copy of the objects in `object`. Lists are shared, because a write only ever replaces them whole. */
const copyOf = (object: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.entries(object).map(([field, value]) => [
      field,
      isJsonObject(value) ? copyOf(value) : value,
    ]),
  );

const same = (a: unknown, b: unknown) => a === b || JSON.stringify(a) === JSON.stringify(b);

/** `live` after an apply of `intent`. */
export function applied(
  live: JsonObject,
  ownership: Ownership,
  request: { readonly intent: JsonObject; readonly owner: string; readonly force: boolean },
): Applied {
  const { intent, owner, force } = request;
  const wanted = leavesOf(intent);
  const present = leavesOf(live);
  const others = [...ownership].filter(([name]) => name !== owner);
  const changed = [...wanted].filter(([path, value]) => !same(present.get(path), value));
  const disputed = changed
    .filter(([path]) => present.has(path))
    .flatMap(([path]) =>
      others.filter(([, paths]) => paths.has(path)).map(([name]) => ({ path, name })),
    );
  if (disputed.length > 0 && !force) throw ownershipConflict(disputed);
  const next = new Map(ownership);
  for (const { path, name } of disputed) next.set(name, without(next.get(name), path));
  const object = copyOf(live);
  for (const path of ownership.get(owner) ?? []) {
    if (!wanted.has(path) && !others.some(([, paths]) => paths.has(path))) erase(object, path);
  }
  for (const [path, value] of changed) write(object, path, value);
  const owned = ownership.get(owner);
  if (owned?.size !== wanted.size || [...owned].some((path) => !wanted.has(path)))
    next.set(owner, new Set(wanted.keys()));
  return { object, ownership: next };
}

/** Which manager has which fields once `owner` has changed `before` into `after` by a plain write. */
export function updated(
  ownership: Ownership,
  owner: string,
  before: JsonObject,
  after: JsonObject,
): Ownership {
  const old = leavesOf(before);
  const now = leavesOf(after);
  const changed = [...now].filter(([path, value]) => !same(old.get(path), value));
  const removed = [...old].filter(([path]) => !now.has(path));
  const next = new Map(ownership);
  for (const [path] of [...changed, ...removed]) {
    for (const name of next.keys()) next.set(name, without(next.get(name), path));
  }
  next.set(owner, new Set([...(next.get(owner) ?? []), ...changed.map(([path]) => path)]));
  return next;
}

/** A write changes the paths of few managers, so the trees of the others are kept. */
const trees = new WeakMap<ReadonlySet<string>, JsonObject>();

function treeOf(paths: ReadonlySet<string>): JsonObject {
  const known = trees.get(paths);
  if (known !== undefined) return known;
  const tree = {};
  for (const path of paths) write(tree, `f:${path.replaceAll(SEPARATOR, `${SEPARATOR}f:`)}`, {});
  trees.set(paths, tree);
  return tree;
}

/** As metadata.managedFields shows it. */
export function managedFieldsOf(ownership: Ownership, apiVersion: string): unknown[] {
  return [...ownership]
    .filter(([, paths]) => paths.size > 0)
    .map(([name, paths]) => {
      const [manager, operation, subresource] = name.split(" ");
      const fieldsV1 = treeOf(paths);
      const where = subresource === undefined ? {} : { subresource };
      return { manager, operation, apiVersion, fieldsType: "FieldsV1", fieldsV1, ...where };
    });
}

/** Parses metadata.managedFields; undefined if it is empty. */
export function ownershipIn(managedFields: readonly unknown[] = []): Ownership | undefined {
  const entries = managedFields.filter(isJsonObject).map((entry) => {
    const name = [entry["manager"], entry["operation"], entry["subresource"]].filter(Boolean);
    return [name.join(" "), new Set(pathsIn(entry["fieldsV1"], []))] as const;
  });
  return entries.length === 0 ? undefined : new Map(entries);
}

function pathsIn(fields: unknown, path: readonly string[]): string[] {
  const inner = isJsonObject(fields) ? Object.entries(fields) : [];
  if (inner.length === 0) return path.length === 0 ? [] : [path.join(SEPARATOR)];
  return inner.flatMap(([key, value]) => pathsIn(value, [...path, key.slice(2)]));
}

function ownershipConflict(disputed: readonly { readonly path: string; readonly name: string }[]) {
  const causes = disputed.map(({ path, name }) => ({
    reason: "FieldManagerConflict",
    message: `conflict with "${name.split(" ", 1)[0]}"`,
    field: `.${path.replaceAll(SEPARATOR, ".")}`,
  }));
  return conflict(`Apply failed with ${causes.length} conflicts`, causes);
}

const without = (paths: ReadonlySet<string> | undefined, path: string) =>
  new Set([...(paths ?? [])].filter((other) => other !== path));

function write(object: JsonObject, path: string, value: unknown): void {
  const segments = path.split(SEPARATOR);
  const last = segments.pop() ?? "";
  let at: object = object;
  for (const segment of segments) {
    if (!isJsonObject(Reflect.get(at, segment))) Reflect.set(at, segment, {});
    at = Reflect.get(at, segment) as object;
  }
  Reflect.set(at, last, isJsonObject(value) ? copyOf(value) : value);
}

function erase(object: JsonObject, path: string): void {
  const segments = path.split(SEPARATOR);
  const last = segments.pop() ?? "";
  const parent = segments.reduce<unknown>(
    (at, part) => (isJsonObject(at) ? at[part] : undefined),
    object,
  );
  if (!isJsonObject(parent)) return;
  Reflect.deleteProperty(parent, last);
  // An object is removed with its last field.
  if (segments.length > 1 && Object.keys(parent).length === 0)
    erase(object, segments.join(SEPARATOR));
}
