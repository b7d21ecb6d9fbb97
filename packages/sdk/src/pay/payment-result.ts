// The three results of a payment: final, never final, or still open.

import type { PreparedTransfer } from "../draft/send-transfer.ts";

/** The block of a final transaction. */
export interface FinalTransfer {
  /** 0 if the chain has inherited the payment from an earlier one. */
  readonly height: number;
  /** Empty if the node does not know it. */
  readonly blockhash: string;
}

export interface OpenDelivery {
  readonly status: "open";
  /** Whether a node has reported that it has the payment. */
  readonly wasSeen: boolean;
  /** What went wrong last. */
  readonly problem: Error | undefined;
  /** Whether it ended before its time, because the problem kept recurring and waiting does not help. */
  readonly isStuck: boolean;
}

export type PaymentEnd =
  | ({ readonly status: "final" } & FinalTransfer)
  /** `conflictTxid` is the cancellation, or has spent one of its coins. It is undefined if the payment has expired. */
  | { readonly status: "conflict"; readonly conflictTxid: string | undefined };

export interface PaymentFacts {
  /** The final transaction, or else the newest attempt. Its txid is empty if a cancellation has seen none. */
  readonly transfer: PreparedTransfer;
  /** Whether a cancellation has ended the payment, or is under way. */
  readonly isCancelled: boolean;
  /** Whether another call has signed this transaction. */
  readonly isResumed: boolean;
}

export type PaymentResult = (PaymentEnd | OpenDelivery) & PaymentFacts;
