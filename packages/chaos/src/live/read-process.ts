// Reads the CPU time and the memory of a node's process from its metrics.

import { metricSamples } from "@timecoin/runtime/pure/prometheus-text";
import { probe } from "@timecoin/sdk/client/ops-client";
import type { ProcessReading } from "../chaos-network.ts";

/** Several times the metrics of a node with 100 peers. */
const MAX_METRICS_BYTES = 2 ** 21;

/** Undefined if the node does not respond, or lacks a metric. */
export async function readProcess(
  opsUrl: string,
  timeoutMs: number,
): Promise<ProcessReading | undefined> {
  const response = await probe(`${opsUrl}/metrics`, {
    timeoutMs,
    maxAnswerBytes: MAX_METRICS_BYTES,
  });
  const valueOf = (name: string): number =>
    metricSamples(response?.text ?? "", name)[0]?.value ?? Number.NaN;
  const reading = {
    startedAtMs: 1_000 * valueOf("process_start_time_seconds"),
    cpuMs: 1_000 * valueOf("process_cpu_seconds_total"),
    memoryBytes: valueOf("process_resident_memory_bytes"),
  };
  return Object.values(reading).every(Number.isFinite) ? reading : undefined;
}
