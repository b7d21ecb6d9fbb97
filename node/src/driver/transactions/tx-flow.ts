// Decides how each pending transaction travels, and how many this node takes (docs/design/payments.md#flow-control).
//
// A validator forwards what enters the network there to the coming leader. Gossip, which reaches every node, is used
// - while the chain is nearly idle, so that any node can show the transaction as pending;
// - by nodes that are not validators;
// - for overdue transactions, so that censoring leaders and missing links only delay them.
//
// Half of a block goes by waiting time: first what entered the network here, then what validators sent. So a node's own
// blocks bound the wait of what it admits, whatever its peers do and whatever others pay.
//
// Nodes admit a transaction at different heights, so it expires at different heights. It must not return from the
// nodes that still hold it: only its entry node sends it again throughout its life (#resendsUntil).

import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import type { CertifiedBlock, Height, Round, Transaction } from "@timecoin/protocol/types/chain";
import { MAX_TX_IDS } from "@timecoin/protocol/types/limits";
import type { Input } from "../../consensus/api.ts";
import type { MempoolEntry } from "../../mempool/rate-order.ts";
import type { Metrics } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { allToAllMs } from "../peers/all-to-all.ts";
import { AdmissionWindow } from "./admission.ts";
import { Backlog, type Pending, type Source } from "./backlog.ts";
import { BlockTarget, type BlockTargetOptions } from "./block-target.ts";
import { LeaderForwarding, type LeaderForwardingOptions } from "./leader-forwarding.ts";
import { RecentIds } from "./recent-ids.ts";
import { TxAnnouncements, type TxAnnouncementsOptions } from "./tx-announcements.ts";
import type { DriverPool } from "./waiting-transactions.ts";

/** The chain is busy if the last block has this many transactions. */
const BUSY_TXS = 8;
/** Otherwise it is nearly idle while the pending transactions, times the validators, are at most this many. */
const IDLE_COPIES = 64;
/** A transaction is overdue if this many blocks have passed it over, or if none has come in the time of as many. */
const OVERDUE_BLOCKS = 4;
/** A block of half the target or more counts as this part of one. Gossip would only add to the load of a full chain. */
const FULL_BLOCK_WEIGHT = 1 / 4;
/** Bounds the time for which one frame holds up consensus. */
const MAX_URGENT_FRAME_BYTES = 64 * 1024;
/** A payment of version 2. With a smaller estimate, the end of each response would exceed the window and be dropped. */
const PULLED_TX_BYTES = 275;
/** Between this many and twice as many ids of expired transactions are remembered. */
const EXPIRED_IDS = 20_000;

/** How a transaction reached this node. */
export type Arrival =
  { readonly by: "rpc" } | { readonly by: "gossip" | "forwarding"; readonly peerId: string };

export type TxFlowOptions = Omit<BlockTargetOptions, "params"> &
  Omit<LeaderForwardingOptions, "admission" | "backlog" | "target"> &
  TxAnnouncementsOptions & {
    readonly chain: ChainState;
    readonly pool: DriverPool;
    readonly metrics: Metrics;
    /** A transaction entered the mempool. */
    readonly onAdmitted: () => void;
  };

export class TxFlow {
  readonly admission: AdmissionWindow;
  readonly target: BlockTarget;
  readonly #options: TxFlowOptions;
  readonly #backlog = new Backlog();
  readonly #announcements: TxAnnouncements;
  readonly #forwarding: LeaderForwarding;
  readonly #expired = new RecentIds(EXPIRED_IDS);
  /** By peer, until the next commit. */
  readonly #urgentBytesLeft = new Map<string, number>();
  #isBusy = false;
  /** Blocks so far, by their weight. */
  #passedBlocks = 0;
  #committedAtMs = -Infinity;
  #announcedAgainAtMs = -Infinity;

