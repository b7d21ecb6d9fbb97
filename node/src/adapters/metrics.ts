// The Metrics port on prom-client. A label that is not in the metric catalogue is a broken
// invariant, not a new series. Each metric's series are bounded; further label values are counted
// under "other".

import { performance } from "node:perf_hooks";
import { invariant } from "@timecoin/protocol/types/errors";
import {
  MAX_SERIES,
  METRIC_PREFIX,
  METRIC_ROWS,
  type MetricName,
  type MetricRow,
} from "@timecoin/protocol/types/metrics";
import { untypeMisnamedGauges } from "@timecoin/runtime/runtime-metrics";
import { Counter, collectDefaultMetrics, Gauge, type Metric, Registry } from "prom-client";
import type { Metrics } from "../ports.ts";
import { HistogramCounts } from "./histogram-counts.ts";

export interface PromMetrics extends Metrics {
  /** The exposition text of all metrics. */
  text(): Promise<string>;
  readonly contentType: string;
}

type Labels = Readonly<Record<string, string>>;
type Instrument = Counter | Gauge | HistogramCounts;

const NO_LABELS: Labels = {};

function instrumentOf(row: MetricRow, series: SeriesBound, registry: Registry): Instrument {
  const shape = {
    name: METRIC_PREFIX + row.name,
    help: row.help,
    labelNames: [...row.labels],
    registers: [registry],
  };
  if (row.type === "counter") return new Counter(shape);
  if (row.type === "gauge") return new Gauge(shape);
  const histogram = new HistogramCounts(shape.name, row.help, row.buckets ?? []);
  if (row.labels.length === 0) histogram.show(series.of(NO_LABELS).labels);
  // A registry uses only a metric's name and its `get`.
  registry.registerMetric(histogram as unknown as Metric);
  return histogram;
}

interface Series {
  readonly labels: Labels;
  /** A counter's increase since the last scrape, or a gauge's value. */
  value: number;
}

/** Leads to a series by its label values, one level for each label, so that a look-up builds no key. */
interface Branch {
  series?: Series;
  next?: Map<string | undefined, Branch>;
}

/** The series of one metric. Folds label values into "other" once it has MAX_SERIES combinations of them. */
class SeriesBound {
  readonly #row: MetricRow;
  readonly #root: Branch = {};
  readonly #all: Series[] = [];

  constructor(row: MetricRow) {
    this.#row = row;
    if (row.values === undefined) return;
    let known: readonly Labels[] = [NO_LABELS];
    for (const [name, values] of Object.entries(row.values))
      known = known.flatMap((labels) => values.map((value) => ({ ...labels, [name]: value })));
    for (const labels of known) this.#add(labels);
  }

  /** Runs four times per peer frame, so known label sets skip validation. */
  of(labels: Labels): Series {
    const known = this.#find(labels);
    if (known !== undefined) return known;
    const { name, labels: wanted } = this.#row;
    const fits =
      Object.keys(labels).length === wanted.length && wanted.every((label) => label in labels);
    invariant(fits, `metric ${name} takes the labels [${wanted.join(", ")}]`);
    if (this.#all.length < MAX_SERIES) return this.#add(labels);
    const other = Object.fromEntries(wanted.map((label) => [label, "other"]));
    return this.#find(other) ?? this.#add(other);
  }

  /**
   * Passes the values to the library. Doing that on every change costs over 2 % of a daemon's CPU
   * time.
   */
  flush(instrument: Instrument): void {
    for (const series of this.#all) {
      if (instrument instanceof Gauge) instrument.set(series.labels, series.value);
      if (!(instrument instanceof Counter)) continue;
      instrument.inc(series.labels, series.value);
      series.value = 0;
    }
  }

  #find(labels: Labels): Series | undefined {
    let branch: Branch | undefined = this.#root;
    for (const name of this.#row.labels) branch = branch?.next?.get(labels[name]);
    return branch?.series;
  }

  #add(labels: Labels): Series {
    let branch = this.#root;
    for (const name of this.#row.labels) {
      branch.next ??= new Map();
      const child = branch.next.get(labels[name]) ?? {};
      branch.next.set(labels[name], child);
      branch = child;
    }
    branch.series = { labels: { ...labels }, value: 0 };
    this.#all.push(branch.series);
    return branch.series;
  }
}

interface Entry {
  readonly instrument: Instrument;
  readonly series: SeriesBound;
}

const HOUR_MS = 3_600_000;
/** Seven gauges of prom-client. Sampling the delay for them would cost a third of an idle daemon's CPU time. */
const SAMPLED_LAG_PARTS = ["min", "max", "mean", "stddev", "p50", "p90", "p99"];

function collectRuntime(registry: Registry): void {
  // prom-client cannot turn the sampling off, so it samples once an hour.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: HOUR_MS });
  for (const part of SAMPLED_LAG_PARTS)
    registry.removeSingleMetric(`nodejs_eventloop_lag_${part}_seconds`);
  untypeMisnamedGauges(registry);
  let last = performance.eventLoopUtilization();
  const utilization = new Gauge({
    name: "event_loop_utilization",
    help: "Share of time in which the event loop was busy since the last scrape.",
    registers: [],
    collect() {
      const now = performance.eventLoopUtilization();
      this.set(performance.eventLoopUtilization(now, last).utilization);
      last = now;
    },
  });
  registry.registerMetric(utilization);
}

/**
 * A separate registry with every metric of the catalogue, and optionally Node's runtime metrics.
 */
export function createMetrics(options: { readonly runtime: boolean }): PromMetrics {
  const registry = new Registry();
  const entries = new Map<MetricName, Entry>(
    METRIC_ROWS.map((row) => {
      const series = new SeriesBound(row);
      return [row.name, { instrument: instrumentOf(row, series, registry), series }];
    }),
  );
  const find = (name: MetricName): Entry => {
    const found = entries.get(name);
    invariant(found !== undefined, "each metric is in the table");
    return found;
  };
  if (options.runtime) collectRuntime(registry);
  return {
    contentType: registry.contentType,
    text() {
      for (const { instrument, series } of entries.values()) series.flush(instrument);
      return registry.metrics();
    },
    count(name, labels: Labels = NO_LABELS, by = 1) {
      const { instrument, series } = find(name);
      invariant(instrument instanceof Counter, "what is counted is a counter");
      invariant(by >= 0 && by < Infinity, "a counter grows by a finite number");
      series.of(labels).value += by;
    },
    gauge(name, value, labels: Labels = NO_LABELS) {
      const { instrument, series } = find(name);
      invariant(instrument instanceof Gauge, "what is set is a gauge");
      series.of(labels).value = value;
    },
    observe(name, value, labels: Labels = NO_LABELS) {
      const { instrument, series } = find(name);
      invariant(instrument instanceof HistogramCounts, "what is observed is a histogram");
      instrument.observe(series.of(labels).labels, value);
    },
  };
}
