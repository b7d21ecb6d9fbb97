// A validated genesis, with bytes and numbers instead of text.

import type { LedgerParams, StateBlocks } from "../ledger/params.ts";
import type { Height, Satoshi, UnixMs } from "../types/chain.ts";
import type { Tier } from "../types/tiers.ts";

export type GenesisProfile = "Mainnet" | "Testnet" | "Devnet";

/** The same on every node. A vote can replace some of them: see paramsAfter(). */
export interface GenesisParameters
  extends Omit<LedgerParams, "genesisHash" | "genesisTimeMs" | "inherited"> {
  /** Minimum time between blocks while transactions are pending. */
  readonly minBlockMs: number;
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
  /** 20 bytes: the address that gets the rewards and the bond back. Undefined if there is no bond. */
  readonly owner?: Uint8Array | undefined;
  /** Undefined: Bronze. A higher tier has an owner. */
  readonly tier?: Tier | undefined;
}

export interface GenesisAllocation {
  /** 20 bytes. */
  readonly address: Uint8Array;
  readonly amount: Satoshi;
}

/** The coins and markers of another chain after one of its blocks, which the first blocks of this chain hold. */
export interface InheritedState extends StateBlocks {
  /** 32 bytes: that of the other chain. */
  readonly genesisHash: Uint8Array;
  readonly height: Height;
  /** 32 bytes. */
  readonly blockHash: Uint8Array;
  /** The number of coins. */
  readonly outputs: number;
  /** Their sum. */
  readonly supply: Satoshi;
}

export interface Genesis {
  readonly chainId: string;
  readonly profile: GenesisProfile;
  /** 32 bytes: gives a recreated network a different identity. */
  readonly nonce: Uint8Array;
  readonly timeMs: UnixMs;
  readonly parameters: GenesisParameters;
  readonly validators: readonly GenesisValidator[];
  readonly allocations: readonly GenesisAllocation[];
  readonly state?: InheritedState | undefined;
}
