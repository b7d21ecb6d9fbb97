// Verifies that the votes of a round certificate justify entering its round
// (docs/reference/protocol.md#round-certificates). The driver verifies every signature before the core sees the
// certificate. The core only asserts the arithmetic. Each validator counts once, by its power.

import type { ValidatorSet } from "../types/chain.ts";
import { PRECOMMIT, PREVOTE } from "../types/chain.ts";
import type { RoundCertificate, VoteGroup } from "../types/consensus.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import {
  badSignature,
  badSigner,
  type CertificateContext,
  type CertificateFault,
  faultyPower,
  quorumPower,
  totalPowerOf,
} from "./certificate.ts";

/** Power behind the votes of a certificate. */
interface Counted {
  /** Of all voters. */
  readonly voted: number;
  /** The power of the strongest group. */
  readonly best: number;
}

/**
 * Checks that the votes justify entering the round, without verifying signatures. Returns the voters' power.
 * - precommits: a quorum precommitted in the previous round.
 * - noQuorum: among the previous round's prevotes, strongest value + not voted < q. This cannot be forged while all
 *   honest validators prevote one value: their power is at least q, and each of them is in that sum, whichever votes
 *   are shown.
 * - higherVotes: more than f power voted in this round or above, so an honest validator has reached it.
 */
export function weighRoundCertificate(
  certificate: RoundCertificate,
  validators: ValidatorSet,
): Result<number, CertificateFault> {
  const counted = count(certificate, validators);
  if (!counted.ok) return counted;
  const { voted, best } = counted.value;
  const total = totalPowerOf(validators);
  const quorum = quorumPower(total);
  const isProof = {
    precommits: () => voted >= quorum,
    noQuorum: () => best + total - voted < quorum,
    higherVotes: () => voted > faultyPower(total),
  }[certificate.kind]();
  if (isProof) return ok(voted);
  return fail("CERTIFICATE_POWER", `${certificate.kind} of power ${voted}, strongest ${best}`);
}

/** Also verifies the signatures. Returns the voters' power, or why the certificate is invalid. */
export function verifyRoundCertificate(
  certificate: RoundCertificate,
  context: CertificateContext,
): Result<number, CertificateFault> {
  const weighed = weighRoundCertificate(certificate, context.validators);
  if (!weighed.ok) return weighed;
  const { height } = certificate;
  let bad: number | undefined;
  for (const group of certificate.groups) bad = badSigner({ ...group, height }, context) ?? bad;
  return bad === undefined ? weighed : badSignature(bad);
}

function count(
  { kind, round, groups }: RoundCertificate,
  validators: ValidatorSet,
): Result<Counted, CertificateFault> {
  const isSeen = Array<boolean>(validators.length).fill(false);
  let voted = 0;
  let best = 0;
  for (const group of groups) {
    const { signers, signatures } = group;
    if (signers.length !== validators.length) {
      return fail("CERTIFICATE_BITS", `${signers.length} bits for ${validators.length} validators`);
    }
    if (!belongs(group, kind, round)) {
      return fail(
        "CERTIFICATE_VOTES",
        `votes of round ${group.round} in ${kind} of round ${round}`,
      );
    }
    let power = 0;
    let signed = 0;
    for (let i = 0; i < signers.length; i++) {
      if (signers[i] !== true) continue;
      if (isSeen[i] === true) return fail("CERTIFICATE_VOTES", `validator ${i} twice`);
      isSeen[i] = true;
      power += validators[i]?.power ?? 0;
      signed++;
    }
    if (signed !== signatures.length) {
      return fail("CERTIFICATE_COUNT", `${signed} signers, ${signatures.length} signatures`);
    }
    voted += power;
    best = Math.max(best, power);
  }
  return ok({ voted, best });
}

function belongs(
  group: Pick<VoteGroup, "type" | "round">,
  kind: RoundCertificate["kind"],
  round: number,
): boolean {
  if (kind === "higherVotes") return group.round >= round;
  return group.round === round - 1 && group.type === (kind === "precommits" ? PRECOMMIT : PREVOTE);
}
