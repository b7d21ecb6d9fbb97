// The id and the expiry of a payment that has no idempotency key. The ledger takes any 16 bytes. These also state what a
// later call must know if it has only the bytes of one attempt:
//
//   "once" ‖ 12 random bytes                 the payment has no other attempt, so a lost coin ends it
//   "try" ‖ seconds (3) ‖ 10 random bytes    other attempts may exist, and none is older than this many seconds at the expiry
//
// Any other id is from another client, whose attempts may be as old as the ledger allows.

import type { PaymentTerms, UnixMs } from "@timecoin/protocol/types/chain";
import { MAX_TX_LIFETIME_MS, PAYMENT_ID_BYTES } from "@timecoin/protocol/types/limits";

const MINUTE_MS = 60_000;
const ONCE = new TextEncoder().encode("once");
const TRY = new TextEncoder().encode("try");

/** Of a transaction that is signed now and submitted later. The seventh day allows for a clock that is ahead. */
export const PREPARED_LIFETIME_MS = 6 * 86_400_000;

/** Of the transactions of a call with this timeout. */
export const lifetimeFor = (timeoutMs: number): number =>
  Math.min(Math.max(timeoutMs + MINUTE_MS, 2 * MINUTE_MS), 60 * MINUTE_MS);

/** A clock that is far ahead cannot make a transaction that becomes valid only later. */
export const expiryAfter = (headTimeMs: UnixMs, nowMs: UnixMs, lifetimeMs: number): UnixMs =>
  Math.floor(Math.min(Math.max(headTimeMs, nowMs) + lifetimeMs, headTimeMs + MAX_TX_LIFETIME_MS));

function randomId(prefix: ArrayLike<number>): Uint8Array {
  const id = crypto.getRandomValues(new Uint8Array(PAYMENT_ID_BYTES));
  id.set(prefix);
  return id;
}

export const createSingleId = (): Uint8Array => randomId(ONCE);

/** @param spanMs from the newest block to the expiry. */
export function createRetriedId(spanMs: number): Uint8Array {
  const seconds = Math.ceil(spanMs / 1_000);
  return randomId([...TRY, seconds >> 16, (seconds >> 8) & 0xff, seconds & 0xff]);
}

const startsWith = (id: Uint8Array, tag: Uint8Array): boolean =>
  tag.every((byte, at) => id[at] === byte);

export const hasOneAttempt = ({ paymentId }: Pick<PaymentTerms, "paymentId">): boolean =>
  startsWith(paymentId, ONCE);

/** No attempt of the payment is in an earlier block. */
export function earliestTimeOf({
  paymentId,
  expiresAtMs,
}: Pick<PaymentTerms, "paymentId" | "expiresAtMs">): UnixMs {
  const seconds = paymentId.subarray(3, 6).reduce((sum, byte) => 256 * sum + byte, 0);
  return expiresAtMs - (startsWith(paymentId, TRY) ? 1_000 * seconds : MAX_TX_LIFETIME_MS);
}
