// What the RPC may ask of the payment history.

import type { Height, Satoshi, UnixMs } from "@timecoin/protocol/types/chain";

export const PAYMENT_KINDS = ["transaction", "payout", "genesis"] as const;
export type PaymentKind = (typeof PAYMENT_KINDS)[number];

/** `position` counts a block's transactions and then its payouts; at height 0, the allocations. */
export interface ChainPosition {
  readonly height: Height;
  readonly position: number;
}

/** A payment as one address sees it. */
export interface AddressPayment extends ChainPosition {
  readonly kind: PaymentKind;
  readonly txid: Uint8Array;
  readonly timeMs: UnixMs;
  /** Of the address's balance. */
  readonly change: bigint;
  readonly fee: Satoshi;
  /** The first MAX_PARTIES addresses whose coins it spends, and the first others that it pays. */
  readonly from: readonly Uint8Array[];
  readonly to: readonly Uint8Array[];
}

/** The history has every payment of these heights, both included. It is empty if `from` is above `to`. */
export interface HistoryRange {
  readonly from: Height;
  readonly to: Height;
}

export interface PageRequest {
  readonly address: Uint8Array;
  /** The first position that may be returned. Default: an end of the history. */
  readonly start: ChainPosition | undefined;
  readonly isDescending: boolean;
  readonly limit: number;
}

export interface Page extends HistoryRange {
  readonly payments: readonly AddressPayment[];
  readonly hasMore: boolean;
}

export interface PaymentHistory {
  /** Undefined while the index is being opened, and after a failure. */
  readonly range: HistoryRange | undefined;
  /** @throws CodedError HISTORY_INCOMPLETE if it starts below the range, RPC_BUSY if there is no range. */
  read(request: PageRequest): Promise<Page>;
  /** True only if the address has no payment from this height on. It reads no disk, so it may not know. */
  isQuiet(address: Uint8Array, fromHeight: Height): boolean;
  /** Waits a moment for the blocks that were just committed, so that a read sees a payment that was reported final. */
  settled(): Promise<void>;
  /** Calls `listener` when the range changes, until the returned function is called. */
  onChange(listener: () => void): () => void;
}
