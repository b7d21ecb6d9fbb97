/**
 * Kubernetes objects as the operator holds them: plain JSON, read-only, with every field the server
 * sent. Nothing is decoded into classes, because typed clients drop the fields they do not know and a
 * later write would erase them. Readers narrow what they use with zod.
 */

export type JsonObject = { readonly [field: string]: unknown };

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
  readonly blockOwnerDeletion?: boolean;
}

export interface ObjectMeta {
  readonly name?: string;
  readonly generateName?: string;
  readonly namespace?: string;
  readonly uid?: string;
  /** Opaque: compared for equality only. */
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly labels?: { readonly [name: string]: string };
  readonly annotations?: { readonly [name: string]: string };
  readonly ownerReferences?: readonly OwnerReference[];
  readonly finalizers?: readonly string[];
  readonly managedFields?: readonly unknown[];
  readonly [field: string]: unknown;
}

export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  readonly spec?: JsonObject;
  readonly status?: JsonObject;
  readonly data?: { readonly [key: string]: string };
  readonly [field: string]: unknown;
}

export interface ManifestMeta extends ObjectMeta {
  readonly name: string;
  readonly namespace: string;
}

/** An object that the operator builds. It always has a name and a namespace. */
export interface Manifest extends KubeObject {
  readonly metadata: ManifestMeta;
}
