/**
 * The cache of one collection: frozen objects, keyed by namespace/name and indexed by the configured labels. Every
 * write returns its changes, in which a different UID is a deletion and a creation, never an update. Only its Reflector
 * writes to it.
 */
import { isJsonObject, KubeError } from "../errors.ts";
import type { KubeObject } from "../types.ts";

export type Change =
  | { readonly type: "added"; readonly key: string; readonly object: KubeObject }
  | {
      readonly type: "updated";
      readonly key: string;
      readonly object: KubeObject;
      readonly previous: KubeObject;
    }
  | { readonly type: "deleted"; readonly key: string; readonly object: KubeObject };

export interface StoreOptions {
  /** The labels to index for byLabel. */
  readonly labels?: readonly string[];
  /** Keep managedFields, which are often half of an object. Needed only if field ownership matters. */
  readonly keepsOwners?: boolean;
  readonly maxObjects?: number;
}

/** `namespace/name`, or `name` for a cluster-scoped kind. */
export function keyOf(object: KubeObject): string {
  const { name = "", namespace } = object.metadata;
  return namespace === undefined ? name : `${namespace}/${name}`;
}

type Index = Map<string, Set<string>>;

export class ObjectStore {
  readonly #maxObjects: number;
  readonly #labels: readonly string[];
  readonly #keepsOwners: boolean;
  #objects = new Map<string, KubeObject>();
  #index: Index = new Map();

  constructor(options: StoreOptions = {}) {
    this.#labels = options.labels ?? [];
    this.#keepsOwners = options.keepsOwners ?? false;
    this.#maxObjects = options.maxObjects ?? 50_000;
  }

  get size(): number {
    return this.#objects.size;
  }

  get(key: string): KubeObject | undefined {
    return this.#objects.get(key);
  }

  all(): KubeObject[] {
    return [...this.#objects.values()];
  }

  /** The objects with this label. `name` must be an indexed label. */
  byLabel(name: string, value: string): KubeObject[] {
    if (!this.#labels.includes(name)) {
      throw new KubeError({ code: "InvalidRequest", message: `label ${name} is not indexed` });
    }
    const found: KubeObject[] = [];
    for (const key of this.#index.get(labelTerm(name, value)) ?? []) {
      const object = this.#objects.get(key);
      if (object !== undefined) found.push(object);
    }
    return found;
  }

  /** Stores an object. Throws TooLarge if the store is full. */
  set(incoming: KubeObject): Change[] {
    const object = this.#frozen(incoming);
    const key = keyOf(object);
    const previous = this.#objects.get(key);
    if (previous === undefined && this.#objects.size >= this.#maxObjects) throw this.#full();
    if (previous !== undefined) this.#unindex(key, previous);
    this.#objects.set(key, object);
    this.#addToIndex(this.#index, key, object);
    return changes(key, previous, object);
  }

  /** Removes the object, unless the stored one has a different UID. */
  delete(incoming: KubeObject): Change[] {
    const key = keyOf(incoming);
    const previous = this.#objects.get(key);
    if (previous === undefined || previous.metadata.uid !== incoming.metadata.uid) return [];
    this.#objects.delete(key);
    this.#unindex(key, previous);
    return [{ type: "deleted", key, object: this.#frozen(incoming) }];
  }

  /** Replaces all contents atomically. Throws TooLarge, and changes nothing, if the list is too long. */
  replace(list: readonly KubeObject[]): Change[] {
    if (list.length > this.#maxObjects) throw this.#full();
    const before = this.#objects;
    const after = new Map<string, KubeObject>();
    const index: Index = new Map();
    const result: Change[] = [];
    for (const item of list) {
      const key = keyOf(item);
      const previous = before.get(key);
      const object =
        previous !== undefined && sameVersion(previous, item) ? previous : this.#frozen(item);
      after.set(key, object);
      this.#addToIndex(index, key, object);
      if (object !== previous) result.push(...changes(key, previous, object));
    }
    for (const [key, object] of before) {
      if (!after.has(key)) result.push({ type: "deleted", key, object });
    }
    this.#objects = after;
    this.#index = index;
    return result;
  }

  /** The object in its stored form: deeply frozen. */
  #frozen(object: KubeObject): KubeObject {
    const { managedFields: _, ...metadata } = object.metadata;
    const kept = this.#keepsOwners ? object : { ...object, metadata };
    freeze(kept);
    return kept;
  }

  #addToIndex(index: Index, key: string, object: KubeObject): void {
    for (const term of this.#terms(object)) {
      const keys = index.get(term);
      if (keys === undefined) index.set(term, new Set([key]));
      else keys.add(key);
    }
  }

  #unindex(key: string, object: KubeObject): void {
    for (const term of this.#terms(object)) {
      const keys = this.#index.get(term);
      keys?.delete(key);
      if (keys?.size === 0) this.#index.delete(term);
    }
  }

  #terms(object: KubeObject): string[] {
    const { labels = {} } = object.metadata;
    return this.#labels.flatMap((name) => {
      const value = labels[name];
      return value === undefined ? [] : [labelTerm(name, value)];
    });
  }

  #full(): KubeError {
    return new KubeError({ code: "TooLarge", message: `more than ${this.#maxObjects} objects` });
  }
}

const labelTerm = (name: string, value: string) => `${name}\n${value}`;

const sameVersion = (a: KubeObject, b: KubeObject) =>
  a.metadata.uid === b.metadata.uid && a.metadata.resourceVersion === b.metadata.resourceVersion;

function changes(key: string, previous: KubeObject | undefined, object: KubeObject): Change[] {
  if (previous === undefined) return [{ type: "added", key, object }];
  if (previous.metadata.uid === object.metadata.uid) {
    return [{ type: "updated", key, object, previous }];
  }
  return [
    { type: "deleted", key, object: previous },
    { type: "added", key, object },
  ];
}

function freeze(value: unknown): void {
  if (Array.isArray(value)) value.forEach(freeze);
  else if (isJsonObject(value)) Object.values(value).forEach(freeze);
  else return;
  Object.freeze(value);
}
