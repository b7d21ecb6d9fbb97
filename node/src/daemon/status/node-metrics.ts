// The metrics that no event updates: settings, and state that is read at the time of a scrape.

import { MESSAGE_TYPES } from "@timecoin/protocol/codec/frames";
import type { Genesis } from "@timecoin/protocol/genesis";
import { countMarkers } from "@timecoin/protocol/ledger/markers";
import type { UtxoView } from "@timecoin/protocol/ledger/utxo-view";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { diskSpaceAt } from "../../adapters/disk-reserve.ts";
import type { Log, Metrics } from "../../ports.ts";
import { RPC_METHODS } from "../../rpc/method-table.ts";
import type { ConsensusNode } from "../consensus-node.ts";
import { measureSync } from "./sync-state.ts";

interface Tools {
  readonly config: NodeConfig;
  readonly log: Log;
  readonly metrics: Metrics;
}

/** Also starts at 0 the counters whose label values the metric table cannot know. */
export function measureAtStart({ config, metrics }: Tools, { parameters }: Genesis): void {
  metrics.gauge("empty_block_interval_seconds", parameters.emptyBlockIntervalMs / 1_000);
  metrics.gauge("mempool_limit_txs", config.mempool.maxTxs);
  metrics.gauge("mempool_limit_bytes", config.mempool.maxBytes);
  for (const { name: method } of RPC_METHODS)
    metrics.count("rpc_requests_total", { method, result: "ok" }, 0);
  for (const type of MESSAGE_TYPES) {
    for (const direction of ["in", "out"] as const) {
      metrics.count("p2p_messages_total", { direction, type }, 0);
      metrics.count("p2p_bytes_total", { direction, type }, 0);
    }
  }
}

export function measureAtScrape(
  { config, log, metrics, held }: Tools & { readonly held: { readonly store: UtxoView } },
  { chain, driver }: ConsensusNode,
  status: NodeStatus,
): void {
  measureSync(metrics, status.sync);
  // A node that restarts into a halted chain commits nothing, and must still show its last block.
  const { height, timestampMs } = chain.head;
  metrics.gauge("block_height", height);
  metrics.gauge("block_timestamp_seconds", height === 0 ? 0 : timestampMs / 1_000);
  metrics.gauge("payment_markers", countMarkers(held.store));
  metrics.gauge("validators", status.validators.count);
  metrics.gauge("validators_power", status.validators.total);
  metrics.gauge("validator_signed_elsewhere_height", driver.signing.elsewhereHeight);
  try {
    const { freeBytes, totalBytes } = diskSpaceAt(config.dataDir);
    metrics.gauge("disk_free_bytes", freeBytes);
    metrics.gauge("disk_size_bytes", totalBytes);
  } catch (cause) {
    log.warn({ cause }, "the free space of the data directory cannot be read");
  }
}
