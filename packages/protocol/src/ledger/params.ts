// The ledger's parameters at a height, and the two rules that wallets also compute: the minimum fee and a round's block size limit.

import { isZero } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import type { Round, Satoshi, UnixMs } from "../types/chain.ts";
import { isAdmissionByVote } from "../types/member-votes.ts";
import { oncePer } from "../types/once-per.ts";
import type { ActiveRules } from "../types/rules.ts";
import type { ValidatorState } from "../types/validator-state.ts";

/** Defined here so that wallets can import it without a native module. */
export const TX_VERSION = 1;

/** A transaction of this version has terms. It is valid from rules version 4 on, and version 1 stays valid. */
export const TX_VERSION_WITH_TERMS = 2;

/** Those of the genesis, or of a later height: see paramsAfter(). */
export interface LedgerParams {
  /** 1 if absent. */
  readonly rulesVersion?: number | undefined;
  /** 32 bytes: covered by every transaction signature. */
  readonly genesisHash: Uint8Array;
  /** The limit on the encoded transactions of a round-0 block. */
  readonly maxBlockBytes: number;
  readonly maxBlockTxs: number;
  readonly minFee: Satoshi;
  /** Fee per 1,000 satoshi of outputs, up to rules version 1. */
  readonly feePermille: number;
  /** The minimum value of an output. */
  readonly dust: Satoshi;
  /** Older evidence convicts nobody. */
  readonly maxEvidenceAgeBlocks: number;
  /** From rules version 2 on, evidence must be older than this too. DEFAULT_EVIDENCE_AGE_MS if absent. */
  readonly maxEvidenceAgeMs?: number | undefined;
  /** Time between blocks while no transaction is pending. */
  readonly emptyBlockIntervalMs: number;
  /** What a new Bronze validator locks. */
  readonly validatorBond: Satoshi;
  /** No exit may leave fewer validators. */
  readonly minValidators: number;
  /** The limit on joins and exits per epoch, or a tenth of the set if that is more. */
  readonly setChangesPerEpoch: number;
  /** 32 bytes: the key that admits new validators. If undefined, anyone who locks the bond may join. See admitsByVote. */
  readonly admissionKey?: Uint8Array | undefined;
  /** A validator that signs none of this many blocks leaves the set. 0 disables the rule. */
  readonly maxSilentBlocks: number;
  /** Coins minted for each reward slot that has blocks. Validators get them with the slot's fees. */
  readonly slotReward: Satoshi;
  readonly rewardSlotMs: number;
  /** The start of the first reward slot. */
  readonly genesisTimeMs: UnixMs;
  readonly inherited?: StateBlocks | undefined;
}

/** How a genesis fixes the first blocks, which pay out an inherited state (inheritance.ts). */
export interface StateBlocks {
  /** The txRoot of each block with coins, from block 1 on. */
  readonly chunks: readonly Uint8Array[];
  /** The number of markers of named payments, which the following blocks carry. Absent instead of 0. */
  readonly markers?: number | undefined;
  /** The Merkle root of their chunks. Present exactly if there are markers. */
  readonly markerRoot?: Uint8Array | undefined;
}

export const DEFAULT_EVIDENCE_AGE_MS = 7 * 86_400_000;

/** The parameters of the block that follows `state`. `params` are those of the genesis, or of any earlier block. */
export const paramsAfter = (
  { rules }: Pick<ValidatorState, "rules">,
  params: LedgerParams,
): LedgerParams => (rules === undefined ? params : changed(rules.active)(params));

const changed = oncePer(({ version, parameters: values, admissionKey }: ActiveRules) =>
  oncePer(
    (params: LedgerParams): LedgerParams => ({
      ...params,
      rulesVersion: version,
      feePermille: version < 2 ? params.feePermille : 0,
      minFee: values.minFee ?? params.minFee,
      dust: values.dust ?? params.dust,
      slotReward: values.slotReward ?? params.slotReward,
      minValidators: Number(values.minValidators ?? params.minValidators),
      setChangesPerEpoch: Number(values.setChangesPerEpoch ?? params.setChangesPerEpoch),
      maxSilentBlocks: Number(values.maxSilentBlocks ?? params.maxSilentBlocks),
      maxBlockBytes: Number(values.maxBlockBytes ?? params.maxBlockBytes),
      ...(admissionKey && { admissionKey: isZero(admissionKey) ? undefined : admissionKey }),
    }),
  ),
);

/** Whether a quorum of the validators admits new ones, in place of an admission key. */
export const admitsByVote = ({
  rulesVersion = 1,
  admissionKey,
}: Pick<LedgerParams, "rulesVersion" | "admissionKey">): boolean =>
  isAdmissionByVote(rulesVersion, admissionKey && toHex(admissionKey));

/** The largest transaction still fits, so every round can include any transaction. */
export const BLOCK_BYTES_FLOOR = 64 * 1024;

export type FeeRules = Pick<LedgerParams, "rulesVersion" | "minFee" | "feePermille">;

/** What the fee of a transaction depends on. */
export interface TxShape {
  readonly inputs: number;
  readonly outputs: number;
  readonly outputsSum: Satoshi;
  readonly payloadBytes?: number;
}

/** minFee pays for this many bytes, and a new output costs as much as they do. */
const FEE_UNIT_BYTES = 1_000;

/**
 * What rules version 2 charges for, in bytes: the encoded size and the growth of the state. Each output counts as
 * 1,000 bytes, except one for each input and one for the change. So a payment to one address has the least weight,
 * however many coins it spends.
 */
function feeWeightOf({ inputs, outputs, payloadBytes = 0 }: Omit<TxShape, "outputsSum">): number {
  // The encoded size in version 1: offsets and version, inputs with their witnesses, outputs. Version 2 costs the same.
  const sizeBytes = 22 + 132 * inputs + 28 * outputs + payloadBytes;
  return Math.max(FEE_UNIT_BYTES, sizeBytes + FEE_UNIT_BYTES * (outputs - inputs - 1));
}

/** How many times minFee a transaction costs under rules version 2; at least 1. Nodes rank fees per such unit. */
export const feeUnitsOf = (shape: Omit<TxShape, "outputsSum">): number =>
  feeWeightOf(shape) / FEE_UNIT_BYTES;

/** The lowest valid fee. From rules version 2 on it is minFee for each fee unit, rounded up. */
export function requiredFee(shape: TxShape, rules: FeeRules): Satoshi {
  if ((rules.rulesVersion ?? 1) < 2) return minimumFee(shape.outputsSum, rules);
  const weight = feeWeightOf(shape);
  if (weight <= FEE_UNIT_BYTES) return rules.minFee;
  const unit = BigInt(FEE_UNIT_BYTES);
  return (rules.minFee * BigInt(weight) + unit - 1n) / unit;
}

/** The fee up to rules version 1: max(minFee, outputs × feePermille / 1,000 rounded up). */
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
