// Sends `proposing` ahead of this validator's turn while payments crowd in. When a flood begins, the others still have
// the timeouts of an idle chain. A leader that is slow to store the previous block would lose its round before it could
// announce anything. A notice gives no more time than any leader can claim (timing/slow-leaders.ts).
//
// Bound: two notices for each round that this node leads.

import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { isLargeSize, PROPOSING_VERSION } from "../timing/large-blocks.ts";
import type { Position } from "../timing/position.ts";
import type { Admission } from "./admission.ts";

export interface BusyNoticeOptions {
  readonly core: Pick<CoreView, "context" | "step" | "isDecided" | "round">;
  readonly peers: Pick<PeerBook, "validators">;
  readonly outbound: Pick<Outbound, "toEach">;
  readonly pool: { readonly sizeBytes: number };
  readonly admission: Pick<Admission, "isOpen">;
}

export class BusyNotice {
  readonly #options: BusyNoticeOptions;
  #noticedHeight = 0;

  constructor(options: BusyNoticeOptions) {
    this.#options = options;
  }

  /** The load or the coming height has changed. The next height's leader is a forecast, and a wrong one is ignored. */
  review(): void {
    const { context, step, isDecided, round } = this.#options.core;
    const hasBegun = step !== "newHeight" || isDecided;
    const height = context.height + (hasBegun ? 1 : 0);
    if (height === this.#noticedHeight || !this.#leads({ height, round: 0 })) return;
    // A peer keeps only the last announcement, which the round in progress may need.
    if (hasBegun && !isDecided && this.#leads({ height: context.height, round })) return;
    if (!this.#isBusy()) return;
    this.#noticedHeight = height;
    this.#send({ height, round: 0 });
  }

  /** A later round cannot be foreseen. Its leader announces a large block anyway, but a flood also delays a small one. */
  entered(position: Position): void {
    if (position.round > 0 && this.#leads(position) && !this.#options.admission.isOpen()) {
      this.#noticedHeight = 0;
      this.#send(position);
    } else this.review();
  }

  #isBusy(): boolean {
    const { admission, pool, core } = this.#options;
    return !admission.isOpen() || isLargeSize(pool.sizeBytes, core.context.validators);
  }

  #leads({ height, round }: Position): boolean {
    const { leaderOrder, self } = this.#options.core.context;
    return leaderOf({ leaderOrder, height }, round) === self;
  }

  #send(position: Position): void {
    const { peers, outbound } = this.#options;
    const receivers = peers.validators().filter(({ peer }) => peer.version >= PROPOSING_VERSION);
    outbound.toEach(receivers, { type: "proposing", ...position });
  }
}
