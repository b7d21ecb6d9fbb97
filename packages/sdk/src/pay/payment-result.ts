// The three results of a payment: final, excluded by another final transaction, or still open.

import type { Conflict } from "./find-conflict.ts";
import type { FinalTransfer } from "./follow-transfer.ts";

export interface OpenDelivery {
  readonly status: "open";
  /** Whether a node has reported that it has the payment. */
  readonly wasSeen: boolean;
  /** What went wrong last. */
  readonly problem: Error | undefined;
  /** Whether it ended before its time, because the problem kept recurring and waiting does not help. */
  readonly isStuck: boolean;
  /** Set if the node lacks the payment's coins, and has pruned the blocks below this height, which may hold the result. */
  readonly prunedBelow?: number;
}

export type Delivered =
  | ({ readonly status: "final"; readonly wasKnown: boolean } & FinalTransfer)
  | ({ readonly status: "conflict" } & Conflict)
  | OpenDelivery;

export type PaymentResult<T> = Delivered & {
  readonly transfer: T;
  readonly isCancelled: boolean;
  /** Whether the journal had this transaction before this run. */
  readonly isResumed: boolean;
};
