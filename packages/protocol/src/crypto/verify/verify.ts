// The network's verification rule at native speed: S < L, A canonical, A and R not of small order, and the cofactorless
// equation R = [S]B - [k]A (docs/design/ledger.md#signatures). The libsodium in sodium-native implements it, which
// verify-selftest.ts confirms at startup. Consensus and the ledger verify every signature here.

import { createRequire } from "node:module";
import sodium from "sodium-native";
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from "./ed25519-encoding.ts";

/** A verifier: 64-byte signature, message, 32-byte public key. Never throws. */
export type VerifyFunction = (
  signature: Uint8Array,
  message: Uint8Array,
  publicKey: Uint8Array,
) => boolean;

/**
 * Copies bytes out of shared memory. They could change between check and use there, and the addon returns no result for
 * a shared message.
 */
export function ownMemory(bytes: Uint8Array): Uint8Array {
  return bytes.buffer instanceof ArrayBuffer ? bytes : Uint8Array.from(bytes);
}

/** The addon gets copies. It would move a small array out of the heap, for as long as its transaction lives. */
const signatureCopy = Buffer.alloc(SIGNATURE_BYTES);
const keyCopy = Buffer.alloc(PUBLIC_KEY_BYTES);

/**
 * Whether the signature is valid under the network's rule. False for wrong lengths and for values that are not a
 * Uint8Array. Only a literal `true` from the backend counts.
 */
export function verifySignature(
  signature: Uint8Array,
  message: Uint8Array,
  publicKey: Uint8Array,
): boolean {
  if (!(signature instanceof Uint8Array) || signature.length !== SIGNATURE_BYTES) return false;
  if (!(publicKey instanceof Uint8Array) || publicKey.length !== PUBLIC_KEY_BYTES) return false;
  if (!(message instanceof Uint8Array)) return false;
  signatureCopy.set(signature);
  keyCopy.set(publicKey);
  return sodium.crypto_sign_verify_detached(signatureCopy, ownMemory(message), keyCopy) === true;
}

/** Name and versions of the backend behind verifySignature, for logs and the self-test's error. */
export function verifyBackend(): string {
  const { version } = createRequire(import.meta.url)("sodium-native/package.json") as {
    version: string;
  };
  return `sodium-native ${version} on Node ${process.versions.node} (${process.platform}-${process.arch})`;
}
