// Waits until every node of a devnet has committed a block, by polling its /status.

import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readStatus } from "@timecoin/sdk/ops-client";
import { type NodePlan, opsUrlOf } from "./devnet-plan.ts";

const POLL_MS = 50;
const STATUS_TIMEOUT_MS = 2_000;

/**
 * Resolves once every node is at height 1 or above, or `stop` is aborted.
 * @throws CodedError DEVNET_NO_BLOCK after `timeoutMs`, naming the nodes that lag.
 */
export async function awaitFirstBlock(
  nodes: readonly NodePlan[],
  timeoutMs: number,
  stop: AbortSignal,
): Promise<void> {
  const timeout = AbortSignal.timeout(timeoutMs);
  let waiting = [...nodes];
  for (;;) {
    const statuses = await Promise.all(
      waiting.map((node) => readStatus(opsUrlOf(node), STATUS_TIMEOUT_MS, stop)),
    );
    const lagging = waiting.filter((_, i) => (statuses[i]?.height ?? 0) === 0);
    const [first] = lagging;
    if (first === undefined || stop.aborted) return;
    if (timeout.aborted) {
      const isSilent = statuses[waiting.indexOf(first)] === undefined;
      const reason = isSilent ? "has no valid /status" : "is at height 0";
      throw new CodedError(
        "DEVNET_NO_BLOCK",
        `${lagging.length} of ${nodes.length} nodes have no block after ${timeoutMs} ms; ` +
          `${first.name} ${reason}`,
      );
    }
    waiting = lagging;
    await pause(POLL_MS);
  }
}
