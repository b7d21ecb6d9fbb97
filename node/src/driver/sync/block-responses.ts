// Serves decided blocks to peers. Each piece of work reads one block, so that nothing waits for 64 reads.
//
// Bounds: MAX_SYNC_BLOCKS blocks and MAX_SYNC_ANSWER_BYTES per response.

import { certifiedBlockSizeBytes } from "@timecoin/protocol/codec/chain";
import { blockCostMs } from "@timecoin/protocol/codec/frame-costs";
import type { BlocksRequest } from "@timecoin/protocol/codec/frames";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { MAX_SYNC_ANSWER_BYTES, MAX_SYNC_BLOCKS } from "@timecoin/protocol/types/limits";
import type { Peer, Store } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";

/** Responds with as many of the requested blocks as fit; none if the first is not stored. Each call does one piece. */
export function blockResponse(
  options: { readonly store: Pick<Store, "block">; readonly outbound: Pick<Outbound, "to"> },
  { id }: Pick<Peer, "id">,
  { requestId, fromHeight, count }: BlocksRequest,
): () => number | undefined {
  const blocks: CertifiedBlock[] = [];
  const most = Math.min(count, MAX_SYNC_BLOCKS);
  let sizeBytes = 0;
  let isSent = false;
  return () => {
    if (isSent) return undefined;
    const next = blocks.length < most ? options.store.block(fromHeight + blocks.length) : undefined;
    const nextBytes = next === undefined ? 0 : certifiedBlockSizeBytes(next);
    const fits = blocks.length === 0 || sizeBytes + nextBytes <= MAX_SYNC_ANSWER_BYTES;
    if (next !== undefined && fits) {
      blocks.push(next);
      sizeBytes += nextBytes;
      return blockCostMs(nextBytes);
    }
    isSent = true;
    options.outbound.to(id, { type: "blocks", requestId, blocks });
    return blockCostMs(sizeBytes);
  };
}
