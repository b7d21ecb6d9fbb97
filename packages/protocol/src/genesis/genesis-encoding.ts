// The SSZ encoding that the genesis hash covers: every field in this order, defaults included. A change here changes
// the identity of every network, and fails the golden vector.

import { ByteListType, ContainerType, ListCompositeType, type ValueOf } from "@chainsafe/ssz";
import {
  bytes20,
  bytes32,
  bytes64,
  uint8,
  uint16,
  uint32,
  uint64,
  uint64Big,
} from "../codec/basic-types.ts";
import { ZERO_HASH } from "../codec/bytes.ts";
import { evidenceAgeMsOf } from "../ledger/horizons.ts";
import {
  MAX_ALLOCATIONS,
  MAX_CHAIN_ID_BYTES,
  MAX_STATE_CHUNKS,
  MAX_VALIDATORS,
} from "../types/limits.ts";
import { BONDS_OF_TIER } from "../types/tiers.ts";
import { MAX_NAME_BYTES } from "./genesis-file.ts";
import type { Genesis, GenesisProfile, InheritedState } from "./types.ts";

const GENESIS_VERSION = 4;
/** Used only if a validator is above Bronze, so that every other genesis keeps its hash. */
const TIERED_VERSION = 5;
/** For chains that begin with rules version 2 or later. */
const VERSIONED_VERSION = 6;
/** For a genesis with a state, under any rules. */
const INHERITING_VERSION = 7;
/** For one whose state has markers. */
const WITH_MARKERS_VERSION = 8;

const PROFILE_NUMBER: Readonly<Record<GenesisProfile, number>> = {
  Mainnet: 1,
  Testnet: 2,
  Devnet: 3,
};

export const GenesisSchema = new ContainerType({
  version: uint16,
  chainId: new ByteListType(MAX_CHAIN_ID_BYTES),
  profile: uint8,
  nonce: bytes32,
  timeMs: uint64,
  parameters: new ContainerType({
    minBlockMs: uint32,
    emptyBlockIntervalMs: uint32,
    maxBlockBytes: uint32,
    maxBlockTxs: uint32,
    minFee: uint64Big,
    feePermille: uint16,
    dust: uint64Big,
    maxEvidenceAgeBlocks: uint32,
    validatorBond: uint64Big,
    minValidators: uint16,
    setChangesPerEpoch: uint16,
    admissionKey: bytes32,
    maxSilentBlocks: uint32,
    slotReward: uint64Big,
    rewardSlotMs: uint32,
    precisionMs: uint32,
    messageDelayMs: uint32,
    faultInjection: uint8,
  }),
  validators: new ListCompositeType(
    new ContainerType({
      name: new ByteListType(MAX_NAME_BYTES),
      publicKey: bytes32,
      nodeKey: bytes32,
      possession: bytes64,
      nodePossession: bytes64,
      owner: bytes20,
    }),
    MAX_VALIDATORS,
  ),
  allocations: new ListCompositeType(
    new ContainerType({ address: bytes20, amount: uint64Big }),
    MAX_ALLOCATIONS,
  ),
});

/** `bonds`: one byte for each validator, in their order. */
const TieredSchema = new ContainerType({
  ...GenesisSchema.fields,
  bonds: new ByteListType(MAX_VALIDATORS),
});

const VersionedSchema = new ContainerType({
  ...TieredSchema.fields,
  rulesVersion: uint16,
  maxEvidenceAgeMs: uint64,
});

/** The values of GenesisSchema, except the version. */
export function encodedFieldsOf(genesis: Genesis): Omit<ValueOf<typeof GenesisSchema>, "version"> {
  const text = new TextEncoder();
  return {
    chainId: text.encode(genesis.chainId),
    profile: PROFILE_NUMBER[genesis.profile],
    nonce: genesis.nonce,
    timeMs: genesis.timeMs,
    parameters: {
      ...genesis.parameters,
      // Zeros, which are not a valid key, mean none.
      admissionKey: genesis.parameters.admissionKey ?? ZERO_HASH,
      faultInjection: genesis.parameters.faultInjection ? 1 : 0,
    },
    validators: genesis.validators.map((validator) => ({
      ...validator,
      name: text.encode(validator.name),
      // The zero address, whose key nobody has, means none.
      owner: validator.owner ?? new Uint8Array(20),
    })),
    allocations: [...genesis.allocations],
  };
}

/** For rules version 1 and later. */
export function encodeGenesis(genesis: Genesis): Uint8Array {
  const fields = encodedFieldsOf(genesis);
  const bonds = Uint8Array.from(genesis.validators, ({ tier = "Bronze" }) => BONDS_OF_TIER[tier]);
  const { rulesVersion = 1 } = genesis.parameters;
  if (rulesVersion >= 2) {
    const added = { bonds, rulesVersion, maxEvidenceAgeMs: evidenceAgeMsOf(genesis.parameters) };
    return VersionedSchema.serialize({ version: VERSIONED_VERSION, ...fields, ...added });
  }
  return bonds.some((count) => count > 1)
    ? TieredSchema.serialize({ version: TIERED_VERSION, ...fields, bonds })
    : GenesisSchema.serialize({ version: GENESIS_VERSION, ...fields });
}

const InheritingSchema = new ContainerType({
  version: uint16,
  ownHash: bytes32,
  genesisHash: bytes32,
  height: uint64,
  blockHash: bytes32,
  outputs: uint64,
  supply: uint64Big,
  chunks: new ListCompositeType(bytes32, MAX_STATE_CHUNKS),
});

const WithMarkersSchema = new ContainerType({
  ...InheritingSchema.fields,
  markers: uint64,
  markerRoot: bytes32,
});

/** `ownHash` is the hash that the genesis would have without its state. */
export function encodeWithState(
  ownHash: Uint8Array,
  { markers, markerRoot, ...state }: InheritedState,
): Uint8Array {
  const fields = { ownHash, ...state, chunks: [...state.chunks] };
  return markers === undefined || markerRoot === undefined
    ? InheritingSchema.serialize({ version: INHERITING_VERSION, ...fields })
    : WithMarkersSchema.serialize({
        version: WITH_MARKERS_VERSION,
        ...fields,
        markers,
        markerRoot,
      });
}
