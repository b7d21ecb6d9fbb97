// The Metrics port on prom-client. A label that is not in the metric catalogue is a broken
// invariant, not a new series. Each metric's series are bounded; further label values are counted
// under "other".

import { type Histogram as Delays, monitorEventLoopDelay, performance } from "node:perf_hooks";
import { invariant } from "@timecoin/protocol/types/errors";
import {
  MAX_SERIES,
  METRIC_PREFIX,
  METRIC_ROWS,
  type MetricName,
  type MetricRow,
} from "@timecoin/protocol/types/metrics";
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import type { Metrics } from "../ports.ts";

export interface PromMetrics extends Metrics {
  /** The exposition text of all metrics. */
  text(): Promise<string>;
  readonly contentType: string;
}

type Labels = Readonly<Record<string, string>>;
type Instrument = Counter | Gauge | Histogram;

const NO_LABELS: Labels = {};
/** A key that no combination of label values can produce. */
const OTHER = "other";

function instrumentOf(row: MetricRow, registry: Registry): Instrument {
  const shape = {
    name: METRIC_PREFIX + row.name,
    help: row.help,
    labelNames: [...row.labels],
    registers: [registry],
  };
  if (row.type === "counter") return new Counter(shape);
  if (row.type === "gauge") return new Gauge(shape);
  return new Histogram({ ...shape, buckets: [...(row.buckets ?? [])] });
}

interface Series {
  readonly labels: Labels;
  /** For a counter: the increase since the last scrape. */
  counted: number;
}

/** The series of one metric. Folds label values into "other" once it has MAX_SERIES combinations of them. */
class SeriesBound {
  readonly #row: MetricRow;
  readonly #seen = new Map<string, Series>();

  constructor(row: MetricRow) {
    this.#row = row;
  }

  /** Runs four times per peer frame, so known label sets skip validation. */
  of(labels: Labels): Series {
    let key = "";
    for (const name of this.#row.labels) key += `${labels[name]}\u0000`;
    const known = this.#seen.get(key);
    if (known !== undefined) return known;
    const { name, labels: wanted } = this.#row;
    const fits =
      Object.keys(labels).length === wanted.length && wanted.every((label) => label in labels);
    invariant(fits, `metric ${name} takes the labels [${wanted.join(", ")}]`);
    if (this.#seen.size < MAX_SERIES) return this.#add(key, labels);
    const other = Object.fromEntries(wanted.map((label) => [label, "other"]));
    return this.#seen.get(OTHER) ?? this.#add(OTHER, other);
  }

  /**
   * Passes the counts to the library. Doing that on every increment costs 2 % of a daemon's CPU
   * time.
   */
  flush(counter: Counter): void {
    for (const series of this.#seen.values()) {
      counter.inc(series.labels, series.counted);
      series.counted = 0;
    }
  }

  #add(key: string, labels: Labels): Series {
    const series = { labels: { ...labels }, counted: 0 };
    this.#seen.set(key, series);
    return series;
  }
}

interface Entry {
  readonly instrument: Instrument;
  readonly series: SeriesBound;
}

const HOUR_MS = 3_600_000;
const LAG_SAMPLE_MS = 10;
const LAG_WATCH_MS = 300_000;
const NS_PER_SECOND = 1e9;

const LAG_PARTS: Readonly<Record<string, (delays: Delays) => number>> = {
  min: ({ min }) => min,
  max: ({ max }) => max,
  mean: ({ mean }) => mean,
  stddev: ({ stddev }) => stddev,
  p50: (delays) => delays.percentile(50),
  p90: (delays) => delays.percentile(90),
  p99: (delays) => delays.percentile(99),
};

/**
 * Replaces prom-client's seven event loop lag gauges. Sampling costs 3 to 5 ms of CPU per second, a
 * third of an idle daemon's use, so it runs only for five minutes after each scrape. The first
 * scrape shows zeros. Returns a function to call before each scrape.
 */
function collectLagParts(registry: Registry): () => void {
  const delays = monitorEventLoopDelay({ resolution: LAG_SAMPLE_MS });
  const watch = setTimeout(() => delays.disable(), LAG_WATCH_MS).unref();
  const gauges = Object.entries(LAG_PARTS).map(([part, read]) => {
    const name = `nodejs_eventloop_lag_${part}_seconds`;
    const help = `Deprecated: use event_loop_utilization. The ${part} of the event loop's delay since the last scrape.`;
    registry.removeSingleMetric(name);
    return { gauge: new Gauge({ name, help, registers: [registry] }), read };
  });
  return () => {
    for (const { gauge, read } of gauges)
      gauge.set(delays.count === 0 ? 0 : read(delays) / NS_PER_SECOND);
    delays.reset();
    delays.enable();
    watch.refresh();
  };
}

/** Returns a function to call before each scrape. */
function collectRuntime(registry: Registry): () => void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: HOUR_MS });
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
  return collectLagParts(registry);
}

/**
 * A separate registry with every metric of the catalogue, and optionally Node's runtime metrics.
 */
export function createMetrics(options: { readonly runtime: boolean }): PromMetrics {
  const registry = new Registry();
  const entries = new Map<MetricName, Entry>(
    METRIC_ROWS.map((row) => [
      row.name,
      { instrument: instrumentOf(row, registry), series: new SeriesBound(row) },
    ]),
  );
  const find = (name: MetricName): Entry => {
    const found = entries.get(name);
    invariant(found !== undefined, `metric ${name} is in the table`);
    return found;
  };
  const beforeScrape = options.runtime ? collectRuntime(registry) : undefined;
  return {
    contentType: registry.contentType,
    text() {
      beforeScrape?.();
      for (const { instrument, series } of entries.values())
        if (instrument instanceof Counter) series.flush(instrument);
      return registry.metrics();
    },
    count(name, labels = NO_LABELS, by = 1) {
      const { instrument, series } = find(name);
      invariant(instrument instanceof Counter, "what is counted is a counter");
      invariant(by >= 0 && by < Infinity, "a counter grows by a finite number");
      series.of(labels).counted += by;
    },
    gauge(name, value, labels = NO_LABELS) {
      const { instrument, series } = find(name);
      invariant(instrument instanceof Gauge, "what is set is a gauge");
      instrument.set(series.of(labels).labels, value);
    },
    observe(name, value, labels = NO_LABELS) {
      const { instrument, series } = find(name);
      invariant(instrument instanceof Histogram, "what is observed is a histogram");
      instrument.observe(series.of(labels).labels, value);
    },
  };
}
