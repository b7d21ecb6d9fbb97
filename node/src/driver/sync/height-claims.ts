// Catches peers that claim a height which does not exist. A peer that claims height H says that every block up to H is
// already final. If a block at H or below has a much later timestamp than the claim, the claim was a lie. An honest
// peer is never caught, because it claims only blocks that it holds. This is also true if it is slow, returns from a
// partition or a restart, or is far ahead of this node. Validators are not judged here.
//
// This rests on two assumptions:
// - At most f validators lie. So each height has one block, and its time is within the precision of honest clocks.
// - This node's clock is right. No peer is judged unless the validators' clocks confirm that. Nor is a peer judged if
//   the clock was set after its claim.
// A block whose time is ahead of all clocks is not used. The clocks were set back, so it may be older than it says.
//
// Bound: one claim for each link. Called with each status, and whenever the head moves.

import type { Height, UnixMs } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { Clock, Peer } from "../../ports.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";

/** A smaller lie cannot be distinguished from clock error, and does no harm. */
const SLACK_MS = 10_000;
/** This node's clock, that of the validators, and the time of a block: each may be off by the precision. */
const CLOCKS = 4;

interface Claim {
  readonly height: Height;
  readonly atMs: UnixMs;
  readonly atMonotonicMs: number;
}

export interface HeightClaimsOptions {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly chain: { readonly head: Pick<ChainHead, "height" | "timestampMs"> };
  readonly peers: Pick<PeerBook, "get">;
  readonly precisionMs: number;
  /** The offset between this node's clock and the validators'; undefined if it is unknown. */
  readonly offsetMs: () => number | undefined;
  readonly penalize: Penalize;
}

export class HeightClaims {
  readonly #options: HeightClaimsOptions;
  /** The first claim of each peer that is not settled yet. */
  readonly #open = new Map<string, Claim>();

  constructor(options: HeightClaimsOptions) {
    this.#options = options;
  }

  /** A peer says that it is at this height. */
  claimed(peer: Peer, height: Height): void {
    const { clock, chain } = this.#options;
    if (height <= chain.head.height || this.#open.has(peer.id)) return;
    if (!this.#isJudged(peer) || !this.#isClockGood()) return;
    const atMonotonicMs = clock.monotonicMs();
    this.#open.set(peer.id, { height, atMs: clock.nowMs(), atMonotonicMs });
  }

  /** Another block is final. */
  headMoved(): void {
    const { clock, chain, peers, precisionMs, penalize } = this.#options;
    const { height, timestampMs } = chain.head;
    for (const [peerId, claim] of this.#open) {
      const isLie = timestampMs > claim.atMs + SLACK_MS + CLOCKS * precisionMs;
      if (height <= claim.height && !isLie) continue;
      this.#open.delete(peerId);
      const peer = peers.get(peerId)?.peer;
      if (height > claim.height || peer === undefined || !this.#isJudged(peer)) continue;
      if (!this.#isClockGood() || this.#wasSetSince(claim)) continue;
      if (timestampMs > clock.nowMs() + CLOCKS * precisionMs) continue;
      const lateMs = timestampMs - claim.atMs;
      penalize(
        peer,
        violation(`claimed height ${claim.height}; block ${height} was made ${lateMs} ms later`),
      );
    }
  }

  disconnected(peerId: string): void {
    this.#open.delete(peerId);
  }

  #isJudged({ id }: Peer): boolean {
    return this.#options.peers.get(id)?.validatorIndex === undefined;
  }

  /** Whether the wall clock was set since the claim. */
  #wasSetSince({ atMs, atMonotonicMs }: Claim): boolean {
    const { clock, precisionMs } = this.#options;
    const wallMs = clock.nowMs() - atMs;
    return Math.abs(wallMs - (clock.monotonicMs() - atMonotonicMs)) > precisionMs;
  }

  #isClockGood(): boolean {
    const offsetMs = this.#options.offsetMs();
    return offsetMs !== undefined && Math.abs(offsetMs) <= this.#options.precisionMs;
  }
}
