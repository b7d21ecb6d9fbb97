// Sends a validator its own proposals and votes of the current height, if it has lost its sign state. The validator
// asks by naming itself in a `reach` message. Its core signs no position for which it holds an own message, so it does
// not contradict these messages once an administrator lets it sign again (docs/design/signing.md#lost-state).
//
// Bound: the messages of one validator in the rounds that the core keeps, once for each link and height.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Peer } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook, PeerState } from "../peers/peer-book.ts";

export interface OwnMessageReturnOptions {
  readonly core: CoreView;
  readonly peers: Pick<PeerBook, "get">;
  readonly outbound: Pick<Outbound, "to">;
}

export class OwnMessageReturn {
  readonly #options: OwnMessageReturnOptions;
  readonly #servedAt = new WeakMap<PeerState, Height>();

  constructor(options: OwnMessageReturnOptions) {
    this.#options = options;
  }

  /** The peer reports that it lacks the messages of these public keys. */
  onReach(sender: Peer, missing: readonly Uint8Array[]): void {
    const { core, peers } = this.#options;
    const { height, validators } = core.context;
    const state = peers.get(sender.id);
    // A validator that still syncs would drop the messages. It repeats its report.
    if (state?.validatorIndex === undefined || state.height !== height - 1) return;
    const own = validators[state.validatorIndex]?.publicKey;
    const asks = own !== undefined && missing.some((key) => equalBytes(key, own));
    if (!asks || this.#servedAt.get(state) === height) return;
    this.#servedAt.set(state, height);
    this.#send(sender, state.validatorIndex);
  }

  /** The votes come first, because a proposal makes the receiver vote. */
  #send({ id }: Peer, index: number): void {
    const { core, outbound } = this.#options;
    const counted = core.counted();
    for (const vote of counted.flatMap(({ votes }) => votes[index] ?? []))
      outbound.to(id, { type: "vote", vote });
    for (const round of new Set(counted.map((each) => each.round))) {
      const proposal = core.proposalIn(round);
      if (proposal?.proposal.proposerIndex === index)
        outbound.to(id, { type: "proposal", proposal });
    }
  }
}
