// Invalid certificates: real votes just below a threshold, a signer counted twice, another height or set, or outright
// forgeries. A node that accepts one miscounts. They are sent rarely, because a node that detects one closes the
// link.

import type { Message } from "@timecoin/protocol/codec/frames";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import {
  type Certificate,
  PRECOMMIT,
  PREVOTE,
  type VoteType,
} from "@timecoin/protocol/types/chain";
import type { RoundCertificate, Vote } from "@timecoin/protocol/types/consensus";
import { groupVotes, votesOf } from "../../src/consensus/round-certificate.ts";
import type { Rng } from "../world/rng.ts";
import {
  type Behaviour,
  type CulpritAdapter,
  later,
  type Outgoing,
  onceKnown,
  sent,
} from "./culprit.ts";
import { certificateOf, type VotesFor } from "./seen.ts";

/** The probability of an invalid certificate, per vote and link. */
const FORGERY_CHANCE = 0.1;

/** The share of precommits that are withheld. */
const WITHHELD = 0.2;

/** The share of the node's own certificates that are replaced. */
const REPLACE_CHANCE = 0.3;

/** The possible waits for the votes of others. */
const WAITS_MS = [0, 1, 5, 20] as const;

/** Sends insufficient certificates, instead of the node's own and along with its votes. */
export const certifier: Behaviour = (culprit) => {
  /** Withheld precommits. All other votes are then needed, so the false certificate matters while one is late. */
  const withheld = new WeakMap<Vote, boolean>();
  const isWithheld = (vote: Vote): boolean => {
    const known = withheld.get(vote) ?? (vote.type === PRECOMMIT && culprit.rng.chance(WITHHELD));
    withheld.set(vote, known);
    return known;
  };
  return (message) => {
    const vote = culprit.ownVote(message);
    if (vote === undefined) return invalidCertificate(culprit, message);
    return isWithheld(vote) ? [oneVoterShort(culprit, vote)] : shortCertificates(culprit, vote);
  };
};

/** Sometimes replaces a certificate that the node sends by an invalid one. */
function invalidCertificate(
  culprit: CulpritAdapter,
  message: Message,
): readonly Outgoing[] | undefined {
  const { rng } = culprit;
  if (message.type === "certificate" && rng.chance(REPLACE_CHANCE)) {
    const { certificate: whole } = message;
    const certificate = rng.pick([
      () => shortened(whole, culprit.quorum - 1),
      () => resigned(whole, rng),
      () => padded(whole),
    ])();
    return sent({ type: "certificate", certificate });
  }
  if (message.type !== "roundCertificate" || !rng.chance(REPLACE_CHANCE)) return undefined;
  return sent({ type: "roundCertificate", certificate: shortenedRound(culprit, message) });
}

/** The certificate with only its first `count` signers. */
function shortened(certificate: Certificate, count: number): Certificate {
  let kept = 0;
  const signers = certificate.signers.map((signed) => signed && ++kept <= count);
  return { ...certificate, signers, signatures: certificate.signatures.slice(0, count) };
}

/** Drops one voter, and may add a second vote of the culprit instead. */
function shortenedRound(
  culprit: CulpritAdapter,
  { certificate }: Extract<Message, { type: "roundCertificate" }>,
): RoundCertificate {
  const { rng, index, count } = culprit;
  const votes = certificate.groups.flatMap((group) => votesOf(group, certificate.height));
  const others = votes.filter(({ validatorIndex }) => validatorIndex !== index);
  const own = votes.find(({ validatorIndex }) => validatorIndex === index);
  const left = others.length === 0 ? undefined : rng.pick(others);
  const kept = votes.filter((vote) => vote !== left);
  const blockHash = new Uint8Array(32).fill(1);
  if (own !== undefined && rng.chance(0.5)) kept.push(culprit.vote(own, { blockHash }));
  return { ...certificate, groups: groupVotes(kept, count) };
}

/**
 * An invalid certificate, sent with or instead of the culprit's vote. It is sent once others have voted, so it claims
 * what the receiver is about to learn and lacks only one vote.
 */
