// Reads the operator's metrics, and computes what happened between two readings.

import type { KubeAccess } from "../../tools/network/kube-access.ts";
import type { Say } from "../benchmark.ts";
import { operatorOf } from "./workers.ts";

const FETCH = `fetch("http://127.0.0.1:8080/metrics").then((r) => r.text()).then((t) => console.log(t))`;
const REQUESTS = /api_request_duration_seconds_count{verb="(\w+)",resource="([\w/]+)",.*} (\d+)/g;
const RECONCILES = /reconcile_duration_seconds_bucket{le="([^"]+)",controller="network"} (\d+)/g;

/** The text of its /metrics. */
export async function operatorMetrics(kube: KubeAccess): Promise<string> {
  const exec = ["exec", "deployment/timecoin-operator", "--", "node", "-e", FETCH];
  return (await operatorOf(kube).run(exec, { timeoutMs: 120_000 })).stdout;
}

/** How much each counter has grown. The groups of `line` are its labels, and then its value. */
function growth(line: RegExp, before: string, after: string): readonly [string, number][] {
  const counts = new Map<string, number>();
  const add = (text: string, sign: number): void => {
    for (const [, ...groups] of text.matchAll(line)) {
      const name = groups.slice(0, -1).join(" ");
      counts.set(name, (counts.get(name) ?? 0) + sign * Number(groups.at(-1)));
    }
  };
  add(after, 1);
  add(before, -1);
  if ([...counts.values()].some((count) => count < 0))
    throw new Error("the operator was started again");
  return [...counts];
}

export interface Sent {
  readonly reads: number;
  readonly writes: number;
}

/** Requests to the API server, without watches and the Lease. Prints the count of each kind. */
export function sentBetween(before: string, after: string, say: Say): Sent {
  const sent = growth(REQUESTS, before, after).filter(
    ([name, count]) => count > 0 && !name.endsWith(" leases"),
  );
  say(sent.map(([name, count]) => `${count} ${name}`).join(", "));
  const sum = (list: typeof sent) => list.reduce((total, [, count]) => total + count, 0);
  const reads = sum(sent.filter(([name]) => /^(get|list) /.test(name)));
  return { reads, writes: sum(sent) - reads };
}

/** The reconciles over networks, and the lowest bound of the histogram that 99 % of them meet; Infinity if there is none. */
export function reconcilesBetween(
  before: string,
  after: string,
): { readonly reconciles: number; readonly p99Ms: number } {
  const buckets = growth(RECONCILES, before, after);
  const [, reconciles = 0] = buckets.at(-1) ?? [];
  const [bound = "+Inf"] =
    buckets.find(([, count]) => count > 0 && count >= 0.99 * reconciles) ?? [];
  return { reconciles, p99Ms: bound === "+Inf" ? Infinity : 1_000 * Number(bound) };
}

/** Example: "90 within 0.1 s, 100 within 0.25 s, ...". */
export const histogramBetween = (before: string, after: string): string =>
  growth(RECONCILES, before, after)
    .map(([bound, count]) => `${count} within ${bound} s`)
    .join(", ");

/** Resident memory in millions of bytes; NaN if it is not reported. */
export const residentMbOf = (metrics: string): number =>
  Math.round(Number(/^process_resident_memory_bytes (\S+)/m.exec(metrics)?.[1]) / 1e6);
