// A devnet that inherits the state of another chain: each validator gets the chunks, and the devnet runs once the first
// blocks have paid them out.

import { constants, cpSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import { type StateDirectory, stateDirectoryIn } from "../daemon/state/state-directory.ts";
import { type DevnetPlan, opsUrlOf } from "./devnet-plan.ts";

const POLL_MS = 250;

/** A kept devnet then needs no other directory. */
export function copyState({ directory }: StateDirectory, dataDir: string): void {
  const options = { recursive: true, dereference: true, mode: constants.COPYFILE_FICLONE };
  cpSync(directory, stateDirectoryIn(dataDir), options);
}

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
