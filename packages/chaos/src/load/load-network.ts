// The interface between a load and its network: submit payments, and read which are final. rpc-load-network.ts
// implements it over RPC.

/** A member's response to one payment. All fields are absent if it did not respond. */
export interface Submission {
  readonly isAccepted?: boolean;
  /** The error code, if the payment was rejected. */
  readonly refusal?: string;
  /** Set if the member was busy, which is no rejection: the payment is sent again after this time. */
  readonly retryAfterMs?: number;
}

export interface FinalSince {
  /** The height of the newest block that was read. */
  readonly height: number;
  readonly txids: readonly string[];
}

export interface LoadNetwork {
  readonly memberCount: number;
  /**
   * Submits hex-encoded transactions and returns the results in order. Never rejects: no response gives an empty list.
   */
  submit(member: number, transactions: readonly string[]): Promise<readonly Submission[]>;
  /** The transactions finalized above a height. Returns the same height if no member responds. */
  finalSince(height: number): Promise<FinalSince>;
}
