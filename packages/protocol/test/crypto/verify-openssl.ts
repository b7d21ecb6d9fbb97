// A second implementation of the verification rule, by OpenSSL, for the differential tests and the naive ledger.
// OpenSSL checks the cofactorless equation. The encodings that it rejects vary between releases, so the pre-checks
// decide those first. The node never uses it: two implementations could split a network.

import { createPublicKey, verify } from "node:crypto";
import { concatBytes } from "../../src/codec/bytes.ts";
import { fromHex } from "../../src/codec/hex.ts";
import { passesPreChecks } from "../../src/crypto/verify/ed25519-encoding.ts";

/** SubjectPublicKeyInfo of an Ed25519 key (RFC 8410 §4) up to the 32 key bytes. */
const SPKI_PREFIX = fromHex("302a300506032b6570032100");

/** Same contract as verifySignature. A key that is no point of the curve is false, not an error. */
export function verifyByOpenSsl(
  signature: Uint8Array,
  message: Uint8Array,
  publicKey: Uint8Array,
): boolean {
  if (!passesPreChecks(signature, publicKey)) return false;
  const der = Buffer.from(concatBytes(SPKI_PREFIX, publicKey));
  const key = createPublicKey({ key: der, format: "der", type: "spki" });
  return verify(null, message, key, signature);
}
