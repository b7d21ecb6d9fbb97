// Flow control: how many bytes of pending transactions this node accepts from each source
// (docs/design/payments.md#flow-control).
//
// The network should hold two blocks of pending transactions: one in consensus, and one ready for the next leader.
// A node's window is its share of these two blocks: the share that it had of the recent blocks, and at least an equal
// one. So a single busy node gets the whole capacity, and the shares even out when others become busy. If its
// transactions take too long from admission to finality, the window shrinks to what the chain really takes from it.

import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import type { ChainState } from "../chain/chain-state.ts";
import type { Backlog, Pending, Source } from "./backlog.ts";
import { type BlockTarget, PAYMENT_BYTES } from "./block-target.ts";
import type { DriverPool } from "./waiting-transactions.ts";

const WINDOW_BLOCKS = 2;
/** A mean wait of more blocks than this, from admission to finality, shrinks the window. */
const LATE_BLOCKS = 2.75;
/** A smaller block shows that something other than load made its transactions late, such as a missing link. */
const LOADED_BYTES = 8 * PAYMENT_BYTES;
/** A shrunken window grows by this factor with each block, and faster after a block that left nothing pending. */
const REGROWTH = 1.1;
const IDLE_REGROWTH = 1.5;
/** A leader receives the windows of all validators, whose block targets may be larger than its own. */
const VALIDATORS_BLOCKS = 2 * WINDOW_BLOCKS;
/**
 * A transaction passes a closed window if its fee rate is this many times the window's. Each one that does raises
 * the window's rate, so the price grows with the excess.
 */
const OUTBID_FACTOR = 2;
/** One satoshi. Twice the rate of a window without fees would let everything pass. */
const MIN_OUTBID_RATE = 1;
const MIN_RETRY_MS = 100;

/** What the RPC asks before it submits a client's transaction. */
export interface Admission {
  /** Whether the window has capacity. It opens again at commits. */
  isOpen(): boolean;
  /**
   * Whether this transaction need not wait for the window: it outbids those in it, or it would be refused anyway.
   * This costs no signature check.
   */
  skipsQueue(tx: Transaction): boolean;
  /** When the window is expected to open. */
  retryAfterMs(): number;
  /** The fee rate that outbids the window, in satoshi per fee unit; infinite if the window is empty. */
  outbidRate(): number;
  readonly windowBytes: number;
  /** Of the clients' transactions. */
  readonly pendingBytes: number;
}

export interface AdmissionOptions {
  readonly chain: Pick<ChainState, "validators">;
  readonly pool: Pick<DriverPool, "feeRateOf">;
  readonly target: Pick<BlockTarget, "bytes" | "heightMs">;
  readonly backlog: Pick<Backlog, "bytesOf" | "bytesOfPeer" | "feeRateOf">;
}

export class AdmissionWindow implements Admission {
  readonly #options: AdmissionOptions;
  /** Moving averages over blocks with transactions: of all their bytes, and of those that entered here. */
  #blockBytes = 0;
  #ownBytes = 0;
  /** The part of its share that this node uses. Below 1 after its transactions were late. */
  #scale = 1;

  constructor(options: AdmissionOptions) {
    this.#options = options;
  }

  get windowBytes(): number {
    const bytes = WINDOW_BLOCKS * this.#scale * this.#shareBytes();
    // An empty window is always open for one transaction.
    return Math.max(1, Math.round(bytes));
  }

  get pendingBytes(): number {
    return this.#options.backlog.bytesOf("clients");
  }

  isOpen(): boolean {
    return this.pendingBytes < this.windowBytes;
  }

  skipsQueue(tx: Transaction): boolean {
    return this.outbids(tx, "clients");
  }

  retryAfterMs(): number {
    return Math.max(MIN_RETRY_MS, Math.ceil(this.#options.target.heightMs));
  }

  outbidRate(): number {
    return this.#outbidRateOf("clients");
  }

  /** Also true if the transaction has no price, because the mempool would refuse it. */
  outbids(tx: Transaction, source: Source): boolean {
    const rate = this.#options.pool.feeRateOf(tx);
    return rate === undefined || this.isOutbidding(rate, source);
  }

  /** @param rate in satoshi per fee unit. */
  isOutbidding(rate: number, source: Source): boolean {
    return rate >= this.#outbidRateOf(source);
  }

  /**
   * How many more bytes to accept from a peer now. It gets its part of its source's free capacity, and an equal share
   * even if other peers have used that up.
   * @param senders how many peers may be sending at the same time.
   */
  capacityOf(peerId: string, source: Exclude<Source, "clients">, senders: number): number {
    const { backlog, target } = this.#options;
    const isValidator = source === "validators";
    const limitBytes = isValidator ? VALIDATORS_BLOCKS * target.bytes : this.windowBytes;
    const shareBytes = isValidator ? WINDOW_BLOCKS * this.#equalBytes() : limitBytes / senders;
    const freeBytes = (limitBytes - backlog.bytesOf(source)) / senders;
    return Math.max(0, freeBytes, shareBytes - backlog.bytesOfPeer(peerId));
  }

  /** @param own the transactions that entered the network here and left the mempool with this block. */
  committed(height: Height, txBytes: number, own: readonly Pending[]): void {
    let bytes = 0;
    // Only the clients' wait counts, so that untrusted peers cannot shrink their window.
    const waits = { count: 0, blocks: 0 };
    for (const { entry, source } of own) {
      bytes += entry.sizeBytes;
      if (source !== "clients") continue;
      waits.count++;
      waits.blocks += height - entry.admittedHeight;
    }
    const meanBlocks = waits.blocks / Math.max(1, waits.count);
    const { backlog } = this.#options;
    const leftBytes = backlog.bytesOf("clients") + backlog.bytesOf("untrusted");
    // A few late transactions in an open window were not delayed by this node's load.
    const wasFull = 2 * (bytes + leftBytes) >= this.windowBytes;
    if (txBytes > 0) {
      this.#blockBytes = (this.#blockBytes + txBytes) / 2;
      this.#ownBytes = (this.#ownBytes + bytes) / 2;
    }
    // By Little's law. A node's transactions often enter one block together, so the last blocks would overstate it.
    const takenBytes = (bytes + leftBytes) / meanBlocks;
    const isLoaded = txBytes >= Math.min(LOADED_BYTES, this.#options.target.bytes / 2);
    if (wasFull && isLoaded && meanBlocks > LATE_BLOCKS)
      this.#scale = Math.min(this.#scale, takenBytes / this.#shareBytes());
    else if (leftBytes === 0) this.#scale = Math.min(1, this.#scale * IDLE_REGROWTH);
    else if (own.length > 0) this.#scale = Math.min(1, this.#scale * REGROWTH);
  }

  #outbidRateOf(source: Source): number {
    return Math.max(MIN_OUTBID_RATE, OUTBID_FACTOR * this.#options.backlog.feeRateOf(source));
  }

  /** This node's share of a block of the target's size. */
  #shareBytes(): number {
    const share = this.#blockBytes === 0 ? 0 : Math.min(1, this.#ownBytes / this.#blockBytes);
    return Math.max(this.#equalBytes(), share * this.#options.target.bytes);
  }

  /** One validator's equal share of a block. */
  #equalBytes(): number {
    return this.#options.target.bytes / this.#options.chain.validators.length;
  }
}
