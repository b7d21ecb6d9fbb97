// Proof that a validator broke the protocol: two conflicting statements signed by its key for the same height, round
// and step. It holds only signed data, no index or local time, so anyone who knows the validators can verify it at any
// time.

/** What was signed twice in one round. */
export type EvidenceKind = "doublePrevote" | "doublePrecommit" | "doubleProposal";

/** One of the two signed values. Kind, height and round are those of the evidence. */
export interface SignedStatement {
  /** A proposal's valid round, or -1; always -1 for a vote. */
  readonly validRound: number;
  /** 32 bytes; all zero = nil. */
  readonly blockHash: Uint8Array;
  /** 64 bytes over voteSignBytes or proposalSignBytes. */
  readonly signature: Uint8Array;
}

export interface Evidence {
  readonly kind: EvidenceKind;
  /** 32 bytes: the validator key that signed both. */
  readonly publicKey: Uint8Array;
  readonly height: number;
  readonly round: number;
  /** The pair is ordered by its bytes, so the same two statements always give the same evidence. */
  readonly first: SignedStatement;
  readonly second: SignedStatement;
}
