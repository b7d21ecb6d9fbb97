// Verifies votes from peers. Those of the current height go to the core. A late vote of the last decided height may
// complete its commit certificate, or reveal a double vote. A vote that adds nothing is dropped before its signature
// is verified.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import type { Metrics, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { refuseVote, type VerifyContext } from "../chain/verify-message.ts";
import type { CoreLoop } from "../core/core-loop.ts";
import { isRefused, type Penalize } from "../peers/penalties.ts";
import type { LiveLeaders } from "../timing/live-leaders.ts";
import type { Timing } from "../timing/timing.ts";
import type { EvidenceExchange } from "./evidence-exchange.ts";
import type { KnownMessages } from "./known-messages.ts";

export interface VoteIntakeOptions {
  readonly chain: ChainState;
  readonly timing: Pick<Timing, "heardVote">;
  readonly leaders: Pick<LiveLeaders, "heardVote">;
  readonly known: KnownMessages;
  readonly exchange: Pick<EvidenceExchange, "isNewLateVote" | "noteLate">;
  readonly metrics: Metrics;
  readonly penalize: Penalize;
  readonly loop: Pick<CoreLoop, "feed">;
}

export class VoteIntake {
  readonly #options: VoteIntakeOptions;

  constructor(options: VoteIntakeOptions) {
    this.#options = options;
  }

  /** A vote of the current height. */
  current(peer: Peer, vote: Vote): void {
    const { chain, known, exchange, loop } = this.#options;
    const isDecided = known.isDecided;
    const isNew = isDecided
      ? chain.wantsPrecommit(vote) || exchange.isNewLateVote(vote)
      : !known.hasVote(vote);
    if (!isNew) {
      this.#count(vote, "known");
      return;
    }
    const isValid = this.#verify(peer, vote, chain.verifyContext);
    this.#count(vote, isValid ? "taken" : "refused");
    if (!isValid) return;
    chain.notePrecommit(vote);
    // The block is decided but not yet written, so the core accepts nothing more for this height.
    if (isDecided) {
      exchange.noteLate(vote);
      return;
    }
    loop.feed({ type: "vote", vote }, peer);
    known.contradicted(vote);
  }

  /** A vote of the last decided height. */
  late(peer: Peer, vote: Vote): void {
    const { chain, exchange } = this.#options;
    const { type, blockHash } = vote;
    const isOfBlock = type === PRECOMMIT && equalBytes(blockHash, chain.head.blockHash);
    const completes = isOfBlock && chain.wantsPrecommit(vote);
    if (!completes && !exchange.isNewLateVote(vote)) return;
    if (!this.#verify(peer, vote, chain.contextAt(vote.height))) return;
    if (completes) chain.notePrecommit(vote);
    exchange.noteLate(vote);
  }

  #verify(peer: Peer, vote: Vote, context: VerifyContext): boolean {
    const { penalize, timing, leaders } = this.#options;
    if (isRefused(penalize, peer, refuseVote(context, vote))) return false;
    const signer = context.validators[vote.validatorIndex];
    const isPassedOn = signer !== undefined && !equalBytes(signer.nodeKey, peer.nodeKey);
    // For a directly connected validator, the round-trip time is the better measure.
    if (isPassedOn) timing.heardVote(vote, signer.publicKey);
    leaders.heardVote(vote.validatorIndex, vote);
    return true;
  }

  #count({ type }: Vote, result: "known" | "refused" | "taken"): void {
    const name = type === PREVOTE ? "prevote" : "precommit";
    this.#options.metrics.count("consensus_votes_total", { type: name, result });
  }
}
