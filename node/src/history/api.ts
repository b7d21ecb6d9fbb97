// What the RPC may ask of the payment history.

import type { Height, Satoshi, UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";

export const PAYMENT_KINDS = ["transaction", "payout", "genesis"] as const;
export type PaymentKind = (typeof PAYMENT_KINDS)[number];

/** An address as a map key: one character for each byte. */
export const addressName = (address: Uint8Array): string =>
  Reflect.apply(String.fromCharCode, undefined, address);

export const addressNamed = (name: string): Uint8Array => Buffer.from(name, "latin1");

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
  /** Whether it spends a coin of the address. */
  readonly isSender: boolean;
  readonly fee: Satoshi;
  /** The first MAX_PARTIES addresses whose coins it spends, and the first others that it pays. */
  readonly from: readonly Uint8Array[];
  readonly to: readonly Uint8Array[];
}

/** A payment as all its addresses see it. */
export interface SharedPayment extends Omit<AddressPayment, "change" | "isSender"> {
  /** The names of all addresses whose coins it spends. */
  readonly senders: readonly string[];
  /** By name. The order is that of the inputs and then the outputs, and so the same at every node. */
  readonly changes: ReadonlyMap<string, bigint>;
}

/** The names of the addresses with new payments. */
export type PaidAddresses = ReadonlySet<string> | "unknown";

/** Some consecutive payments. */
export interface ScannedPayments {
  /** Of the address of each input and output, with repeats. */
  readonly names: readonly string[];
  /** Where the next scan begins; undefined at the end. */
  readonly next: ChainPosition | undefined;
}

/** The history has every payment of these heights, both included. It is empty if `from` is above `to`. */
export interface HistoryRange {
  readonly from: Height;
  readonly to: Height;
}

/** @throws CodedError HISTORY_INCOMPLETE if the position is below the range. */
export function requireKept(range: HistoryRange | undefined, at: ChainPosition | undefined): void {
  if (range === undefined || at === undefined || at.height >= range.from) return;
  throw new CodedError("HISTORY_INCOMPLETE", `this node's history begins at height ${range.from}`);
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
  /** The first positions of an address from `start` up to the height `to`. @throws as read(), also above the range. */
  positions(
    address: Uint8Array,
    start: ChainPosition,
    to: Height,
    limit: number,
  ): Promise<readonly ChainPosition[]>;
  /** A bounded number of the payments of all addresses. It may begin a few before `start`. @throws as positions(). */
  scan(start: ChainPosition, to: Height): Promise<ScannedPayments>;
  /** @param at from positions(). @throws as positions(). */
  paymentAt(at: ChainPosition): SharedPayment;
  /** True only if the address has no payment from this height on. It reads no disk, so it may not know. */
  isQuiet(address: Uint8Array, fromHeight: Height): boolean;
  /** Waits a moment for the blocks that were just committed, so that a read sees a payment that was reported final. */
  settled(): Promise<void>;
  /** Calls `listener` in the moment that the range changes, until the returned function is called. */
  onChange(listener: (paid: PaidAddresses) => void): () => void;
}
