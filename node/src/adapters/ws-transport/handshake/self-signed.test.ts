import "reflect-metadata";
import { webcrypto } from "node:crypto";
import { X509CertificateGenerator } from "@peculiar/x509";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { selfSignedCertificate } from "@timecoin/runtime/self-signed";
import { expect, it } from "vitest";

const ED25519 = { name: "Ed25519" };
const base64url = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64url");

it.each([1, 128, 255])("is the certificate that an X.509 library makes: seed %i", async (byte) => {
  const seed = new Uint8Array(32).fill(byte);
  const d = base64url(seed);
  const key = openSigningKey(seed);
  const jwk = { kty: "OKP", crv: "Ed25519", x: base64url(key.publicKey) };
  const keys = {
    privateKey: await webcrypto.subtle.importKey("jwk", { ...jwk, d }, ED25519, false, ["sign"]),
    publicKey: await webcrypto.subtle.importKey("jwk", jwk, ED25519, true, ["verify"]),
  };
  const expected = await X509CertificateGenerator.createSelfSigned(
    {
      serialNumber: "01",
      name: "CN=timecoin-node",
      notBefore: new Date("2020-01-01T00:00:00Z"),
      notAfter: new Date("9999-12-31T23:59:59Z"),
      keys,
      signingAlgorithm: ED25519,
    },
    webcrypto,
  );
  expect(selfSignedCertificate(key).toString("hex")).toBe(expected.toString("hex"));
});
