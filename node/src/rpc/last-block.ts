// The block at which a list of payments ends, by its height or by a time.

import { setImmediate as nextTurn } from "node:timers/promises";
import type { Height, UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { KnownBlock } from "../history/api.ts";
import { notFound } from "./error-numbers.ts";
import type { NodeApi } from "./node-api.ts";
import { keptFrom, storedHeader } from "./stored-block.ts";

interface EndParams {
  readonly toHeight?: Height | null | undefined;
  readonly toTimeMs?: UnixMs | null | undefined;
}

function blockAt(api: NodeApi, height: Height): KnownBlock {
  if (height === 0) return { height, blockHash: api.genesisHash, timestampMs: api.genesis.timeMs };
  if (height < api.store.headerBase())
    throw new CodedError("HISTORY_INCOMPLETE", `block ${height} is pruned${keptFrom(api)}`);
  const stored = storedHeader(api, height);
  if (stored === undefined) throw notFound(`no block ${height}`);
  return {
    height,
    blockHash: stored.certificate.blockHash,
    timestampMs: stored.header.timestampMs,
  };
}

/** Block times rise, so once the head has reached the time, no later block can change the result. */
async function lastBlockUntil(api: NodeApi, timeMs: UnixMs): Promise<KnownBlock> {
  let high: KnownBlock = api.head();
  if (high.timestampMs < timeMs) {
    const reason = `toTimeMs is ${timeMs - high.timestampMs} ms after the newest block, so more payments may come before it`;
    throw new CodedError("NODE_BEHIND", reason);
  }
  if (high.timestampMs === timeMs) return high;
  const base = api.store.headerBase();
  let low = blockAt(api, base > 1 ? base : 0);
  if (low.timestampMs > timeMs)
    throw low.height === 0
      ? new CodedError(
          "RPC_INVALID_PARAMS",
          "toTimeMs is before the genesis. It counts milliseconds",
        )
      : new CodedError("HISTORY_INCOMPLETE", `toTimeMs is before the oldest block${keptFrom(api)}`);
  while (high.height - low.height > 1) {
    const middle = blockAt(api, Math.floor((low.height + high.height) / 2));
    if (middle.timestampMs <= timeMs) low = middle;
    else high = middle;
    // Each step reads a whole block.
    await nextTurn();
  }
  return low;
}

/**
 * Undefined if the parameters name no end.
 * @throws CodedError NODE_BEHIND if the chain has not reached it; HISTORY_INCOMPLETE or RPC_INVALID_PARAMS.
 */
export async function findLastBlock(
  api: NodeApi,
  { toHeight, toTimeMs }: EndParams,
): Promise<KnownBlock | undefined> {
  if (typeof toHeight !== "number")
    return typeof toTimeMs === "number" ? await lastBlockUntil(api, toTimeMs) : undefined;
  if (typeof toTimeMs === "number")
    throw new CodedError("RPC_INVALID_PARAMS", "give toHeight or toTimeMs, not both");
  const { height } = api.head();
  if (toHeight <= height) return blockAt(api, toHeight);
  throw new CodedError(
    "NODE_BEHIND",
    `toHeight is ${toHeight}, and the chain ends at block ${height}`,
  );
}
