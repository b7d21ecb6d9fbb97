// Serves decided blocks to peers, as the bytes that the store holds. Each piece of work reads one block, so that nothing
// waits for 64 reads.
//
// Bounds: MAX_SYNC_BLOCKS blocks and MAX_SYNC_ANSWER_BYTES per response.

import { blockCostMs } from "@timecoin/protocol/codec/frame-costs";
import type { BlocksRequest } from "@timecoin/protocol/codec/frames";
import { MAX_SYNC_ANSWER_BYTES, MAX_SYNC_BLOCKS } from "@timecoin/protocol/types/limits";
import type { Peer, Store } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";

/** Responds with as many of the requested blocks as fit; none if the first is not stored. Each call does one piece. */
export function blockResponse(
  options: {
    readonly store: Pick<Store, "encodedBlock">;
    readonly outbound: Pick<Outbound, "blocksTo">;
  },
  { id }: Pick<Peer, "id">,
  { requestId, fromHeight, count }: BlocksRequest,
): () => number | undefined {
  const blocks: Uint8Array[] = [];
  const most = Math.min(count, MAX_SYNC_BLOCKS);
  let sizeBytes = 0;
  let isSent = false;
  return () => {
    if (isSent) return undefined;
    const next =
      blocks.length < most ? options.store.encodedBlock(fromHeight + blocks.length) : undefined;
    const nextBytes = next?.length ?? 0;
    const fits = blocks.length === 0 || sizeBytes + nextBytes <= MAX_SYNC_ANSWER_BYTES;
    if (next !== undefined && fits) {
      blocks.push(next);
      sizeBytes += nextBytes;
      return blockCostMs(nextBytes);
    }
    isSent = true;
    options.outbound.blocksTo(id, requestId, blocks);
    return blockCostMs(sizeBytes);
  };
}
