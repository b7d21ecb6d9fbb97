// Errors that say what happened to a payment (docs/guides/applications/payments.md#pay-exactly-once).

import { entry } from "./error-entry.ts";

const RESUME =
  "Do not pay again. Give the hex that send printed to time-cli resume-payment, which waits for the same payment and cannot pay twice, or to time-cli cancel-payment.";

export const PAYMENT_ERRORS = {
  PAYMENT_PENDING: entry(
    "The payment is still open: a node accepted it, and it did not become final in time. It did not fail.",
    RESUME,
  ),
  PAYMENT_UNKNOWN: entry(
    "The payment is still open: it was signed and may have been sent, but no node was seen to accept it. A rejection does not prove that no node has it.",
    RESUME,
  ),
  PAYMENT_CONFLICT: entry(
    "The payment can never be final. It has expired, or another final transaction has spent a coin that it needs. The message says which.",
    "Nothing was paid. To pay, run send again, with the same --idempotency-key if it had one.",
  ),
  PAYMENT_CANCELLED: entry(
    "The payment was cancelled, and can never be final.",
    "Nothing was paid. To pay after all, use a new --idempotency-key.",
  ),
  PAYMENT_FINAL: entry(
    "The payment became final before its cancellation could.",
    "The receiver has the coins, and only the receiver can pay them back. The cancellation cost nothing.",
  ),
  PAYMENT_NOT_STARTED: entry(
    "The time was over while the payment waited for earlier ones of its key, for a node or for its signer.",
    "Nothing was paid. Check that the nodes respond, and pay again or allow more time.",
  ),
  RULES_TOO_OLD: entry(
    "An idempotency key and an address with a reference need rules version 4, and the chain has older rules. Nothing was paid.",
    "Upgrade all nodes, and let the validators vote: time-cli governance propose --rules-version 4, or spec.rules.version on Kubernetes. Until then, keep paying with the client of 0.3.0.",
  ),
  PAYMENT_STORE: entry(
    "The record of a payment with an idempotency key cannot be read or written, or is damaged.",
    "An earlier run may have paid, so do not delete the record or use another key. Restore the directory from a backup, or make it writable, and run the same command again (docs/guides/applications/payments.md#if-the-store-fails).",
  ),
  IDEMPOTENCY_MISMATCH: entry(
    "The idempotency key belongs to a payment with other receivers or amounts, or to one that 0.3.0 made on another network.",
    "This run paid nothing. A new --idempotency-key would pay every row again, so use one only for the rows that the earlier payment does not pay. On a successor chain, the earlier payment may be in the balances already (docs/incidents/applications.md#on-a-successor).",
  ),
  IDEMPOTENCY_UNKNOWN: entry(
    "The store has no payment with this idempotency key, so its payer is not known.",
    "Repeat the command that made the payment, with the same idempotency key.",
  ),
  SIGNER_FAILED: entry(
    "A signer callback failed, or returned no valid signature.",
    "Nothing was sent with it. sign() must return the Ed25519 signature of its first argument by publicKey.",
  ),
} as const;
