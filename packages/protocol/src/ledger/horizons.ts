// Time limits (docs/reference/protocol.md#time-limits). Anybody who pays fees can make blocks come faster, so from
// rules version 2 on a limit ends only when both its blocks and its block time have passed. The state cannot hold the
// time of every block. For each limit it holds a few checkpoints, so a limit may last an eighth longer than its time.

import type { Height, UnixMs } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { HORIZON_CHECKPOINTS } from "../types/limits.ts";
import { type Checkpoint, type Horizon, NO_HORIZON, type RuleState } from "../types/rules.ts";
import { NEVER, type ValidatorState } from "../types/validator-state.ts";
import { DEFAULT_EVIDENCE_AGE_MS, type LedgerParams } from "./params.ts";

/** How long a ready request may name a checkpoint. */
export const READY_MS = 30_000;

type Horizons = Pick<RuleState, "evidenceHorizon" | "silenceHorizon" | "readyHorizon">;

/** The horizons after a block of rules version 2 with this time and parent. */
export function horizonsAfter(
  before: Horizons,
  { head, timestampMs: nowMs }: { readonly head: ChainHead; readonly timestampMs: UnixMs },
  params: LedgerParams,
): Horizons {
  const parent = { height: head.height, timestampMs: head.timestampMs, blockHash: head.blockHash };
  const advance = (horizon: Horizon, limitMs: number): Horizon =>
    limitMs === 0 ? NO_HORIZON : advanced(horizon, { parent, nowMs, limitMs });
  return {
    evidenceHorizon: advance(before.evidenceHorizon, evidenceAgeMsOf(params)),
    silenceHorizon: advance(before.silenceHorizon, silenceMsOf(params)),
    readyHorizon: advance(before.readyHorizon, READY_MS),
  };
}

export const evidenceAgeMsOf = (params: Pick<LedgerParams, "maxEvidenceAgeMs">): number =>
  params.maxEvidenceAgeMs ?? DEFAULT_EVIDENCE_AGE_MS;

/** As long as maxSilentBlocks take on an idle chain. */
const silenceMsOf = (params: LedgerParams): number =>
  params.maxSilentBlocks * params.emptyBlockIntervalMs;

function advanced(
  horizon: Horizon,
  { parent, nowMs, limitMs }: { parent: Checkpoint; nowMs: UnixMs; limitMs: number },
): Horizon {
  const last = horizon.checkpoints.at(-1);
  const isDue =
    last === undefined || HORIZON_CHECKPOINTS * (parent.timestampMs - last.timestampMs) >= limitMs;
  const all = isDue ? [...horizon.checkpoints, parent] : horizon.checkpoints;
  const isOld = ({ timestampMs }: Checkpoint): boolean => nowMs - timestampMs >= limitMs;
  return {
    height: all.findLast(isOld)?.height ?? horizon.height,
    checkpoints: all.filter((checkpoint) => !isOld(checkpoint)),
  };
}

/**
 * The lowest height whose evidence block `height` may carry; `state` is that after its parent. It never falls. The
 * state knows the validators from this height on, and a bond is released once its validator has no vote from here on.
 */
export function oldestEvidenceHeight(
  { rules }: Pick<ValidatorState, "rules">,
  height: Height,
  { maxEvidenceAgeBlocks }: Pick<LedgerParams, "maxEvidenceAgeBlocks">,
): Height {
  const byBlocks = height - maxEvidenceAgeBlocks;
  if (rules === undefined || rules.active.version < 2) return byBlocks;
  return Math.min(byBlocks, rules.evidenceHorizon.height);
}

/** The block time after which the time limit of a vote that ended at `until` is over. Undefined if none applies. */
export function releaseTimeOf(
  { validatorState: { rules }, timestampMs }: ChainHead,
  until: Height,
  params: Pick<LedgerParams, "maxEvidenceAgeMs">,
): UnixMs | undefined {
  if (rules === undefined || rules.active.version < 2 || until === NEVER) return undefined;
  const { height, checkpoints } = rules.evidenceHorizon;
  if (until <= height) return undefined;
  const ageMs = evidenceAgeMsOf(params);
  const nextMs =
    (checkpoints.at(-1)?.timestampMs ?? timestampMs) + Math.ceil(ageMs / HORIZON_CHECKPOINTS);
  return (checkpoints.find((one) => one.height >= until)?.timestampMs ?? nextMs) + ageMs;
}

/** The block that a new ready request should name, so that it stays valid the longest. */
export const readyHashOf = ({ blockHash, validatorState }: ChainHead): Uint8Array =>
  validatorState.rules?.readyHorizon.checkpoints.at(-1)?.blockHash ?? blockHash;
