// Reads the operator's metrics, and computes what happened between two readings.

import {
  type MetricLabels,
  metricSamples,
  metricSum,
} from "@timecoin/runtime/pure/prometheus-text";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import type { Say } from "../benchmark.ts";
import { operatorOf } from "./workers.ts";

const FETCH = `fetch("http://127.0.0.1:8080/metrics").then((r) => r.text()).then((t) => console.log(t))`;
const REQUESTS = "timecoin_operator_api_request_duration_seconds_count";

/** The text of its /metrics. */
export async function operatorMetrics(kube: KubeAccess): Promise<string> {
  const exec = ["exec", "deployment/timecoin-operator", "--", "node", "-e", FETCH];
  return (await operatorOf(kube).run(exec, { timeoutMs: 120_000 })).stdout;
}

function growth(before: string, after: string, name: string, labels: MetricLabels): number {
  const count = metricSum(after, name, labels) - metricSum(before, name, labels);
  if (count < 0) throw new Error("the operator was started again");
  return count;
}

/** Requests to the API server, without watches and the Lease. Prints the count of each kind. */
export function sentBetween(
  before: string,
  after: string,
  say: Say,
): { readonly reads: number; readonly writes: number } {
  const sent = { reads: 0, writes: 0 };
  for (const { labels } of metricSamples(after, REQUESTS)) {
    const { verb, resource, code } = labels;
    const count = growth(before, after, REQUESTS, labels);
    if (count === 0 || resource === "leases") continue;
    say(`${count} times ${verb} ${resource}: ${code}`);
    sent[verb === "get" || verb === "list" ? "reads" : "writes"] += count;
  }
  return sent;
}

/** In millions of bytes; NaN if it is not reported. */
export const residentMbOf = (metrics: string): number =>
  Math.round(metricSum(metrics, "process_resident_memory_bytes") / 1e6) || NaN;
