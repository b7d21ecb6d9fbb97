// Proofs that the genesis validators hold their keys. A proof is bound to the chain id, the key's role and the member's
// other key, so nobody can claim someone else's key or swap the two.

import { concatBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { provePossession, publicKeyOf, type Seed } from "../crypto/pure-keys.ts";
import type { GenesisFile } from "./genesis-file.ts";

/**
 * The context of a proof of possession: the key's role (1 validator, 2 node), the member's other key, and the chain id.
 * The nonce is left out, so that members can submit their proofs before the genesis is assembled.
 */
export function possessionContext(
  chainId: string,
  role: "validator" | "node",
  partnerKey: Uint8Array,
): Uint8Array {
  const roleByte = Uint8Array.of(role === "validator" ? 1 : 2);
  return concatBytes(roleByte, partnerKey, new TextEncoder().encode(chainId));
}

export interface MemberSeeds {
  readonly validatorSeed: Seed;
  readonly nodeSeed: Seed;
}

/** A member's entry for genesis.json: its public keys and the proofs that it holds them, without a bond. */
export function genesisValidatorOf(
  chainId: string,
  name: string,
  { validatorSeed, nodeSeed }: MemberSeeds,
): GenesisFile["validators"][number] {
  const publicKey = publicKeyOf(validatorSeed);
  const nodeKey = publicKeyOf(nodeSeed);
  const proof = provePossession(validatorSeed, possessionContext(chainId, "validator", nodeKey));
  const nodeProof = provePossession(nodeSeed, possessionContext(chainId, "node", publicKey));
  return {
    name,
    publicKey: toHex(publicKey),
    nodeKey: toHex(nodeKey),
    possession: toHex(proof),
    nodePossession: toHex(nodeProof),
  };
}
