// The ledger's parameters, and the two rules that wallets also compute: the minimum fee and a round's block size limit.

import type { Round, Satoshi, UnixMs } from "../types/chain.ts";

/** Defined here so that wallets can import it without a native module. */
export const TX_VERSION = 1;

export interface LedgerParams {
  /** 32 bytes: covered by every transaction signature. */
  readonly genesisHash: Uint8Array;
  /** The limit on the encoded transactions of a round-0 block. */
  readonly maxBlockBytes: number;
  readonly maxBlockTxs: number;
  readonly minFee: Satoshi;
  /** Fee per 1,000 satoshi of outputs. */
  readonly feePermille: number;
  /** The minimum value of an output. */
  readonly dust: Satoshi;
  /** Older evidence convicts nobody. */
  readonly maxEvidenceAgeBlocks: number;
  /** What a new Bronze validator locks. */
  readonly validatorBond: Satoshi;
  /** No exit may leave fewer validators. */
  readonly minValidators: number;
  /** The limit on joins and exits per epoch, or a tenth of the set if that is more. */
  readonly setChangesPerEpoch: number;
  /** 32 bytes: the key that admits new validators. If undefined, anyone who locks the bond may join. */
  readonly admissionKey?: Uint8Array | undefined;
  /** A validator that signs none of this many blocks leaves the set. 0 disables the rule. */
  readonly maxSilentBlocks: number;
  /** Coins minted for each reward slot that has blocks. Validators get them with the slot's fees. */
  readonly slotReward: Satoshi;
  readonly rewardSlotMs: number;
  /** The start of the first reward slot. */
  readonly genesisTimeMs: UnixMs;
}

/** The largest transaction still fits, so every round can include any transaction. */
export const BLOCK_BYTES_FLOOR = 64 * 1024;

/** max(minFee, outputs × feePermille / 1,000 rounded up). */
export function minimumFee(
  outputsSum: Satoshi,
  { minFee, feePermille }: Pick<LedgerParams, "minFee" | "feePermille">,
): Satoshi {
  const share = (outputsSum * BigInt(feePermille) + 999n) / 1_000n;
  return share > minFee ? share : minFee;
}

/**
 * The limit on the transaction bytes of a block first proposed in `round`. It halves with each round, so that slow
 * links eventually decide, but never falls below 64 KiB.
 */
export function maxBlockBytesOf(
  { maxBlockBytes }: Pick<LedgerParams, "maxBlockBytes">,
  round: Round,
): number {
  return Math.max(BLOCK_BYTES_FLOOR, Math.floor(maxBlockBytes / 2 ** round));
}
