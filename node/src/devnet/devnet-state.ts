// A devnet that inherits the state of another chain runs once its first blocks have paid that state out.

import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import { type DevnetPlan, opsUrlOf } from "./devnet-plan.ts";

const POLL_MS = 250;

export interface AwaitStateOptions {
  /** For each block. */
  readonly timeoutMs: number;
  readonly stop: AbortSignal;
  readonly out: (text: string) => void;
}

/**
 * Resolves once every node has all inherited coins, or `stop` is aborted.
 * @throws CodedError DEVNET_NO_BLOCK.
 */
export async function awaitState(
  { nodes, stateBlocks = 0 }: DevnetPlan,
  { timeoutMs, stop, out }: AwaitStateOptions,
): Promise<void> {
  if (stateBlocks === 0 || stop.aborted) return;
  out(`==> waiting for block ${stateBlocks}, which completes the inherited balances\n`);
  for (const node of nodes) {
    let [reached, endMs] = [0, performance.now() + timeoutMs];
    while (!stop.aborted) {
      const height = (await readStatus(opsUrlOf(node), timeoutMs, stop))?.height ?? 0;
      if (height >= stateBlocks) break;
      if (height > reached) [reached, endMs] = [height, performance.now() + timeoutMs];
      if (performance.now() > endMs)
        throw new CodedError(
          "DEVNET_NO_BLOCK",
          `${node.name} has had no block after ${reached} for ${timeoutMs} ms`,
        );
      await pause(POLL_MS);
    }
  }
}
