// The ledger rules' parameters, as genesis fixes them, and the two rules that wallets compute too: the
// least fee and the largest block of a round.

import type { Round, Satoshi, UnixMs } from "../types/chain.ts";

/** Of every transaction. It stands here, so that wallets need no native module for it. */
export const TX_VERSION = 1;

export interface LedgerParams {
  /** 32 bytes: under every transaction signature. */
  readonly genesisHash: Uint8Array;
  /** Sum of the encoded transactions of a round-0 block. */
  readonly maxBlockBytes: number;
  readonly maxBlockTxs: number;
  readonly minFee: Satoshi;
  readonly feePermille: number;
  readonly dust: Satoshi;
  /** Evidence of a height longer ago convicts nobody. */
  readonly maxEvidenceAgeBlocks: number;
  /** What a new Bronze validator locks. */
  readonly validatorBond: Satoshi;
  /** No exit leaves fewer. */
  readonly minValidators: number;
  /** Joins and exits of an epoch; a tenth of the set, where that is more. */
  readonly setChangesPerEpoch: number;
  /** 32 bytes: signs whom the network admits as a validator. Undefined: anybody who locks the bond. */
  readonly admissionKey?: Uint8Array | undefined;
  /** A validator that has signed none of so many blocks leaves the set; 0: none has to. */
  readonly maxSilentBlocks: number;
  /** New coins of each slot of rewards in which blocks were made. */
  readonly slotReward: Satoshi;
  readonly rewardSlotMs: number;
  /** The first slot begins here. */
  readonly genesisTimeMs: UnixMs;
}

/** One transaction of the largest size still fits, so no round is closed to any transaction. */
export const BLOCK_BYTES_FLOOR = 64 * 1024;

/** The least fee of a transaction: max(minFee, outputs × feePermille / 1,000 rounded up). */
export function minimumFee(
  outputsSum: Satoshi,
  { minFee, feePermille }: Pick<LedgerParams, "minFee" | "feePermille">,
): Satoshi {
  const share = (outputsSum * BigInt(feePermille) + 999n) / 1_000n;
  return share > minFee ? share : minFee;
}

/**
 * The most transaction bytes of a block first proposed in `round`: half as many in each further
 * round, so that slow links decide in the end, but never below 64 KiB.
 */
export function maxBlockBytesOf(
  { maxBlockBytes }: Pick<LedgerParams, "maxBlockBytes">,
  round: Round,
): number {
  return Math.max(BLOCK_BYTES_FLOOR, Math.floor(maxBlockBytes / 2 ** round));
}
