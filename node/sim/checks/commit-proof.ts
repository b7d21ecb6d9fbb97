// The simulator's own certificate verification. It shares only types and signed bytes with the product, so it cannot
// share a bug with it.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { type Certificate, PRECOMMIT, type ValidatorSet } from "@timecoin/protocol/types/chain";
import { fakeVerify } from "../world/keyring.ts";

/** What a commit certificate must prove. */
export interface CommitClaim {
  readonly genesisHash: Uint8Array;
  /** The set of the height. */
  readonly validators: ValidatorSet;
  readonly height: number;
  readonly blockHash: Uint8Array;
}

/** What is wrong with a commit certificate; undefined if it holds. */
export function commitFault(certificate: Certificate, claim: CommitClaim): string | undefined {
  if (certificate.type !== PRECOMMIT || certificate.height !== claim.height)
    return "no commit of its height";
  if (!equalBytes(certificate.blockHash, claim.blockHash)) return "of another block";
  return quorumFault(certificate, claim);
}

/** Why the certificate is not a valid quorum of the set; undefined if it is. */
export function quorumFault(
  certificate: Certificate,
  { genesisHash, validators }: Pick<CommitClaim, "genesisHash" | "validators">,
): string | undefined {
  const { signers, signatures } = certificate;
  if (signers.length !== validators.length) return `${signers.length} bits`;
  const signed = validators.filter((_, index) => signers[index] === true);
  if (signed.length !== signatures.length) return `${signatures.length} signatures`;
  const power = powerOf(signed);
  if (3 * power <= 2 * powerOf(validators)) return `power ${power}`;
  const message = voteSignBytes(genesisHash, certificate);
  const isGenuine = signed.every(({ publicKey }, i) => {
    const signature = signatures[i];
    return signature !== undefined && fakeVerify(signature, message, publicKey);
  });
  return isGenuine ? undefined : "a signature that is not its validator's";
}

const powerOf = (validators: ValidatorSet): number =>
  validators.reduce((sum, { power }) => sum + power, 0);
