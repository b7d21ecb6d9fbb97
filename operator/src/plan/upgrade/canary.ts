/**
 * Evaluates a new image. It fails if a member fails with it, or if the chain has become slower. The pace of the chain
 * is read from a witness: a validator that does not run the image.
 */

import { durationMs } from "../../api/quantity.ts";
import type { Pace, Reading } from "../../api/upgrade-status.ts";
import { type Facts, isVoter, type MemberFacts, STALE_MS } from "../facts.ts";
import { isIdle } from "../health/failing.ts";
import { type Health, validResponse } from "../health/health.ts";
import { emptyBlockMsOf } from "../keys/external-validators.ts";

/** Why a member that runs the new image has failed; undefined if it has not. */
export function faultOf(facts: Facts, health: Health, subject: MemberFacts): string | undefined {
  const { member, pod, response } = subject;
  const { upgrade, disruptions = [] } = facts.network.status;
  if (pod === undefined || pod.deleting) return undefined;
  // By promoting an image, the user has accepted the restarts so far.
  const isExcused = upgrade?.promoted === true && pod.ready;
  if (pod.halted || (pod.restarts > 0 && !isExcused)) return `${member.name} has crashed`;
  if (isVoter(subject) && isIdle(facts, health, subject) && isLeftOut(facts, health, response)) {
    return `${member.name} is ready but does not sign`;
  }
  const permit = disruptions.find((each) => each.member === member.name);
  if (pod.ready || permit === undefined) return undefined;
  // The permit may be older than this pod: it stays open while one image follows another.
  const allowedMs = Date.parse(permit.deadline) - Date.parse(permit.since);
  const isLate = facts.nowMs - pod.createdAtMs > allowedMs;
  return isLate ? `${member.name} is not ready after ${allowedMs / 60_000} minutes` : undefined;
}

/** On a slow chain, 30 s without a signature proves nothing. So this many blocks must have passed as well. */
const BLOCKS_WITHOUT = 15;

/** Counts from the last join, too: a new validator may have been ready long before it could vote. */
const isLeftOut = ({ chain }: Facts, { height = 0 }: Health, response: MemberFacts["response"]) =>
  response !== undefined &&
  height - Math.max(response.firstHeight, chain?.lastJoinHeight ?? 0) >= BLOCKS_WITHOUT;

export interface Period {
  /** The reading at the start of the current measurement period. */
  readonly reading: Reading | undefined;
  /** The pace of the period that has just ended. */
  readonly pace?: Pace;
}

/** The mean of fewer transactions is too noisy. */
const LEAST_TRANSACTIONS = 20;

/** Advances the measurement period that began with `start`. It starts over if the witness changed or restarted. */
export function periodOf(
  facts: Facts,
  witness: MemberFacts | undefined,
  start: Reading | undefined,
): Period {
  const now = witness && readingOf(facts, witness);
  if (now === undefined) return { reading: start };
  if (start?.podUID !== now.podUID || now.waitedMs < start.waitedMs) return { reading: now };
  const elapsedMs = now.atMs - start.atMs;
  const blocks = now.height - start.height;
  if (blocks < 2 || elapsedMs < durationMs(facts.network.spec.upgrade.observe)) {
    return { reading: start };
  }
  const transactions = now.transactions - start.transactions;
  const finalityMs = Math.round((now.waitedMs - start.waitedMs) / transactions);
  const intervalMs = Math.round(elapsedMs / blocks);
  const pace = transactions < LEAST_TRANSACTIONS ? { intervalMs } : { intervalMs, finalityMs };
  return { reading: undefined, pace };
}

function readingOf(facts: Facts, witness: MemberFacts): Reading | undefined {
  const response = validResponse(facts, witness, STALE_MS);
  if (response?.finality === undefined || witness.pod === undefined) return undefined;
  const atMs = Math.round(facts.nowMs - response.ageMs);
  return { podUID: witness.pod.uid, atMs, height: response.height, ...response.finality };
}

const isSlower = (beforeMs: number, nowMs: number) =>
  nowMs >= 1.5 * beforeMs && nowMs >= beforeMs + 25;

/** How the chain is slower than before; undefined if it is not. */
export function slowdownOf(facts: Facts, before: Pace, now: Pace): string | undefined {
  if (before.finalityMs !== undefined && isSlower(before.finalityMs, now.finalityMs ?? 0)) {
    return `transactions are final after ${now.finalityMs} ms instead of ${before.finalityMs} ms`;
  }
  // When the load ends, blocks come at the empty-block interval. That is not a slowdown.
  const idleMs = emptyBlockMsOf(facts);
  if (!isSlower(Math.max(idleMs, before.intervalMs), now.intervalMs)) return undefined;
  return `a block takes ${now.intervalMs} ms instead of ${before.intervalMs} ms`;
}
