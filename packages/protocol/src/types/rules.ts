// The rules that a chain follows, and the changes that its validators vote on (docs/design/ledger.md#rule-changes,
// docs/reference/protocol.md#rule-changes).

import type { Height, OutPoint, UnixMs } from "./chain.ts";
import { MAX_BLOCK_BYTES, MAX_TX_BYTES, MAX_VALIDATORS, MIN_SILENT_BLOCKS } from "./limits.ts";
import type { MemberApproval } from "./member-votes.ts";

/** The newest version of the rules that this release can execute. It executes all earlier ones too. */
export const NEWEST_RULES = 4;

/** The first version of the rules with payment ids, expiry and references. */
export const PAYMENT_ID_RULES = 4;

/** The admission key of a chain that began with rules version 0. It encodes no point, so it can sign nothing. */
export const CLOSED_ADMISSION_KEY: Uint8Array = new Uint8Array(32).fill(0xff);

const TIME = 100_000_000n;

/**
 * The parameters that a vote may change, with their bounds. A parameter's position is its number on the wire, so new
 * ones go last. Fee and dust have low bounds, because a vote to correct them must stay affordable.
 */
export const CHANGEABLE_PARAMETERS = {
  minFee: { min: 0n, max: TIME },
  dust: { min: 0n, max: TIME },
  slotReward: { min: 0n, max: 1_000_000n * TIME },
  minValidators: { min: 1n, max: BigInt(MAX_VALIDATORS) },
  setChangesPerEpoch: { min: 1n, max: BigInt(MAX_VALIDATORS) },
  maxSilentBlocks: { min: BigInt(MIN_SILENT_BLOCKS), max: 100_000_000n },
  maxBlockBytes: { min: BigInt(MAX_TX_BYTES), max: BigInt(MAX_BLOCK_BYTES) },
} as const;

export type ParameterName = keyof typeof CHANGEABLE_PARAMETERS;
export const PARAMETER_NAMES = Object.keys(CHANGEABLE_PARAMETERS) as readonly ParameterName[];

/** Why a vote may not give a parameter this value; undefined if it may. */
export function refuseParameter(
  name: ParameterName,
  value: bigint,
  format: (bound: bigint) => string = String,
): string | undefined {
  const { min, max } = CHANGEABLE_PARAMETERS[name];
  const mayBeZero = name === "maxSilentBlocks";
  if ((value >= min && value <= max) || (mayBeZero && value === 0n)) return undefined;
  return `${name} must be ${mayBeZero ? "0, or " : ""}from ${format(min)} to ${format(max)}`;
}

/** A version of the rules, and the values that replace those of the genesis. */
export interface RuleSettings {
  readonly version: number;
  readonly parameters: Readonly<Partial<Record<ParameterName, bigint>>>;
  /** 32 bytes. Zeros open the network to anyone who locks the bond. See also ADMISSION_BY_VOTE. */
  readonly admissionKey?: Uint8Array | undefined;
}

/** What validators vote on. Whatever it does not name keeps its value. */
export interface RuleChange extends RuleSettings {
  /** The first block under the new rules. 0: two blocks after the one that completes the vote. */
  readonly activationHeight: Height;
}

/** The sum of all changes so far. */
export interface ActiveRules extends RuleSettings {
  /** The first block under these rules; 0 if they are those of the genesis. */
  readonly since: Height;
}

/** A validator's vote for a change. Each validator has at most one. */
export interface Approval {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly change: RuleChange;
  /** In block time. */
  readonly expiresAtMs: UnixMs;
}

export interface Checkpoint {
  readonly height: Height;
  readonly timestampMs: UnixMs;
  /** 32 bytes. */
  readonly blockHash: Uint8Array;
}

/** Divides the chain into blocks that are older than a time limit and younger ones (ledger/horizons.ts). */
export interface Horizon {
  /** Blocks up to this height are older than the limit. */
  readonly height: Height;
  /** Some of the younger blocks, ascending. */
  readonly checkpoints: readonly Checkpoint[];
}

/** The validators of a height whose precommits no block has carried yet. */
export interface UncountedPrecommits {
  readonly height: Height;
  /** One flag for each validator of that height. At least one is set. */
  readonly missing: readonly boolean[];
}

/** The rules after block H, and the state that only versions 2 and later have. The state root covers it. */
export interface RuleState {
  /** The rules of block H + 1. */
  readonly active: ActiveRules;
  /** A change that a quorum has approved. Its activation height is above H + 1. */
  readonly scheduled: RuleChange | undefined;
  /** Ascending by key. */
  readonly approvals: readonly Approval[];
  readonly evidenceHorizon: Horizon;
  readonly silenceHorizon: Horizon;
  readonly readyHorizon: Horizon;
  /** Ascending by height. */
  readonly uncounted: readonly UncountedPrecommits[];
  /** The last reward of each owner, ascending by the owners' addresses. It may have been spent since. */
  readonly rewardOutputs: readonly OutPoint[];
  /** From version 3 on. Ascending by the encoded change, then by key. Absent instead of empty. */
  readonly memberApprovals?: readonly MemberApproval[] | undefined;
}

export const NO_HORIZON: Horizon = { height: 0, checkpoints: [] };

/** The state of a chain that begins with `version`, before any vote. */
export const firstRuleState = (version: number): RuleState => ({
  active: { version, since: 0, parameters: {} },
  scheduled: undefined,
  approvals: [],
  evidenceHorizon: NO_HORIZON,
  silenceHorizon: NO_HORIZON,
  readyHorizon: NO_HORIZON,
  uncounted: [],
  rewardOutputs: [],
});

/** The version of the rules of the block that follows this state. */
export const rulesVersionOf = ({ rules }: { readonly rules?: RuleState | undefined }): number =>
  rules?.active.version ?? 1;

/**
 * Whether releases without rule changes can follow the chain up to this state. The first approval in a block ends
 * that.
 */
export const isBeforeVotes = ({ rules }: { readonly rules?: RuleState | undefined }): boolean =>
  rules === undefined ||
  (rules.active.version === 0 && rules.scheduled === undefined && rules.approvals.length === 0);

/** What header.version holds. Light clients read the rules from it. */
export const blockVersionOf = (rulesVersion: number): number => Math.max(2, rulesVersion + 1);
