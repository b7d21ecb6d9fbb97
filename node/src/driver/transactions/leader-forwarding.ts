// Sends the transactions that entered the network at this validator to the coming leader, and again to the next one
// whenever a block leaves them out (docs/reference/protocol.md#transactions-between-nodes). A recent leader also passes
// on, once, what other validators sent to it and its own block left out. A leader that does not propose on a quiet
// chain gets one pending transaction from everybody who has one.
//
// Bounds: for a height, a leader gets at most MAX_WINDOWS admission windows of each source, and nothing while its
// link is congested. Each proposal lets MAX_PASSED_BLOCKS block targets be passed on. Between consensus events, at most
// BATCHES_PER_HEIGHT batches leave in a height.

import { idsOf } from "@timecoin/protocol/crypto/ids";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import { MAX_TX_IDS } from "@timecoin/protocol/types/limits";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Peer, Timer, Transport } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook, PeerState } from "../peers/peer-book.ts";
import type { Admission } from "./admission.ts";
import type { Backlog, Pending } from "./backlog.ts";
import type { BlockTarget } from "./block-target.ts";
import type { TxPool } from "./waiting-transactions.ts";

/** Long enough to admit a client's batch, so that it is sent as one frame. */
const AT_ONCE_MS = 2;
const BATCHES_PER_HEIGHT = 4;
/** For each source. More than one is pending only after the window has shrunk, or after a restart. */
const MAX_WINDOWS = 2;
/** For this many heights after its own, a leader still receives transactions from validators that lag. */
const LATE_HEIGHTS = 2;
/** In block targets: all that the windows of a network hold together. */
const MAX_PASSED_BLOCKS = 2;
/** A vote on the same link waits for the frame that is being written. */
const FRAME_BYTES = 32 * 1024;
const CONGESTED_BYTES = 256 * 1024;
/** The share of T_propose after which a leader is reminded. */
const REMINDER_SHARE = 0.1;

export interface LeaderForwardingOptions {
  readonly clock: Pick<Clock, "monotonicMs" | "startTimer">;
  readonly chain: Pick<ChainState, "nextContext">;
  readonly leaders: { isAbsent(validatorIndex: number): boolean };
  readonly core: Pick<CoreView, "context" | "step" | "isDecided" | "round" | "proposeMs">;
  readonly peers: Pick<PeerBook, "validators">;
  readonly outbound: Pick<Outbound, "to">;
  readonly transport: Pick<Transport, "queuedBytes">;
  readonly admission: Pick<Admission, "windowBytes">;
  readonly pool: Pick<TxPool, "has">;
  readonly backlog: Pick<Backlog, "records">;
  readonly target: Pick<BlockTarget, "bytes" | "heightMs">;
}

const isDue = ({ source, forHeight }: Pending): boolean =>
  source !== "validators" && forHeight === 0;

/** Whether it is sent again if the block of `height` leaves it out. */
const isSentFor = ({ forHeight, resendsUntil }: Pending, height: Height): boolean =>
  forHeight > 0 && forHeight <= height && height < resendsUntil;

export class LeaderForwarding {
  readonly #options: LeaderForwardingOptions;
  #timer: Timer | undefined;
  #sentAtMs = -Infinity;
  #ledHeight = -Infinity;

  constructor(options: LeaderForwardingOptions) {
    this.#options = options;
  }

