// The validator state after block H: who votes and when, whose leader slots failed, and the seeds that order the
// leaders. It is part of the head, and the stateRoot covers it.

import type { Height, Satoshi, Validator, ValidatorSet } from "./chain.ts";
import type { RuleState } from "./rules.ts";

/** Marks a start or end of an interval that is not scheduled yet. */
export const NEVER: Height = Number.MAX_SAFE_INTEGER;

/**
 * A validator's time in the set, and what it has at stake (docs/design/ledger.md#membership).
 * It votes at from <= height < until.
 */
export interface Member {
  readonly validator: Validator;
  /** NEVER until its ready request. */
  readonly from: Height;
  readonly until: Height;
  /** It leads at no height below this one. */
  readonly leadsFrom: Height;
  /** The height of the block whose evidence convicted it; 0 if there is none. */
  readonly convictedAt: Height;
  readonly bond: Satoshi;
  /** 20 bytes: the address that gets the bond back. */
  readonly owner: Uint8Array;
  /** The previous key, kept as long as evidence against it can convict. */
  readonly former?: FormerKey | undefined;
}

/** A key that a validator has replaced. */
export interface FormerKey {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  /** The first height at which the new key signs. */
  readonly until: Height;
}

/** A validator that evidence has ejected. */
export interface Ejected {
  readonly validator: Validator;
  /** Height of the block that carried the evidence. */
  readonly height: Height;
}

/** A validator whose last leader slots failed. */
export interface FailedSlots {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  /** Failures in a row, counted up to 6. */
  readonly failures: number;
  /** The last height at which it may be skipped as a leader; 0 after a single failure. */
  readonly skippedThrough: Height;
}

/** How many certificates a key has signed in this reward slot, and the last one. */
export interface SignerCount {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly blocks: number;
  /** The last height whose certificate in a block holds its signature. */
  readonly lastHeight: Height;
}

/** Three sets derived from the members, cached so that they are not computed for every message. */
export interface PresentSets {
  /** The set of H, which signed the certificate that block H + 1 carries. */
  readonly lastValidators: ValidatorSet;
  /** The set of H + 1. */
  readonly validators: ValidatorSet;
  /** The set of H + 2. */
  readonly nextValidators: ValidatorSet;
}

export interface ValidatorState extends PresentSets {
  /** Ascending by key, each key once: the members that will vote, that vote, or that can still be convicted. */
  readonly members: readonly Member[];
  /** Joins and exits in the epoch of H. */
  readonly setChanges: number;
  /** Hashes of the blocks before H, the latest first; at most RECENT_BLOCKS. */
  readonly recentBlocks: readonly Uint8Array[];
  /** The leader order of H: indices into lastValidators; empty at genesis. */
  readonly lastLeaders: readonly number[];
  /** Ascending by key, each key once; members of nextValidators only. */
  readonly failedSlots: readonly FailedSlots[];
  /** Ascending by key, each key once: the signers of the certificates in blocks. */
  readonly signerCounts: readonly SignerCount[];
  /** 32 bytes: orders the leaders in the epoch of H. */
  readonly epochSeed: Uint8Array;
  /** 32 bytes: the seed of the next epoch. */
  readonly nextEpochSeed: Uint8Array;
  /** Absent on a chain of rules version 1 that has never had an approval. */
  readonly rules?: RuleState | undefined;
}
