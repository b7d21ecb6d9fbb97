/**
 * Keeps an ObjectStore in sync with a collection: a paged list, then a watch with bookmarks from its resourceVersion.
 * It never gives up and never throws. After a reset, a stall, a 410 or a 500 it retries with jittered backoff, and
 * still delivers the changes that it missed. Listeners are called once the store has the change. A listener that throws
 * is logged, and does not affect the others.
 */
import type { Logger } from "pino";
import { backoffMs } from "../backoff.ts";
import { type Clock, type Random, sleep } from "../clock.ts";
import { isGone, isNotFound, KubeError } from "../errors.ts";
import type { KubeHttp } from "../http.ts";
import type { Scope, WatchEvent } from "../types.ts";
import type { Change, ObjectStore } from "./store.ts";

export interface ReflectorOptions {
  readonly http: Pick<KubeHttp, "list" | "watch">;
  readonly scope: Scope;
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly timings?: Partial<ReflectorTimings>;
}

export interface ReflectorTimings {
  /** The first delay after a failure or a close. It doubles up to the cap, with a jitter of ×1 to ×2. */
  readonly backoffBaseMs: number;
  readonly backoffMaxMs: number;
  /** A watch that lasts this long resets the backoff. */
  readonly healthyMs: number;
  /** The server closes a watch after a random time between these, so that watches do not all end together. */
  readonly minWatchSeconds: number;
  readonly maxWatchSeconds: number;
  /** A watch that is silent this long beyond that time counts as stalled. */
  readonly idleGraceMs: number;
  /** If the last list is this old when a watch closes, the collection is listed again. */
  readonly relistMs: number;
}

const DEFAULT_TIMINGS: ReflectorTimings = {
  backoffBaseMs: 800,
  backoffMaxMs: 30_000,
  healthyMs: 60_000,
  minWatchSeconds: 300,
  maxWatchSeconds: 600,
  idleGraceMs: 30_000,
  relistMs: 3_600_000,
};

export class Reflector {
  readonly scope: Scope;
  readonly store: ObjectStore;
  readonly #options: ReflectorOptions;
  readonly #timings: ReflectorTimings;
  readonly #listeners: ((change: Change) => void)[] = [];
  readonly #synced = Promise.withResolvers<void>();
  #isSynced = false;
  #listFails = false;
  #lastEventAtMs: number | undefined;
  #resourceVersion: string | undefined;
  #listedAtMs = 0;
  #failures = 0;

  constructor(options: ReflectorOptions) {
    this.scope = options.scope;
    this.store = options.store;
    this.#options = options;
    this.#timings = { ...DEFAULT_TIMINGS, ...options.timings };
  }

  /** True once the first list is complete. */
  get synced(): boolean {
    return this.#isSynced;
  }

  /** True while the latest list has failed, so the store is stale. */
  get listFails(): boolean {
    return this.#listFails;
  }

  /** Monotonic time of the last list, event or bookmark; undefined before the first. */
  get lastEventAtMs(): number | undefined {
    return this.#lastEventAtMs;
  }

  /** Resolves with the first complete list. */
  whenSynced(): Promise<void> {
    return this.#synced.promise;
  }

  /** Calls `listener` for every change from now on. Listeners only enqueue. */
  onChange(listener: (change: Change) => void): void {
    this.#listeners.push(listener);
  }

