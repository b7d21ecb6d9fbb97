/**
 * A level-triggered controller. Sources report changes, mappers turn them into keys, and workers reconcile one key at a
 * time from the current state of the stores. A failed key is retried with a backoff that no change can bypass, and no
 * exception ends a worker. A reconcile that times out is aborted through its signal, but its key stays taken until it
 * returns, so two workers never process one key.
 */
import { randomUUID } from "node:crypto";
import type { Logger } from "pino";
import { jitteredMs } from "../backoff.ts";
import { type Clock, type Random, sleep } from "../clock.ts";
import { isConflict, KubeError } from "../errors.ts";
import type { KubeObject } from "../types.ts";
import { WorkQueue } from "./queue.ts";
import type { Reflector } from "./reflector.ts";
import type { Change } from "./store.ts";

/** A failure that needs manual intervention, because the same input will fail again. Its message says what to do. */
export class TerminalError extends Error {
  override readonly name = "TerminalError";
}

export interface Source {
  readonly reflector: Pick<Reflector, "onChange" | "store" | "whenSynced">;
  /** The keys to reconcile for this object. For an update it is called with the old and the new object. */
  readonly keysOf: (object: KubeObject) => readonly string[];
  /** The workers do not wait for this source's first list. */
  readonly isOptional?: boolean;
}

export interface ReconcileContext {
  /** Aborts when the reconcile times out, or the shutdown grace period ends. */
  readonly signal: AbortSignal;
  /** Bound to the controller, the key and a reconcile id. */
  readonly logger: Logger;
}

export interface ReconcileResult {
  readonly requeueAfterMs?: number;
}

export type Reconcile = (key: string, context: ReconcileContext) => Promise<ReconcileResult>;

export const RECONCILE_RESULTS = [
  "success",
  "requeue_after",
  "conflict",
  "error",
  "terminal",
] as const;

export interface ReconcileSample {
  readonly controller: string;
  readonly result: (typeof RECONCILE_RESULTS)[number];
  readonly durationMs: number;
}

export interface ControllerMetrics {
  created?(controller: string): void;
  reconciled(sample: ReconcileSample): void;
  queueDepth(controller: string, depth: number): void;
  /** Reconciles that timed out and have not returned. If this stays above 0, the process is unhealthy. */
  overdue(controller: string, count: number): void;
}

export interface ControllerOptions {
  readonly name: string;
  readonly sources: readonly Source[];
  readonly reconcile: Reconcile;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics?: ControllerMetrics;
  readonly workers?: number;
  readonly timeoutMs?: number;
  readonly resyncMs?: number;
  /** After a stop, how long running reconciles may continue before their signal aborts. */
  readonly drainMs?: number;
  readonly maxKeys?: number;
  /**
   * After a reconcile, its key rests for as long as the reconcile took, up to this limit. Meanwhile the stores catch up
   * with its writes, and many changes are coalesced into one reconcile.
   */
  readonly maxRestMs?: number;
}

export class Controller {
  readonly #options: ControllerOptions;
  readonly #queue: WorkQueue;
  readonly #stopping = new AbortController();
  #overdue = 0;
  /** The signal of `run`. */
  #end: AbortSignal | undefined;

