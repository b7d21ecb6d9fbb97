// Fetches the block of a polka that this node has seen without its proposal. It asks up to ASKED signers of the
// polka, and others at each rebroadcast. A peer that holds the proposal sends it whole, with its PoLC, and it is
// handled like any other proposal. The proposals and commits of the last heights are served too (commit-fetch.ts).
//
// Bounds: one block is requested at a time. Only validators get responses, within their budget (response-quota.ts).
// KEPT_HEIGHTS decided heights are kept, and fewer if they have more than KEPT_TXS transactions.

import { equalBytes, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import type { Message } from "@timecoin/protocol/codec/frames";
import type { Certificate, Height } from "@timecoin/protocol/types/chain";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { Effect } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Metrics, Peer } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { ResponseQuota } from "./response-quota.ts";

const ASKED = 3;
const KEPT_HEIGHTS = 8;
const KEPT_TXS = 2_000;

interface DecidedHeight {
  readonly certificate: Certificate;
  /** Undefined if the block came by catch-up. */
  readonly proposal: ProposalMessage | undefined;
}

export interface ProposalFetchOptions {
  readonly peers: PeerBook;
  readonly outbound: Pick<Outbound, "to">;
  readonly quota: ResponseQuota;
  readonly metrics: Metrics;
  readonly core: Pick<CoreView, "context" | "prevotersFor" | "proposalOf">;
}

export class ProposalFetch {
  readonly #options: ProposalFetchOptions;
  /** The block requested last, and the peers asked for it in this turn. */
  #wanted: Uint8Array = ZERO_HASH;
  readonly #asked = new Set<string>();
  /** By peer id: the validators that have asked for the commit of the current height. */
  readonly #waiting = new Map<string, Peer>();
  /** The newest first. */
  #decided: readonly DecidedHeight[] = [];

  constructor(options: ProposalFetchOptions) {
    this.#options = options;
  }

  /** Asks the next signers of the polka, or any validators if no signer is connected. */
  ask({ height, round, blockHash }: Extract<Effect, { type: "fetchProposal" }>): void {
    const { peers, outbound, core } = this.#options;
    if (!equalBytes(this.#wanted, blockHash)) this.#asked.clear();
    this.#wanted = blockHash;
    const prevoters = new Set<number | undefined>(core.prevotersFor(round, blockHash));
    const linked = peers.validators();
    const voters = linked.filter(({ validatorIndex }) => prevoters.has(validatorIndex));
    const signers = voters.length > 0 ? voters : linked;
    if (signers.every(({ peer }) => this.#asked.has(peer.id))) this.#asked.clear();
    const next = signers.filter(({ peer }) => !this.#asked.has(peer.id)).slice(0, ASKED);
    for (const { peer } of next) {
      this.#asked.add(peer.id);
      outbound.to(peer.id, { type: "getProposal", height, blockHash });
    }
  }

  /** The current height is decided. */
  decided(certificate: Certificate, proposal: ProposalMessage | undefined): void {
    let txs = 0;
    const earlier = this.#decided.slice(0, KEPT_HEIGHTS - 1).filter((height) => {
      txs += height.proposal?.block.transactions.length ?? 0;
      return txs <= KEPT_TXS;
    });
    this.#decided = [{ certificate, proposal }, ...earlier];
    for (const peer of this.#waiting.values()) this.requested(peer, certificate.height, ZERO_HASH);
    this.#waiting.clear();
  }

  /** Sends the requested proposal, or the commit for the zero hash. The current height's commit follows once it is known. */
  requested(peer: Peer, height: Height, blockHash: Uint8Array): void {
    const { quota, metrics, core } = this.#options;
    if (!quota.admits(peer)) {
      metrics.count("p2p_dropped_total", { reason: "proposalQuota" });
      return;
    }
    const response = this.#responseTo(height, blockHash);
    if (response !== undefined) quota.respond(peer, response);
    else if (height === core.context.height && equalBytes(blockHash, ZERO_HASH))
      this.#waiting.set(peer.id, peer);
  }

  #responseTo(height: Height, blockHash: Uint8Array): Message | undefined {
    const { core } = this.#options;
    const decided = this.#decided.find(({ certificate }) => certificate.height === height);
    if (equalBytes(blockHash, ZERO_HASH))
      return decided && { type: "certificate", certificate: decided.certificate };
    const proposal =
      height === core.context.height ? core.proposalOf(blockHash) : decided?.proposal;
    const isAsked = proposal !== undefined && equalBytes(proposal.proposal.blockHash, blockHash);
    return isAsked ? { type: "proposal", proposal } : undefined;
  }
}
