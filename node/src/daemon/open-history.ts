// Starts the payment history beside the chain, if it is enabled.

import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { NodeLog } from "../adapters/log.ts";
import type { PaymentHistory } from "../history/api.ts";
import { HistoryIndex } from "../history/history-index.ts";
import type { Metrics } from "../ports.ts";
import { historyDirectory, type OpenChain } from "./open-chain.ts";
import type { ShutdownSteps } from "./shutdown-steps.ts";

interface Parts extends Pick<OpenChain, "genesis" | "genesisHash" | "store"> {
  readonly config: Pick<NodeConfig, "dataDir" | "history">;
  readonly log: NodeLog;
  readonly metrics: Metrics;
}

/** Call it before the driver starts, so that it closes after the driver's last block. */
export function openHistory(parts: Parts, steps: ShutdownSteps): PaymentHistory | undefined {
  const { config, store, log } = parts;
  if (!config.history.enabled) return undefined;
  const directory = historyDirectory(config.dataDir);
  const history = new HistoryIndex({ ...parts, directory, log: log.child({ part: "history" }) });
  store.onCommitted((blocks) => history.committed(blocks));
  steps.add("history", () => history.close());
  return history;
}
