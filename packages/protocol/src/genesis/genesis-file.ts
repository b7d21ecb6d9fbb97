// The schema of genesis.json: names, defaults and bounds. It is strict, so a misspelt parameter is rejected and not
// silently defaulted. ../genesis.ts checks what a schema cannot: sums, distinct keys and proofs.

import * as z from "zod";
import { MAX_SATOSHI, SATOSHI_PER_TIME } from "../codec/amount.ts";
import {
  MAX_ALLOCATIONS,
  MAX_BLOCK_BYTES,
  MAX_BLOCK_TXS,
  MAX_CHAIN_ID_BYTES,
  MAX_GENESIS_DURATION_MS,
  MAX_STATE_CHUNKS,
  MAX_TX_BYTES,
  MAX_VALIDATORS,
  MIN_EVIDENCE_AGE_BLOCKS,
  MIN_SILENT_BLOCKS,
} from "../types/limits.ts";
import { NEWEST_RULES } from "../types/rules.ts";
import { TIERS } from "../types/tiers.ts";

export const MAX_NAME_BYTES = 63;

const hex = (sizeBytes: number) =>
  z
    .string()
    .regex(
      new RegExp(`^[0-9a-f]{${sizeBytes * 2}}$`),
      `must be ${sizeBytes * 2} lowercase hex digits`,
    );

/** JSON parsing would round an unquoted number. */
const timeAmount = z.string('must be an amount of TIME in quotes, such as "1000000" or "12.5"');

const satoshi = z
  .union(
    [
      z.string().regex(/^(0|[1-9]\d{0,19})$/, "must be whole satoshi"),
      z.int("is too large for a number: put it in quotes").min(0),
    ],
    "must be whole satoshi",
  )
  .transform((value) => BigInt(value))
  .refine((value) => value <= MAX_SATOSHI, "is above 64 bits");

const YEAR_MS = 365 * 86_400_000;

const milliseconds = z.int().min(1).max(MAX_GENESIS_DURATION_MS);

const ParametersSchema = z.strictObject({
  rulesVersion: z.int().min(1).max(NEWEST_RULES).optional(),
  minBlockMs: milliseconds.optional(),
  emptyBlockIntervalMs: milliseconds.default(1_000),
  maxBlockBytes: z.int().min(MAX_TX_BYTES).max(MAX_BLOCK_BYTES).default(MAX_BLOCK_BYTES),
  maxBlockTxs: z.int().min(1).max(MAX_BLOCK_TXS).default(MAX_BLOCK_TXS),
  minFee: satoshi.default(1_000n),
  feePermille: z.int().min(0).max(1_000).default(1),
  dust: satoshi.default(546n),
  maxEvidenceAgeBlocks: z.int().min(MIN_EVIDENCE_AGE_BLOCKS).max(100_000_000).default(120_960),
  maxEvidenceAgeMs: z.int().min(1).max(YEAR_MS).optional(),
  validatorBond: satoshi.default(1_000n * SATOSHI_PER_TIME),
  minValidators: z.int().min(1).max(MAX_VALIDATORS).default(4),
  setChangesPerEpoch: z.int().min(1).max(MAX_VALIDATORS).default(1),
  admissionKey: hex(32).optional(),
  maxSilentBlocks: z
    .union([z.literal(0), z.int().min(MIN_SILENT_BLOCKS).max(100_000_000)])
    .default(0),
  slotReward: satoshi.default(100n * SATOSHI_PER_TIME),
  rewardSlotMs: milliseconds.default(600_000),
  precisionMs: milliseconds.default(500),
  messageDelayMs: milliseconds.default(2_000),
  faultInjection: z.boolean().default(false),
});

export const InheritedStateSchema = z.strictObject({
  genesisHash: hex(32),
  height: z.int().min(1),
  blockHash: hex(32),
  outputs: z.int().min(0),
  supply: timeAmount,
  markers: z.int().min(1).optional(),
  markerRoot: hex(32).optional(),
  chunks: z.array(hex(32)).max(MAX_STATE_CHUNKS),
});

export const GenesisFileSchema = z.strictObject({
  chainId: z
    .string()
    .regex(
      new RegExp(`^[a-z0-9][a-z0-9-]{0,${MAX_CHAIN_ID_BYTES - 1}}$`),
      "must be 1 to 48 lowercase letters, digits or dashes and not start with a dash",
    ),
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  nonce: hex(32),
  timeMs: z.int().min(1),
  parameters: ParametersSchema.prefault({}),
  validators: z
    .array(
      z.strictObject({
        name: z
          .string()
          .max(MAX_NAME_BYTES)
          .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, "must be a lowercase DNS name"),
        publicKey: hex(32),
        nodeKey: hex(32),
        possession: hex(64),
        nodePossession: hex(64),
        owner: z.string().optional(),
        tier: z.enum(TIERS).optional(),
      }),
    )
    .min(1)
    .max(MAX_VALIDATORS),
  allocations: z
    .array(z.strictObject({ address: z.string(), amount: timeAmount }))
    .max(MAX_ALLOCATIONS),
  state: InheritedStateSchema.optional(),
});

/** genesis.json as a program writes it; every parameter may be left to its default. */
export type GenesisFile = z.input<typeof GenesisFileSchema>;
export type ParsedGenesisFile = z.output<typeof GenesisFileSchema>;
