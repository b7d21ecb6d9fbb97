// Transactions, blocks, certificates and validators as read-only data. codec/schemas.ts has their SSZ schemas. Byte
// arrays have the stated length. A hash used as a map key is lowercase hex (HashHex).

import type { Evidence } from "./evidence.ts";

/** Block height; genesis is 0, the first block 1. A safe integer. */
export type Height = number;
/** Consensus round within a height, from 0. */
export type Round = number;
/** Milliseconds since the Unix epoch, a safe integer. */
export type UnixMs = number;
/** 1 TIME = 100,000,000 satoshi; uint64. */
export type Satoshi = bigint;
/** Lowercase hex of a 32-byte hash. */
export type HashHex = string;

export interface OutPoint {
  /** 32 bytes. */
  readonly txid: Uint8Array;
  readonly index: number;
}

export interface TxOutput {
  readonly value: Satoshi;
  /** 20 bytes: the first 20 of SHA-256(public key). */
  readonly address: Uint8Array;
}

export interface Witness {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  /** 64 bytes over txSignBytes(genesisHash, txid). */
  readonly signature: Uint8Array;
}

/** All of a transaction but its witnesses; its hash is the txid. */
export interface TransactionBody {
  readonly version: number;
  readonly inputs: readonly OutPoint[];
  readonly outputs: readonly TxOutput[];
  /** Empty for a transfer; otherwise one kind byte and its SSZ body (codec/member-request.ts). */
  readonly payload: Uint8Array;
  /** Exactly the transactions of version 2 have terms. */
  readonly terms?: PaymentTerms | undefined;
}

/** Which payment a transaction makes, and until when. Several transactions may name one payment; at most one is final. */
export interface PaymentTerms {
  /** 20 bytes: the address that the id belongs to. It must sign, but need not own an input. */
  readonly payer: Uint8Array;
  /** 16 bytes. */
  readonly paymentId: Uint8Array;
  /** No block with a later time may hold the transaction. */
  readonly expiresAtMs: UnixMs;
  /** The inputs minus the outputs and a bond. A signer thus knows the fee without trusting anyone for the inputs' values. */
  readonly fee: Satoshi;
  /** 8 bytes: see orderHashOf. Zeros unless the payment is named. */
  readonly orderHash: Uint8Array;
  /** Ascending by index. */
  readonly references: readonly OutputReference[];
}

/** What a receiver has asked its payer to attach to an output, such as the number of an order. */
export interface OutputReference {
  /** Of the output. */
  readonly index: number;
  /** 16 bytes. */
  readonly reference: Uint8Array;
}

export interface Transaction {
  readonly body: TransactionBody;
  /** One for each address of listSigners, in that order. */
  readonly witnesses: readonly Witness[];
}

/** What names a transaction, in the forms that maps need. */
export interface TransactionIds {
  /** 32 bytes. */
  readonly txid: Uint8Array;
  /** 32 bytes. */
  readonly witnessId: Uint8Array;
  /** The witness id in hex. */
  readonly id: HashHex;
  readonly txidHex: HashHex;
  /** The outPointKey of each input. */
  readonly inputKeys: readonly string[];
  /** Where the state has the marker of its payment; undefined if it has no terms. */
  readonly marker: OutPoint | undefined;
  readonly sizeBytes: number;
}

export interface BlockHeader {
  readonly version: number;
  readonly height: Height;
  /** The round in which the block was first proposed (kept when it is proposed again). */
  readonly round: Round;
  /** Hash of the parent block; the genesis hash at height 1. */
  readonly parentHash: Uint8Array;
  /** Hash of the certificate carried in this block; 32 zero bytes at height 1. */
  readonly lastCommitHash: Uint8Array;
  /** The set of this height. */
  readonly validatorsHash: Uint8Array;
  /** The set of the next height. */
  readonly nextValidatorsHash: Uint8Array;
  readonly txRoot: Uint8Array;
  /** Merkle root of the ids of the evidence, then of the late precommits. */
  readonly evidenceRoot: Uint8Array;
  /** The state after this block. */
  readonly stateRoot: Uint8Array;
  /** 32 bytes: the validator key of the original proposer. */
  readonly proposer: Uint8Array;
  readonly timestampMs: UnixMs;
}

export interface Block {
  readonly header: BlockHeader;
  /** The commit certificate of the parent; undefined at height 1 only. */
  readonly lastCommit: Certificate | undefined;
  /** Ascending by the culprits' keys, each key once. */
  readonly evidence: readonly Evidence[];
  readonly transactions: readonly Transaction[];
  /** From rules version 2 on. Ascending by height, then by validator. Absent if there are none, and never empty. */
  readonly latePrecommits?: readonly LatePrecommit[] | undefined;
}

/** A precommit for one of the chain's last blocks that the certificate in the block after it lacks. */
export interface LatePrecommit {
  readonly height: Height;
  readonly round: Round;
  /** In the set of that height. */
  readonly validatorIndex: number;
  /** 64 bytes over voteSignBytes. */
  readonly signature: Uint8Array;
}

/** 1 prevote, 2 precommit: the numbers on the wire and in signed bytes. */
export type VoteType = 1 | 2;
export const PREVOTE = 1 satisfies VoteType;
export const PRECOMMIT = 2 satisfies VoteType;

/**
 * A quorum of votes of one type for one value. Prevotes form a proof of lock change (PoLC), precommits a commit
 * certificate. Signatures are in the order of the set bits.
 */
export interface Certificate {
  readonly type: VoteType;
  readonly height: Height;
  readonly round: Round;
  /** 32 bytes; all zero = nil. */
  readonly blockHash: Uint8Array;
  /** Exactly one flag for each validator of that height. */
  readonly signers: readonly boolean[];
  /** 64 bytes each. */
  readonly signatures: readonly Uint8Array[];
}

/** A block with the certificate that makes it final. */
export interface CertifiedBlock {
  readonly block: Block;
  readonly certificate: Certificate;
}

/** Proves a block to a client that does not execute it. */
export interface LightBlock {
  readonly header: BlockHeader;
  readonly certificate: Certificate;
  /** The set of its height. */
  readonly validators: ValidatorSet;
}

/** A voting member at one height. */
export interface Validator {
  /** 32 bytes: the key that signs votes. */
  readonly publicKey: Uint8Array;
  /** 32 bytes: the key that authenticates the member's peer links. */
  readonly nodeKey: Uint8Array;
  /** Voting power; 1 for every validator in v1. */
  readonly power: number;
}

/** Sorted by public key; the index of a validator in it is its identity in votes and certificates. */
export type ValidatorSet = readonly Validator[];
