// TLS between two ends that know each other by Ed25519 key, as on peer links and to a signer. Each
// shows a self-signed certificate. Its names and dates are ignored, so a wrong clock cuts nobody off.

import {
  constants,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  sign,
  type X509Certificate,
} from "node:crypto";
import type { SecureContextOptions } from "node:tls";
import type { Seed } from "@timecoin/protocol/crypto/pure-keys";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { selfSignedCertificate } from "./self-signed.ts";

/** RFC 8410: the fixed head of a PKCS #8 key, then the 32 bytes of the seed. */
const PKCS8_HEAD = Buffer.from("302e020100300506032b657004220420", "hex");

/** There is no certificate authority: each end checks the other with certifiedKeyOf(). */
export const MUTUAL_TLS = { requestCert: true, rejectUnauthorized: false } as const;

/** The seed's certificate, TLS 1.3, Ed25519, and nothing else. The result holds the secret. */
export function pinnedTlsSettings(seed: Seed): SecureContextOptions {
  const pkcs8 = Buffer.concat([PKCS8_HEAD, seed]);
  const key = pem("PRIVATE KEY", pkcs8);
  pkcs8.fill(0);
  const privateKey = createPrivateKey(key);
  const certificate = selfSignedCertificate({
    publicKey: bytesOf(createPublicKey(key)),
    sign: (message) => sign(null, message, privateKey),
  });
  return {
    cert: pem("CERTIFICATE", certificate),
    key,
    minVersion: "TLSv1.3",
    maxVersion: "TLSv1.3",
    sigalgs: "ed25519",
    ecdhCurve: "X25519",
    // No tickets that carry a session; without a session store none can be resumed.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

/** The key of the other end. Fails if its certificate is missing, not Ed25519 or not self-signed. */
export function certifiedKeyOf(
  certificate: X509Certificate | undefined,
): Result<Uint8Array, "PEER_IDENTITY"> {
  const refuse = (reason: string) => fail("PEER_IDENTITY", reason);
  if (certificate === undefined) return refuse("no Ed25519 certificate was shown");
  const { publicKey } = certificate;
  if (publicKey.asymmetricKeyType !== "ed25519") {
    return refuse(`the certificate's key is ${publicKey.asymmetricKeyType ?? "unknown"}`);
  }
  if (!certificate.verify(publicKey)) return refuse("the certificate is not signed by its own key");
  return ok(bytesOf(publicKey));
}

const bytesOf = (publicKey: KeyObject): Uint8Array =>
  Uint8Array.from(Buffer.from(publicKey.export({ format: "jwk" }).x ?? "", "base64url"));

function pem(label: string, der: Buffer): string {
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}
