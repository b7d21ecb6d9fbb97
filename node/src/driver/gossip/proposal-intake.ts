// Proposals from peers, whole or compact. To execute a block costs more than anything else that a message
// can ask for, so it is done only where the block can matter: for the leader of its round, at a round near
// the current one or where the block is awaited, and for two blocks of a round at most (known-messages.ts).
// The second one is executed, too: others may have seen it first, so it can still gather a quorum, and the
// core then has to know whether it is valid. Everything else is dropped before a signature is verified.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { HashHex } from "@timecoin/protocol/types/chain";
import type { Proposal, ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import {
  type Refusal,
  refuseCertificate,
  refuseCompactProposal,
  refuseProposal,
} from "../chain/verify-message.ts";
import type { CoreLoop } from "../core/core-loop.ts";
import { isRefused } from "../peers/penalties.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";
import type { Pace } from "../timing/pacing.ts";
import type { Timing } from "../timing/timing.ts";
import {
  CompactProposals,
  type CompactProposalsOptions,
  type ProposalSink,
} from "./compact-proposals.ts";
import type { KnownMessages } from "./known-messages.ts";

type CompactProposal = Extract<Message, { type: "compactProposal" }>;

export interface ProposalIntakeOptions extends CompactProposalsOptions {
  readonly chain: ChainState;
  readonly timing: Pick<Timing, "validated" | "awaitsProposal" | "proposalArrived">;
  readonly known: KnownMessages;

  readonly forks: Pick<ForkWatch, "past">;

  readonly pace: Pick<Pace, "received">;
  readonly loop: Pick<CoreLoop, "feed">;
}

export class ProposalIntake implements ProposalSink {
  /** Compact proposals that wait for their transactions. */
  readonly pending: CompactProposals;
  readonly #options: ProposalIntakeOptions;

  constructor(options: ProposalIntakeOptions) {
    this.#options = options;
    this.pending = new CompactProposals(options, this);
  }

  /** One of the height in progress, with its block. */
  whole(peer: Peer, message: ProposalMessage): void {
    const { chain, penalize } = this.#options;
    if (!this.#isWanted(peer, message.proposal)) {
      this.past(peer, message);
      return;
    }
    if (isRefused(penalize, peer, refuseProposal(chain.verifyContext, message))) return;
    this.#noteParent(peer, message);
    this.complete(message, peer);
  }

  /**
   * A proposal that was waited for, and comes too late for its round or its height: its delay is measured.
   * @param witnessIds of a compact proposal.
   */
  past(peer: Peer, message: ProposalMessage, witnessIds?: readonly Uint8Array[]): void {
    const { chain, penalize, timing } = this.#options;
    const { proposal } = message;
    const context = chain.contextAt(proposal.height);
    const signer = context.validators[proposal.proposerIndex];
    if (signer === undefined || !timing.awaitsProposal(proposal, signer.publicKey)) return;
    const refusal =
      witnessIds === undefined
        ? refuseProposal(context, message)
        : refuseCompactProposal(context, message, witnessIds);
    if (!isRefused(penalize, peer, refusal)) this.#arrived(proposal);
  }

  /** One of the height in progress, whose block lacks its transactions. */
  compact(peer: Peer, { proposal: message, witnessIds }: CompactProposal): void {
    const { chain, penalize } = this.#options;
    const { proposal } = message;
    if (!this.#isWanted(peer, proposal)) {
      this.past(peer, message, witnessIds);
      return;
    }
    if (this.pending.awaits(peer, proposal) || !this.pending.hasCapacity(proposal)) {
      this.#drop("compactProposal");
      return;
    }
    const refusal = refuseCompactProposal(chain.verifyContext, message, witnessIds);
    if (isRefused(penalize, peer, refusal)) return;
    this.#noteParent(peer, message);
    this.pending.received(peer, message, witnessIds);
  }

  /** A verified proposal of the round's leader, with its whole block: judges it and hands it on. */
  complete(message: ProposalMessage, sender: Peer | undefined): void {
    const { warnings, pace, loop } = this.#options;
    this.#arrived(message.proposal);
    const { proposerIndex, height, round } = message.proposal;
    const blockHash = toHex(message.proposal.blockHash);
    const fault = this.#judge(message, blockHash);
    if (fault !== undefined) {
      const fields = { height, round, proposerIndex, fault };
      warnings.warn(`validator ${proposerIndex}`, fields, "proposal of an invalid block");
    }
    const input = { type: "proposal", message, valid: fault === undefined } as const;
    pace.received(input);
    loop.feed(input, sender);
  }

  /** It is given up: it took at least so long. */
  gaveUp(proposal: Proposal): void {
    this.#arrived(proposal);
  }

  #arrived({ height, round, proposerIndex }: Proposal): void {
    const { chain, timing } = this.#options;
    const leader = chain.validatorsAt(height)[proposerIndex];
    if (leader !== undefined) timing.proposalArrived({ height, round }, leader.publicKey);
  }

  #isWanted(peer: Peer, proposal: Proposal): boolean {
    const { chain, known, warnings } = this.#options;
    const { proposerIndex, round } = proposal;
    if (!known.wantsProposal(proposal)) {
      this.#drop("proposal");
      return false;
    }
    if (proposerIndex === leaderOf(chain.nextContext(), round)) return true;
    // Relayed, it is not the sender's fault.
    const fields = { peer: peer.id, proposerIndex, round };
    warnings.warn(peer.id, fields, "proposal from a validator that does not lead the round");
    this.#drop("proposal");
    return false;
  }

  /**
   * The block's parent may be another certified one than ours. Whoever made a parent's certificate up is
   * the leader, not the sender: the block is then invalid.
   */
  #noteParent(peer: Peer, { block: { lastCommit } }: ProposalMessage): void {
    const { chain, forks } = this.#options;
    const { head } = chain;
    if (lastCommit?.height !== head.height || equalBytes(lastCommit.blockHash, head.blockHash))
      return;
    if (refuseCertificate(chain.contextAt(head.height), lastCommit) === undefined)
      forks.past(peer, lastCommit);
  }

  /**
   * The time of the check counts for T_propose where the block is valid and the first of its round: so a
   * leader adds one per round, and no block that costs nothing to make.
   */
  #judge({ proposal, block }: ProposalMessage, blockHash: HashHex): Refusal {
    const { chain, clock, timing, known } = this.#options;
    const isJudged = chain.hasJudged(blockHash);
    const startedAtMs = clock.monotonicMs();
    const fault = chain.judge(block, blockHash);
    const isSample = !isJudged && fault === undefined && known.isFirst(proposal);
    if (isSample) timing.validated(clock.monotonicMs() - startedAtMs);
    return fault;
  }

  #drop(reason: "proposal" | "compactProposal"): void {
    this.#options.metrics.count("p2p_dropped_total", { reason });
  }
}
