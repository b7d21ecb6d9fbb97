/** The options of KubeHttp's methods. */

export interface CallOptions {
  readonly signal?: AbortSignal;
  /** Per attempt, including the response. For a watch, until its headers arrive. */
  readonly timeoutMs?: number;
  /** The maximum number of attempts of an idempotent call. */
  readonly attempts?: number;
}

export interface ListOptions extends CallOptions {
  /** Objects per page. Defaults to 500. */
  readonly pageSize?: number;
}

export interface ApplyOptions extends CallOptions {
  readonly fieldManager: string;
  /** Take over fields from other managers. Use it only on the operator's own objects. */
  readonly force?: boolean;
}

/** Deletion is destructive, so it requires the UID of the object that the caller observed. */
export interface DeleteOptions extends CallOptions {
  readonly uid: string;
  readonly resourceVersion?: string;
  readonly propagation?: "Background" | "Foreground" | "Orphan";
  /** Overrides a pod's own grace period. */
  readonly gracePeriodSeconds?: number;
}

export interface WatchOptions extends CallOptions {
  readonly resourceVersion: string;
  readonly timeoutSeconds: number;
}
