// Logs an error if no peer keeps the next block. Waiting does not help then: the node can only join from a snapshot
// (docs/adr/0025).

import type { Clock, Log } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { PeerBook } from "../peers/peer-book.ts";

const LOG_AGAIN_MS = 60_000;

export interface PrunedPeersOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly log: Log;
  readonly chain: Pick<ChainState, "head">;
  readonly peers: Pick<PeerBook, "all">;
}

export class PrunedPeers {
  readonly #options: PrunedPeersOptions;
  #loggedAtMs = -LOG_AGAIN_MS;

  constructor(options: PrunedPeersOptions) {
    this.#options = options;
  }

  check(): void {
    const { clock, log, chain, peers } = this.#options;
    const next = chain.head.height + 1;
    const ahead = peers.all().filter(({ height }) => height >= next);
    const bases = ahead.map(({ baseHeight }) => baseHeight);
    if (ahead.length === 0 || bases.some((base) => base <= next)) return;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#loggedAtMs < LOG_AGAIN_MS) return;
    this.#loggedAtMs = nowMs;
    log.error(
      { code: "SYNC_PRUNED", height: next, lowestKept: Math.min(...bases) },
      `no peer keeps block ${next}: join by snapshot, with sync.trust (--trust HEIGHT:HASH)`,
    );
  }
}
