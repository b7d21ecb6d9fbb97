// Signs a precommit for a decided block that this validator has not precommitted, so that it earns its share
// (docs/reference/protocol.md#late-precommits). A validator that learns the commit before the polka, or gets the block
// by catch-up, would otherwise sign nothing, and any validator with a faster link could cause that at every height.
//
// It cannot harm agreement: the block is durable here, and no other block can get a polka in the round of its commit or
// in a later one. The signature passes the sign hold and the double-sign guard like any other.
//
// Bound: one signature per block, and none for a block that the chain no longer counts. MAX_WAITING blocks wait for a
// signer, and the votes of the current height wait behind them.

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
import type { SignVote } from "../core/sign-position.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { RemoteSigning } from "../safety/remote-signing.ts";
import type { SignHold } from "../safety/sign-hold.ts";
import { Signing, type SigningOptions } from "../safety/signing.ts";
import type { UncountedPrecommits } from "./uncounted-precommits.ts";

const PRECOMMIT_STEP: SignStep = 3;
const MAX_WAITING = 2;

export interface DecidedPrecommitsOptions extends SigningOptions {
  readonly signer: DurableSigner | undefined;
  readonly remote: Pick<RemoteSigning, "fetch" | "hasFetched"> | undefined;
  readonly hold: Pick<SignHold, "maySign">;
  readonly peers: Pick<PeerBook, "validators">;
  readonly outbound: Pick<Outbound, "toEach">;
  readonly uncounted: Pick<UncountedPrecommits, "has" | "signed">;
}

export class DecidedPrecommits {
  readonly #options: DecidedPrecommitsOptions;
  readonly #signing: Signing;
  readonly #waiting: Certificate[] = [];

  constructor(options: DecidedPrecommitsOptions) {
    this.#options = options;
    this.#signing = new Signing(options);
  }

  /** The block of this commit is durable, and no later height has begun. */
  committed(certificate: Certificate): void {
    // The first may be at the signer already.
    if (this.#waiting.length === MAX_WAITING) this.#waiting.pop();
    this.#waiting.push(certificate);
    this.release();
  }

  /** Signs what waits. If something still waits afterwards, the signer is busy. */
  release(): void {
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      const round = this.#isDue(first) ? this.#freeRound(first) : undefined;
      if (round !== undefined) {
        const fetched = this.#options.remote?.fetch(precommitOf(first, round)) ?? "ready";
        if (fetched === "waiting") return;
        if (fetched === "ready") this.#sign(first, round);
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
    const { height, round } = certificate;
    const last = this.#options.signer?.last;
    if (last === undefined || last.height < height) return round;
    if (last.height > height) return undefined;
    if (
      last.round >= round &&
      this.#options.remote?.hasFetched(precommitOf(certificate, last.round)) === true
    )
      return last.round;
    return Math.max(round, last.step === PRECOMMIT_STEP ? last.round + 1 : last.round);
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
