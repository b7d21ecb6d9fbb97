/**
 * Leader election with a Lease: 15 s duration, 10 s renew deadline, a renewal every 2 s. Candidates poll every half
 * second, because a leader that shuts down cleanly releases the Lease.
 *
 * Expiry is measured on the local monotonic clock since the record was last seen to change, never by its timestamps,
 * and every write carries the resourceVersion that it is based on. A leader steps down 10 s after it *sent* its last
 * successful renewal, and others wait 15 s after they saw it. So there are never two leaders while clock speeds differ
 * by less than a third. This also holds if the Lease is deleted, for every candidate that had seen it.
 *
 * Losing the lease is final: the process must exit. Give the elector its own KubeHttp, so that renewals never queue
 * behind reconciles.
 */
import type { Logger } from "pino";
import { jitteredMs } from "./backoff.ts";
import type { CallOptions } from "./call-options.ts";
import { type Clock, type Random, sleep } from "./clock.ts";
import { isAlreadyExists, isConflict, isJsonObject, isNotFound } from "./errors.ts";
import type { KubeHttp } from "./http.ts";
import { KINDS } from "./kinds.ts";
import { microTime } from "./micro-time.ts";
import { apiVersionOf, type JsonObject, type KubeObject } from "./types.ts";

export interface LeaseTimings {
  readonly leaseMs: number;
  readonly renewDeadlineMs: number;
  readonly retryMs: number;
  /** A candidate's polling interval. */
  readonly lookMs: number;
}

export interface LeaderElectorOptions {
  readonly http: Pick<KubeHttp, "get" | "create" | "replace">;
  readonly namespace: string;
  readonly name: string;
  /** Unique per process: the pod name and a random suffix. It survives an in-place restart of the process. */
  readonly identity: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Pick<Logger, "warn">;
  readonly onStarted: () => void;
  /** The lease is lost. The process must exit immediately. */
  readonly onLost: () => void;
  readonly timings?: LeaseTimings;
}

const DEFAULT_TIMINGS: LeaseTimings = {
  leaseMs: 15_000,
  renewDeadlineMs: 10_000,
  retryMs: 2_000,
  lookMs: 500,
};

