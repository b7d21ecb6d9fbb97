// Times a new node from the start of its process to a height that its peers have.

import { cpSync, renameSync, rmSync } from "node:fs";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import type { LocalNode } from "../../harness/processes/local-network.ts";

export const SNAPSHOT_READY = "snapshot for joining nodes is ready";
const WAIT_MS = 600_000;
const POLL_MS = 50;

/** Disposing of the result gives the stopped node the data that it has now. */
export function restoreDataLater({ dataDirectory }: LocalNode): Disposable {
  const copy = `${dataDirectory}-new`;
  cpSync(dataDirectory, copy, { recursive: true });
  return {
    [Symbol.dispose]: () => {
      rmSync(dataDirectory, { recursive: true });
      renameSync(copy, dataDirectory);
    },
  };
}

/** Stops the node afterwards. `isEqual` compares its state root with that of `server`. */
export async function catchUp(
  node: LocalNode,
  server: LocalNode,
  height: number,
  options: readonly string[] = [],
) {
  const startedAtMs = performance.now();
  node.start(...options);
  await node.waitForHeight(height, WAIT_MS, POLL_MS);
  const ms = Math.round(performance.now() - startedAtMs);
  const [cpuMs, mainCpuMs, residentMiB] = [node.cpuMs(), node.mainCpuMs(), node.residentMiB()];
  const used = { ms, cpuMs, mainCpuMs, residentMiB, peakMiB: node.peakResidentMiB() };
  const ahead = metricSum(await node.metrics(), "timecoin_verified_ahead_total");
  const { baseHeight } = await node.rpc<{ baseHeight: number }>("getblockchaininfo");
  const blockAt = (one: LocalNode) =>
    one.rpc<{ stateroot: string; tx: unknown[] }>("getblock", [height]);
  const [own, served] = [await blockAt(node), await blockAt(server)];
  const { code } = await node.end("SIGTERM");
  if (code !== 0) throw new Error(`the new node ended with exit code ${code}`);
  const isEqual = own.stateroot === served.stateroot;
  return { ...used, ahead, skipped: baseHeight - 1, payments: own.tx.length, isEqual };
}
