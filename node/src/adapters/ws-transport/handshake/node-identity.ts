// A node's network identity: its Ed25519 node key, and the self-signed certificate that presents it
// in TLS. Peers are identified by key alone. Certificate names and dates are ignored, so a wrong
// clock cannot cut a node off. The secret stays in closures and OpenSSL's memory, never in a
// property or a log line.

import { constants, type X509Certificate } from "node:crypto";
import {
  type CommonConnectionOptions,
  createSecureContext,
  type SecureContextOptions,
} from "node:tls";
import { isTorsionFreeNative, openSigningKey } from "@timecoin/protocol/crypto/keys";
import { nodeIdOf, type Seed } from "@timecoin/protocol/crypto/pure-keys";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { selfSignedCertificate } from "./self-signed.ts";

export interface NodeIdentity {
  readonly nodeId: string;
  /** 32 bytes. */
  readonly nodeKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
  /** This certificate, TLS 1.3, Ed25519, nothing else. */
  serverOptions(): SecureContextOptions;
  /**
   * The same for both ends of a peer link, with the key parsed once and a client certificate
   * required.
   */
  linkOptions(): CommonConnectionOptions;
}

/** RFC 8410: the fixed head of a PKCS #8 key, then the 32 bytes of the seed. */
const PKCS8_HEAD = Buffer.from("302e020100300506032b657004220420", "hex");

/** The identity of a seed. Overwrites the caller's seed. */
export function openNodeIdentity(seed: Seed): NodeIdentity {
  const pkcs8 = Buffer.concat([PKCS8_HEAD, seed]);
  const key = openSigningKey(seed);
  const certificate = pem("CERTIFICATE", selfSignedCertificate(key));
  const privateKey = pem("PRIVATE KEY", pkcs8);
  pkcs8.fill(0);
  const settings: SecureContextOptions = {
    cert: certificate,
    key: privateKey,
    minVersion: "TLSv1.3",
    maxVersion: "TLSv1.3",
    sigalgs: "ed25519",
    ecdhCurve: "X25519",
    // No tickets that carry a session; without a session store none can be resumed.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
  const secureContext = createSecureContext(settings);
  // There is no certificate authority: peerKeyOf() validates the certificate.
  const linkOptions = { secureContext, requestCert: true, rejectUnauthorized: false };
  return {
    nodeId: nodeIdOf(key.publicKey),
    nodeKey: key.publicKey,
    sign: (message) => key.sign(message),
    serverOptions: () => settings,
    linkOptions: () => linkOptions,
  };
}

/**
 * The node key in a peer's certificate. Fails with PEER_IDENTITY if the certificate is missing, not
 * Ed25519 or not self-signed, or if the key is a point of small order.
 */
export function peerKeyOf(
  certificate: X509Certificate | undefined,
): Result<Uint8Array, "PEER_IDENTITY"> {
  const refuse = (reason: string) => fail("PEER_IDENTITY", reason);
  if (certificate === undefined) return refuse("no Ed25519 certificate was shown");
  const { publicKey } = certificate;
  if (publicKey.asymmetricKeyType !== "ed25519") {
    return refuse(`the certificate's key is ${publicKey.asymmetricKeyType ?? "unknown"}`);
  }
  if (!certificate.verify(publicKey)) return refuse("the certificate is not signed by its own key");
  const { x } = publicKey.export({ format: "jwk" });
  const key = Uint8Array.from(Buffer.from(x ?? "", "base64url"));
  return isTorsionFreeNative(key) ? ok(key) : refuse("the key is not a sound Ed25519 point");
}

function pem(label: string, der: Buffer): string {
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}
