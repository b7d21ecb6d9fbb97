// Caches valid signatures, so a transaction seen again in gossip or in another proposal costs only a hash. Only
// successes are cached, and the result never depends on the cache, so nodes with different caches agree. A hit costs
// 3.5 µs, a verification 50 µs (docs/benchmarks/node.md#cryptography).

import { LRUCache } from "lru-cache";
import { toHex } from "../../codec/hex.ts";
import { sha256 } from "../hash.ts";
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from "./ed25519-encoding.ts";
import type { VerifyFunction } from "./verify.ts";

export interface VerifiedCache {
  /** The wrapped verifier's result, from the cache if possible. */
  readonly verify: VerifyFunction;
  /** The same, but adds nothing to the cache. For callers that have their own. */
  readonly verifyOnce: VerifyFunction;
  /** Entries held, at most maxEntries. */
  size(): number;
}

/** About 200 bytes an entry; a full block has 5,000 transactions of a few inputs each. */
const DEFAULT_VERIFIED_ENTRIES = 50_000;

/** Wraps `verify` with a cache of its last `maxEntries` successes. */
export function createVerifiedCache(
  verify: VerifyFunction,
  maxEntries: number = DEFAULT_VERIFIED_ENTRIES,
): VerifiedCache {
  const verified = new LRUCache<string, true>({ max: maxEntries });
  const verifier =
    (remembers: boolean): VerifyFunction =>
    (signature, message, publicKey) => {
      // Fixed lengths keep the cache key unambiguous.
      if (signature.length !== SIGNATURE_BYTES || publicKey.length !== PUBLIC_KEY_BYTES)
        return false;
      const key = toHex(sha256(publicKey, sha256(message), signature));
      if (verified.get(key) === true) return true;
      if (!verify(signature, message, publicKey)) return false;
      if (remembers) verified.set(key, true);
      return true;
    };
  return { verify: verifier(true), verifyOnce: verifier(false), size: () => verified.size };
}
