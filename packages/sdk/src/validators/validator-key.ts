// The port through which the CLI, the node's wallet and the operator sign with a validator's key,
// whether they have its seed or a signer holds it. Votes and proposals take the node's guarded port.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { possessionMessage, verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import type { GenesisFile } from "@timecoin/protocol/genesis/genesis-file";
import { possessionContext } from "@timecoin/protocol/genesis/possession";
import { CodedError, invariant, orThrow } from "@timecoin/protocol/types/errors";
import type { SignerClient } from "@timecoin/runtime/signer/signer-client";
import type { AsyncValidatorRequest, ValidatorRequest } from "../draft/draft-transfer.ts";

/** signerOf() in validator-requests.ts makes one from a key pair. */
export interface ValidatorKey {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  /** @throws CodedError SIGNER_*. */
  sign(message: Uint8Array): Uint8Array | Promise<Uint8Array>;
}

/** A key in a signer. The client must have an administrator's identity. */
export const keyInSigner = (
  client: Pick<SignerClient, "request">,
  publicKey: Uint8Array,
): ValidatorKey => ({
  publicKey,
  async sign(message) {
    const request = { method: "sign", publicKey: toHex(publicKey), bytes: toHex(message) } as const;
    const response = await client.request(request);
    const signature = fromHex(orThrow(response).signature);
    if (verifyPure(signature, message, publicKey)) return signature;
    throw new CodedError("SIGNER_PROTOCOL", "the signer returned an invalid signature");
  },
});

/** Gives a key the synchronous form that the builders of requests take. */
type Immediate = (key: ValidatorKey) => {
  readonly publicKey: Uint8Array;
  readonly sign: (message: Uint8Array) => Uint8Array;
};

/**
 * A validator request whose keys may be in a signer: `signedRequest((use) => askToExit(use(key)))`.
 * The payload is built twice: once to learn what must be signed, and once with the signatures.
 */
export function signedRequest(build: (use: Immediate) => ValidatorRequest): AsyncValidatorRequest {
  const buildWith = (sign: (key: ValidatorKey, message: Uint8Array) => Uint8Array) =>
    build((key) => ({ publicKey: key.publicKey, sign: (message) => sign(key, message) }));
  return {
    locked: buildWith(() => new Uint8Array(64)).locked,
    async payloadFor(context) {
      const wanted: [ValidatorKey, Uint8Array][] = [];
      buildWith((key, message) => {
        wanted.push([key, message]);
        return new Uint8Array(64);
      }).payloadFor(context);
      const signatures: Uint8Array[] = [];
      for (const [key, message] of wanted) signatures.push(await key.sign(message));
      return buildWith(() => {
        const signature = signatures.shift();
        invariant(signature !== undefined, "a payload needs the same signatures each time");
        return signature;
      }).payloadFor(context);
    },
  };
}

/** A member's entry for a genesis: its public keys and the proofs that it holds them. */
export async function provenValidator(
  chainId: string,
  name: string,
  { validator, node }: { readonly validator: ValidatorKey; readonly node: ValidatorKey },
): Promise<GenesisFile["validators"][number]> {
  const prove = async (key: ValidatorKey, role: "validator" | "node", other: ValidatorKey) => {
    const context = possessionContext(chainId, role, other.publicKey);
    return toHex(await key.sign(possessionMessage(key.publicKey, context)));
  };
  return {
    name,
    publicKey: toHex(validator.publicKey),
    nodeKey: toHex(node.publicKey),
    possession: await prove(validator, "validator", node),
    nodePossession: await prove(node, "node", validator),
  };
}
