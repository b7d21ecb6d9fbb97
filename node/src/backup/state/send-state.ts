// Uploads an inherited state to the validators of its genesis, which may not run yet. Each gets the chunks in the order
// of their blocks, so the chain can begin with the first one.

import { setTimeout as pause } from "node:timers/promises";
import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { type StateDirectory } from "@timecoin/runtime/state-summary";
import * as z from "zod";
import { readChunk } from "../../daemon/state/state-directory.ts";

const RETRY_MS = 250;
const REQUEST_MS = 30_000;

const Receipt = z.object({ ok: z.boolean(), reason: z.string(), height: z.int().min(0) });

export interface SendOptions {
  /** The operations ports. */
  readonly to: readonly URL[];
  /** How long a node may accept nothing. */
  readonly waitMs: number;
  readonly signal: AbortSignal;
}

/**
 * A node that fails does not keep the state from the others.
 * @throws CodedError GENESIS_STATE_INVALID, GENESIS_STATE_UNSENT, and the signal's reason.
 */
export async function sendState(state: StateDirectory, options: SendOptions): Promise<void> {
  const ends = await Promise.allSettled(options.to.map((node) => sendTo(node, state, options)));
  options.signal.throwIfAborted();
  for (const end of ends) if (end.status === "rejected") throw end.reason;
}

async function sendTo(node: URL, opened: StateDirectory, options: SendOptions): Promise<void> {
  for (let height = 1; height <= countStateBlocks(opened.state);) {
    const receipt = await upload(node, height, readChunk(opened, height).bytes, options);
    if (!receipt.ok)
      throw new CodedError(
        "GENESIS_STATE_INVALID",
        `${node.origin} refuses chunk ${height} of ${opened.directory}: ${receipt.reason}`,
      );
    height = Math.max(height, receipt.height) + 1;
  }
}

async function upload(
  node: URL,
  height: Height,
  body: Uint8Array,
  { waitMs, signal }: SendOptions,
) {
  const endMs = performance.now() + waitMs;
  for (;;) {
    try {
      const response = await fetch(new URL(`/genesis-state/${height}`, node), {
        method: "PUT",
        body,
        redirect: "error",
        signal: AbortSignal.any([signal, AbortSignal.timeout(REQUEST_MS)]),
      });
      const receipt = Receipt.safeParse(await response.json().catch(() => undefined));
      if (receipt.success) return receipt.data;
      throw new Error(`HTTP ${response.status}, and no receipt`);
    } catch (error) {
      const reason = reasonOf(error instanceof Error ? (error.cause ?? error) : error);
      if (performance.now() >= endMs)
        throw new CodedError("GENESIS_STATE_UNSENT", `${node.origin}, chunk ${height}: ${reason}`);
    }
    await pause(RETRY_MS, undefined, { signal });
  }
}
