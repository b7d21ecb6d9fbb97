// docs/reference/status.md and metrics.md: the endpoints of the operations port, /status and the metrics.

import { MAX_SERIES, METRIC_PREFIX, METRIC_ROWS } from "@timecoin/protocol/types/metrics";
import { NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { schemaTable } from "./json-schema.ts";
import { code, pageHead, table } from "./markdown.ts";

const ENDPOINTS: readonly (readonly [string, string, string])[] = [
  ["/livez", "200", "The event loop is running. Does not depend on the network."],
  ["/startupz", "200, 503", "Start-up is complete."],
  ["/readyz", "200, 503", "The node is serving and has caught up. Does not require a quorum."],
  ["/caught-up", "200, 503", "The node has all blocks that its peers have."],
  [
    "/safe-to-stop",
    "200, 409",
    "Without this node, the signers of the last 3 certificates still have a quorum, plus one in reserve if there are 7 or more validators.",
  ],
  ["/status", "200", "The fields below."],
  ["/metrics", "200", "See [metrics.md](metrics.md)."],
];

export function statusReference(): string {
  const intro =
    "HTTP GET on the operations port (24003, testnets 24103). Probes return " +
    '`{"ok": …, "reason": "…"}`. A release may add fields to `/status`; see [compatibility](../compatibility.md).\n';
  const { rows } = schemaTable(NodeStatusSchema, "output");
  const fields = rows.map(({ path, type, description }) => [code(path), type, description]);
  const endpoints = ENDPOINTS.map(([path, status, meaning]) => [code(path), status, meaning]);
  return [
    pageHead("Operations endpoints", "packages/sdk/src/node/status-schema.ts", intro),
    `${table(["path", "HTTP status", "meaning"], endpoints)}\n`,
    `## /status\n\n${table(["field", "type", "meaning"], fields)}\n`,
  ].join("\n");
}

export function metricsReference(): string {
  const rows = METRIC_ROWS.map(({ name, type, labels, help, buckets }) => [
    code(METRIC_PREFIX + name),
    type,
    labels.map(code).join(", "),
    buckets === undefined ? help : `${help} Buckets: ${buckets.join(", ")}.`,
  ]);
  const intro =
    "`GET /metrics` on the operations port (24003, testnets 24103) returns these metrics, those of " +
    "the runtime (`process_*`, `nodejs_*`) and `event_loop_utilization`. A metric has at most " +
    `${MAX_SERIES} combinations of label values; further ones are counted under "other". ` +
    "Seven `nodejs_eventloop_lag_*` metrics are [deprecated](../compatibility.md#deprecated-names).\n";
  const head = pageHead("Metrics", "packages/protocol/src/types/metrics.ts", intro);
  return `${head}\n${table(["metric", "type", "labels", "meaning"], rows)}\n`;
}
