// Reads a block for an RPC call. A pruned or lost block is reported as such, not as "unknown". Lost
// blocks are restored from peers (docs/design/storage.md#damage).

import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { CertifiedHeader } from "../ports.ts";
import { notFound } from "./error-numbers.ts";
import type { NodeApi } from "./node-api.ts";

/** Undefined above the head. @throws CodedError RPC_NOT_FOUND if the block is lost or pruned. */
export function storedBlock(api: NodeApi, height: Height): CertifiedBlock | undefined {
  const base = api.store.base();
  if (height >= 1 && height < base) {
    throw notFound(
      `this node keeps blocks from height ${base} on; ask a node that keeps all for block ${height}`,
    );
  }
  const certified = api.store.block(height);
  if (certified === undefined && height >= 1 && height <= api.head().height) {
    throw notFound(
      `this node's disk has lost block ${height}, which it is requesting from its peers; retry later, or use another node`,
    );
  }
  return certified;
}

/** As storedBlock(), and also for a pruned block whose header is still kept. */
export function storedHeader(api: NodeApi, height: Height): CertifiedHeader | undefined {
  const kept = height < api.store.base() ? api.store.header(height) : undefined;
  if (kept !== undefined) return kept;
  const certified = storedBlock(api, height);
  return certified && { header: certified.block.header, certificate: certified.certificate };
}

/** The suffix for a "not found" message on a node that does not keep all blocks. */
export function keptFrom({ store }: Pick<NodeApi, "store">): string {
  const base = store.base();
  return base > 1 ? `; this node keeps blocks from height ${base} on` : "";
}
