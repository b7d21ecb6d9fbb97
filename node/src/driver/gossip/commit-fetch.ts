// Fetches the commit and the block of the current height when others decide it without this node. A leader that leaves
// this validator out must not make it late for its own turn (docs/reference/protocol.md#withheld-blocks). Catch-up is
// too slow for that: it waits for statuses, and for a peer that may be Byzantine.
//
// The commit is requested once a validator has sent a message of a later height. The next leader also requests it once
// more than f power has precommitted a block. The block is requested from its voters. Each further attempt asks twice
// as many validators, until more than f have been asked.
//
// Bound: f + 1 requests for the commit and f + 1 for the block, per height.

import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { type Certificate, type Height, PRECOMMIT } from "@timecoin/protocol/types/chain";
import type { Input } from "../../consensus/api.ts";
import { isCommit } from "../../consensus/conflict.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Peer, Timer } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook, PeerState } from "../peers/peer-book.ts";
import type { WithheldBlocks } from "./withheld-blocks.ts";

/** Attempts are at least this far apart, and a share of T_propose on a busy network. */
const MIN_STEP_MS = 15;
const STEPS_PER_PROPOSE = 20;

export interface CommitFetchOptions {
  readonly clock: Clock;
  readonly peers: Pick<PeerBook, "validators" | "usualRoundTripMs">;
  readonly outbound: Pick<Outbound, "toEach">;
  readonly withheld: Pick<WithheldBlocks, "missed">;
  readonly core: Pick<
    CoreView,
    | "context"
    | "isDecided"
    | "proposeMs"
    | "faultyPower"
    | "votersFor"
    | "hasVoted"
    | "precommitPower"
    | "missingPrecommitted"
    | "proposalIn"
    | "round"
  >;
}

interface Wanted {
  readonly height: Height;
  /** Undefined while the commit is missing. */
  readonly blockHash: Uint8Array | undefined;
  /** Peer ids. */
  readonly asked: Set<string>;
}

export class CommitFetch {
  readonly #options: CommitFetchOptions;
  #wanted: Wanted | undefined;
  #timer: Timer | undefined;
  /** The commit came as a response, so the block is not on its way either. */
  #wasFetched = false;

  constructor(options: CommitFetchOptions) {
    this.#options = options;
  }

  /** An input changed the core's state. */
  onNewInput(input: Input): void {
    const { core } = this.#options;
    if (input.type !== "vote" || input.vote.type !== PRECOMMIT || !this.#leadsNext()) return;
    if (core.precommitPower > core.faultyPower) this.needCommit();
  }

  /** Others have decided the current height, or are about to. */
  needCommit(): void {
    const { context, isDecided } = this.#options.core;
    if (context.self === undefined || isDecided) return;
    if (this.#wanted === undefined) {
      this.#want(undefined);
      // It is usually on its way.
      this.#askAfter(this.#stepMs());
    } else if (this.#timer === undefined) this.#ask();
  }

  /** A peer has sent an unverified certificate of the current height. */
  received({ id }: Peer, certificate: Certificate): void {
    if (this.#wanted?.asked.has(id) !== true || !isCommit(certificate)) return;
    this.#wasFetched = true;
    this.#options.withheld.missed();
  }

  /** The core has the commit of this block, and lacks the block. */
  needBlock(blockHash: Uint8Array): void {
    if (this.#options.core.context.self === undefined || this.#wanted?.blockHash !== undefined)
      return;
    this.#want(blockHash);
    if (this.#wasFetched || this.#leadsNext()) this.#ask();
    else this.#askAfter(this.#stepMs());
  }

  /** The height is decided, or the node stops. */
  clear(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#wanted = undefined;
    this.#wasFetched = false;
  }

  #want(blockHash: Uint8Array | undefined): void {
    this.#timer?.cancel();
    this.#wanted = { height: this.#options.core.context.height, blockHash, asked: new Set() };
  }

  #ask(): void {
    const { core, outbound, peers, withheld } = this.#options;
    this.#timer = undefined;
    if (this.#wanted === undefined) return;
    const { height, blockHash, asked } = this.#wanted;
    const count = Math.min(asked.size + 1, core.faultyPower + 1 - asked.size);
    const links = count > 0 ? this.#holders(this.#wanted).slice(0, count) : [];
    if (links.length === 0) return;
    for (const { peer } of links) asked.add(peer.id);
    // Precommits name the block before the commit is here, which saves a round trip.
    const missing = blockHash ?? core.missingPrecommitted;
    if (blockHash === undefined)
      outbound.toEach(links, { type: "getProposal", height, blockHash: ZERO_HASH });
    if (missing !== undefined)
      outbound.toEach(links, { type: "getProposal", height, blockHash: missing });
    if (missing !== undefined || core.proposalIn(core.round) === undefined) withheld.missed();
    this.#askAfter(this.#stepMs() + peers.usualRoundTripMs());
  }

  #askAfter(delayMs: number): void {
    this.#timer = this.#options.clock.startTimer(delayMs, () => this.#ask());
  }

  #stepMs(): number {
    return Math.max(MIN_STEP_MS, this.#options.core.proposeMs / STEPS_PER_PROPOSE);
  }

  #leadsNext(): boolean {
    const { leaderOrder, height, self } = this.#options.core.context;
    return leaderOf({ leaderOrder, height: height + 1 }, 0) === self;
  }

  /** Those that have not been asked yet, in an order that moves with the height. The round's leader comes last. */
  #holders({ height, blockHash, asked }: Wanted): readonly PeerState[] {
    const { core, peers } = this.#options;
    const voters = blockHash && core.votersFor(blockHash);
    const holds = ({ validatorIndex = -1, height: reached }: PeerState): boolean =>
      voters?.has(validatorIndex) ??
      (reached >= height || core.hasVoted(validatorIndex, PRECOMMIT));
    const links = peers.validators().filter((link) => !asked.has(link.peer.id) && holds(link));
    const first = height % Math.max(1, links.length);
    const leader = leaderOf(core.context, core.round);
    const rankOf = ({ validatorIndex }: PeerState): number => Number(validatorIndex === leader);
    return [...links.slice(first), ...links.slice(0, first)].sort((a, b) => rankOf(a) - rankOf(b));
  }
}
