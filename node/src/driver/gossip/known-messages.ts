// Tracks what the core has accepted at the current height, so that a message with nothing new is dropped before any
// signature is verified or block executed. Duplicates are common because validators forward messages, and a flood
// consists of duplicates, third proposals and irrelevant rounds. It records only what the core has been given, so
// nothing that the core lacks is dropped.
//
// Bounds per height: one vote per validator, type and kept round; two proposals per round; MAX_PROOFS certificates.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Certificate, Height, Round } from "@timecoin/protocol/types/chain";
import type { Proposal, RoundCertificate, Vote } from "@timecoin/protocol/types/consensus";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import type { Input } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import { isNil } from "../../consensus/tally.ts";

/** Two proposals for one round convict their leader. A third adds nothing. */
const MAX_PROPOSALS = 2;
/** Proposals that are up to this many rounds late are still handled. */
export const RECENT_ROUNDS = 2;
const MAX_PROOFS = 1_024;

type VoteBody = Pick<Vote, "type" | "round" | "blockHash">;

/** A validator's vote of one type in one round. */
interface KnownVote {
  readonly blockHash: Uint8Array;
  /** A conflicting vote was seen, so further ones add nothing. */
  contradicted: boolean;
}

interface KnownRound {
  /** By `slotOf`. */
  readonly votes: Map<number, KnownVote>;
  readonly proposals: Proposal[];
}

export class KnownMessages {
  readonly #core: CoreView;
  #height: Height = 0;
  readonly #rounds = new Map<Round, KnownRound>();
  /** By validator index: the highest round beyond the kept ones that the core knows a vote of. */
  readonly #beyond = new Map<number, Round>();
  /** Certificates and round certificates, by what they prove. */
  readonly #proofs = new BoundedMap<string, true>(MAX_PROOFS);

  constructor(core: CoreView) {
    this.#core = core;
  }

  /** The height is decided, though its block may not be written yet. */
  get isDecided(): boolean {
    return this.#core.isDecided;
  }

  /** An input changed the core's state. */
  took(input: Input): void {
    this.#follow();
    if (input.type === "vote") this.#addVote(input.vote);
    else if (input.type === "proposal") this.#addProposal(input.message.proposal);
  }

  /** Whether a round certificate is for a later round than the current one. */
  isAhead({ round }: RoundCertificate): boolean {
    return round > this.#core.round;
  }