  /** A transaction has to be forwarded. The first leaves at once, and those that follow are batched. */
  schedule(): void {
    if (this.#timer !== undefined) return;
    const { clock, target } = this.#options;
    const dueMs = this.#sentAtMs + target.heightMs / BATCHES_PER_HEIGHT;
    const delayMs = Math.max(AT_ONCE_MS, dueMs - clock.monotonicMs());
    this.#timer = clock.startTimer(delayMs, () => this.flush());
  }

  /** A valid proposal has arrived. What it leaves out goes to the next leader while this block is voted on. */
  proposed({ proposal: { height, round }, block }: ProposalMessage): void {
    const { backlog, core } = this.#options;
    if (leaderOf(core.context, round) === core.context.self) this.#ledHeight = height;
    if (backlog.records.length === 0) return;
    const included = new Set(block.transactions.map((tx) => idsOf(tx).id));
    const leftOut = backlog.records.filter(({ entry }) => !included.has(entry.id));
    for (const pending of leftOut) if (isSentFor(pending, height)) pending.forHeight = 0;
    this.flush(height + 1);
    if (height <= this.#ledHeight + LATE_HEIGHTS) this.#passOn(height + 1, leftOut);
  }

  /** The chain has reached `height` without the transactions that are still pending. */
  committed(height: Height): void {
    const { records } = this.#options.backlog;
    for (const pending of records) if (isSentFor(pending, height)) pending.forHeight = 0;
    if (records.some(isDue)) this.schedule();
  }

  /**
   * This node has begun a height for a pending transaction. A Byzantine validator may have sent that to everybody but
   * the leader, which would then wait for the time of an empty block and lose its round.
   */
  began(height: Height): void {
    const { clock, core } = this.#options;
    clock.startTimer(REMINDER_SHARE * core.proposeMs, () => this.#remind(height));
  }

  #remind(height: Height): void {
    const { core, backlog } = this.#options;
    const isWaiting = core.context.height === height && core.round === 0 && core.step === "propose";
    const leader = isWaiting && !core.isDecided ? this.#leaderOf(height)?.peer : undefined;
    if (leader === undefined || backlog.records.some(({ forHeight }) => forHeight === height))
      return;
    const roots = backlog.records.filter(({ entry }) => entry.parents.length === 0);
    // A leader may refuse a request, or not begin for it.
    const pending = roots.find(({ entry }) => entry.tx.body.payload.length === 0) ?? roots.at(-1);
    if (pending !== undefined && !this.#isCongested(leader)) this.#send(leader, [pending]);
  }

  /** Sends what has to be forwarded, to the leader of `height`. */
  flush(height: Height = this.#comingHeight()): void {
    const { clock } = this.#options;
    this.stop();
    const due = this.#dueFor(height);
    if (due.length === 0) return;
    const leader = this.#leaderOf(height)?.peer;
    if (leader !== undefined && this.#isCongested(leader)) return;
    for (const pending of due) pending.forHeight = height;
    this.#sentAtMs = clock.monotonicMs();
    if (leader !== undefined) this.#send(leader, due);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /**
   * A leader takes transactions of equal fee in the order of their arrival. An entry node sends them again only after
   * it has verified a block without them. So they would arrive behind newer ones, or too late, at each leader in turn.
   */
  #passOn(height: Height, leftOut: readonly Pending[]): void {
    const leader = this.#leaderOf(height)?.peer;
    if (leader === undefined || this.#isCongested(leader)) return;
    const oldest: Pending[] = [];
    let freeBytes = MAX_PASSED_BLOCKS * this.#options.target.bytes;
    for (const pending of leftOut) {
      if (pending.source !== "validators" || pending.forHeight !== 0) continue;
      freeBytes -= pending.entry.sizeBytes;
      if (freeBytes < 0) break;
      pending.forHeight = Infinity;
      oldest.push(pending);
    }
    if (oldest.length > 0) this.#send(leader, oldest);
  }

  #isCongested({ id }: Peer): boolean {
    return this.#options.transport.queuedBytes(id) > CONGESTED_BYTES;
  }

  /** The oldest of each source, as far as the leader of `height` may still get any, and those with a higher fee. */
  #dueFor(height: Height): readonly Pending[] {
    const { backlog, admission } = this.#options;
    const due: Pending[] = [];
    const mostBytes = MAX_WINDOWS * admission.windowBytes;
    const usedBytes = { clients: 0, untrusted: 0, validators: 0 };
    for (const pending of backlog.records) {
      const { source, entry, forHeight, isOutbidding } = pending;
      if (isDue(pending) && (isOutbidding || usedBytes[source] < mostBytes)) due.push(pending);
      if (isDue(pending) || forHeight === height) usedBytes[source] += entry.sizeBytes;
    }
    return due;
  }

  /** The first height whose block is not built yet. A leader builds when its height begins. */
  #comingHeight(): Height {
    const { context, step, isDecided } = this.#options.core;
    return step === "newHeight" && !isDecided ? context.height : context.height + 1;
  }

  /**
   * The first leader of `height` that is connected and responds; undefined if this node leads before that one. For the next height
   * this is a forecast: the order changes with the epoch and the set.
   */
  #leaderOf(height: Height): PeerState | undefined {
    const { leaderOrder, self } = this.#options.chain.nextContext();
    const linked = this.#options.peers.validators();
    for (let round = 0; round < leaderOrder.length; round++) {
      const index = leaderOf({ leaderOrder, height }, round);
      if (index === self) return undefined;
      const leader = linked.find(({ validatorIndex }) => validatorIndex === index);
      if (leader !== undefined && !this.#options.leaders.isAbsent(index)) return leader;
    }
    return undefined;
  }

  #send(leader: Peer, due: readonly Pending[]): void {
    const { outbound, pool } = this.#options;
    let transactions: Transaction[] = [];
    let sizeBytes = 0;
    for (const { entry } of due) {
      // The record of a replaced transaction stays until the next sweep. Sending it could undo a cancellation.
      if (!pool.has(entry.id)) continue;
      if (transactions.length === MAX_TX_IDS || sizeBytes >= FRAME_BYTES) {
        outbound.to(leader.id, { type: "forwardedTxs", transactions });
        transactions = [];
        sizeBytes = 0;
      }
      transactions.push(entry.tx);
      sizeBytes += entry.sizeBytes;
    }
    if (transactions.length > 0) outbound.to(leader.id, { type: "forwardedTxs", transactions });
  }
}
