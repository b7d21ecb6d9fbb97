// Follows a chain by headers alone (docs/reference/protocol.md#light-clients). A light client trusts one block and its
// validators. Another block is proven by the certificate of its own validators, once these are known to be the
// chain's: they are the set that the trusted header names next, or more than a third of the trusted power has signed
// with them. Of those at most a third is faulty, so an honest one has signed, and it signs final blocks only.
// "Faulty" includes the keys of validators that have left or changed their key since the trusted block.
// Pure; whoever calls it fetches the blocks.

import { equalBytes } from "../codec/bytes.ts";
import { totalPowerOf, verifyCertificate } from "../crypto/certificate.ts";
import { blockHashOf, validatorsHashOf } from "../crypto/ids.ts";
import type { VerifyFunction } from "../crypto/verify/verify.ts";
import {
  type BlockHeader,
  type LightBlock,
  PRECOMMIT,
  type UnixMs,
  type ValidatorSet,
} from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";

/** What is trusted already: a block, or the genesis. */
export interface TrustedHeader {
  readonly header: Pick<BlockHeader, "height" | "timestampMs" | "nextValidatorsHash">;
  /** Of its height. */
  readonly validators: ValidatorSet;
}

export interface LightRules {
  readonly genesisHash: Uint8Array;
  readonly verify: VerifyFunction;
  /** The latest time that a header may have: see latestHeaderTime(). */
  readonly latestMs: UnixMs;
  /** More than two thirds of the trusted power must have signed, as for any block. Else a third does. */
  readonly needsQuorum?: boolean;
}

/** How far the clock of a light client may be behind those of the validators. */
const CLOCK_DRIFT_MS = 60_000;

/** No honest validator has signed a later time. Once trusted, such a header would not expire when it should. */
export const latestHeaderTime = (
  nowMs: UnixMs,
  { precisionMs }: { readonly precisionMs: number },
): UnixMs => nowMs + precisionMs + CLOCK_DRIFT_MS;

/**
 * How long a block may be trusted. For that long, more than two thirds of its validators' keys must stay honest or be
 * destroyed, also those that have left or were replaced. Nothing enforces that: evidence convicts only two signatures
 * for a height at which the key had a vote, and a forged header needs neither. The period is two thirds of the evidence
 * age, which is counted in blocks, so it is shortest where each block takes minBlockMs. Nobody who is behind knows how
 * busy the chain was.
 */
export function trustPeriodOf(parameters: {
  readonly maxEvidenceAgeBlocks: number;
  readonly minBlockMs: number;
}): { readonly blocks: number; readonly ms: number } {
  const blocks = Math.floor((2 * parameters.maxEvidenceAgeBlocks) / 3);
  return { blocks, ms: blocks * parameters.minBlockMs };
}

/** "apart": too few of the trusted validators have signed. A block between the two may join them. */
export type LightVerdict = "proven" | "apart";

/** Judges a later block by a trusted one. A fault: no honest node shows such a block. */
export function judgeLightBlock(
  trusted: TrustedHeader,
  next: LightBlock,
  rules: LightRules,
): Result<LightVerdict, "CHAIN_UNPROVEN"> {
  const fault = faultOf(trusted, next, rules);
  if (fault !== undefined) return fail("CHAIN_UNPROVEN", `block ${next.header.height}: ${fault}`);
  if (equalBytes(next.header.validatorsHash, trusted.header.nextValidatorsHash))
    return ok("proven");
  if (next.header.height === trusted.header.height + 1) {
    const reason = "its validators are not those that the block before it names";
    return fail("CHAIN_UNPROVEN", `block ${next.header.height}: ${reason}`);
  }
  const thirds = rules.needsQuorum === true ? 2 : 1;
  return ok(
    3 * signedPower(trusted.validators, next) > thirds * totalPowerOf(trusted.validators)
      ? "proven"
      : "apart",
  );
}

/** What is wrong with a light block by itself. */
function faultOf(
  trusted: TrustedHeader,
  { header, certificate, validators }: LightBlock,
  { genesisHash, verify, latestMs }: LightRules,
): string | undefined {
  if (header.height <= trusted.header.height || header.timestampMs <= trusted.header.timestampMs)
    return "it does not come after the trusted one";
  if (header.timestampMs > latestMs)
    return "its time is in the future, or the clock of this machine is behind";
  if (!equalBytes(header.validatorsHash, validatorsHashOf(validators)))
    return "the validators are not those of its header";
  const isItsCommit =
    certificate.type === PRECOMMIT &&
    certificate.height === header.height &&
    equalBytes(certificate.blockHash, blockHashOf(header));
  if (!isItsCommit) return "its certificate is of something else";
  const verified = verifyCertificate(certificate, { genesisHash, validators, verify });
  return verified.ok ? undefined : `its certificate does not hold: ${verified.reason}`;
}

/** How much power of the trusted validators stands in the certificate of another height. */
function signedPower(trusted: ValidatorSet, { certificate, validators }: LightBlock): number {
  const signed = validators.filter((_, index) => certificate.signers[index] === true);
  const hasSigned = (key: Uint8Array): boolean =>
    signed.some(({ publicKey }) => equalBytes(publicKey, key));
  return totalPowerOf(trusted.filter(({ publicKey }) => hasSigned(publicKey)));
}
