// Draws what a careless payer sends: several attempts at each payment, from different coins and to different nodes,
// with cancellations, higher fees, short lifetimes and replays.

import {
  ATTEMPT_WALLETS,
  FIRST_UNSPENT,
  LONG_LIFETIME_MS,
  PAYMENT_NAMES,
} from "../world/attempts.ts";
import type { Rng } from "../world/rng.ts";
import type { Attempt } from "./plan.ts";

const CANCELS = 0.25;
const OUTBIDS = 0.25;
const SHORT_LIVED = 0.35;
const REPLAYED = 0.3;

/** @param spanMs how long an undisturbed run lasts. */
export function drawAttempts(nodes: number, spanMs: number, rng: Rng): readonly Attempt[] {
  const anywhere = () => ({ machine: rng.int(nodes), atMs: rng.int(spanMs) });
  const payments = Array.from({ length: rng.pick([1, 2, 4]) }, () => rng.pick(PAYMENT_NAMES));
  const names = payments.flatMap((name) => Array.from({ length: rng.pick([2, 3]) }, () => name));
  return names.slice(0, ATTEMPT_WALLETS - FIRST_UNSPENT).flatMap((payment, i) => {
    const place = anywhere();
    // A short lifetime ends before the attempt is sent, while it is pending, or soon after it is final.
    const expiresMs = rng.chance(SHORT_LIVED)
      ? place.atMs + rng.int(Math.ceil(spanMs / 3)) - Math.ceil(spanMs / 8)
      : LONG_LIFETIME_MS;
    const kind = { cancels: rng.chance(CANCELS), outbids: rng.chance(OUTBIDS) };
    const attempt = { ...place, payment, coin: FIRST_UNSPENT + i, expiresMs, ...kind };
    return rng.chance(REPLAYED) ? [attempt, { ...attempt, ...anywhere() }] : [attempt];
  });
}