  constructor(options: TxFlowOptions) {
    this.#options = options;
    const { chain, pool } = options;
    const params = {
      maxBlockTxs: pool.params.maxBlockTxs,
      // A vote can change it.
      get maxBlockBytes() {
        return pool.params.maxBlockBytes;
      },
    };
    this.target = new BlockTarget({ ...options, params }, chain.validators.length);
    const parts = { ...options, target: this.target, backlog: this.#backlog };
    this.admission = new AdmissionWindow(parts);
    this.#announcements = new TxAnnouncements(options);
    this.#forwarding = new LeaderForwarding({ ...parts, admission: this.admission });
    this.#measure();
  }

  /** Whether the next height should begin early. On a busy chain, only a few nodes hold the pending transactions. */
  get expectsTransactions(): boolean {
    return this.#isBusy || this.#options.pool.size > 0 || this.#options.chain.isInheriting;
  }

  /** Whether peers have most of the pending transactions, so that a compact proposal pays. */
  get isSpread(): boolean {
    const { records } = this.#backlog;
    return 2 * records.filter(({ isAnnounced }) => isAnnounced).length >= records.length;
  }

  /** Candidates for a new block, parents before children. */
  select(round: Round): ReturnType<DriverPool["select"]> {
    return this.#options.pool.select(round, this.target.bytesIn(round), this.#waiting());
  }

  /** How many announced transactions to request from a peer now, while `senders` peers have some to offer. */
  pullLimit(peerId: string, senders: number): number {
    const capacityBytes = this.admission.capacityOf(peerId, this.#sourceOf(peerId), senders);
    return Math.ceil(capacityBytes / PULLED_TX_BYTES);
  }

  /** Whether a transaction that a validator forwarded is within the window, or outbids it. */
  takesForwarded(peerId: string, tx: Transaction): boolean {
    const { admission } = this;
    if (this.#sourceOf(peerId) !== "validators") return false;
    return admission.capacityOf(peerId, "validators", 1) > 0 || admission.outbids(tx, "validators");
  }

  /**
   * Whether a frame of forwarded transactions is handled at once. Deferred, they would miss this leader's block. Each
   * validator may use that up to its capacity once in a height, whatever its frames hold.
   */
  isUrgent(peerId: string, sizeBytes: number): boolean {
    if (this.#sourceOf(peerId) !== "validators") return false;
    const leftBytes =
      this.#urgentBytesLeft.get(peerId) ?? this.admission.capacityOf(peerId, "validators", 1);
    this.#urgentBytesLeft.set(peerId, leftBytes - sizeBytes);
    return leftBytes > 0 && sizeBytes <= MAX_URGENT_FRAME_BYTES;
  }

  /** A validator has forwarded a transaction that was refused. Its further frames of this height wait for their turn. */
  refusedForwarded(peerId: string): void {
    this.#urgentBytesLeft.set(peerId, 0);
  }

  admitted(entry: MempoolEntry, arrival: Arrival): void {
    const { clock, pool, onAdmitted } = this.#options;
    const peerId = arrival.by === "rpc" ? undefined : arrival.peerId;
    const source = peerId === undefined ? "clients" : this.#sourceOf(peerId);
    const admittedAtMs = clock.monotonicMs();
    const pending: Pending = {
      entry,
      source,
      peerId,
      admittedAtMs,
      passedBlocks: this.#passedBlocks,
      isOutbidding: this.admission.isOutbidding(entry.rate, source),
      resendsUntil: this.#resendsUntil(entry, source),
      isAnnounced: false,
      forHeight: source === "validators" && arrival.by === "gossip" ? Infinity : 0,
    };
    this.#backlog.add(pending);
    const isValidator = this.#isValidator();
    if (isValidator && source !== "validators") this.#forwarding.schedule();
    if (!isValidator || (arrival.by !== "forwarding" && this.#isIdle()))
      this.#announceOnce(pending);
    if (pool.size > 0) onAdmitted();
  }

  /** A round has begun. After a busy block the leader begins early by itself. */
  entered(height: Height, round: Round): void {
    this.target.entered(height, round);
    if (round === 0 && !this.#isBusy && this.#options.pool.size > 0 && this.#isValidator())
      this.#forwarding.began(height);
  }

  /** An input changed the core's state. */
  onNewInput(input: Input): void {
    if (input.type === "proposal" && input.valid && this.#isValidator())
      this.#forwarding.proposed(input.message);
  }

  /** The next leader builds as soon as it has stored the decided block, so this is the last moment to reach it. */
  onDecided(): void {
    if (this.#isValidator()) this.#forwarding.flush();
  }

  /** A block is final, and the mempool has removed its transactions. */
  committed({ block: { transactions }, certificate: { height, round } }: CertifiedBlock): void {
    const txBytes = transactions.reduce((sum, tx) => sum + transactionSizeBytes(tx), 0);
    const gone = this.#sweep();
    const own = gone.filter(({ source }) => source !== "validators");
    this.#noteExpired(height, gone);
    this.#urgentBytesLeft.clear();
    this.#isBusy = transactions.length >= BUSY_TXS;
    this.target.committed({ height, round, txs: transactions.length, txBytes });
    this.admission.committed(height, txBytes, own);
    if (this.#isValidator()) this.#forwarding.committed(height);
    this.#passedBlocks += 2 * txBytes < this.target.bytes ? 1 : FULL_BLOCK_WEIGHT;
    this.#committedAtMs = this.#options.clock.monotonicMs();
    this.#announcePassedOver(height);
    this.#measure();
  }

  /** Announces what is overdue although no block has passed it over: the chain may be halted, or waiting idly. */
  onTick(): void {
    const { chain, clock, pool } = this.#options;
    if (this.#backlog.records.length > pool.size) this.#sweep();
    const { budgetMs, heightMs } = this.target;
    const blockMs = Math.max(budgetMs, heightMs, allToAllMs(chain.validators, this.#options));
    const dueAtMs = clock.monotonicMs() - OVERDUE_BLOCKS * blockMs;
    if (this.#committedAtMs > dueAtMs) return;
    for (const pending of this.#backlog.records) {
      if (pending.admittedAtMs > dueAtMs) break;
      this.#announceOnce(pending);
    }
  }

  stop(): void {
    this.#forwarding.stop();
    this.#announcements.stop();
  }

  /** The pending transactions in the order of their turns. */
  *#waiting(): Iterable<MempoolEntry> {
    const { records } = this.#backlog;
    for (const { entry, source } of records)
      if (source !== "validators" && this.#isPending(entry)) yield entry;
    for (const { entry, source } of records)
      if (source === "validators" && this.#isPending(entry)) yield entry;
  }

  /**
   * A peer's transaction is sent again for half of its life, and not at all if it has expired here before. It is still
   * accepted then, because its client may have sent it again.
   */
  #resendsUntil({ id, admittedHeight }: MempoolEntry, source: Source): Height {
    if (source === "clients") return Infinity;
    return admittedHeight + (this.#expired.has(id) ? 0 : this.#options.pool.ttlBlocks / 2);
  }

  /** @param gone in the order of arrival. */
  #noteExpired(height: Height, gone: readonly Pending[]): void {
    for (const { entry } of gone) {
      if (entry.admittedHeight + this.#options.pool.ttlBlocks >= height) return;
      this.#expired.add(entry.id);
    }
  }

  /** The oldest first, and repeatedly: a peer with a full window or mempool may have dropped them. */
  #announcePassedOver(height: Height): void {
    const nowMs = this.#options.clock.monotonicMs();
    const isAgain = nowMs - this.#announcedAgainAtMs >= 2 * this.target.budgetMs;
    let again = isAgain ? MAX_TX_IDS : 0;
    for (const pending of this.#backlog.records) {
      if (pending.passedBlocks > this.#passedBlocks - OVERDUE_BLOCKS) break;
      if (height >= pending.resendsUntil) continue;
      if (pending.isAnnounced && again-- > 0) {
        this.#announcements.add(pending.entry.id);
        this.#announcedAgainAtMs = nowMs;
      }
      this.#announceOnce(pending);
    }
  }

  #announceOnce(pending: Pending): void {
    if (!pending.isAnnounced) this.#announcements.add(pending.entry.id);
    pending.isAnnounced = true;
  }

  #sweep(): readonly Pending[] {
    return this.#backlog.sweep((entry) => this.#isPending(entry));
  }

  #isPending(entry: MempoolEntry): boolean {
    return this.#options.pool.get(entry.id) === entry;
  }

  #isIdle(): boolean {
    const { chain, pool } = this.#options;
    return !this.#isBusy && pool.size <= Math.ceil(IDLE_COPIES / chain.validators.length);
  }

  #isValidator(): boolean {
    return this.#options.chain.selfIndex !== undefined;
  }

  #sourceOf(peerId: string): "validators" | "untrusted" {
    return this.#options.peers.get(peerId)?.isVoter === true ? "validators" : "untrusted";
  }

  #measure(): void {
    const { metrics } = this.#options;
    metrics.gauge("block_target_bytes", this.target.bytes);
    metrics.gauge("mempool_window_bytes", this.admission.windowBytes);
  }
}
