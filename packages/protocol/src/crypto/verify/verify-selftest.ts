// A startup self-test that the signature backend follows the network's verification rule. Nodes that disagree on one
// crafted signature fork, and backends do differ between versions: newer libsodium sources check the cofactored
// equation, and OpenSSL changed what it rejects between Node 20 and 24. The daemon does not start if it fails.

import { fromHex } from "../../codec/hex.ts";
import { CodedError } from "../../types/errors.ts";
import type { VerifyFunction } from "./verify.ts";
import { VERIFY_VECTORS, type VerifyVector } from "./verify-vectors.ts";

/**
 * Runs every vector through `verify`. `backend` comes from verifyBackend().
 * @throws CodedError CRYPTO_VERIFY_RULE, naming the vectors with a wrong result.
 */
export function assertVerifyRule(verify: VerifyFunction, backend: string): void {
  const wrong = VERIFY_VECTORS.filter((vector) => resultOf(verify, vector) !== vector.valid);
  if (wrong.length === 0) return;
  const list = wrong
    .map(({ name, valid }) => `"${name}" (must be ${valid ? "accepted" : "refused"})`)
    .join(", ");
  throw new CodedError(
    "CRYPTO_VERIFY_RULE",
    `${backend} breaks the verify rule on ${wrong.length} of ${VERIFY_VECTORS.length} vectors: ${list}`,
    { details: { backend, vectors: wrong.map(({ name }) => name).join(", ") } },
  );
}

/** Undefined if the verifier throws, which is never correct. */
function resultOf(verify: VerifyFunction, vector: VerifyVector): boolean | undefined {
  try {
    return verify(fromHex(vector.signature), fromHex(vector.message), fromHex(vector.publicKey));
  } catch {
    return undefined;
  }
}
