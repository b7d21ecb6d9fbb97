// What a chain leaves to a copy or a successor: the summary that `timed state create` writes, and the `state` of a
// genesis (docs/design/backups.md#inherited-state). Both follow from one block alone. Browsers load this module, so
// it must not import the ledger's native code.

import * as z from "zod";
import { formatTime, parseTime } from "../codec/amount.ts";
import { isZero } from "../codec/bytes.ts";
import { fromHex, toHex } from "../codec/hex.ts";
import { evidenceAgeMsOf } from "../ledger/horizons.ts";
import { admitsByVote, paramsAfter } from "../ledger/params.ts";
import type { Satoshi } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { MIN_EVIDENCE_AGE_BLOCKS } from "../types/limits.ts";
import { ADMISSION_BY_VOTE, isAdmissionByVote } from "../types/member-votes.ts";
import { rulesVersionOf } from "../types/rules.ts";
import { STORED_FORMATS } from "../types/stored-formats.ts";
import { FIXED_PARAMETERS, parametersOfFormat0 } from "./genesis-0.ts";
import { GenesisFileSchema, InheritedStateSchema } from "./genesis-file.ts";
import { type LastState, LastStateOutputSchema, LastStateSchema } from "./last-state.ts";
import type { Genesis, InheritedState } from "./types.ts";

type StateFile = z.output<typeof InheritedStateSchema>;

/** The sum of the outputs before block 1. */
export const firstSupplyOf = ({
  allocations,
  state,
}: Pick<Genesis, "allocations" | "state">): Satoshi =>
  allocations.reduce((sum, { amount }) => sum + amount, state?.supply ?? 0n);

/** Problems are added to `faults`. */
export function stateOf(file: StateFile, faults: string[]): InheritedState | undefined {
  const supply = parseTime(file.supply);
  if (!supply.ok) return void faults.push(`state.supply: ${supply.reason}`);
  if ((supply.value === 0n) !== (file.chunks.length === 0))
    faults.push("state.chunks: must be empty exactly if the supply is zero");
  const { markerRoot, ...fields } = file;
  if ((file.markers === undefined) !== (markerRoot === undefined))
    faults.push("state.markerRoot: must be present exactly if there are markers");
  return {
    ...fields,
    ...(markerRoot !== undefined && { markerRoot: fromHex(markerRoot, 32) }),
    genesisHash: fromHex(file.genesisHash, 32),
    blockHash: fromHex(file.blockHash, 32),
    supply: supply.value,
    chunks: file.chunks.map((chunk) => fromHex(chunk, 32)),
  };
}

export const stateFileOf = (state: InheritedState): StateFile => ({
  genesisHash: toHex(state.genesisHash),
  height: state.height,
  blockHash: toHex(state.blockHash),
  outputs: state.outputs,
  supply: formatTime(state.supply),
  ...(state.markers !== undefined && { markers: state.markers }),
  ...(state.markerRoot !== undefined && { markerRoot: toHex(state.markerRoot) }),
  chunks: state.chunks.map(toHex),
});

export const STATE_FORMATS = [STORED_FORMATS.state, STORED_FORMATS.stateWithMarkers] as const;

/** The formats of a summary and of a genesis with this state. Without markers, they are those of 0.3.0. */
export const formatsOf = ({ markers }: Pick<InheritedState, "markers">) =>
  markers === undefined
    ? { summary: STORED_FORMATS.state, genesis: STORED_FORMATS.genesisWithState }
    : { summary: STORED_FORMATS.stateWithMarkers, genesis: STORED_FORMATS.genesisWithMarkers };

const satoshi = z.string().regex(/^\d{1,20}$/);

