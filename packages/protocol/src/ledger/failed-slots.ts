// A validator whose last leader slots failed is skipped for a while, so that validators that are down do not cost a
// round at every turn (docs/reference/protocol.md#skipping, docs/design/ledger.md#leader-order). Failures are read from
// the certificate in a block, so all nodes agree on them. At most f are skipped at once, which leaves enough leaders
// for liveness.

import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { faultyPower, totalPowerOf } from "../crypto/certificate.ts";
import type { Height, Round, ValidatorSet } from "../types/chain.ts";
import type { FailedSlots, ValidatorState } from "../types/validator-state.ts";
import { leaderOf } from "./proposer.ts";

/** The longest skip is 2^6 heights, so further failures are not counted. */
const MAX_FAILURES = 6;
/** A single failure may not be the leader's fault. */
const FAILURES_TO_SKIP = 2;

/** A height and the round that decided it, according to the certificate in the next block. */
export interface DecidedRound {
  readonly height: Height;
  readonly round: Round;
}

/**
 * Updates the failures once the next block carries the certificate of a height. The leaders of earlier rounds get one
 * more failure, and the leader of the deciding round is cleared. After m >= 2 consecutive failures a validator is
 * skipped for the 2^m heights after that block. The first argument is the state after the decided height.
 */
export function failedSlotsAfter(
  {
    failedSlots,
    lastLeaders,
    lastValidators,
    nextValidators,
  }: Pick<ValidatorState, "failedSlots" | "lastLeaders" | "lastValidators" | "nextValidators">,
  { height, round }: DecidedRound,
): readonly FailedSlots[] {
  if (round === 0 && failedSlots.length === 0) return failedSlots;
  const slots = new Map(failedSlots.map((slot) => [toHex(slot.publicKey), slot]));
  const leaderKey = (at: Round): Uint8Array | undefined =>
    lastValidators[leaderOf({ height, leaderOrder: lastLeaders }, at)]?.publicKey;
  // Earlier rounds change nothing: every leader has already reached MAX_FAILURES.
  const first = Math.max(0, round - MAX_FAILURES * lastLeaders.length);
  for (let at = first; at < round; at++) {
    const publicKey = leaderKey(at);
    if (publicKey === undefined) continue;
    const key = toHex(publicKey);
    const failures = Math.min(MAX_FAILURES, (slots.get(key)?.failures ?? 0) + 1);
    const skippedThrough = failures < FAILURES_TO_SKIP ? 0 : height + 1 + 2 ** failures;
    slots.set(key, { publicKey, failures, skippedThrough });
  }
  const leader = leaderKey(round);
  if (leader !== undefined) slots.delete(toHex(leader));
  const members = new Set(nextValidators.map(({ publicKey }) => toHex(publicKey)));
  return [...slots.values()]
    .filter(({ publicKey }) => members.has(toHex(publicKey)))
    .sort((a, b) => compareBytes(a.publicKey, b.publicKey));
}

/**
 * The hex keys skipped as leaders at `height`: most failures first, ties by key, while their total power is at most f.
 */
export function skippedLeaders(
  failedSlots: readonly FailedSlots[],
  validators: ValidatorSet,
  height: Height,
): ReadonlySet<string> {
  const skipped = new Set<string>();
  const due = failedSlots
    .filter(({ skippedThrough }) => skippedThrough >= height)
    .sort((a, b) => b.failures - a.failures || compareBytes(a.publicKey, b.publicKey));
  let budget = faultyPower(totalPowerOf(validators));
  for (const { publicKey } of due) {
    const power = validators.find((v) => equalBytes(v.publicKey, publicKey))?.power;
    if (power === undefined || power > budget) continue;
    budget -= power;
    skipped.add(toHex(publicKey));
  }
  return skipped;
}
