// The node's active faults. Each expires on its own, even if the client that started it is gone,
// and none outlives the process. After every change, the effect of the changed kind receives all
// active faults of that kind.

import {
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  type FaultRequest,
  kindOf,
  type ListedFault,
  type SpecOf,
} from "@timecoin/chaos/plan/fault-spec";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { Clock, Log, Metrics, Timer } from "../ports.ts";
import type { Hits } from "./hits.ts";

export const MAX_FAULTS = 64;

/** Applies one kind of fault, given all active specs and the time until the last one expires. */
export type Effects = {
  readonly [K in FaultKind]: (specs: readonly SpecOf<K>[], lastsMs: number) => void;
};

export interface ActiveFaultsOptions {
  /** The real clock, unaffected by clock faults. */
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly effects: Effects;
  /** Written by the effects. */
  readonly hits: Hits;
  /** Why the fault cannot be injected into this node; undefined if it can. */
  readonly refusal: (fault: Fault) => string | undefined;
}

interface Entry {
  readonly begun: Omit<ListedFault, "hits" | "counts">;
  readonly end: Timer;
}

export class ActiveFaults {
  readonly #options: ActiveFaultsOptions;
  readonly #entries = new Map<string, Entry>();

  constructor(options: ActiveFaultsOptions) {
    this.#options = options;
    for (const kind of Object.keys(FAULT_KINDS) as FaultKind[]) this.#count(kind);
  }

  list(): readonly ListedFault[] {
    return Array.from(this.#entries.values(), ({ begun }) => this.#listed(begun));
  }

  /** Starts a fault, replacing any with the same id. */
  begin(id: string, { ttlMs, fault }: FaultRequest): Result<ListedFault, "FAULT_REFUSED"> {
    const { clock, log, refusal } = this.#options;
    const reason = refusal(fault);
    if (reason !== undefined) return fail("FAULT_REFUSED", reason);
    const before = this.#entries.get(id);
    if (before === undefined && this.#entries.size >= MAX_FAULTS) {
      return fail("FAULT_REFUSED", `this node already has the maximum of ${MAX_FAULTS} faults`);
    }
    before?.end.cancel();
    const startedAtMs = clock.nowMs();
    const begun = { id, fault, startedAtMs, endsAtMs: startedAtMs + ttlMs };
    const end = clock.startTimer(ttlMs, () => this.#remove(id, "it expired"));
    this.#entries.set(id, { begun, end });
    log.warn({ id, fault, ttlMs }, "fault begins");
    if (before !== undefined) this.#apply(before.begun.fault);
    this.#apply(fault);
    return ok(this.#listed(begun));
  }

  /** False if there is no fault with this id. */
  end(id: string): boolean {
    return this.#remove(id, "it was ended");
  }

  /** Returns how many were ended. */
  endAll(): number {
    const ids = [...this.#entries.keys()];
    for (const id of ids) this.end(id);
    return ids.length;
  }

  #listed(begun: Entry["begun"]): ListedFault {
    const spec = begun.fault[kindOf(begun.fault)] ?? {};
    const { hits } = this.#options;
    return { ...begun, hits: hits.of(spec), counts: hits.countsOf(spec) };
  }

  #remove(id: string, why: string): boolean {
    const entry = this.#entries.get(id);
    if (entry === undefined) return false;
    entry.end.cancel();
    this.#entries.delete(id);
    const { fault, hits } = this.#listed(entry.begun);
    this.#options.log.warn({ id, why, hits }, "fault ends");
    this.#apply(fault);
    return true;
  }

  /** Passes the active faults of this kind to its effect. */
  #apply(changed: Fault): void {
    const kind = kindOf(changed);
    this.#runEffect(kind, this.#options.effects[kind]);
    this.#count(kind);
  }

  #runEffect<K extends FaultKind>(kind: K, effect: Effects[K]): void {
    const ofKind = this.list().filter(({ fault }) => kindOf(fault) === kind);
    const endsAtMs = Math.max(0, ...ofKind.map((listed) => listed.endsAtMs));
    effect(this.#specs(kind), endsAtMs - this.#options.clock.nowMs());
  }

  #specs<K extends FaultKind>(kind: K): readonly SpecOf<K>[] {
    return this.list().flatMap(({ fault }) => {
      const spec = fault[kind];
      return spec === undefined ? [] : [spec];
    });
  }

  #count(kind: FaultKind): void {
    this.#options.metrics.gauge("faults", this.#specs(kind).length, { kind });
  }
}
