// What a load may do with a network: hand payments to its members, and read which are final. rpc-load-network.ts does
// it over RPC.

/** What a member said of one payment; neither where it gave no answer. */
export interface Submission {
  readonly isAccepted?: boolean;
  /** The code with which it was refused. */
  readonly refusal?: string;
}

export interface FinalSince {
  /** The height of the newest block that was read. */
  readonly height: number;
  readonly txids: readonly string[];
}

export interface LoadNetwork {
  readonly memberCount: number;
  /** Answers in the order of the transactions, which are hex. Never rejects: no answer is an answer. */
  submit(member: number, transactions: readonly string[]): Promise<readonly Submission[]>;
  /** What has become final above a height; the same height where nobody answers. */
  finalSince(height: number): Promise<FinalSince>;
}
