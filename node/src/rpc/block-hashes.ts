// The hash of a block by its height, for cursors. A page of payments can touch a thousand blocks, so no block is decoded.

import { blockHashIn } from "@timecoin/protocol/codec/encoded-blocks";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { HashHex, Height } from "@timecoin/protocol/types/chain";
import type { Store } from "../ports.ts";

const KEPT_HASHES = 4_096;

/** The function returns undefined above the head, and if the block is lost, or pruned with its header. */
export function blockHashesOf(
  store: Pick<Store, "encodedBlock" | "header">,
): (height: Height) => HashHex | undefined {
  const ring: ({ readonly height: Height; readonly hash: HashHex } | undefined)[] = [];
  return (height) => {
    const kept = ring[height % KEPT_HASHES];
    if (kept?.height === height) return kept.hash;
    const encoded = store.encodedBlock(height);
    const bytes = encoded ? blockHashIn(encoded) : store.header(height)?.certificate.blockHash;
    if (bytes === undefined) return undefined;
    const hash = toHex(bytes);
    ring[height % KEPT_HASHES] = { height, hash };
    return hash;
  };
}
