// Protects a distant validator from leaders that send it nothing (docs/reference/protocol.md#withheld-blocks). Fetching
// their blocks takes it longer than the others wait for its own proposal. So once that costs it a round, or is about to,
// it reports these leaders as unheard, and others forward their messages to it (forwarding.ts).
//
// A leader counts only if its own message does not follow within one delay, because a faster link may have overtaken
// it. Nothing is reported if more than f leaders count: then the cause is this node's own link or load.
// Bound: one entry per leader of the last RECENT_TURNS turns.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { Certificate, HashHex, Height, Validator } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Peer } from "../../ports.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { Reachability } from "../peers/reachability.ts";
import type { Warnings } from "../peers/warnings.ts";

const RECENT_TURNS = 2;
/** For this many of its turns, a leader's messages are forwarded. */
const FORWARDED_TURNS = 256;
/** A validator is distant if T_propose lasts fewer of its round trips than this. */
const ROUND_TRIPS_PER_PROPOSE = 6;
/** A distant validator that fetches a block is late for a turn that is up to this many heights later. */
const LATE_HEIGHTS = 4;

export interface WithheldBlocksOptions {
  readonly clock: Pick<Clock, "startTimer">;
  readonly core: Pick<CoreView, "context" | "round" | "faultyPower">;
  readonly peers: Pick<PeerBook, "usualRoundTripMs">;
  readonly reach: Pick<Reachability, "bypass">;
  readonly warnings: Pick<Warnings, "warn">;
}

export class WithheldBlocks {
  readonly #options: WithheldBlocksOptions;
  /** By height: the leaders whose own messages may still be on their way. */
  readonly #suspects = new Map<
    Height,
    { readonly leader: Validator; readonly isBeforeTurn: boolean }
  >();
  /** By the leader's public key: the last height whose block was missing here. */
  readonly #missedAt = new Map<HashHex, Height>();
  /** The last height at which a round of this node failed. */
  #failedHeight: Height = -Infinity;

  constructor(options: WithheldBlocksOptions) {
    this.#options = options;
  }

  /** The block or the commit of the current round had to be fetched. */
  missed(): void {
    const { core, clock, peers } = this.#options;
    const { context } = core;
    const { validators, height, self } = context;
    const index = leaderOf(context, core.round);
    const leader = validators[index];
    if (leader === undefined || index === self || this.#suspects.has(height)) return;
    const coming = Array.from({ length: LATE_HEIGHTS }, (_, i) => leaderOf(context, i + 1));
    const isBeforeTurn = coming.some((one) => one === self);
    this.#suspects.set(height, { leader, isBeforeTurn });
    clock.startTimer(peers.usualRoundTripMs() / 2, () => this.#confirm(height));
  }

  /** A validator has sent a proposal or a certificate of this height. */
  heard({ nodeKey }: Peer, height: Height): void {
    const suspect = this.#suspects.get(height);
    if (suspect !== undefined && equalBytes(suspect.leader.nodeKey, nodeKey))
      this.#suspects.delete(height);
  }

  /** The current height is decided. */
  decided({ height, round }: Certificate): void {
    const { context } = this.#options.core;
    const oldest = height - RECENT_TURNS * context.validators.length;
    for (const [key, at] of this.#missedAt) if (at < oldest) this.#missedAt.delete(key);
    if (round === 0 || leaderOf(context, 0) !== context.self) return;
    this.#failedHeight = height;
    this.#report();
  }

  #confirm(height: Height): void {
    const suspect = this.#suspects.get(height);
    if (suspect === undefined) return;
    this.#suspects.delete(height);
    this.#missedAt.set(toHex(suspect.leader.publicKey), height);
    const { length } = this.#options.core.context.validators;
    if (suspect.isBeforeTurn || this.#failedHeight >= height - RECENT_TURNS * length)
      this.#report();
  }

  #report(): void {
    const { core, peers, reach, warnings } = this.#options;
    const { validators, timeouts, height } = core.context;
    const isDistant =
      ROUND_TRIPS_PER_PROPOSE * peers.usualRoundTripMs() > (timeouts?.proposeMs ?? 0);
    if (!isDistant || this.#missedAt.size > core.faultyPower) return;
    const leaders = [...this.#missedAt.keys()];
    if (!reach.bypass(leaders, height + FORWARDED_TURNS * validators.length)) return;
    const text = "blocks of these leaders come too late: asking others to forward them";
    warnings.warn("leaders", { height, leaders }, text);
  }
}