function shortCertificates(culprit: CulpritAdapter, vote: Vote): readonly Outgoing[] | undefined {
  const { rng, seen } = culprit;
  if (!rng.chance(FORGERY_CHANCE)) return undefined;
  const forgery = rng.pick([
    () => ownRound(culprit, vote),
    () => oneVoterShort(culprit, vote),
    () =>
      later(rng.pick(WAITS_MS), () => {
        const tallies = seen.height === vote.height ? almostQuorums(culprit) : [];
        if (tallies.length === 0) return undefined;
        const certificate = rng.pick(INVALID_CERTIFICATES)(culprit, rng.pick(tallies));
        return { type: "certificate", certificate };
      }),
  ])();
  return rng.chance(0.5) ? [forgery] : [...sent({ type: "vote", vote }), forgery];
}

/** The latest round's values that are at most one vote short of a quorum. */
function almostQuorums({ seen, quorum }: CulpritAdapter): readonly VotesFor[] {
  const strong = seen.tallies.filter(({ votes }) => votes.size >= quorum - 1);
  const latest = Math.max(...strong.map(({ round }) => round));
  return strong.filter(({ round }) => round === latest);
}

/** A certificate of real votes that is at least one short of a quorum. */
function oneShort({ quorum, seen, count }: CulpritAdapter, tally: VotesFor): Certificate {
  const votes = new Map([...tally.votes].slice(0, quorum - 1));
  return certificateOf({ ...tally, votes }, seen.height, count);
}

/** As many signatures as a quorum, but one of them is used for two validators. */
function signerTwice(culprit: CulpritAdapter, tally: VotesFor): Certificate {
  const short = oneShort(culprit, tally);
  const signers = [...short.signers];
  const free = signers.indexOf(false);
  const [signature] = short.signatures;
  if (free === -1 || signature === undefined) return short;
  signers[free] = true;
  const at = signers.slice(0, free).filter(Boolean).length;
  return { ...short, signers, signatures: short.signatures.toSpliced(at, 0, signature) };
}

/** All real votes, with the last signature replaced. A verifier that stops at a quorum misses it. */
function lastWrong({ seen, count }: CulpritAdapter, tally: VotesFor): Certificate {
  const whole = certificateOf(tally, seen.height, count);
  return { ...whole, signatures: [...whole.signatures.slice(0, -1), new Uint8Array(64).fill(3)] };
}

/** Adds a signer with a false signature. */
function padded(whole: Certificate): Certificate {
  const free = whole.signers.lastIndexOf(false);
  if (free === -1) return whole;
  const at = whole.signers.slice(0, free).filter(Boolean).length;
  return {
    ...whole,
    signers: whole.signers.with(free, true),
    signatures: whole.signatures.toSpliced(at, 0, new Uint8Array(64).fill(1)),
  };
}

/** Replaces one signature, whose real version the receiver may have cached. */
export function resigned<T extends Pick<Certificate, "signatures">>(certificate: T, rng: Rng): T {
  const { signatures } = certificate;
  const at = rng.int(signatures.length);
  return { ...certificate, signatures: signatures.with(at, new Uint8Array(64).fill(2)) };
}

/** Real votes, attributed to another block. */
function misquoted(culprit: CulpritAdapter, tally: VotesFor): Certificate {
  const { seen, count, rng } = culprit;
  return { ...certificateOf(tally, seen.height, count), blockHash: seen.anyHash(rng) };
}

/** Claims the previous or the next height, or has one signer more than the set. */
function otherSet(culprit: CulpritAdapter, tally: VotesFor): Certificate {
  const { seen, count, rng } = culprit;
  const whole = certificateOf(tally, seen.height, count);
  if (rng.chance(0.5)) return { ...whole, height: Math.max(1, seen.height + rng.pick([-1, 1])) };
  const bytes = voteSignBytes(culprit.world.chain.genesisHash, { ...whole, height: seen.height });
  return {
    ...whole,
    signers: [...whole.signers, true],
    signatures: [...whole.signatures, culprit.sign(bytes)],
  };
}

const INVALID_CERTIFICATES = [
  oneShort,
  oneShort,
  lastWrong,
  signerTwice,
  otherSet,
  misquoted,
  ({ seen, count }: CulpritAdapter, tally: VotesFor) =>
    padded(certificateOf(tally, seen.height, count)),
  (culprit: CulpritAdapter, tally: VotesFor) =>
    resigned(certificateOf(tally, culprit.seen.height, culprit.count), culprit.rng),
] as const;

