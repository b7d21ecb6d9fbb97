// Sends a validator its own proposals and votes, if it connects while a height is stalled. The validator may have lost
// its disk. Its core signs no position for which it holds an own message, so it does not contradict these messages
// once an administrator lets it sign again (docs/design/signing.md#lost-state).
//
// Bound: the messages of one validator in the rounds that the core keeps, once for each link.

import { PREVOTE } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook, PeerState } from "../peers/peer-book.ts";

export interface OwnMessageReturnOptions {
  readonly core: CoreView;
  readonly peers: Pick<PeerBook, "validators">;
  readonly outbound: Pick<Outbound, "to">;
}

export class OwnMessageReturn {
  readonly #options: OwnMessageReturnOptions;
  /** The links that were open at the last decision, or that have been served since. */
  #informed: readonly PeerState[] = [];

  constructor(options: OwnMessageReturnOptions) {
    this.#options = options;
  }

  onDecided(): void {
    this.#informed = this.#options.peers.validators();
  }

  onStall(): void {
    const { core, peers } = this.#options;
    const head = core.context.height - 1;
    // At height 1 all links are new, and a large set needs its time for handshakes.
    if (head === 0) return;
    const before = new Set(this.#informed);
    // A validator that still syncs would drop the messages.
    this.#informed = peers.validators().filter((each) => before.has(each) || each.height === head);
    for (const state of this.#informed) if (!before.has(state)) this.#sendTo(state);
  }

  #sendTo({ peer, validatorIndex = -1 }: PeerState): void {
    const { core, outbound } = this.#options;
    for (const { round, type, votes } of core.counted()) {
      const proposal = type === PREVOTE ? core.proposalIn(round) : undefined;
      if (proposal?.proposal.proposerIndex === validatorIndex)
        outbound.to(peer.id, { type: "proposal", proposal });
      const vote = votes[validatorIndex];
      if (vote !== undefined) outbound.to(peer.id, { type: "vote", vote });
    }
  }
}
