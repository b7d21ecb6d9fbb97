// The genesis of the rules-0 build, whose chains have rules version 0 (docs/design/ledger.md#rule-changes): its file,
// and the encoding that its hash covers. The parameters that it lacks are constants. The hash does not cover them, so
// no file can set them, and a change here would fork those chains.

import { ContainerType, ListCompositeType } from "@chainsafe/ssz";
import * as z from "zod";
import { SATOSHI_PER_TIME } from "../codec/amount.ts";
import { toHex } from "../codec/hex.ts";
import { MAX_VALIDATORS } from "../types/limits.ts";
import { CLOSED_ADMISSION_KEY } from "../types/rules.ts";
import { encodedFieldsOf, GenesisSchema } from "./genesis-encoding.ts";
import { GenesisFileSchema } from "./genesis-file.ts";
import type { Genesis } from "./types.ts";

const ENCODING_VERSION = 2;

/** The chain mints nothing and admits nobody until its validators vote for that. */
export const FIXED_PARAMETERS = {
  validatorBond: 1_000n * SATOSHI_PER_TIME,
  minValidators: 4,
  setChangesPerEpoch: 1,
  admissionKey: toHex(CLOSED_ADMISSION_KEY),
  maxSilentBlocks: 0,
  slotReward: 0n,
  rewardSlotMs: 600_000,
} as const;

/** In the order of the encoding. */
const OWN_PARAMETERS = {
  minBlockMs: true,
  emptyBlockIntervalMs: true,
  maxBlockBytes: true,
  maxBlockTxs: true,
  minFee: true,
  feePermille: true,
  dust: true,
  maxEvidenceAgeBlocks: true,
  precisionMs: true,
  messageDelayMs: true,
  faultInjection: true,
} as const;

type OwnParameter = keyof typeof OWN_PARAMETERS;

/** Leaves out the parameters that format 0 lacks. */
export const parametersOfFormat0 = <T extends Partial<Record<OwnParameter, unknown>>>(
  all: T,
): Pick<T, OwnParameter> =>
  Object.fromEntries(
    Object.keys(OWN_PARAMETERS).map((name) => [name, all[name as OwnParameter]]),
  ) as Pick<T, OwnParameter>;

const { parameters, validators } = GenesisFileSchema.shape;

export const Genesis0FileSchema = GenesisFileSchema.extend({
  parameters: parameters
    .unwrap()
    .pick(OWN_PARAMETERS)
    .extend({
      rulesVersion: z.literal(0),
      maxEvidenceAgeBlocks: z.int().min(1).max(100_000_000).default(120_960),
    })
    .transform((own) => ({ ...own, ...FIXED_PARAMETERS })),
  validators: z
    .array(validators.element.omit({ owner: true, tier: true }))
    .min(1)
    .max(MAX_VALIDATORS),
});

const { fields } = GenesisSchema;
const { owner: _, ...validatorFields } = fields.validators.elementType.fields;

const Genesis0Schema = new ContainerType({
  ...fields,
  parameters: new ContainerType(parametersOfFormat0(fields.parameters.fields)),
  validators: new ListCompositeType(new ContainerType(validatorFields), MAX_VALIDATORS),
});

export const encodeGenesis0 = (genesis: Genesis): Uint8Array =>
  Genesis0Schema.serialize({ version: ENCODING_VERSION, ...encodedFieldsOf(genesis) });
