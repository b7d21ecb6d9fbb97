// Sends this leader's proposals, and the parts of a block whose transactions the validators lack
// (docs/reference/protocol.md#block-parts).

import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outbound } from "../peers/outbound.ts";
import { partsOf } from "./block-parts.ts";
import { proposalFrame } from "./proposal-frame.ts";

export interface OwnProposalsOptions {
  readonly chain: Pick<ChainState, "witnessIdsOf">;
  readonly outbound: Pick<Outbound, "toValidators">;
  readonly compactFromBytes: number;
}

export class OwnProposals {
  readonly #options: OwnProposalsOptions;

  constructor(options: OwnProposalsOptions) {
    this.#options = options;
  }

  /** @param isKnown whether validators have most of its transactions. If not, the transactions are sent too. */
  send(message: ProposalMessage, isKnown: boolean): void {
    const { outbound, chain, compactFromBytes } = this.#options;
    const frame = proposalFrame(message, chain, compactFromBytes);
    if (isKnown || frame.type !== "compactProposal") return outbound.toValidators(frame);
    outbound.toValidators({ ...frame, partsFollow: true });
    // Each part goes to all before the next, so that all see progress if the links share this node's bandwidth.
    for (const part of partsOf(message.block)) outbound.toValidators(part);
  }
}
