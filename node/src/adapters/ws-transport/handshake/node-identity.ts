// A node's network identity: its Ed25519 node key, and the TLS settings that present it. The secret
// stays in closures and OpenSSL's memory, never in a property or a log line.

import type { X509Certificate } from "node:crypto";
import {
  type CommonConnectionOptions,
  createSecureContext,
  type SecureContextOptions,
} from "node:tls";
import { isTorsionFreeNative, openSigningKey } from "@timecoin/protocol/crypto/keys";
import { nodeIdOf, type Seed } from "@timecoin/protocol/crypto/pure-keys";
import { fail, type Result } from "@timecoin/protocol/types/errors";
import { certifiedKeyOf, MUTUAL_TLS, pinnedTlsSettings } from "@timecoin/runtime/pinned-tls";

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

/** The identity of a seed. Overwrites the caller's seed. */
export function openNodeIdentity(seed: Seed): NodeIdentity {
  const settings = pinnedTlsSettings(seed);
  const key = openSigningKey(seed);
  const linkOptions = { secureContext: createSecureContext(settings), ...MUTUAL_TLS };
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
  const key = certifiedKeyOf(certificate);
  if (!key.ok || isTorsionFreeNative(key.value)) return key;
  return fail("PEER_IDENTITY", "the key is not a sound Ed25519 point");
}
