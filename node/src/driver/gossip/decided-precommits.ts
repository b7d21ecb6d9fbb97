// Signs a precommit for a decided block that this validator has not precommitted, so that it earns its share
// (docs/reference/protocol.md#late-precommits). A validator that learns the commit before the polka, or gets the block
// by catch-up, would otherwise sign nothing, and any validator with a faster link could cause that at every height.
//
// It cannot harm agreement: the block is durable here, and no other block can get a polka in the round of its commit or
// in a later one. The signature passes the sign hold and the double-sign guard like any other.
//
// Bound: one signature per block, and none for a block that the chain no longer counts. The votes of the current
// height wait behind those that wait for a signer, so these are limited to BACKLOG_MS of its time.

import { equalBytes, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { faultyPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import {
  type Certificate,
  type Height,
  PRECOMMIT,
  type Round,
} from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { RECENT_BLOCKS } from "@timecoin/protocol/types/limits";
import type { DurableSigner, SignStep } from "../../ports.ts";
import type { SignProposal, SignVote } from "../core/sign-position.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { RemoteSigning } from "../safety/remote-signing.ts";
import type { SignHold } from "../safety/sign-hold.ts";
import { Signing, type SigningOptions } from "../safety/signing.ts";
import type { UncountedPrecommits } from "./uncounted-precommits.ts";

const PRECOMMIT_STEP: SignStep = 3;
const BACKLOG_MS = 100;
/** The one that may be at the signer already, and the newest. */
const MIN_BACKLOG = 2;

export interface DecidedPrecommitsOptions extends SigningOptions {
  readonly signer: DurableSigner | undefined;
  readonly remote: Pick<RemoteSigning, "fetch" | "delayMs"> | undefined;
  readonly hold: Pick<SignHold, "maySign">;
  readonly peers: Pick<PeerBook, "validators">;
  readonly outbound: Pick<Outbound, "toEach">;
  readonly uncounted: Pick<UncountedPrecommits, "has" | "signed">;
}

export class DecidedPrecommits {
  readonly #options: DecidedPrecommitsOptions;
  readonly #signing: Signing;
  readonly #waiting: { readonly certificate: Certificate; readonly round: Round }[] = [];
  #asked: SignVote | SignProposal | undefined;

  constructor(options: DecidedPrecommitsOptions) {
    this.#options = options;
    this.#signing = new Signing(options);
  }

  /** Whether a precommit waits for the signer. */
  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /**
   * The core wants this signed. A signer may have signed it although the sign state lacks it, also before a restart
   * that moved the key. So its position is taken.
   */
  asked(effect: SignVote | SignProposal): void {
    this.#asked = effect;
  }

  /** The block of this commit is durable, and no later height has begun. */
  committed(certificate: Certificate): void {
    const round = this.#isDue(certificate) ? this.#freeRound(certificate) : undefined;
    // With a signer, the core has left this height by the time of the signature.
    if (round === undefined || this.#signing.contradictsCore(precommitOf(certificate, round)))
      return;
    this.#waiting.push({ certificate, round });
    this.release();
  }

  /** Signs what waits. If something still waits afterwards, the signer is busy. */
  release(): void {
    const { remote } = this.#options;
    const most = Math.min(RECENT_BLOCKS, BACKLOG_MS / (remote?.delayMs ?? 0));
    while (this.#waiting.length > Math.max(MIN_BACKLOG, most)) this.#waiting.splice(1, 1);
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      const { certificate, round } = first;
      if (this.#isDue(certificate)) {
        const fetched = remote?.fetch(precommitOf(certificate, round)) ?? "ready";
        if (fetched === "waiting") return;
        if (fetched === "ready") this.#sign(certificate, round);
      }
      this.#waiting.shift();
    }
  }

  #sign(certificate: Certificate, round: Round): void {
    const { chain, uncounted } = this.#options;
    const { height } = certificate;
    const vote = this.#signing.vote(precommitOf(certificate, round));
    if (vote === undefined) return;
    uncounted.signed(vote);
    if (height !== chain.head.height || round !== certificate.round) return;
    chain.notePrecommit(vote);
    this.#sendToNextLeader(vote);
  }

  #isDue(certificate: Certificate): boolean {
    const { chain, hold, uncounted } = this.#options;
    const { height } = certificate;
    if (uncounted.has(certificate) || chain.selfIndexAt(height) === undefined) return false;
    if (chain.hasSigned(certificate, chain.head) || !hold.maySign(height)) return false;
    return !this.#isTooOld(height);
  }

  /** By this node's head, or by the heights of more than f power. */
  #isTooOld(height: Height): boolean {
    const { chain, peers } = this.#options;
    const { validators, head } = chain;
    const last = height + RECENT_BLOCKS;
    let powerAhead = 0;
    for (const { validatorIndex = -1, height: claimed } of peers.validators())
      if (claimed > last) powerAhead += validators[validatorIndex]?.power ?? 0;
    return head.height > last || powerAhead > faultyPower(totalPowerOf(validators));
  }

  /** The first round, from that of the commit on, in which the key may still precommit. */
  #freeRound(certificate: Certificate): Round | undefined {
    const { height } = certificate;
    const round = Math.max(certificate.round, this.#unaskedRound(certificate));
    const last = this.#options.signer?.last;
    if (last === undefined || last.height < height) return round;
    if (last.height > height) return undefined;
    return Math.max(round, last.step === PRECOMMIT_STEP ? last.round + 1 : last.round);
  }

  /** The first round in which a precommit of this block contradicts nothing that the core has asked for. */
  #unaskedRound({ height, blockHash }: Certificate): Round {
    const asked = this.#asked;
    if (asked?.height !== height) return 0;
    const isPrecommit = asked.type === "signVote" && asked.voteType === PRECOMMIT;
    const isTaken = isPrecommit && !equalBytes(asked.blockHash ?? ZERO_HASH, blockHash);
    return isTaken ? asked.round + 1 : asked.round;
  }

  #sendToNextLeader(vote: Vote): void {
    const { chain, peers, outbound } = this.#options;
    const leader = leaderOf(chain.nextContext(), 0);
    const links = peers.validators().filter(({ validatorIndex }) => validatorIndex === leader);
    outbound.toEach(links, { type: "vote", vote });
  }
}

const precommitOf = ({ height, blockHash }: Certificate, round: Round): SignVote => ({
  type: "signVote",
  voteType: PRECOMMIT,
  height,
  round,
  blockHash,
});
