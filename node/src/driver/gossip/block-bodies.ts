// Serves the transactions that a validator lacks for a compact proposal, from a block of the current height or from
// the last committed one. A large response goes in parts, if the peer can read them.
//
// Bound: the validator's budget (response-quota.ts). Other peers get no compact proposals, and so no response.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { BlockTxsRequest } from "@timecoin/protocol/codec/compact-frames";
import type { Block, Transaction } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Metrics, Peer, Store } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import { partsOf } from "./block-parts.ts";
import type { ResponseQuota } from "./response-quota.ts";

export interface BlockBodiesOptions {
  readonly chain: ChainState;
  readonly store: Store;
  readonly quota: ResponseQuota;
  readonly metrics: Metrics;
  readonly penalize: Penalize;
  readonly core: Pick<CoreView, "context" | "blockOf">;
}

export class BlockBodies {
  readonly #options: BlockBodiesOptions;

  constructor(options: BlockBodiesOptions) {
    this.#options = options;
  }

  requested(peer: Peer, request: BlockTxsRequest): void {
    const { quota, metrics, penalize } = this.#options;
    if (!quota.admits(peer)) {
      metrics.count("p2p_dropped_total", { reason: "blockTxsQuota" });
      return;
    }
    const block = this.#blockOf(request);
    const transactions: Transaction[] = [];
    for (const index of block === undefined ? [] : request.indices) {
      const tx = block?.transactions[index];
      if (tx === undefined) {
        penalize(peer, violation(`asked for transaction ${index} of a block that has none there`));
        return;
      }
      transactions.push(tx);
    }
    const parts = block === undefined ? [] : partsOf(block, request.indices);
    if (parts.length > 1) quota.respond(peer, ...parts);
    else quota.respond(peer, { type: "blockTxs", requestId: request.requestId, transactions });
  }

  #blockOf({ height, blockHash }: BlockTxsRequest): Block | undefined {
    const { chain, store, core } = this.#options;
    const { head } = chain;
    if (height === head.height && equalBytes(blockHash, head.blockHash)) {
      return store.block(height)?.block;
    }
    return height === core.context.height ? core.blockOf(blockHash) : undefined;
  }
}
