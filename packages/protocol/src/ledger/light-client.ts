// Follows a chain by headers alone (docs/reference/protocol.md#light-clients). A light client trusts one block and its
// validators. A later block is proven by its own certificate if its validators are the next set of the trusted header,
// or if more than a third of the trusted power signed it. At most a third is faulty, so an honest validator signed, and
// it signs only final blocks. "Faulty" includes keys that have left or were rotated since the trusted block. The caller
// fetches the blocks.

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
import { blockVersionOf } from "../types/rules.ts";
import { evidenceAgeMsOf } from "./horizons.ts";
import type { LedgerParams } from "./params.ts";

/** What is trusted already: a block, or the genesis. */
export interface TrustedHeader {
  readonly header: Pick<BlockHeader, "height" | "timestampMs" | "nextValidatorsHash"> &
    Partial<Pick<BlockHeader, "version">>;
  /** The set of its height. */
  readonly validators: ValidatorSet;
}

export interface LightRules {
  readonly genesisHash: Uint8Array;
  readonly verify: VerifyFunction;
  /** The latest time that a header may have: see latestHeaderTime(). */
  readonly latestMs: UnixMs;
  /** Requires signatures of more than two thirds of the trusted power, instead of more than a third. */
  readonly needsQuorum?: boolean;
}

/** How far the clock of a light client may be behind those of the validators. */
const CLOCK_DRIFT_MS = 60_000;

/** No honest validator has signed a later time. If trusted, such a header would expire too late. */
export const latestHeaderTime = (
  nowMs: UnixMs,
  { precisionMs }: { readonly precisionMs: number },
): UnixMs => nowMs + precisionMs + CLOCK_DRIFT_MS;

/**
 * How long a block may be trusted: two thirds of the time for which its validators' bonds are held at least. For that
 * long, more than two thirds of their keys must stay honest or be destroyed, including those that have left or were
 * replaced. Up to rules version 1 a bond is held for a number of blocks, and the period assumes the fastest pace,
 * because a client that is behind cannot know how busy the chain was.
 * @param header that of the trusted block. Without it, the period is that of the genesis.
 */
export function trustPeriodOf(
  parameters: Pick<LedgerParams, "rulesVersion" | "maxEvidenceAgeBlocks" | "maxEvidenceAgeMs"> & {
    readonly minBlockMs: number;
  },
  header: Partial<Pick<BlockHeader, "version">> = {},
): { readonly blocks: number; readonly ms: number } {
  const { maxEvidenceAgeBlocks, minBlockMs, rulesVersion = 1 } = parameters;
  const { version = blockVersionOf(rulesVersion) } = header;
  const floorMs =
    version < blockVersionOf(2) ? 0 : Math.floor((2 * evidenceAgeMsOf(parameters)) / 3);
  const ms = Math.max(floorMs, Math.floor((2 * maxEvidenceAgeBlocks) / 3) * minBlockMs);
  return { blocks: Math.floor(ms / minBlockMs), ms };
}

/** "apart": too few of the trusted validators signed. A block between the two may bridge the gap. */
export type LightVerdict = "proven" | "apart";

/** Verifies a later block against a trusted one. Fails only for a block that no honest node would return. */
export function judgeLightBlock(
  trusted: TrustedHeader,
  next: LightBlock,
  rules: LightRules,
): Result<LightVerdict, "CHAIN_UNPROVEN"> {
  const fault = faultOf(trusted, next, rules);
  if (fault !== undefined) return fail("CHAIN_UNPROVEN", `block ${next.header.height}: ${fault}`);
  const isNamed = equalBytes(next.header.validatorsHash, trusted.header.nextValidatorsHash);
  if (!isNamed && next.header.height === trusted.header.height + 1) {
    const reason = "its validators are not those that the block before it names";
    return fail("CHAIN_UNPROVEN", `block ${next.header.height}: ${reason}`);
  }
  return ok(isApart(trusted, next, rules) ? "apart" : "proven");
}

/** Whether a block between the two is needed, even if `next` is genuine. It verifies no signature. */
export function isApart(trusted: TrustedHeader, next: LightBlock, rules: LightRules): boolean {
  const { height, validatorsHash } = next.header;
  if (height <= trusted.header.height + 1) return false;
  if (equalBytes(validatorsHash, trusted.header.nextValidatorsHash)) return false;
  const thirds = rules.needsQuorum === true ? 2 : 1;
  return 3 * signedPower(trusted.validators, next) <= thirds * totalPowerOf(trusted.validators);
}

/** The checks that do not depend on the trusted validator set. */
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

/** The power of the trusted validators that signed this block's certificate. */
function signedPower(trusted: ValidatorSet, { certificate, validators }: LightBlock): number {
  const signed = validators.filter((_, index) => certificate.signers[index] === true);
  const hasSigned = (key: Uint8Array): boolean =>
    signed.some(({ publicKey }) => equalBytes(publicKey, key));
  return totalPowerOf(trusted.filter(({ publicKey }) => hasSigned(publicKey)));
}
