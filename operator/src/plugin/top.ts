/** `top`: each member's resource usage and activity, from its own metrics. It needs no metrics server. */
import { setTimeout as delay } from "node:timers/promises";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { boundedText } from "@timecoin/sdk/client/rpc-client";
import pLimit from "p-limit";
import { podName } from "../desired/names.ts";
import { portsOf } from "../desired/ports.ts";
import { columns, type Output } from "./output.ts";
import type { View } from "./view.ts";

const PARALLEL = 8;
const SAMPLE_MS = 1_000;
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;

type Get = (path: string) => Promise<string>;

/** Queries each member's operations port. A member that does not respond yields an error instead. */
export function queryMembers<T>(
  { kubectl, network, members }: View,
  query: (get: Get) => Promise<T>,
) {
  const { ops } = portsOf(network.spec.chain.profile);
  return pLimit(PARALLEL).map(members, async ({ name }) => {
    try {
      const answer = await kubectl.forward(podName(network.name, name), ops, (url) =>
        query(async (path) => {
          const response = await fetch(`${url}${path}`, { redirect: "error" });
          return await boundedText(response, path, MAX_RESPONSE_BYTES);
        }),
      );
      // `diagnose` writes this key to its file.
      return { name, answer };
    } catch (error) {
      return { name, error: (error as Error).message };
    }
  });
}

async function usageOf(get: Get) {
  const before = await get("/metrics");
  const startedMs = performance.now();
  await delay(SAMPLE_MS);
  const after = await get("/metrics");
  const seconds = (performance.now() - startedMs) / 1_000;
  const rate = (name: string) => (metricSum(after, name) - metricSum(before, name)) / seconds;
  const { height, peers } = JSON.parse(await get("/status")) as {
    height: number;
    peers: { connected: number };
  };
  return {
    cpuMillicores: Math.round(1_000 * rate("process_cpu_seconds_total")),
    memoryMiB: Math.round(metricSum(after, "process_resident_memory_bytes") / 2 ** 20),
    height,
    peers: peers.connected,
    waitingTxs: metricSum(after, "timecoin_mempool_txs"),
    finalTxsPerSec: Math.round(rate("timecoin_finality_seconds_count")),
  };
}

export async function showTop(view: View): Promise<Output> {
  const found = await queryMembers(view, usageOf);
  const head = ["MEMBER", "CPU(m)", "MEMORY(Mi)", "HEIGHT", "PEERS", "WAITING", "TX/S"];
  const rows = found.map(({ name, answer = {} }) => [name, ...Object.values<number>(answer)]);
  const errors = found.flatMap(({ name, error }) =>
    error === undefined ? [] : `${name}: ${error}`,
  );
  const value = found.map(({ answer, ...rest }) => ({ ...rest, ...answer }));
  return { value, lines: [...columns([head, ...rows]), ...errors] };
}
