// Proposals on request. A node that knows a polka but lacks its block asks up to ASKED validators that
// signed the polka, others each time the core asks anew (once per rebroadcast); whoever holds a proposal of
// that block at the height in progress sends it whole, with its PoLC. It comes in like any proposal:
// verified, judged, handed to the core. A proposal that nobody asked for is treated the same way.
//
// Bounds: one request at a time is open, for one block; answers within a validator's budget
// (response-quota.ts), none to others. Called by the effects and the peer messages.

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
  /** The block asked for last, and who was asked since everybody had been asked. */
  #wanted: Uint8Array = ZERO_HASH;
  readonly #asked = new Set<string>();

  constructor(options: ProposalFetchOptions) {
    this.#options = options;
  }

  /** Asks the next validators that signed the polka; any, where none of those is linked. */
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

  /** A peer lacks the block of this hash: it gets a proposal of it, where one is held. */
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