/** A round certificate of only the culprit's own votes. It would be valid if each came from a different validator. */
function ownRound(culprit: CulpritAdapter, own: Vote): Outgoing {
  const { rng, quorum, count } = culprit;
  const { type, round } = own;
  if (rng.chance(0.5)) {
    const ahead = culprit.vote(own, { round: round + rng.pick([1, 2, 5]) });
    return later(0, () => roundProof(culprit, [ahead], { ...ahead, kind: "higherVotes" }));
  }
  const values = type === PRECOMMIT ? quorum : count - quorum + 2;
  const votes = Array.from({ length: values }, (_, byte) =>
    culprit.vote(own, { blockHash: new Uint8Array(32).fill(byte) }),
  );
  return later(0, () => roundProof(culprit, votes, reasonAfter(own)));
}

/** A round certificate that lacks one voter, sent as soon as enough have voted. It may count the culprit twice. */
function oneVoterShort(culprit: CulpritAdapter, own: Vote): Outgoing {
  const { rng, seen, quorum } = culprit;
  const { type, height, round } = own;
  const again = rng.chance(0.2)
    ? [culprit.vote(own, { blockHash: new Uint8Array(32).fill(1) })]
    : [];
  return onceKnown(() => {
    if (seen.height !== height) return undefined;
    const cast = seen.tallies
      .filter((tally) => tally.type === type && tally.round === round)
      .flatMap(({ votes }) => [...votes.values()]);
    const byVoter = new Map(cast.map((vote) => [vote.validatorIndex, vote]));
    const shown = [...byVoter.values()].slice(0, quorum - 1);
    return shown.length < quorum - 1
      ? undefined
      : roundProof(culprit, [...shown, ...again], reasonAfter(own));
  });
}

/** The round certificate that votes like this one would form. */
const reasonAfter = ({ type, height, round }: Vote): Omit<RoundCertificate, "groups"> => ({
  kind: type === PRECOMMIT ? "precommits" : "noQuorum",
  height,
  round: round + 1,
});

function roundProof(
  { count }: CulpritAdapter,
  votes: readonly Vote[],
  { kind, height, round }: Omit<RoundCertificate, "groups">,
): Message {
  const inOrder = votes.toSorted((a, b) => a.validatorIndex - b.validatorIndex);
  const certificate = { kind, height, round, groups: groupVotes(inOrder, count) };
  return { type: "roundCertificate", certificate };
}

/** Sends the vote with a certificate that no quorum has signed. */
export function forger(culprit: CulpritAdapter, vote: Vote): readonly Outgoing[] | undefined {
  const { rng, seen } = culprit;
  if (!rng.chance(FORGERY_CHANCE)) return undefined;
  const polka = seen.tallies.find(({ type, votes }) => type === PREVOTE && votes.size > 1);
  if (polka === undefined || rng.chance(0.7)) {
    const certificate = forgedCertificate(culprit, vote);
    return sent({ type: "vote", vote }, { type: "certificate", certificate });
  }
  // Real prevotes, labelled as precommits.
  const prevotes = certificateOf(polka, vote.height, culprit.count);
  const certificate: Certificate = { ...prevotes, type: PRECOMMIT };
  return sent({ type: "vote", vote }, { type: "certificate", certificate });
}

/** A certificate that uses the culprit's own signature for all signers. */
export function forgedCertificate(
  culprit: CulpritAdapter,
  { height, round }: Pick<Vote, "height" | "round">,
  of: { readonly type?: VoteType; readonly blockHash?: Uint8Array } = {},
): Certificate {
  const { rng, seen, count, quorum } = culprit;
  const { type = rng.pick([PREVOTE, PRECOMMIT]), blockHash = seen.anyHash(rng) } = of;
  const bytes = voteSignBytes(culprit.world.chain.genesisHash, { type, height, round, blockHash });
  const signature = culprit.sign(bytes);
  const signers = Array.from({ length: count }, (_, i) => i < quorum);
  return { type, height, round, blockHash, signers, signatures: Array(quorum).fill(signature) };
}
