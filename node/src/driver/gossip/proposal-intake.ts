// Verifies proposals from peers, whole or compact, and feeds them to the core. Executing a block is the most
// expensive work that a message can cause, so it is done only if the block can matter: it is from the round's leader,
// its round is near the current one or the block is awaited, and it is at most the second of its round
// (known-messages.ts). The second is executed because others may have seen it first, so it can still reach a quorum.
// Everything else is dropped before any signature is verified.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { countsOf } from "@timecoin/protocol/codec/transaction";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { Proposal, ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import {
  refuseCertificate,
  refuseCompactProposal,
  refuseProposal,
} from "../chain/verify-message.ts";
import type { CoreLoop } from "../core/core-loop.ts";
import { isRefused } from "../peers/penalties.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";
import type { Pace } from "../timing/pacing.ts";
import type { Timing } from "../timing/timing.ts";
import type { DriverPool } from "../transactions/waiting-transactions.ts";
import {
  CompactProposals,
  type CompactProposalsOptions,
  type ProposalSink,
} from "./compact-proposals.ts";
import type { KnownMessages } from "./known-messages.ts";

type CompactProposal = Extract<Message, { type: "compactProposal" }>;

export interface ProposalIntakeOptions extends CompactProposalsOptions {
  readonly chain: ChainState;
  readonly timing: Pick<Timing, "awaitsProposal" | "proposalArrived">;
  readonly known: KnownMessages;

  readonly forks: Pick<ForkWatch, "past">;

  readonly pool: Pick<DriverPool, "get" | "refuseJoin">;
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

  /** A proposal of the current height, with its block. */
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
   * Measures the delay of an awaited proposal that arrives too late for its round or height.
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

  /** A proposal of the current height, without its transactions. */
  compact(peer: Peer, compact: CompactProposal): void {
    const { proposal: message, witnessIds } = compact;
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
    this.pending.received(peer, compact);
  }

  /** Validates the block of a verified proposal, and feeds both to the core. */
  complete(message: ProposalMessage, sender: Peer | undefined): void {
    const { chain, warnings, pace, loop } = this.#options;
    this.#arrived(message.proposal);
    const { proposerIndex, height, round } = message.proposal;
    const blockHash = toHex(message.proposal.blockHash);
    const reason = this.#whyIgnored(message);
    if (reason !== undefined) {
      const fields = { height, round, proposerIndex, reason };
      warnings.warn(`validator ${proposerIndex}`, fields, "proposal ignored");
      return this.#drop("proposal");
    }
    const fault = chain.judge(message.block, blockHash);
    if (fault !== undefined) {
      const fields = { height, round, proposerIndex, fault };
      warnings.warn(`validator ${proposerIndex}`, fields, "proposal of an invalid block");
    }
    const input = { type: "proposal", message, valid: fault === undefined } as const;
    pace.received(input);
    loop.feed(input, sender);
  }

  /** A compact proposal was abandoned. Its delay ends at its last progress, so withholding it raises no timeout. */
  gaveUp(proposal: Proposal, progressAtMs: number): void {
    this.#arrived(proposal, progressAtMs);
  }

  /**
   * Why a new block gets no vote here. It may be valid, so the core must not see it as invalid. It is accepted with a
   * polka or a commit.
   */
  #whyIgnored({ proposal, block, polc }: ProposalMessage): string | undefined {
    const { pool, known } = this.#options;
    if (polc !== undefined || known.awaits(proposal)) return undefined;
    for (const tx of block.transactions) {
      if (countsOf(tx).payloadBytes === 0) continue;
      const reason = pool.refuseJoin(tx);
      if (reason !== undefined) return reason;
    }
    return undefined;
  }

  #arrived({ height, round, proposerIndex }: Proposal, atMs?: number): void {
    const { chain, timing } = this.#options;
    const leader = chain.validatorsAt(height)[proposerIndex];
    if (leader !== undefined) timing.proposalArrived({ height, round }, leader.publicKey, atMs);
  }

  #isWanted(peer: Peer, proposal: Proposal): boolean {
    const { chain, known, warnings } = this.#options;
    const { proposerIndex, round } = proposal;
    if (!known.wantsProposal(proposal)) {
      this.#drop("proposal");
      return false;
    }
    if (proposerIndex === leaderOf(chain.nextContext(), round)) return true;
    // It may have been forwarded, so the sender is not penalized.
    const fields = { peer: peer.id, proposerIndex, round };
    warnings.warn(peer.id, fields, "proposal from a validator that does not lead the round");
    this.#drop("proposal");
    return false;
  }

  /**
   * Checks whether the block's parent reveals a fork. A forged parent certificate is the leader's fault, not the
   * sender's, and makes the block invalid.
   */
  #noteParent(peer: Peer, { block: { lastCommit } }: ProposalMessage): void {
    const { chain, forks } = this.#options;
    const { head } = chain;
    if (lastCommit?.height !== head.height || equalBytes(lastCommit.blockHash, head.blockHash))
      return;
    if (refuseCertificate(chain.contextAt(head.height), lastCommit) === undefined)
      forks.past(peer, lastCommit);
  }

  #drop(reason: "proposal" | "compactProposal"): void {
    this.#options.metrics.count("p2p_dropped_total", { reason });
  }
}
