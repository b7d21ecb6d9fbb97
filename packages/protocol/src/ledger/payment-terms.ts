// The rules for the terms of a version 2 transaction (docs/reference/protocol.md#transactions). Wallets use them too.

import { equalBytes } from "../codec/bytes.ts";
import type { PaymentTerms, TransactionBody, UnixMs } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import { MAX_TX_LIFETIME_MS } from "../types/limits.ts";

export type ExpiryErrorCode = "TX_EXPIRED" | "TX_EXPIRY_TOO_LATE";

/** Whether a block of this time may hold the transaction. */
export function checkExpiry(
  { expiresAtMs }: Pick<PaymentTerms, "expiresAtMs">,
  blockTimeMs: UnixMs,
): Result<undefined, ExpiryErrorCode> {
  if (expiresAtMs < blockTimeMs)
    return fail("TX_EXPIRED", `it expired ${blockTimeMs - expiresAtMs} ms before the block`);
  return expiresAtMs - blockTimeMs > MAX_TX_LIFETIME_MS
    ? fail("TX_EXPIRY_TOO_LATE", "it expires more than 7 days after the block")
    : ok(undefined);
}

/** Whether each reference names an output, in ascending order. */
export const areReferencesInOrder = ({ references }: PaymentTerms, outputs: number): boolean =>
  references.every(({ index }, i) => index < outputs && index > (references[i - 1]?.index ?? -1));

/** The reference that an output carries. */
export const referenceOf = ({ terms }: TransactionBody, output: number): Uint8Array | undefined =>
  terms?.references.find(({ index }) => index === output)?.reference;

/**
 * The addresses that must sign, in the order of the witnesses. In version 1 that is the owner of each input. In
 * version 2 it is the payer, and then each further owner once.
 */
export function listSigners(
  { terms }: Pick<TransactionBody, "terms">,
  owners: readonly Uint8Array[],
): readonly Uint8Array[] {
  if (terms === undefined) return owners;
  const signers = [terms.payer];
  for (const owner of owners)
    if (!signers.some((signer) => equalBytes(signer, owner))) signers.push(owner);
  return signers;
}
