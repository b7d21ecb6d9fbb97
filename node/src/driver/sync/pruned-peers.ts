// Reacts if no peer delivers the next block. The node searches among the other nodes that it knows
// (docs/design/peers.md#searching-for-blocks). If all have pruned the block, the node can only join from a snapshot, and
// logs an error. A node without blocks exits then, so that its supervisor can give it a trusted block.

import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Clock, Log } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { SignHold } from "../safety/sign-hold.ts";

const LOG_AGAIN_MS = 60_000;
/** How long a node without blocks waits for a peer that can serve it, before it exits. */
export const PRUNED_WAIT_MS = 30_000;
/** How long that node waits while some addresses are untried. Peers can advertise new ones without end. */
export const MAX_SEARCH_MS = 600_000;
/** After this long without a block, the node searches whatever its peers claim. They may lie, or be behind too. */
const STALLED_MS = 30_000;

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
  readonly hold: Pick<SignHold, "stopHeight">;
  readonly isHeadRecent: () => boolean;
  /** One step of the search. False once every address has been tried. */
  readonly search: () => boolean;
}

export class PrunedPeers {
  readonly #options: PrunedPeersOptions;
  #loggedAtMs = -LOG_AGAIN_MS;
  #leftOutAtMs: number | undefined;
  #head = { height: -1, sinceMs: 0 };
  #hasSearched = false;

  constructor(options: PrunedPeersOptions) {
    this.#options = options;
  }

  /** As lowestKeptAbove, but only once the search has ended or has taken STALLED_MS. */
  get lowestKept(): Height | undefined {
    const { chain, peers } = this.#options;
    return this.#hasSearched ? lowestKeptAbove(chain.head.height, peers.all()) : undefined;
  }

  /** @throws CodedError TRUST_OLD if the node has no block, and all its peers have pruned the first for a while. */
  check(): void {
    const { clock, log, chain, peers, search } = this.#options;
    const { height } = chain.head;
    const next = height + 1;
    const lowestKept = lowestKeptAbove(height, peers.all());
    const nowMs = clock.monotonicMs();
    const isStalled = this.#isStalled(nowMs);
    const isSearching = (isStalled || lowestKept !== undefined) && search();
    this.#hasSearched =
      lowestKept !== undefined && (this.#hasSearched || isStalled || !isSearching);
    const isLeftOut = lowestKept !== undefined && height === 0 && this.#hasChainBegun();
    this.#leftOutAtMs = isLeftOut ? (this.#leftOutAtMs ?? nowMs) : undefined;
    if (nowMs - (this.#leftOutAtMs ?? nowMs) >= (isSearching ? MAX_SEARCH_MS : PRUNED_WAIT_MS))
      throw new CodedError(
        "TRUST_OLD",
        `no peer keeps block 1, and the lowest is ${lowestKept}: this node can only join by snapshot`,
      );
    if (!this.#hasSearched) return;
    if (nowMs - this.#loggedAtMs < LOG_AGAIN_MS) return;
    this.#loggedAtMs = nowMs;
    log.error(
      { code: "SYNC_PRUNED", height: next, lowestKept },
      `no peer keeps block ${next}: join by snapshot, with sync.trust (--trust HEIGHT:HASH)`,
    );
  }

  #isStalled(nowMs: number): boolean {
    const { chain, hold, isHeadRecent } = this.#options;
    const { height } = chain.head;
    if (height !== this.#head.height) this.#head = { height, sinceMs: nowMs };
    return nowMs - this.#head.sinceMs >= STALLED_MS && height < hold.stopHeight && !isHeadRecent();
  }

  /**
   * One peer at the genesis is a reason to doubt the others' claims. If validators are linked, only they count.
   * Otherwise two new nodes would wait for each other.
   */
  #hasChainBegun(): boolean {
    const claims = this.#options.peers.all().filter(({ claimed }) => claimed);
    const validators = claims.filter(({ validatorIndex }) => validatorIndex !== undefined);
    return (validators.length > 0 ? validators : claims).every(({ height }) => height > 0);
  }
}
