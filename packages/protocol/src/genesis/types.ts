// A genesis that passed every check, with bytes and numbers in place of text. genesis.ts makes it.

import type { Satoshi, UnixMs } from "../types/chain.ts";
import type { Tier } from "../types/tiers.ts";

export type GenesisProfile = "Mainnet" | "Testnet" | "Devnet";

/** The rules' parameters, the same on every node for the life of the network. */
export interface GenesisParameters {
  /** Least time between two blocks while transactions wait. */
  readonly minBlockMs: number;
  /** Time between two blocks while none waits. */
  readonly emptyBlockIntervalMs: number;
  /** Sum of the encoded transactions of a round-0 block. */
  readonly maxBlockBytes: number;
  readonly maxBlockTxs: number;
  readonly minFee: Satoshi;
  /** Fee per 1,000 satoshi of outputs. */
  readonly feePermille: number;
  /** The least value of an output. */
  readonly dust: Satoshi;
  /** Blocks for which evidence convicts. */
  readonly maxEvidenceAgeBlocks: number;
  /** What a new Bronze validator locks. */
  readonly validatorBond: Satoshi;
  /** No exit leaves fewer validators. */
  readonly minValidators: number;
  /** Joins and exits of an epoch; a tenth of the set, where that is more. */
  readonly setChangesPerEpoch: number;
  /** 32 bytes: signs whom the network admits as a validator. Undefined: anybody who locks the bond. */
  readonly admissionKey?: Uint8Array | undefined;
  /** A validator that has signed none of so many blocks leaves the set; 0: none has to. */
  readonly maxSilentBlocks: number;
  /** New coins of each slot of rewards in which blocks were made; they go to the validators, with its fees. */
  readonly slotReward: Satoshi;
  readonly rewardSlotMs: number;
  readonly precisionMs: number;
  readonly messageDelayMs: number;
  readonly faultInjection: boolean;
}

export interface GenesisValidator {
  readonly name: string;
  readonly publicKey: Uint8Array;
  readonly nodeKey: Uint8Array;
  /** By the validator key over possessionContext(chainId, "validator", nodeKey). */
  readonly possession: Uint8Array;
  /** By the node key over possessionContext(chainId, "node", publicKey). */
  readonly nodePossession: Uint8Array;
  /** 20 bytes: gets its bond back, and earns for it. Undefined: it has no bond. */
  readonly owner?: Uint8Array | undefined;
  /** Undefined: Bronze. A higher tier has an owner. */
  readonly tier?: Tier | undefined;
}

export interface GenesisAllocation {
  /** 20 bytes. */
  readonly address: Uint8Array;
  readonly amount: Satoshi;
}

/** A genesis file that passed every check. */
export interface Genesis {
  readonly chainId: string;
  readonly profile: GenesisProfile;
  /** 32 bytes: makes a network that is created again another network. */
  readonly nonce: Uint8Array;
  readonly timeMs: UnixMs;
  readonly parameters: GenesisParameters;
  readonly validators: readonly GenesisValidator[];
  readonly allocations: readonly GenesisAllocation[];
}
