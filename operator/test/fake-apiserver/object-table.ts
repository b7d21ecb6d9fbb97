/**
 * The fake's etcd: current objects, one revision counter, and a bounded history that watches replay. Objects are never
 * mutated: every write stores a new one.
 */
import { oncePer } from "@timecoin/protocol/types/once-per";
import type { KubeObject, ResourceKind } from "../../src/kube/types.ts";
import type { Ownership } from "./managed-fields.ts";

export interface Row {
  readonly kind: ResourceKind;
  readonly object: KubeObject;
  readonly ownership: Ownership;
}

export interface Mutation {
  readonly revision: number;
  readonly kind: ResourceKind;
  /** What was there before, absent for a creation. */
  readonly before: KubeObject | undefined;
  /** What is there now; for a deletion the last state, with the revision of the deletion. */
  readonly after: KubeObject;
  readonly deleted: boolean;
}

interface Collection {
  readonly rows: Map<string, Row>;
  sorted?: readonly KubeObject[] | undefined;
}

/** A stored object is sent many times. */
const serialized = oncePer((object: object) => ({ text: JSON.stringify(object) }));
export const jsonTextOf = (object: object): string => serialized(object).text;

const MAX_HISTORY = 10_000;

export class ObjectTable {
  /** By plural, which is unique among the kinds served. */
  readonly #collections = new Map<string, Collection>();
  readonly #listeners = new Set<(mutation: Mutation) => void>();
  #history: Mutation[] = [];
  #revision = 100;
  /** Watches may start here or later. */
  #floor = 100;

  get revision(): number {
    return this.#revision;
  }

  get floor(): number {
    return this.#floor;
  }

  row(kind: ResourceKind, namespace: string | undefined, name: string): Row | undefined {
    return this.#collection(kind).rows.get(rowKey(namespace, name));
  }

  /** The objects of a kind, sorted by namespace and name. The same array until one of them changes. */
  all(kind: ResourceKind): readonly KubeObject[] {
    const collection = this.#collection(kind);
    collection.sorted ??= [...collection.rows]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, row]) => row.object);
    return collection.sorted;
  }

  /** Stores the row under the next revision and notifies the watches. */
  put(row: Row): KubeObject {
    const { kind } = row;
    const { name = "", namespace } = row.object.metadata;
    const before = this.row(kind, namespace, name)?.object;
    const after = this.#stamped(row.object);
    this.#collection(kind).rows.set(rowKey(namespace, name), { ...row, object: after });
    this.#publish({ revision: this.#revision, kind, before, after, deleted: false });
    return after;
  }

  remove({ kind, object: before }: Row): void {
    const { name = "", namespace } = before.metadata;
    this.#collection(kind).rows.delete(rowKey(namespace, name));
    const after = this.#stamped(before);
    this.#publish({ revision: this.#revision, kind, before, after, deleted: true });
  }

  /** What happened after `revision`, oldest first. */
  since(revision: number): Mutation[] {
    return this.#history.filter((mutation) => mutation.revision > revision);
  }

  /** Calls `listener` with every mutation until the returned function is called. */
  subscribe(listener: (mutation: Mutation) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Forgets the history: every older resource version is Gone from now on. */
  compact(): void {
    this.#history = [];
    this.#floor = ++this.#revision;
  }

  #collection({ plural }: ResourceKind): Collection {
    let collection = this.#collections.get(plural);
    if (collection === undefined) this.#collections.set(plural, (collection = { rows: new Map() }));
    return collection;
  }

  #stamped(object: KubeObject): KubeObject {
    const resourceVersion = String(++this.#revision);
    return { ...object, metadata: { ...object.metadata, resourceVersion } };
  }

  #publish(mutation: Mutation): void {
    this.#collection(mutation.kind).sorted = undefined;
    this.#history.push(mutation);
    if (this.#history.length > MAX_HISTORY) {
      this.#floor = this.#history.shift()?.revision ?? this.#floor;
    }
    for (const listener of this.#listeners) listener(mutation);
  }
}

const rowKey = (namespace: string | undefined, name: string) => `${namespace ?? ""}/${name}`;
