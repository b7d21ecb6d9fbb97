// What the RPC may ask of the payment history.

import type { Height, OutPoint, Satoshi, UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";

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

/** The sum of a transaction's outputs to one address that carry this reference. */
export interface PaidReference {
  readonly reference: Uint8Array;
  readonly value: Satoshi;
}

/** A payment as one address sees it, or one reference of that address. */
export interface AddressPayment extends ChainPosition {
  readonly kind: PaymentKind;
  readonly txid: Uint8Array;
  readonly timeMs: UnixMs;
  /** Of the address's balance. For a reference, what it was paid. */
  readonly change: bigint;
  /** Whether the address has signed: it owns an input, or is the payer. */
  readonly isSender: boolean;
  /** Each reference once, in the order of the outputs. */
  readonly references: readonly PaidReference[];
  readonly fee: Satoshi;
  /** The first MAX_PARTIES addresses whose coins it spends, and the first others that it pays. */
  readonly from: readonly Uint8Array[];
  readonly to: readonly Uint8Array[];
}

/** A payment as all its addresses see it. */
export interface SharedPayment extends Omit<AddressPayment, "change" | "isSender" | "references"> {
  /** The names of all addresses that have signed. */
  readonly senders: readonly string[];
  /** By name. The order is that of the inputs and then the outputs, and so the same at every node. */
  readonly changes: ReadonlyMap<string, bigint>;
  /** By the name of their address. */
  readonly references: ReadonlyMap<string, readonly PaidReference[]>;
}

/** A final payment that has an idempotency key. */
export interface NamedPaymentAt extends ChainPosition {
  readonly txid: Uint8Array;
  readonly orderHash: Uint8Array;
  readonly timeMs: UnixMs;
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
  /** Only the payments to this reference of the address. */
  readonly reference?: Uint8Array | undefined;
  /** The highest block that may be returned. */
  readonly toHeight?: Height | undefined;
  /** The first position that may be returned. Default: an end of the history. */
  readonly start: ChainPosition | undefined;
  readonly isDescending: boolean;
  readonly limit: number;
}

export interface Page extends HistoryRange {
  readonly payments: readonly AddressPayment[];
  readonly hasMore: boolean;
}

/** What a cursor shows of a block. */
export type KnownBlock = Pick<ChainHead, "height" | "blockHash" | "timestampMs">;

export interface PaymentHistory {
  /** Undefined while the index is being opened, and after a failure. */
  readonly range: HistoryRange | undefined;
  /** The block at which the range ends. */
  readonly lastBlock: KnownBlock | undefined;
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
  /**
   * The newest named payment within the range that had this marker, even if the marker has ended.
   * @param marker from markerOutPointOf().
   * @throws CodedError RPC_BUSY if there is no range.
   */
  findNamed(marker: OutPoint): NamedPaymentAt | undefined;
  /** The first addresses, by their bytes, that were paid with this reference. @throws as findNamed(). */
  receiversOf(reference: Uint8Array, limit: number): Promise<readonly Uint8Array[]>;
  /** True only if the address has no payment from this height on. It reads no disk, so it may not know. */
  isQuiet(address: Uint8Array, fromHeight: Height): boolean;
  /** Waits a moment for the blocks that were just committed, so that a read sees a payment that was reported final. */
  settled(): Promise<void>;
  /** Calls `listener` in the moment that the range changes, until the returned function is called. */
  onChange(listener: (paid: PaidAddresses) => void): () => void;
}
