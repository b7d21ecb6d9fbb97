// Builds a node key's self-signed X.509 certificate in DER (RFC 5280, RFC 8410). Certificates
// differ only in key and signature, so the rest is constant, and the daemon need not load an X.509
// library (docs/design/performance.md#startup). The test compares the result with such a library's.

import type { SigningKey } from "@timecoin/protocol/crypto/keys";

const hex = (text: string): Buffer => Buffer.from(text, "hex");
const ascii = (text: string): Buffer => Buffer.from(text, "ascii");

const ED25519 = hex("300506032b6570");
/** CN=timecoin-node */
const NAME = [hex("3018311630140603550403130d"), ascii("timecoin-node")];
/** From 2020 to the end of 9999. */
const VALIDITY = [hex("3020170d"), ascii("200101000000Z"), hex("180f"), ascii("99991231235959Z")];

/** 229 bytes. */
export function selfSignedCertificate(key: Pick<SigningKey, "publicKey" | "sign">): Buffer {
  const signed = Buffer.concat([
    hex("308195"), // a sequence of 149 bytes
    hex("a003020102"), // version 3
    hex("020101"), // serial number 1
    ED25519,
    ...NAME, // issuer
    ...VALIDITY,
    ...NAME, // subject
    hex("302a"), // the subject's key
    ED25519,
    hex("032100"),
    key.publicKey,
    hex("a3023000"), // no extensions
  ]);
  return Buffer.concat([hex("3081e2"), signed, ED25519, hex("034100"), key.sign(signed)]);
}
