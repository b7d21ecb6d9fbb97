// Fetches the block of a polka that this node has seen without its proposal. It asks up to ASKED signers of the
// polka, and others at each rebroadcast. A peer that holds the proposal sends it whole, with its PoLC, and it is
// handled like any other proposal.
//
// Bounds: one block is requested at a time. Only validators get responses, within their budget (response-quota.ts).

import { equalBytes, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { Effect } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Metrics, Peer } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { ResponseQuota } from "./response-quota.ts";

const ASKED = 3;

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

  /** Sends the requested proposal, if the core holds it. */
  requested(peer: Peer, height: Height, blockHash: Uint8Array): void {
    const { quota, metrics, core } = this.#options;
    if (!quota.admits(peer)) {
      metrics.count("p2p_dropped_total", { reason: "proposalQuota" });
      return;
    }
    const proposal = height === core.context.height ? core.proposalOf(blockHash) : undefined;
    if (proposal !== undefined) quota.respond(peer, { type: "proposal", proposal });
  }
}
