// Precommits that came too late for the certificate in the next block (docs/reference/protocol.md#late-precommits).
// From rules version 2 on, one of the following blocks may carry them, and they count towards rewards like any other.
// The state lists the precommits that are still missing, so none counts twice.

import { voteSignBytes } from "../codec/sign-bytes.ts";
import { type Certificate, type Height, type LatePrecommit, PRECOMMIT } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { MAX_LATE_PRECOMMITS, RECENT_BLOCKS } from "../types/limits.ts";
import type { UncountedPrecommits } from "../types/rules.ts";
import type { TxRules } from "./validate-transaction.ts";
import { validatorsAt } from "./validator-state.ts";

type Slot = Pick<LatePrecommit, "height" | "validatorIndex">;

/** Whether the block after `head` may carry this validator's precommit of this height. */
export const isUncounted = ({ validatorState }: ChainHead, slot: Slot): boolean =>
  validatorState.rules?.uncounted.find(({ height }) => height === slot.height)?.missing[
    slot.validatorIndex
  ] === true;

const compareSlots = (a: Slot, b: Slot): number =>
  a.height - b.height || a.validatorIndex - b.validatorIndex;

/** The key that must have signed. */
export const signerOf = (head: ChainHead, slot: Slot): Uint8Array | undefined =>
  validatorsAt(head, slot.height)[slot.validatorIndex]?.publicKey;

/** Whether the block after `head` may carry it: it is missing, and signs the chain's block of its height. */
export function mayCarry(head: ChainHead, precommit: LatePrecommit, rules: TxRules): boolean {
  if (!isUncounted(head, precommit)) return false;
  const blockHash = head.validatorState.recentBlocks[head.height - 1 - precommit.height];
  const publicKey = signerOf(head, precommit);
  if (blockHash === undefined || publicKey === undefined) return false;
  const vote = { ...precommit, type: PRECOMMIT, blockHash } as const;
  return rules.verify(
    precommit.signature,
    voteSignBytes(rules.params.genesisHash, vote),
    publicKey,
  );
}

/** Why the block after `head` may not carry these precommits. */
export function refuseLatePrecommits(
  head: ChainHead,
  precommits: readonly LatePrecommit[],
  rules: TxRules,
): string | undefined {
  if (precommits.length > MAX_LATE_PRECOMMITS) return "it has too many late precommits";
  for (const [i, precommit] of precommits.entries()) {
    const before = precommits[i - 1];
    if (before !== undefined && compareSlots(before, precommit) >= 0)
      return "its late precommits are not in order";
    if (!mayCarry(head, precommit, rules))
      return `late precommit ${i} is counted already, too old, or not signed for the chain's block`;
  }
  return undefined;
}

/** The candidates that the block after `head` may carry, in the required order. The oldest come first. */
export function selectLatePrecommits(
  head: ChainHead,
  candidates: readonly LatePrecommit[],
  rules: TxRules,
): readonly LatePrecommit[] {
  const selected: LatePrecommit[] = [];
  for (const precommit of candidates.toSorted(compareSlots)) {
    if (selected.length === MAX_LATE_PRECOMMITS) break;
    const last = selected.at(-1);
    if (last !== undefined && compareSlots(last, precommit) === 0) continue;
    if (mayCarry(head, precommit, rules)) selected.push(precommit);
  }
  return selected;
}

/** What is missing after block `height`. Heights leave the list together with their hashes. */
export function uncountedAfter(
  before: readonly UncountedPrecommits[],
  height: Height,
  carried: {
    readonly lastCommit: Certificate | undefined;
    readonly latePrecommits?: readonly LatePrecommit[] | undefined;
  },
): readonly UncountedPrecommits[] {
  const { lastCommit, latePrecommits = [] } = carried;
  const entries = before
    .filter((entry) => entry.height >= height - RECENT_BLOCKS)
    .map((entry) => {
      const counted = latePrecommits.filter((one) => one.height === entry.height);
      if (counted.length === 0) return entry;
      const missing = [...entry.missing];
      for (const { validatorIndex } of counted) missing[validatorIndex] = false;
      return { height: entry.height, missing };
    });
  if (lastCommit !== undefined)
    entries.push({ height: lastCommit.height, missing: lastCommit.signers.map((flag) => !flag) });
  return entries.filter(({ missing }) => missing.includes(true));
}