  /** Runs until `signal` aborts; never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let retryAfterMs = 0;
      try {
        await this.#listAndWatch(signal);
      } catch (error) {
        if (signal.aborted) return;
        retryAfterMs = this.#failed(error);
      }
      await sleep(this.#options.clock, Math.max(retryAfterMs, this.#nextWaitMs()), signal);
    }
  }

  async #listAndWatch(signal: AbortSignal): Promise<void> {
    if (this.#resourceVersion === undefined) await this.#list(signal);
    if (signal.aborted) return;
    await this.#watch(signal);
    if (this.#options.clock.monotonicMs() - this.#listedAtMs >= this.#timings.relistMs) {
      this.#resourceVersion = undefined;
    }
  }

  async #list(signal: AbortSignal): Promise<void> {
    const list = await this.#options.http.list(this.scope, { signal }).catch((error: unknown) => {
      this.#listFails = true;
      throw error;
    });
    this.#listFails = false;
    if (signal.aborted) return;
    const changes = this.store.replace(list.items);
    this.#resourceVersion = list.resourceVersion;
    this.#listedAtMs = this.#options.clock.monotonicMs();
    this.#alive();
    this.#notify(changes);
    this.#isSynced = true;
    this.#synced.resolve();
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { clock, http, random } = this.#options;
    const { minWatchSeconds: min, maxWatchSeconds: max } = this.#timings;
    const timeoutSeconds = Math.floor(min + (max - min) * random());
    const startedMs = clock.monotonicMs();
    const stalled = new AbortController();
    const idleMs = timeoutSeconds * 1000 + this.#timings.idleGraceMs;
    const arm = () => clock.after(idleMs, () => stalled.abort());
    let disarm = arm();
    try {
      const watch = http.watch(this.scope, {
        resourceVersion: this.#resourceVersion ?? "",
        timeoutSeconds,
        signal: AbortSignal.any([signal, stalled.signal]),
      });
      for await (const event of watch) {
        if (signal.aborted) return;
        disarm();
        disarm = arm();
        this.#take(event);
      }
    } finally {
      disarm();
      if (clock.monotonicMs() - startedMs >= this.#timings.healthyMs) this.#failures = 0;
    }
  }

  #take(event: WatchEvent): void {
    const { type, object } = event;
    if (type !== "BOOKMARK") {
      const isKept = type !== "DELETED" && this.scope.keeps?.(object) !== false;
      this.#notify(isKept ? this.store.set(object) : this.store.delete(object));
    }
    // Opaque: never compared for order.
    this.#resourceVersion = object.metadata.resourceVersion ?? this.#resourceVersion;
    this.#alive();
  }

  /** Logs a failure, decides whether to relist, and returns the server's Retry-After in milliseconds. */
  #failed(error: unknown): number {
    const code = error instanceof KubeError ? error.code : "Internal";
    const resumable = RESUMABLE.has(code) && this.#failures < MAX_RESUMES;
    if (!resumable) this.#resourceVersion = undefined;
    const { logger } = this.#options;
    const fields = { error, code, kind: this.scope.kind.kind, relist: !resumable };
    if (isGone(error)) logger.info(fields, "watch expired, listing again");
    else if (isNotFound(error)) logger.error(fields, missingCrd(this.scope));
    else logger.warn(fields, "watch interrupted");
    return error instanceof KubeError ? (error.retryAfterMs ?? 0) : 0;
  }

  #nextWaitMs(): number {
    const { backoffBaseMs: baseMs, backoffMaxMs: maxMs } = this.#timings;
    const waitMs = backoffMs(this.#failures++, { baseMs, maxMs });
    return Math.min(maxMs, waitMs * (1 + this.#options.random()));
  }

  #alive(): void {
    this.#lastEventAtMs = this.#options.clock.monotonicMs();
  }

  #notify(changes: readonly Change[]): void {
    for (const change of changes) {
      for (const listener of this.#listeners) {
        try {
          listener(change);
        } catch (error) {
          const fields = { error, kind: this.scope.kind.kind, key: change.key };
          this.#options.logger.error(fields, "a listener threw");
        }
      }
    }
  }
}

const missingCrd = ({ kind: { plural, group } }: Scope) =>
  `the CRD ${plural}.${group} is missing: install the chart timecoin-crds of this version`;

/** After this many consecutive failures the resourceVersion is dropped, because a restored etcd may be behind it. */
const MAX_RESUMES = 5;

/** After these errors the watch resumes. After all others the collection is listed again. */
const RESUMABLE: ReadonlySet<string> = new Set([
  "Network",
  "Timeout",
  "Aborted",
  "ServerError",
  "TooManyRequests",
  "Throttled",
  "Credentials",
]);
