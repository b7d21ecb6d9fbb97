// The vote on the rules (docs/design/ledger.md#rule-changes, docs/reference/protocol.md#rule-changes). Each validator
// has one approval, which its next one replaces, so no validator can crowd out the proposals of others. A change that a
// quorum approves is scheduled, and the block before its activation height puts it into the state.
//
// A change may name a version that this release cannot execute. The ledger counts that vote like any other, so that
// the node follows the chain up to the last block that it can.

import { compareBytes, equalBytes, ZERO_HASH } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { quorumPower, totalPowerOf } from "../crypto/certificate.ts";
import { changeIdOf } from "../crypto/ids.ts";
import type { HashHex, Height, ValidatorSet } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import type { ApproveRequest } from "../types/member-request.ts";
import {
  type Approval,
  firstRuleState,
  NO_HORIZON,
  PARAMETER_NAMES,
  type RuleChange,
  type RuleState,
  rulesVersionOf,
} from "../types/rules.ts";
import type { LedgerParams } from "./params.ts";

/** As for a change of the validators: a change that block h schedules applies from h + 2 at the earliest. */
export const ACTIVATION_DELAY = 2;
export const APPROVAL_MS = 7 * 86_400_000;

const isSame = (a: RuleChange, b: RuleChange | undefined): boolean =>
  b !== undefined && equalBytes(changeIdOf(a), changeIdOf(b));

const isTooLate = ({ activationHeight }: RuleChange, height: Height): boolean =>
  activationHeight > 0 && activationHeight < height + ACTIVATION_DELAY;

/** Why the block after `head` cannot carry this approval. `params` are those of that block. */
export function refuseApproval(
  { publicKey, change }: Pick<ApproveRequest, "publicKey" | "change">,
  head: ChainHead,
  params: LedgerParams,
): string | undefined {
  const { validatorState: state, height } = head;
  const isOfKey = (one: { readonly publicKey: Uint8Array }) => equalBytes(one.publicKey, publicKey);
  if (!state.nextValidators.some(isOfKey)) return "its key is not that of a current validator";
  const version = rulesVersionOf(state);
  const lowest = version === 0 ? 2 : version;
  if (change.version < lowest)
    return `the chain has rules version ${version}, so a change must name ${lowest} or more`;
  if (isTooLate(change, height + 1))
    return `activation height ${change.activationHeight} is too soon: the chain is at ${height}`;
  const scheduled = state.rules?.scheduled;
  // A vote for the active rules cancels a scheduled change.
  if (scheduled === undefined && change.version === version && !changesValues(change, params))
    return "these rules are active already";
  if (isSame(change, scheduled)) return "this change is scheduled already";
  if (isSame(change, state.rules?.approvals.find(isOfKey)?.change))
    return "its key has approved this change already";
  return undefined;
}

function changesValues({ parameters, admissionKey }: RuleChange, params: LedgerParams): boolean {
  const isNewKey =
    admissionKey !== undefined && !equalBytes(admissionKey, params.admissionKey ?? ZERO_HASH);
  return (
    isNewKey ||
    PARAMETER_NAMES.some(
      (name) => (parameters[name] ?? BigInt(params[name])) !== BigInt(params[name]),
    )
  );
}

/** A change with the validators that approve it. */
export interface Proposal {
  readonly change: RuleChange;
  readonly approvals: readonly Approval[];
  readonly power: number;
}

/** The proposals in the order of their first approvals' keys. */
export function proposalsOf(approvals: readonly Approval[], validators: ValidatorSet): Proposal[] {
  const byId = new Map<HashHex, Proposal>();
  for (const approval of approvals) {
    const { change, publicKey } = approval;
    const id = toHex(changeIdOf(change));
    const { approvals: others = [], power = 0 } = byId.get(id) ?? {};
    const own = validators.find((one) => equalBytes(one.publicKey, publicKey))?.power ?? 0;
    byId.set(id, { change, approvals: [...others, approval], power: power + own });
  }
  return [...byId.values()];
}

export interface VotingBlock {
  readonly head: ChainHead;
  readonly timestampMs: number;
  /** Its approvals, at most one for each key. */
  readonly approved: readonly ApproveRequest[];
}

/** Counts a block's approvals, and activates a change that applies to the next block. */
export function ruleStateAfterVotes(
  before: RuleState | undefined,
  block: VotingBlock,
  params: LedgerParams,
): RuleState | undefined {
  if (before === undefined && block.approved.length === 0) return undefined;
  const counted = withApprovals(before ?? firstRuleState(1), block);
  const nextHeight = block.head.height + 2;
  const { scheduled } = counted;
  return scheduled?.activationHeight === nextHeight
    ? activated(counted, scheduled, params)
    : counted;
}

function withApprovals(state: RuleState, { head, timestampMs, approved }: VotingBlock): RuleState {
  if (state.approvals.length + approved.length === 0) return state;
  const height = head.height + 1;
  const voters = head.validatorState.nextValidators;
  const isIn = (some: readonly { readonly publicKey: Uint8Array }[], { publicKey }: Approval) =>
    some.some((one) => equalBytes(one.publicKey, publicKey));
  const kept = state.approvals.filter(
    (approval) =>
      !isIn(approved, approval) &&
      isIn(voters, approval) &&
      approval.expiresAtMs > timestampMs &&
      !isTooLate(approval.change, height),
  );
  const expiresAtMs = timestampMs + APPROVAL_MS;
  const added = approved.map(({ publicKey, change }) => ({ publicKey, change, expiresAtMs }));
  const approvals = [...kept, ...added].sort((a, b) => compareBytes(a.publicKey, b.publicKey));
  const quorum = quorumPower(totalPowerOf(voters));
  const winner = proposalsOf(approvals, voters).find(({ power }) => power >= quorum)?.change;
  if (winner === undefined) return { ...state, approvals };
  const activationHeight = Math.max(winner.activationHeight, height + ACTIVATION_DELAY);
  return { ...state, approvals: [], scheduled: { ...winner, activationHeight } };
}

/** Approvals end here, because they were given for other rules. */
function activated(state: RuleState, change: RuleChange, params: LedgerParams): RuleState {
  const { active } = state;
  const { version, activationHeight: since } = change;
  const admissionKey = change.admissionKey ?? active.admissionKey;
  const parameters = { ...active.parameters, ...change.parameters };
  // What the earlier rules have forgotten stays forgotten.
  const forgotten = { ...NO_HORIZON, height: Math.max(0, since - params.maxEvidenceAgeBlocks) };
  return {
    ...state,
    active: { version, since, parameters, ...(admissionKey && { admissionKey }) },
    scheduled: undefined,
    approvals: [],
    evidenceHorizon: active.version < 2 && version >= 2 ? forgotten : state.evidenceHorizon,
    // Its limit may have changed.
    silenceHorizon: NO_HORIZON,
  };
}
