/** The types of the Kubernetes API: kinds, references, lists and watch events. */
import type { KubeObject } from "../api/manifest.ts";

export type { JsonObject, KubeObject, ObjectMeta } from "../api/manifest.ts";

/** What a URL and a manifest need to know of a kind. `group` is "" for the core group. */
export interface ResourceKind {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly kind: string;
  readonly clusterScoped?: true;
}

export interface ObjectRef {
  readonly kind: ResourceKind;
  readonly namespace?: string;
  readonly name: string;
}

/** A collection, in all namespaces if `namespace` is absent. */
export interface Scope {
  readonly kind: ResourceKind;
  readonly namespace?: string;
  readonly labelSelector?: string;
  /** Selects by what the API server cannot. Each page of a list is filtered as it arrives. */
  readonly keeps?: (object: KubeObject) => boolean;
}

/** One page, or a whole list once its pages are joined. */
export interface KubeList {
  readonly resourceVersion: string;
  readonly items: readonly KubeObject[];
}

export interface WatchEvent {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  readonly object: KubeObject;
}

/** The value of `apiVersion` in a manifest of this kind. */
export function apiVersionOf(kind: ResourceKind): string {
  return kind.group === "" ? kind.version : `${kind.group}/${kind.version}`;
}