/** As in genesis.json, which checks their bounds. Those that are optional do not exist under all rules. */
const ParametersSchema = z.object({
  rulesVersion: z.int(),
  minBlockMs: z.int(),
  emptyBlockIntervalMs: z.int(),
  maxBlockBytes: z.int(),
  maxBlockTxs: z.int(),
  minFee: satoshi,
  feePermille: z.int(),
  dust: satoshi,
  maxEvidenceAgeBlocks: z.int(),
  maxEvidenceAgeMs: z.int().optional(),
  validatorBond: satoshi.optional(),
  minValidators: z.int().optional(),
  setChangesPerEpoch: z.int().optional(),
  maxSilentBlocks: z.int().optional(),
  slotReward: satoshi.optional(),
  rewardSlotMs: z.int().optional(),
  precisionMs: z.int(),
  messageDelayMs: z.int(),
});

export const StateSummarySchema = z.object({
  type: z.enum(STATE_FORMATS),
  chainId: GenesisFileSchema.shape.chainId,
  profile: GenesisFileSchema.shape.profile,
  state: InheritedStateSchema,
  /** Those of the next block. A copy has its own admission key, and decides for itself on fault injection. */
  parameters: ParametersSchema,
  admissionKey: LastStateSchema.shape.admissionKey,
  /** Printed for a data directory, and never stored. */
  ancestors: LastStateOutputSchema.shape.ancestors.optional(),
});

export type StateSummary = z.output<typeof StateSummarySchema>;

/** The command's report, which fits into the termination message of a pod. */
export const StateReportSchema = InheritedStateSchema.extend({ chunks: z.int().min(0) });

export type StateReport = z.output<typeof StateReportSchema>;

/** The rules of the block after `head`. A change that is scheduled for a later block is not among them. */
export function activeSettingsOf(
  { validatorState }: Pick<ChainHead, "validatorState">,
  genesis: Genesis,
  genesisHash: Uint8Array,
): Pick<StateSummary, "parameters" | "admissionKey"> {
  const first = { ...genesis.parameters, genesisHash, genesisTimeMs: genesis.timeMs };
  const params = paramsAfter(validatorState, first);
  const rulesVersion = rulesVersionOf(validatorState);
  const all = {
    ...genesis.parameters,
    ...params,
    minFee: String(params.minFee),
    dust: String(params.dust),
    validatorBond: String(params.validatorBond),
    slotReward: String(params.slotReward),
    // Only format 0 allows fewer.
    maxEvidenceAgeBlocks: Math.max(params.maxEvidenceAgeBlocks, MIN_EVIDENCE_AGE_BLOCKS),
    ...(rulesVersion >= 2 && { maxEvidenceAgeMs: evidenceAgeMsOf(params) }),
  };
  const own = rulesVersion === 0 ? parametersOfFormat0(all) : all;
  const voted = admitsByVote(params)
    ? params.admissionKey
    : validatorState.rules?.active.admissionKey;
  return {
    parameters: ParametersSchema.parse({ ...own, rulesVersion }),
    ...(voted && { admissionKey: isZero(voted) ? null : toHex(voted) }),
  };
}

/** The parameters of a copy. Admission by vote is among them, because it names nobody's key. */
export function inheritedParametersOf({
  parameters,
  admissionKey,
}: StateSummary): StateSummary["parameters"] & { readonly admissionKey?: string } {
  return isAdmissionByVote(parameters.rulesVersion, admissionKey ?? undefined)
    ? { ...parameters, admissionKey: ADMISSION_BY_VOTE }
    : parameters;
}

/** The parameters that a vote may change. A successor takes only these, with the newest rules. */
export function votedParametersOf({
  parameters,
}: Pick<StateSummary, "parameters">): LastState["parameters"] {
  const {
    minFee,
    dust,
    slotReward = String(FIXED_PARAMETERS.slotReward),
    minValidators = FIXED_PARAMETERS.minValidators,
    setChangesPerEpoch = FIXED_PARAMETERS.setChangesPerEpoch,
    maxSilentBlocks = FIXED_PARAMETERS.maxSilentBlocks,
    maxBlockBytes,
  } = parameters;
  return {
    minFee,
    dust,
    slotReward,
    minValidators,
    setChangesPerEpoch,
    maxSilentBlocks,
    maxBlockBytes,
  };
}
