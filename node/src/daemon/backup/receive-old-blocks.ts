// Adds old blocks below the lowest block of a running node (docs/design/backups.md#the-chain-returns-first).
// - A block is stored only if the block above names it as its parent, so the sender is not trusted.
// - The blocks never take the last of the disk, and the work takes at most half of the thread.

import { setTimeout as pause } from "node:timers/promises";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import type { StoredBlock } from "@timecoin/protocol/types/ledger";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { diskSpaceAt } from "../../adapters/disk-reserve.ts";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import { bodyMatchesHeader } from "../../driver/chain/verify-message.ts";
import type { Metrics } from "../../ports.ts";
import { BLOCKS_AT_ONCE_BYTES, framesOf, type OldBlocksReceipt } from "./chain-stream.ts";

const SLICE_MS = 3;
const MAX_PAUSE_MS = 200;
/** The smaller of these stays free for new blocks. */
const SPARE = { share: 0.1, sizeBytes: 2 ** 30 };

export interface OldBlocksOptions {
  readonly config: {
    readonly dataDir: string;
    readonly store: Pick<NodeConfig["store"], "retainBlocks">;
  };
  readonly store: Pick<LevelStore, "base" | "block" | "addOldBlocks">;
  readonly metrics: Pick<Metrics, "gauge">;
}

function whyNoOldBlocks({ dataDir, store }: OldBlocksOptions["config"]): string | undefined {
  if (store.retainBlocks > 0) return "it prunes old blocks, because store.retainBlocks is set";
  const { freeBytes, totalBytes } = diskSpaceAt(dataDir);
  const hasSpace = freeBytes > Math.min(SPARE.share * totalBytes, SPARE.sizeBytes);
  return hasSpace ? undefined : "its disk is too full for more old blocks. Enlarge the disk";
}

/**
 * Returns the reason if it refuses the blocks. Blocks that the node has are skipped.
 * @param body frames of blocks, the newest first. It may be empty.
 * @throws CodedError CODEC_*, STORE_*.
 */
export async function receiveOldBlocks(
  { config, store, metrics }: OldBlocksOptions,
  body: AsyncIterable<Uint8Array>,
  stopping: AbortSignal,
): Promise<OldBlocksReceipt | string> {
  let lowest = store.block(store.base())?.block.header;
  if (lowest === undefined) return `its lowest block ${store.base()} is lost`;
  const refusal = lowest.height === 1 ? undefined : whyNoOldBlocks(config);
  if (refusal !== undefined) return refusal;
  const blocks: StoredBlock[] = [];
  let [sizeBytes, workedMs] = [0, 0];
  for await (const { payload } of framesOf(body)) {
    if (sizeBytes >= BLOCKS_AT_ONCE_BYTES) return "the request has too many blocks";
    sizeBytes += payload.length;
    const startedAtMs = performance.now();
    const certified = decodeCertifiedBlock(payload);
    const { header } = certified.block;
    if (header.height < lowest.height) {
      const stored = storedBlockOf(certified);
      if (!equalBytes(stored.blockHash, lowest.parentHash) || !bodyMatchesHeader(certified.block))
        return `block ${header.height} is not the parent of its block ${lowest.height}`;
      blocks.push(stored);
      lowest = header;
    }
    workedMs += performance.now() - startedAtMs;
    if (workedMs < SLICE_MS) continue;
    await pause(Math.min(workedMs, MAX_PAUSE_MS));
    workedMs = 0;
  }
  stopping.throwIfAborted();
  if (blocks.length > 0) await store.addOldBlocks(blocks);
  metrics.gauge("store_base_height", lowest.height);
  return { firstHeight: lowest.height, parentHash: toHex(lowest.parentHash) };
}
