// docs/reference/status.md and metrics.md: the endpoints of the operations port, /status and the metrics.

import { MAX_SERIES, METRIC_PREFIX, METRIC_ROWS } from "@timecoin/protocol/types/metrics";
import { NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import {
  DURATION_BUCKETS,
  OBJECT_METRICS,
  OPERATOR_PREFIX,
  type OperatorMetricRow,
  PLAN_METRICS,
  PROCESS_METRICS,
} from "../../operator/src/monitoring/metric-table.ts";
import { fieldEntries } from "./field-entries.ts";
import { schemaField } from "./json-schema.ts";
import { anchorOf, code, type Entry, entryList, linkTo, pageHead } from "./markdown.ts";

const ENDPOINTS: readonly (readonly [string, string, string])[] = [
  [
    "/livez",
    "200",
    "The event loop is running. Does not depend on the network. On Kubernetes, a member is restarted after ten minutes without any response.",
  ],
  ["/startupz", "200, 503", "Start-up is complete."],
  ["/readyz", "200, 503", "The node is serving and has caught up. Does not require a quorum."],
  ["/caught-up", "200, 503", "The node has all blocks that its peers have."],
  [
    "/safe-to-stop",
    "200, 409",
    "Without this node, the [validators that sign](../design/rollouts.md#who-counts-as-signing) still have a quorum, plus one in reserve if there are 7 or more validators. With `ops.takeTurns`, it is also the validator's [turn](../guides/consortium/consortium-peers.md#restart-validators-in-your-partys-turn).",
  ],
  ["/status", "200", "The fields below."],
  ["/metrics", "200", "See [metrics.md](metrics.md)."],
  [
    "/backup",
    "200, 401, 429, 503",
    "The state at one height, and the blocks above the height in `?after=`, for [`timed backup create`](../guides/standalone/bucket.md). It needs a bearer token that is derived from the node key, and serves one request at a time.",
  ],
  [
    "/backup/blocks",
    "200, 400, 401, 409, 429, 503",
    "About 1 MiB of the blocks above the height in `?after=`, for [`timed backup ship`](../guides/standalone/bucket.md#ship-blocks). With POST, it takes [old blocks](bucket-backups.md#loading-old-blocks). It needs the same token as `/backup`, and also serves one request at a time.",
  ],
  [
    "/genesis-state/HEIGHT",
    "200, 409",
    "PUT only. Stores a chunk of the [inherited state](inherited-state.md#the-first-blocks), for `timed state send`. It needs no token, because it takes only the chunk that the genesis names.",
  ],
  [
    "/first-start",
    "200, 401, 409, 503",
    "POST only. Makes a lost sign state new, with a bearer token that needs the validator key. See [the first start](signing.md#the-first-start-on-kubernetes).",
  ],
];

export function statusReference(): string {
  const intro =
    "HTTP GET on the operations port (24003, testnets 24103). Probes return " +
    '`{"ok": …, "reason": "…"}`. A release may add fields to `/status`; see [compatibility](../compatibility.md).\n';
  const { subfields } = schemaField("status", NodeStatusSchema, "output");
  const fields = fieldEntries([{ owner: "/status", anchorPrefix: "status", fields: subfields }]);
  const endpoints = ENDPOINTS.map(([path, status, meaning]) => ({
    anchor: anchorOf("path", path),
    name: path,
    facts: [`HTTP ${status}`],
    lines: [meaning],
  }));
  return [
    pageHead("Operations endpoints", "packages/sdk/src/node/status-schema.ts", intro),
    entryList(endpoints),
    `## /status\n\n${entryList(fields.flat())}`,
  ].join("\n");
}

interface Metric {
  readonly name: string;
  readonly row: OperatorMetricRow;
  readonly buckets: readonly number[] | undefined;
}

/** The first histogram with a list of buckets shows them, and the others link to it. */
function bucketsOf(metric: Metric, all: readonly Metric[]): string {
  const text = metric.buckets?.join(", ");
  if (text === undefined) return "";
  const { name } = all.find(({ buckets }) => buckets?.join(", ") === text) ?? metric;
  if (name === metric.name) return `Buckets: ${text}.`;
  return `Buckets as in ${linkTo({ name, anchor: anchorOf(name) })}.`;
}

function entryOf(metric: Metric, all: readonly Metric[]): Entry {
  const { name, row } = metric;
  return {
    anchor: anchorOf(name),
    name,
    facts: [row.type, row.labels.length === 0 ? "" : `by ${row.labels.map(code).join(", ")}`],
    lines: [row.help, bucketsOf(metric, all)],
  };
}

const metricList = (metrics: readonly Metric[]): string =>
  entryList(metrics.map((metric) => entryOf(metric, metrics)));

function nodeMetrics(): string {
  const metrics = METRIC_ROWS.map((row) => ({
    name: METRIC_PREFIX + row.name,
    row,
    buckets: row.buckets,
  }));
  const intro =
    "`GET /metrics` on the operations port (24003, testnets 24103) returns these metrics and " +
    "`event_loop_utilization`. A metric has at most " +
    `${MAX_SERIES} combinations of label values; further ones are counted under "other".\n\n` +
    "Counters start at 0, with two exceptions: a reason of `timecoin_p2p_penalties_total`, and an error code of " +
    "`timecoin_rpc_requests_total`, appears with its first event.";
  return `## Node\n\n${intro}\n\n${metricList(metrics)}`;
}

function operatorMetrics(): string {
  const all: Record<string, OperatorMetricRow> = {
    ...OBJECT_METRICS,
    ...PLAN_METRICS,
    ...PROCESS_METRICS,
  };
  const metrics = Object.entries(all).map(([name, row]) => ({
    name: OPERATOR_PREFIX + name,
    row,
    buckets: row.type === "histogram" ? DURATION_BUCKETS : undefined,
  }));
  const intro =
    "`GET /metrics` on port 8080. Only the leader exports the series of networks, members, experiments and tasks, and " +
    "each ends with its object. [Conditions](conditions.md) lists the types and reasons. Scrape with `honor_labels`, " +
    "so that `namespace` stays that of the network. The label `network` is `NAMESPACE/NAME`.";
  return `## Operator\n\n${intro}\n\n${metricList(metrics)}`;
}

export function metricsReference(): string {
  const intro =
    "Both programs also export the metrics of their runtime (`process_*`, `nodejs_*`). " +
    "[Monitoring](../guides/production/monitoring.md) says how to scrape them.\n";
  const sources =
    "packages/protocol/src/types/metrics.ts and operator/src/monitoring/metric-table.ts";
  return [pageHead("Metrics", sources, intro), nodeMetrics(), operatorMetrics()].join("\n");
}
