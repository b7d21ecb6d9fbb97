// Logs an error if no peer keeps the next block. Waiting does not help then: the node can only join from a snapshot
// (docs/design/storage.md#snapshots). A node without blocks exits, so that its supervisor can give it a trusted block.

import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Clock, Log } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { PeerBook } from "../peers/peer-book.ts";

const LOG_AGAIN_MS = 60_000;
/** How long a node without blocks waits for a peer that can serve it, before it exits. */
export const PRUNED_WAIT_MS = 30_000;

/** The lowest block that a peer keeps, if some peers are above `height` and none of them keeps the next block. */
export function lowestKeptAbove(
  height: Height,
  peers: readonly Record<"height" | "baseHeight", Height>[],
): Height | undefined {
  const bases = peers.filter((peer) => peer.height > height).map(({ baseHeight }) => baseHeight);
  const lowest = Math.min(...bases);
  return bases.length > 0 && lowest > height + 1 ? lowest : undefined;
}

export interface PrunedPeersOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly log: Log;
  readonly chain: Pick<ChainState, "head">;
  readonly peers: Pick<PeerBook, "all">;
}

export class PrunedPeers {
  readonly #options: PrunedPeersOptions;
  #loggedAtMs = -LOG_AGAIN_MS;
  #leftOutAtMs: number | undefined;

  constructor(options: PrunedPeersOptions) {
    this.#options = options;
  }

  /** @throws CodedError TRUST_OLD if the node has no block, and all its peers have pruned the first for a while. */
  check(): void {
    const { clock, log, chain, peers } = this.#options;
    const { height } = chain.head;
    const next = height + 1;
    const all = peers.all();
    const lowestKept = lowestKeptAbove(height, all);
    const nowMs = clock.monotonicMs();
    // One peer at the genesis is enough to wait: the others' claims may be false.
    const isLeftOut =
      lowestKept !== undefined && height === 0 && all.every((one) => one.height > 0);
    this.#leftOutAtMs = isLeftOut ? (this.#leftOutAtMs ?? nowMs) : undefined;
    if (nowMs - (this.#leftOutAtMs ?? nowMs) >= PRUNED_WAIT_MS)
      throw new CodedError(
        "TRUST_OLD",
        `no peer keeps block 1, and the lowest is ${lowestKept}: this node can only join by snapshot`,
      );
    if (lowestKept === undefined) return;
    if (nowMs - this.#loggedAtMs < LOG_AGAIN_MS) return;
    this.#loggedAtMs = nowMs;
    log.error(
      { code: "SYNC_PRUNED", height: next, lowestKept },
      `no peer keeps block ${next}: join by snapshot, with sync.trust (--trust HEIGHT:HASH)`,
    );
  }
}
