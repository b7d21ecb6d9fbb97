// The token that grants a running validator its first start (docs/design/custody.md#first-start).
// Only a holder of the validator key can compute it, or of the node key if a signer holds the
// validator key. It is valid for one process on one chain.

import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { toHex } from "@timecoin/protocol/codec/hex";

export const FIRST_START_PATH = "/first-start";

/** Both in hex, as in the node's /status. */
export interface FirstStartChallenge {
  readonly genesisHash: string;
  readonly nonce: string;
}

export function firstStartToken(
  seed: Uint8Array,
  { genesisHash, nonce }: FirstStartChallenge,
): string {
  const message = new TextEncoder().encode(`timecoin/first-start ${genesisHash} ${nonce}`);
  return toHex(hmac(sha256, seed, message));
}
