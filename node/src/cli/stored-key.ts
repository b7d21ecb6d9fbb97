// Loads a key file, or a key reference in its place (docs/design/signing.md#signers). The public key needs no signer
// and no identity.

import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import type { PeerAddress } from "@timecoin/runtime/peer-address";
import { loadValidatorKey } from "@timecoin/runtime/signer/key-reference";
import { SignerClient } from "@timecoin/runtime/signer/signer-client";
import { keyInSigner, type ValidatorKey } from "@timecoin/sdk/validators/validator-key";
import { Option } from "commander";

/** The value of --signer-identity. Its file is read once, so it may be a pipe. */
export class SignerIdentity {
  readonly #path: string;
  #text: string | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** The client connects at its first request, and does not keep the process alive. */
  clientOf(address: PeerAddress): SignerClient {
    this.#text ??= readText(this.#path);
    return withSeed(this.#text, this.#path, (identity) => new SignerClient({ address, identity }));
  }
}

export interface IdentityOptions {
  readonly signerIdentity?: SignerIdentity | undefined;
}

export const identityOption = (
  description = "to sign with a key reference: the key file of an administrator of its signer",
): Option =>
  new Option("--signer-identity <file>", description).argParser((path) => new SignerIdentity(path));

export interface StoredKey {
  readonly publicKey: Uint8Array;
  /** Undefined if the file holds the key itself. */
  readonly signer: PeerAddress | undefined;
  /** @throws CodedError KEY_IN_SIGNER for a reference without an identity. */
  open(options: IdentityOptions): ValidatorKey;
}

/** @throws CodedError CLI_FILE or KEY_FILE_DAMAGED. */
export function readStoredKey(path: string, text = readText(path)): StoredKey {
  const loaded = orThrow(loadValidatorKey(text, path));
  const { publicKey } = loaded;
  if ("seed" in loaded) {
    loaded.seed.fill(0);
    const sign = (message: Uint8Array) =>
      withSeed(text, path, (seed) => signWithSeed(seed, message));
    return { publicKey, signer: undefined, open: () => ({ publicKey, sign }) };
  }
  const { signer } = loaded;
  const open = ({ signerIdentity }: IdentityOptions): ValidatorKey => {
    if (signerIdentity !== undefined)
      return keyInSigner(signerIdentity.clientOf(signer), publicKey);
    throw new CodedError("KEY_IN_SIGNER", `${path} refers to a key in the signer ${signer.text}`);
  };
  return { publicKey, signer, open };
}

function withSeed<T>(text: string, path: string, use: (seed: Uint8Array) => T): T {
  const { seed } = orThrow(loadSeed(text, path));
  try {
    return use(seed);
  } finally {
    seed.fill(0);
  }
}