  constructor(options: ControllerOptions) {
    const { name, metrics, clock, maxKeys } = options;
    this.#options = options;
    metrics?.created?.(name);
    this.#queue = new WorkQueue({
      clock,
      onDepth: (depth) => this.#measure(() => metrics?.queueDepth(name, depth)),
      ...(maxKeys === undefined ? {} : { maxKeys }),
    });
    for (const source of options.sources) {
      source.reflector.onChange((change) => this.#changed(source, change));
    }
  }

  /** Requests a reconcile of `key`, for sources other than collections (a poller, a timer). */
  enqueue(key: string): void {
    if (this.#end?.aborted === true) return;
    if (!this.#queue.add(key)) this.#options.logger.debug({ key }, "key refused by the queue");
  }

  /**
   * Starts the workers once all required sources have synced. Resolves after `signal` aborts and they have finished.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, drainMs = 10_000, sources, workers = 2 } = this.#options;
    this.#end = signal;
    const aborted = Promise.withResolvers<void>();
    const stop = () => aborted.resolve();
    if (signal.aborted) return;
    signal.addEventListener("abort", stop, { once: true });
    const needed = sources.filter(({ isOptional }) => isOptional !== true);
    const synced = Promise.all(needed.map((source) => source.reflector.whenSynced()));
    await Promise.race([synced, aborted.promise]);
    if (signal.aborted) return;
    // Enqueue the existing objects before starting the workers, so that the initial list is not processed twice.
    const resync = this.#resync(signal);
    const running = Array.from({ length: workers }, () => this.#work());
    await aborted.promise;
    const drained = this.#queue.shutDown();
    const cancel = clock.after(drainMs, () => this.#stopping.abort());
    await Promise.all([...running, drained, resync]);
    cancel();
  }

  #changed(source: Source, change: Change): void {
    const sides = change.type === "updated" ? [change.object, change.previous] : [change.object];
    for (const key of new Set(sides.flatMap(source.keysOf))) this.enqueue(key);
  }

  async #resync(signal: AbortSignal): Promise<void> {
    const { clock, random, resyncMs = 600_000 } = this.#options;
    while (!signal.aborted) {
      for (const source of this.#options.sources) this.#enqueueAll(source);
      await sleep(clock, jitteredMs(resyncMs, 0.1, random), signal);
    }
  }

  #enqueueAll(source: Source): void {
    for (const object of source.reflector.store.all()) {
      try {
        for (const key of source.keysOf(object)) this.enqueue(key);
      } catch (error) {
        this.#options.logger.error({ error }, "a key mapper threw");
      }
    }
  }

  async #work(): Promise<void> {
    for (;;) {
      const key = await this.#queue.take();
      if (key === undefined) return;
      const startedMs = this.#options.clock.monotonicMs();
      const result = await this.#reconcile(key);
      const durationMs = this.#options.clock.monotonicMs() - startedMs;
      const sample = { controller: this.#options.name, result, durationMs };
      this.#measure(() => this.#options.metrics?.reconciled(sample));
      const restMs = Math.min(durationMs, this.#options.maxRestMs ?? 0);
      if (restMs > 0) this.#options.clock.after(restMs, () => this.#queue.done(key));
      else this.#queue.done(key);
    }
  }

  /** A metric that throws must not end a worker. */
  #measure(report: () => void): void {
    try {
      report();
    } catch (error) {
      this.#options.logger.error({ error }, "a metric threw");
    }
  }

  async #reconcile(key: string): Promise<ReconcileSample["result"]> {
    const { name, random, reconcile } = this.#options;
    const logger = this.#options.logger.child({ controller: name, key, reconcileId: randomUUID() });
    const deadline = this.#deadline(logger);
    const signal = AbortSignal.any([deadline.signal, this.#stopping.signal]);
    try {
      const { requeueAfterMs } = await reconcile(key, { signal, logger });
      logger.debug({ requeueAfterMs }, "reconciled");
      this.#queue.forget(key);
      if (requeueAfterMs === undefined) return "success";
      this.#queue.addAfter(key, jitteredMs(requeueAfterMs, 0.1, random));
      return "requeue_after";
    } catch (error) {
      return this.#failed(key, error, logger);
    } finally {
      deadline.end();
    }
  }

  #failed(key: string, error: unknown, logger: Logger): ReconcileSample["result"] {
    const pauseMs = error instanceof KubeError ? (error.retryAfterMs ?? 0) : 0;
    this.#queue.addRateLimited(key, jitteredMs(pauseMs, 0.1, this.#options.random));
    if (error instanceof TerminalError) {
      logger.error({ error }, "reconcile needs manual intervention");
      return "terminal";
    }
    if (isConflict(error)) {
      logger.debug({ error }, "write conflict");
      return "conflict";
    }
    logger.warn({ error }, "reconcile failed");
    return "error";
  }

  /** The timeout signal of one reconcile. Also counts the reconciles that outlive it. */
  #deadline(logger: Logger): { readonly signal: AbortSignal; end(): void } {
    const { clock, metrics, name, timeoutMs = 120_000 } = this.#options;
    const controller = new AbortController();
    const cancel = clock.after(timeoutMs, () => {
      controller.abort();
      this.#overdue++;
      this.#measure(() => metrics?.overdue(name, this.#overdue));
      logger.error({ timeoutMs }, "reconcile timed out");
    });
    return {
      signal: controller.signal,
      end: () => {
        cancel();
        if (!controller.signal.aborted) return;
        this.#overdue--;
        this.#measure(() => metrics?.overdue(name, this.#overdue));
      },
    };
  }
}