  /** The core has been given a verified certificate of either kind, whole: it needs no other copy. */
  proved(proof: Certificate | RoundCertificate): void {
    this.#follow();
    const { isDecided, round } = this.#core;
    // The core keeps no votes of a round far ahead yet, and may need them later.
    const isKeptLater = !isDecided && proof.round > round && !this.#core.keeps(proof.round);
    if (proof.height !== this.#height || isKeptLater) return;
    this.#proofs.set("kind" in proof ? keyOfRound(proof) : keyOf(proof), true);
  }

  /**
   * The core has been given a verified vote. If it conflicts with the known one, further votes in that slot are
   * dropped.
   */
  contradicted(vote: Vote): void {
    this.#follow();
    if (vote.height !== this.#height) return;
    const known = this.#voteAt(vote, vote.validatorIndex);
    if (known !== undefined && !equalBytes(known.blockHash, vote.blockHash)) {
      known.contradicted = true;
    }
  }

  /** Whether a vote of the current height adds nothing, valid or not. */
  hasVote(vote: Vote): boolean {
    this.#follow();
    const { validatorIndex } = vote;
    // The core sees all votes of this node's key: one that this run did not cast changes what may be signed.
    if (validatorIndex === this.#core.context.self) return false;
    return (
      this.#holds(vote, validatorIndex) || this.#voteAt(vote, validatorIndex)?.contradicted === true
    );
  }

  /** Whether a certificate adds nothing. */
  hasCertificate(certificate: Certificate): boolean {
    this.#follow();
    const isOver = certificate.round < this.#core.round && isNil(certificate.blockHash);
    return isOver || this.#proofs.has(keyOf(certificate));
  }

  /** Whether a round certificate adds nothing: it does not advance the round, and its votes are known. */
  hasRoundCertificate(certificate: RoundCertificate): boolean {
    this.#follow();
    if (this.#proofs.has(keyOfRound(certificate))) return true;
    if (this.isAhead(certificate)) return false;
    const { height, groups } = certificate;
    return groups.every((group) =>
      this.#core.isQuorum(group)
        ? this.hasCertificate({ ...group, height })
        : group.signers.every((signed, index) => !signed || this.#holds(group, index)),
    );
  }

  /**
   * Whether a proposal of the current height is worth verifying and executing: its block is awaited, or it is of a
   * round near the current one and neither known nor the third of its round.
   */
  wantsProposal(proposal: Proposal): boolean {
    this.#follow();
    if (this.#core.isDecided) return false;
    if (this.awaits(proposal)) return true;
    const { round } = proposal;
    if (round < this.#core.round - RECENT_ROUNDS || !this.#core.keeps(round)) return false;
    const known = this.#rounds.get(round)?.proposals ?? [];
    return known.length < MAX_PROPOSALS && !known.some((one) => isSame(one, proposal));
  }

  /** Whether a polka or a commit waits for the block of this proposal. */
  awaits({ blockHash }: Proposal): boolean {
    return this.#core.awaits(blockHash);
  }

  /** Whether the core has this vote, or would not keep it. */
  #holds(vote: VoteBody, validatorIndex: number): boolean {
    const { round, blockHash } = vote;
    if (this.#core.keeps(round)) {
      const known = this.#voteAt(vote, validatorIndex);
      return known !== undefined && equalBytes(known.blockHash, blockHash);
    }
    return round < this.#core.round || round <= (this.#beyond.get(validatorIndex) ?? -1);
  }

  #voteAt({ round, type }: VoteBody, validatorIndex: number): KnownVote | undefined {
    return this.#rounds.get(round)?.votes.get(slotOf(type, validatorIndex));
  }

  #addVote({ type, height, round, validatorIndex, blockHash }: Vote): void {
    if (height !== this.#height) return;
    if (this.#core.keeps(round)) {
      const { votes } = this.#roundOf(round);
      const slot = slotOf(type, validatorIndex);
      if (!votes.has(slot)) votes.set(slot, { blockHash, contradicted: false });
    } else if (round > (this.#beyond.get(validatorIndex) ?? -1)) {
      this.#beyond.set(validatorIndex, round);
    }
  }

  #addProposal(proposal: Proposal): void {
    // From a round that is not kept, the core takes only an awaited block, not the proposal.
    if (proposal.height !== this.#height || !this.#core.keeps(proposal.round)) return;
    const { proposals } = this.#roundOf(proposal.round);
    if (proposals.length < MAX_PROPOSALS && !proposals.some((one) => isSame(one, proposal)))
      proposals.push(proposal);
  }

  #roundOf(round: Round): KnownRound {
    const known = this.#rounds.get(round);
    if (known !== undefined) return known;
    for (const past of this.#rounds.keys()) if (!this.#core.keeps(past)) this.#rounds.delete(past);
    const made: KnownRound = { votes: new Map(), proposals: [] };
    this.#rounds.set(round, made);
    return made;
  }

  #follow(): void {
    const { height } = this.#core.context;
    if (height === this.#height) return;
    this.#height = height;
    this.#rounds.clear();
    this.#beyond.clear();
    this.#proofs.clear();
  }
}

const slotOf = (type: number, validatorIndex: number): number => 2 * validatorIndex + (type & 1);

const isSame = (a: Proposal, b: Proposal): boolean =>
  a.validRound === b.validRound && equalBytes(a.blockHash, b.blockHash);

const keyOf = ({ type, round, blockHash }: VoteBody): string =>
  `${type}/${round}/${toHex(blockHash)}`;

const keyOfRound = ({ kind, round, groups }: RoundCertificate): string =>
  [
    `${kind}/${round}`,
    ...groups.map((group) => `${keyOf(group)}/${group.signers.map(Number).join("")}`),
  ].join();
