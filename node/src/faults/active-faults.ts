// The faults that this node has now. Each ends by itself when its time is over, also where nobody is left who could
// end it; none outlives the process. What a kind of fault does is told to its effect: all that hold of that kind,
// after each change. Changed by the admin API (fault-routes.ts).

import type { Clock, Log, Metrics, Timer } from "../ports.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import {
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  type FaultRequest,
  kindOf,
  type ListedFault,
  type SpecOf,
} from "./fault-spec.ts";
import type { Hits } from "./hits.ts";

export const MAX_FAULTS = 64;

/** Makes the faults of one kind happen: is given all that hold from now on, and when the last one ends. */
export type Effects = {
  readonly [K in FaultKind]: (specs: readonly SpecOf<K>[], lastsMs: number) => void;
};

export interface ActiveFaultsOptions {
  /** The true one, whatever faults do to the clock of the node. */
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly effects: Effects;
  /** Written by the effects. */
  readonly hits: Hits;
  /** Why this node cannot have the fault; undefined: it can. */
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

  /** Begins a fault, in the place of the one with the same id. */
  begin(id: string, { ttlMs, fault }: FaultRequest): Result<ListedFault, "FAULT_REFUSED"> {
    const { clock, log, refusal } = this.#options;
    const reason = refusal(fault);
    if (reason !== undefined) return fail("FAULT_REFUSED", reason);
    const before = this.#entries.get(id);
    if (before === undefined && this.#entries.size >= MAX_FAULTS) {
      return fail("FAULT_REFUSED", `this node has ${MAX_FAULTS} faults, and can have no more`);
    }
    before?.end.cancel();
    const startedAtMs = clock.nowMs();
    const begun = { id, fault, startedAtMs, endsAtMs: startedAtMs + ttlMs };
    const end = clock.startTimer(ttlMs, () => this.#remove(id, "its time is over"));
    this.#entries.set(id, { begun, end });
    log.warn({ id, fault, ttlMs }, "fault begins");
    if (before !== undefined) this.#apply(before.begun.fault);
    this.#apply(fault);
    return ok(this.#listed(begun));
  }

  /** False where there is none of this id. */
  end(id: string): boolean {
    return this.#remove(id, "it was ended");
  }

  /** How many have ended. */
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

  /** Tells the effect of this fault's kind what holds now. */
  #apply(changed: Fault): void {
    const kind = kindOf(changed);
    this.#tell(kind, this.#options.effects[kind]);
    this.#count(kind);
  }

  #tell<K extends FaultKind>(kind: K, effect: Effects[K]): void {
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
