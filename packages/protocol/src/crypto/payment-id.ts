// What names a payment from rules version 4 on (docs/design/payments.md): its id, the hash of its order, and the
// outpoint of its marker. None depends on the genesis hash, so a successor of the chain knows the payment too.

import { compareBytes, concatBytes, isZero, uint64BigEndian } from "../codec/bytes.ts";
import { DOMAINS } from "../codec/domains.ts";
import { MARKER_INDEX } from "../codec/out-point.ts";
import type { OutPoint, PaymentTerms, TxOutput } from "../types/chain.ts";
import { ORDER_HASH_BYTES, PAYMENT_ID_BYTES, REFERENCE_BYTES } from "../types/limits.ts";
import { sha256, sha256Hex, sharedDigestOf } from "./hash.ts";
import { pooledConcat } from "./pooled-bytes.ts";

/** The order hash of a payment that has no idempotency key. */
export const UNNAMED: Uint8Array = new Uint8Array(ORDER_HASH_BYTES);

/** A named payment states the hash of its order, and the ledger remembers it for 35 days. */
export const isNamed = ({ orderHash }: Pick<PaymentTerms, "orderHash">): boolean =>
  !isZero(orderHash);

/** The payment id for an idempotency key. `payer` is a key hash. */
export const paymentIdOf = (payer: Uint8Array, idempotencyKey: string): Uint8Array =>
  sha256(DOMAINS.paymentId, payer, new TextEncoder().encode(idempotencyKey)).slice(
    0,
    PAYMENT_ID_BYTES,
  );

export interface OrderLine extends TxOutput {
  readonly reference?: Uint8Array | undefined;
}

/**
 * The hash of what an order pays, without its change and whatever the order of its lines. A line whose amount the
 * order leaves open has the value 0, and a cancellation has no lines. The ledger stores this hash and does not check it.
 */
export function orderHashOf(lines: readonly OrderLine[]): Uint8Array {
  const records = lines.map(({ address, reference = new Uint8Array(REFERENCE_BYTES), value }) =>
    concatBytes(address, reference, uint64BigEndian(value)),
  );
  return sha256(DOMAINS.order, ...records.sort(compareBytes)).slice(0, ORDER_HASH_BYTES);
}

const ZEROS = "0".repeat(32);

/** Where the state has the marker of this payment (ledger/markers.ts). */
export function markerOutPointOf({
  payer,
  paymentId,
}: Pick<PaymentTerms, "payer" | "paymentId">): OutPoint {
  const hash = sha256Hex(pooledConcat(DOMAINS.marker, payer, paymentId));
  return { txid: sharedDigestOf(ZEROS + hash.slice(0, 32)), index: MARKER_INDEX };
}
