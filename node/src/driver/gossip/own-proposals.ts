// Sends this leader's proposals, in the form that each validator's protocol version can read
// (docs/reference/protocol.md#block-parts).

import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { CoreView } from "../../consensus/core-view.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { Position } from "../timing/position.ts";
import { PARTS_VERSION, partsOf } from "./block-parts.ts";
import { proposalFrame } from "./proposal-frame.ts";

/** The first peer protocol with `proposing`. */
const PROPOSING_VERSION = 4;
/** Peers of versions 4 to 6 expect `proposing` if a block's bytes, times the validators, reach this. */
const ANNOUNCED_BYTES = 128 * 1024;

export interface OwnProposalsOptions {
  readonly core: Pick<CoreView, "context" | "validBlock">;
  readonly chain: Pick<ChainState, "witnessIdsOf">;
  readonly peers: Pick<PeerBook, "all" | "validators">;
  readonly outbound: Pick<Outbound, "toEach" | "toValidators">;
  readonly pool: { readonly sizeBytes: number };
  readonly compactFromBytes: number;
}

export class OwnProposals {
  readonly #options: OwnProposalsOptions;

  constructor(options: OwnProposalsOptions) {
    this.#options = options;
  }

  /** A round has begun. Peers of versions 4 to 6 wait for a large block only if its leader announces it. */
  announce({ height, round }: Position): void {
    const { core, peers, pool, outbound } = this.#options;
    const { validators, self } = core.context;
    if (leaderOf(core.context, round) !== self) return;
    const again = core.validBlock?.transactions;
    const sizeBytes =
      again?.reduce((sum, tx) => sum + transactionSizeBytes(tx), 0) ?? pool.sizeBytes;
    if (sizeBytes * validators.length < ANNOUNCED_BYTES) return;
    const older = peers
      .validators()
      .filter(({ peer }) => peer.version >= PROPOSING_VERSION && peer.version < PARTS_VERSION);
    outbound.toEach(older, { type: "proposing", height, round });
  }

  /** @param isKnown whether validators have most of its transactions. If not, the transactions are sent too. */
  send(message: ProposalMessage, isKnown: boolean): void {
    const { outbound, peers, chain, compactFromBytes } = this.#options;
    const frame = proposalFrame(message, chain, compactFromBytes);
    if (isKnown || frame.type !== "compactProposal") return outbound.toValidators(frame);
    const voters = [...peers.all()].filter(({ isVoter }) => isVoter);
    const current = voters.filter(({ peer }) => peer.version >= PARTS_VERSION);
    const older = voters.filter(({ peer }) => peer.version < PARTS_VERSION);
    outbound.toEach(current, { ...frame, partsFollow: true });
    // Each part goes to all before the next, so that all see progress if the links share this node's bandwidth.
    for (const part of partsOf(message.block)) outbound.toEach(current, part);
    outbound.toEach(older, { type: "proposal", proposal: message });
  }
}
