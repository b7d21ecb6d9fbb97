// Connects the node to its signer, if a validator key file is a key reference. Otherwise the
// client's code is not loaded.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { readKeyReference, readSeedFile } from "../../adapters/signer/seed-file.ts";
import type { SignerLink, SignerLinkOptions } from "../../adapters/signer/signer-link.ts";
import { nextKeyFileOf } from "./open-signer.ts";

/** Longer than the signer waits for Vault, so that the node learns the cause of a failure. */
const TIMEOUT_MS = 3_000;

/** It does not wait for the signer. @throws CodedError KEY_FILE_*, CONFIG_INVALID. */
export async function openSignerLink(
  config: NodeConfig,
  options: Pick<SignerLinkOptions, "genesisHash" | "clock" | "log" | "metrics">,
): Promise<SignerLink | undefined> {
  const references = [config.keys.validatorKeyFile, nextKeyFileOf(config)]
    .filter((path) => path !== undefined)
    .flatMap((path) => readKeyReference(path) ?? []);
  const address = references[0]?.signer;
  if (address === undefined) return undefined;
  if (references.some(({ signer }) => signer.text !== address.text)) {
    const reason = "keys.validatorKeyFile and keys.nextValidatorKeyFile name different signers";
    throw new CodedError("CONFIG_INVALID", reason, { action: "Give both keys to one signer." });
  }
  const { SignerClient } = await import("@timecoin/runtime/signer/signer-client");
  const { SignerLink: Link } = await import("../../adapters/signer/signer-link.ts");
  const { seed } = readSeedFile(config.keys.nodeKeyFile);
  const client = new SignerClient({ address, identity: seed, timeoutMs: TIMEOUT_MS });
  seed.fill(0);
  const publicKeys = references.map(({ publicKey }) => publicKey);
  return new Link({ ...options, client, address: address.text, publicKeys });
}
