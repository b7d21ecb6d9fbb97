/** A validator's keys behind the signing port, whether its Secret or Vault has the validator key. */

import type { ValidatorKey } from "@timecoin/sdk/validators/validator-key";
import { signerOf } from "@timecoin/sdk/validators/validator-requests";
import type { Member } from "../../desired/names.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import type { Facts } from "../../plan/facts.ts";
import { needsVault } from "../../plan/signers/signer-state.ts";
import type { ObserveOptions } from "../observation.ts";
import { signerTargetOf } from "../signers/signer-admin.ts";

export interface SigningKeys {
  readonly validator: ValidatorKey;
  readonly node: ValidatorKey;
}

export type KeySources = Pick<ObserveOptions, "custody" | "signers">;

/**
 * Undefined if the Secret is missing or damaged.
 * @throws TerminalError if the key is in Vault, and the spec has no Vault.
 */
export async function signingKeysOf(
  { custody, signers }: KeySources,
  facts: Facts,
  member: Member,
): Promise<(SigningKeys & Disposable) | undefined> {
  const stored = await custody.open(facts.network, member);
  if (stored?.validator === undefined) return undefined;
  const { validator, node } = stored;
  if ("seed" in validator)
    return { ...stored, validator: signerOf(validator), node: signerOf(node) };
  if (facts.network.spec.validators.signer?.vault === undefined) {
    stored[Symbol.dispose]();
    throw new TerminalError(needsVault([member.name]));
  }
  const inVault = signers.keyIn(signerTargetOf(facts, member.name), validator.publicKey);
  return { ...stored, validator: inVault, node: signerOf(node) };
}