export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  readonly #timings: LeaseTimings;
  /** The lease as last read or written, and when its record was last seen to change. */
  #observed: KubeObject | undefined;
  #observedAtMs = 0;
  /** The lease that was observed is gone from the server. */
  #deleted = false;
  /** The last attempt failed. Only the first of consecutive failures is logged. */
  #isFailing = false;
  /** When the last successful write was sent; undefined while not leading. */
  #renewedAtMs: number | undefined;

  constructor(options: LeaderElectorOptions) {
    this.#options = options;
    this.#timings = options.timings ?? DEFAULT_TIMINGS;
  }

  /** Check this before every write that only the leader may make. */
  isLeader(): boolean {
    return (
      this.#renewedAtMs !== undefined &&
      this.#sinceMs(this.#renewedAtMs) < this.#timings.renewDeadlineMs
    );
  }

  /** The holder of the lease as last seen, or "". */
  holder(): string {
    return holderOf(this.#observed);
  }

  /**
   * Acquires and renews the lease. Returns "released" after `signal` aborts (stop all work first), or "lost" after
   * onLost. Never rejects.
   */
  async run(signal: AbortSignal): Promise<"released" | "lost"> {
    const { clock, random, onStarted, onLost } = this.#options;
    while (!signal.aborted && !(await this.#attempt(signal))) {
      const { lookMs, retryMs } = this.#timings;
      await sleep(clock, jitteredMs(this.#isFailing ? retryMs : lookMs, 0.2, random), signal);
    }
    if (this.#renewedAtMs !== undefined && !signal.aborted) onStarted();
    while (!signal.aborted) {
      await sleep(clock, this.#untilNextRenewalMs(), signal);
      if (signal.aborted) break;
      await this.#attempt(signal);
      if (this.isLeader()) continue;
      this.#renewedAtMs = undefined;
      onLost();
      return "lost";
    }
    await this.#release();
    return "released";
  }

  /** The renewal period, shortened if the deadline is nearer, so that a loss is detected on time. */
  #untilNextRenewalMs(): number {
    const leftMs = this.#timings.renewDeadlineMs - this.#sinceMs(this.#renewedAtMs ?? 0);
    return Math.max(0, Math.min(this.#timings.retryMs, leftMs));
  }

  /** One attempt to acquire or renew the lease. */
  async #attempt(signal: AbortSignal): Promise<boolean> {
    try {
      if (!this.#mine()) await this.#read(signal);
      const isOurs = (this.#mine() || this.#free()) && (await this.#write(this.#observed, signal));
      this.#isFailing = false;
      return isOurs;
    } catch (error) {
      const fields = { error, lease: this.#options.name };
      if (!this.#isFailing)
        this.#options.logger.warn(fields, "the lease cannot be acquired or renewed");
      this.#isFailing = true;
      return false;
    }
  }

  /** Writes our record over `base`, or as a new lease. After a lost race, reads the winner's record. */
  async #write(base: KubeObject | undefined, signal: AbortSignal): Promise<boolean> {
    const { clock, http } = this.#options;
    const sentMs = clock.monotonicMs();
    try {
      const lease = this.#record(base);
      const call = this.#callOptions(signal);
      const written =
        base === undefined
          ? await http.create(KINDS.Lease, lease, call)
          : await http.replace(KINDS.Lease, lease, call);
      this.#observe(written);
      this.#renewedAtMs = sentMs;
      return true;
    } catch (error) {
      if (isNotFound(error)) this.#missing();
      else if (isConflict(error) || isAlreadyExists(error)) await this.#read(signal);
      else throw error;
      this.#yieldTo(holderOf(this.#observed));
      return false;
    }
  }

  /** If another process holds the lease, leadership ends regardless of the deadline. */
  #yieldTo(holder: string): void {
    if (holder !== "" && holder !== this.#options.identity) this.#renewedAtMs = undefined;
  }

  async #read(signal?: AbortSignal): Promise<void> {
    const { http, namespace, name } = this.#options;
    try {
      const ref = { kind: KINDS.Lease, namespace, name };
      this.#observe(await http.get(ref, this.#callOptions(signal)));
    } catch (error) {
      if (!isNotFound(error)) throw error;
      this.#missing();
    }
  }

  /**
   * Handles a missing lease. If one was seen before, it was deleted and its holder may still be leading, so a candidate
   * waits as if the record had just changed. The leader itself recreates it immediately.
   */
  #missing(): void {
    if (!this.#deleted) this.#observedAtMs = this.#options.clock.monotonicMs();
    this.#deleted = this.#observed !== undefined;
    if (!this.isLeader() && !this.#free()) return;
    this.#observed = undefined;
    this.#deleted = false;
  }

  #observe(lease: KubeObject): void {
    const changed = JSON.stringify(lease.spec) !== JSON.stringify(this.#observed?.spec);
    if (changed || lease.metadata.uid !== this.#observed?.metadata.uid) {
      this.#observedAtMs = this.#options.clock.monotonicMs();
    }
    this.#observed = lease;
    this.#deleted = false;
  }

  #mine(): boolean {
    return holderOf(this.#observed) === this.#options.identity;
  }

  #free(): boolean {
    if (this.#deleted) return this.#sinceMs(this.#observedAtMs) >= this.#timings.leaseMs;
    if (holderOf(this.#observed) === "") return true;
    const seconds = this.#observed?.spec?.["leaseDurationSeconds"];
    const heldMs = typeof seconds === "number" ? seconds * 1000 : this.#timings.leaseMs;
    return this.#sinceMs(this.#observedAtMs) >= Math.max(heldMs, this.#timings.leaseMs);
  }

  #record(base: KubeObject | undefined): KubeObject {
    const { clock, identity, name, namespace } = this.#options;
    const now = microTime(clock.epochMs());
    const before: JsonObject = base?.spec ?? {};
    const transitions = before["leaseTransitions"];
    const count = typeof transitions === "number" ? transitions : 0;
    const mine = before["holderIdentity"] === identity;
    return {
      apiVersion: apiVersionOf(KINDS.Lease),
      kind: KINDS.Lease.kind,
      metadata: base?.metadata ?? { name, namespace },
      spec: {
        ...before,
        holderIdentity: identity,
        leaseDurationSeconds: Math.ceil(this.#timings.leaseMs / 1000),
        acquireTime: mine ? before["acquireTime"] : now,
        renewTime: now,
        leaseTransitions: base === undefined || mine ? count : count + 1,
      },
    };
  }

  /**
   * Clears the holder and sets a duration of one second, so that the next leader need not wait. A renewal that the
   * shutdown aborted may still arrive, so the record is reread first, and again after a conflict.
   */
  async #release(): Promise<void> {
    if (this.#renewedAtMs === undefined) return;
    this.#renewedAtMs = undefined;
    try {
      await this.#writeFree().catch((error: unknown) => {
        if (!isConflict(error)) throw error;
        return this.#writeFree();
      });
    } catch (error) {
      const message = "lease not released: the next leader waits for its expiry";
      this.#options.logger.warn({ error }, message);
    }
  }

  async #writeFree(): Promise<void> {
    await this.#read();
    if (this.#observed === undefined || !this.#mine()) return;
    const { holderIdentity: _, ...spec } = this.#observed.spec ?? {};
    const renewTime = microTime(this.#options.clock.epochMs());
    const free = { ...spec, leaseDurationSeconds: 1, renewTime };
    const released = { ...this.#observed, spec: free };
    const timeoutMs = this.#timings.retryMs;
    await this.#options.http.replace(KINDS.Lease, released, { timeoutMs });
  }

  /** One attempt with a short timeout, so that a hung call leaves time for another before the deadline. */
  #callOptions(signal: AbortSignal | undefined): CallOptions {
    const timeoutMs = this.#timings.renewDeadlineMs / 2;
    return { attempts: 1, timeoutMs, ...(signal === undefined ? {} : { signal }) };
  }

  #sinceMs(thenMs: number): number {
    return this.#options.clock.monotonicMs() - thenMs;
  }
}

function holderOf(lease: KubeObject | undefined): string {
  const holder = isJsonObject(lease?.spec) ? lease.spec["holderIdentity"] : undefined;
  return typeof holder === "string" ? holder : "";
}
