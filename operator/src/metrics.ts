/**
 * The operator's Prometheus metrics, as monitoring/metric-table.ts lists them. Only this file knows the library. Only
 * the leader exports the series of networks, so two replicas never disagree.
 */

import { untypeMisnamedGauges } from "@timecoin/runtime/runtime-metrics";
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import type { NetworkObserver } from "./controllers/shared/options.ts";
import type { RequestSample } from "./kube/connection/http-caller.ts";
import {
  type ControllerMetrics,
  RECONCILE_RESULTS,
  type ReconcileSample,
} from "./kube/controller/controller.ts";
import {
  DURATION_BUCKETS,
  OBJECT_METRICS,
  OPERATOR_PREFIX,
  type OperatorMetricRow,
  PLAN_METRICS,
  PROCESS_METRICS,
} from "./monitoring/metric-table.ts";
import type { Series } from "./monitoring/object-series.ts";
import { quorumFigures } from "./plan/health/health.ts";
import type { Assessment } from "./status/conditions.ts";

/** What is read at the time of a scrape. */
export interface ScrapeSources {
  /** Seconds since each watch last heard from the API server, by kind. */
  watchAges(): ReadonlyMap<string, number>;
  isLeader(): boolean;
  networksServedElsewhere(): number;
  eventsDropped(): number;
  objectSeries(): readonly Series[];
}

type Instruments<Rows extends Record<string, OperatorMetricRow>> = {
  readonly [Name in keyof Rows]: {
    counter: Counter;
    gauge: Gauge;
    histogram: Histogram;
  }[Rows[Name]["type"]];
};

function register<Rows extends Record<string, OperatorMetricRow>>(
  registry: Registry,
  rows: Rows,
): Instruments<Rows> {
  const entries = Object.entries(rows).map(([name, { type, help, labels: labelNames }]) => {
    const shape = { name: OPERATOR_PREFIX + name, help, labelNames, registers: [registry] };
    if (type === "histogram") return [name, new Histogram({ ...shape, buckets: DURATION_BUCKETS })];
    return [name, type === "counter" ? new Counter(shape) : new Gauge(shape)];
  });
  return Object.fromEntries(entries) as Instruments<Rows>;
}

function labelsOf(key: string): Record<string, string> {
  const [namespace = "", name = ""] = key.split("/");
  return { network: key, namespace, timecoin_dev_network: name };
}

export class OperatorMetrics implements ControllerMetrics, NetworkObserver {
  readonly #registry = new Registry();
  readonly #process = register(this.#registry, PROCESS_METRICS);
  readonly #plan = register(this.#registry, PLAN_METRICS);
  readonly #objects = register(this.#registry, OBJECT_METRICS);
  readonly #blockedSince = new Map<string, number>();
  readonly #sources: ScrapeSources;

  constructor(sources: ScrapeSources) {
    this.#sources = sources;
    collectDefaultMetrics({ register: this.#registry });
    untypeMisnamedGauges(this.#registry);
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  text(): Promise<string> {
    const [sources, own] = [this.#sources, this.#process];
    for (const [kind, seconds] of sources.watchAges()) own.watch_age_seconds.set({ kind }, seconds);
    own.leader.set(Number(sources.isLeader()));
    own.networks_served_elsewhere.set(sources.networksServedElsewhere());
    own.events_dropped.set(sources.eventsDropped());
    for (const gauge of Object.values(this.#objects)) gauge.reset();
    for (const [name, labels, value] of sources.isLeader() ? sources.objectSeries() : [])
      this.#objects[name].set(labels, value);
    return this.#registry.metrics();
  }

  /** Starts the controller's series at 0. */
  created(controller: string): void {
    for (const result of RECONCILE_RESULTS)
      this.#process.reconcile_total.inc({ controller, result }, 0);
    this.#process.reconcile_duration_seconds.zero({ controller });
    this.queueDepth(controller, 0);
    this.overdue(controller, 0);
  }

  reconciled({ controller, result, durationMs }: ReconcileSample): void {
    this.#process.reconcile_total.inc({ controller, result });
    this.#process.reconcile_duration_seconds.observe({ controller }, durationMs / 1000);
  }

  queueDepth(controller: string, depth: number): void {
    this.#process.queue_depth.set({ controller }, depth);
  }

  overdue(controller: string, count: number): void {
    this.#process.reconcile_overdue.set({ controller }, count);
  }

  requested({ verb, resource, code, durationMs }: RequestSample): void {
    if (verb === "watch") return; // it lasts minutes by design
    this.#process.api_request_duration_seconds.observe({ verb, resource, code }, durationMs / 1000);
  }

  planned(network: string, { health, conditions }: Assessment): void {
    const labels = labelsOf(network);
    this.#plan.network_quorum_margin.set(labels, quorumFigures(health, conditions.Quorate).margin);
    const nowMs = performance.now();
    if (conditions.DisruptionBlocked.status !== "True") this.#blockedSince.delete(network);
    else if (!this.#blockedSince.has(network)) this.#blockedSince.set(network, nowMs);
    const sinceMs = this.#blockedSince.get(network) ?? nowMs;
    this.#plan.network_disruption_blocked_seconds.set(labels, (nowMs - sinceMs) / 1000);
  }

  forgotten(network: string): void {
    this.#blockedSince.delete(network);
    for (const gauge of Object.values(this.#plan)) gauge.remove(labelsOf(network));
  }
}
