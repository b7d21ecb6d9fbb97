// Certificate verification for consensus, sync and the simulator. A certificate is valid if it has one signer bit for
// each validator, every signature verifies, and the signers' power is a quorum. Verification does not stop at a quorum:
// one bad signature invalidates the whole certificate (CVE-2020-15091).

import { voteSignBytes } from "../codec/sign-bytes.ts";
import type { Certificate, ValidatorSet } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import type { VerifyFunction } from "./verify/verify.ts";

export function totalPowerOf(validators: ValidatorSet): number {
  let total = 0;
  for (const validator of validators) total += validator.power;
  return total;
}

/** q = floor(2·total/3) + 1: any two quorums share more power than may be faulty. */
export const quorumPower = (totalPower: number): number => Math.floor((2 * totalPower) / 3) + 1;

/** f = floor((total − 1)/3): the most power that may be faulty without harm. */
export const faultyPower = (totalPower: number): number => Math.floor((totalPower - 1) / 3);

export type CertificateFault =
  /** Not exactly one signer bit for each validator. */
  | "CERTIFICATE_BITS"
  /** Not exactly one signature for each set bit. */
  | "CERTIFICATE_COUNT"
  /** The signers' power does not prove what the certificate claims. */
  | "CERTIFICATE_POWER"
  /** A vote that does not belong in this kind of certificate, or a validator's second vote. */
  | "CERTIFICATE_VOTES"
  /** A signature does not verify. */
  | "CERTIFICATE_SIGNATURE";

export interface CertificateContext {
  /** 32 bytes. */
  readonly genesisHash: Uint8Array;
  /** The set of the certificate's height. */
  readonly validators: ValidatorSet;
  readonly verify: VerifyFunction;
  /** Looks up a signature that was verified before, to skip it. If absent, every signature is verified. */
  readonly isVerified?:
    | ((
        votes: SignedVotes,
        signer: number,
        signature: Uint8Array,
        publicKey: Uint8Array,
      ) => boolean)
    | undefined;
}

/** Returns the signers' power, or why the certificate is invalid. The caller must check its height, type and block. */
export function verifyCertificate(
  certificate: Certificate,
  context: CertificateContext,
): Result<number, CertificateFault> {
  const { validators } = context;
  const { signers, signatures } = certificate;
  if (signers.length !== validators.length) {
    return fail("CERTIFICATE_BITS", `${signers.length} bits for ${validators.length} validators`);
  }
  let power = 0;
  let signed = 0;
  for (let i = 0; i < signers.length; i++) {
    if (signers[i] !== true) continue;
    power += validators[i]?.power ?? 0;
    signed++;
  }
  if (signed !== signatures.length) {
    return fail("CERTIFICATE_COUNT", `${signed} signers, ${signatures.length} signatures`);
  }
  const needed = quorumPower(totalPowerOf(validators));
  if (power < needed) return fail("CERTIFICATE_POWER", `power ${power}, ${needed} needed`);
  const bad = badSigner(certificate, context);
  return bad === undefined ? ok(power) : badSignature(bad);
}

export type SignedVotes = Pick<
  Certificate,
  "type" | "height" | "round" | "blockHash" | "signers" | "signatures"
>;

/** Verifies every signature, even after a failure. Returns the last signer with an invalid one. */
export function badSigner(
  votes: SignedVotes,
  { genesisHash, validators, verify, isVerified }: CertificateContext,
): number | undefined {
  const message = voteSignBytes(genesisHash, votes);
  const { signers, signatures } = votes;
  let bad: number | undefined;
  let next = 0;
  for (let i = 0; i < signers.length; i++) {
    if (signers[i] !== true) continue;
    const signature = signatures[next++];
    const key = validators[i]?.publicKey;
    if (signature === undefined || key === undefined) {
      bad = i;
      continue;
    }
    const isGood = isVerified?.(votes, i, signature, key) === true;
    if (!isGood && !verify(signature, message, key)) bad = i;
  }
  return bad;
}

export const badSignature = (signer: number) =>
  fail("CERTIFICATE_SIGNATURE", `signature of validator ${signer}`);
