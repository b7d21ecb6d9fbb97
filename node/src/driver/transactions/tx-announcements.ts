// Announces the ids of new transactions. The first goes out at once, so that a payment to an idle network reaches the
// next leader before it builds its block. Those that follow within BATCH_MS are batched.
//
// Bounds: MAX_PENDING ids wait, and each batch goes to FAN_OUT links.

import { fromHex } from "@timecoin/protocol/codec/hex";
import type { HashHex } from "@timecoin/protocol/types/chain";
import { MAX_TX_IDS } from "@timecoin/protocol/types/limits";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Timer } from "../../ports.ts";
import { allToAllMs, type CoreSharing } from "../peers/all-to-all.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";

const BATCH_MS = 100;
/** Long enough to admit a client's batch, so that it is announced as one. */
const AT_ONCE_MS = 5;
const FAN_OUT = 8;
const MAX_PENDING = 20_000;

export interface TxAnnouncementsOptions extends CoreSharing {
  readonly clock: Clock;
  readonly outbound: Pick<Outbound, "to">;
  readonly peers: PeerBook;
  readonly core: Pick<CoreView, "proposeMs">;
}

export class TxAnnouncements {
  readonly #options: TxAnnouncementsOptions;
  #pending: HashHex[] = [];
  #timer: Timer | undefined;
  #lastAtMs = -Infinity;
  #turn = 0;

  constructor(options: TxAnnouncementsOptions) {
    this.#options = options;
  }

  add(witnessId: HashHex): void {
    if (this.#pending.length < MAX_PENDING) this.#pending.push(witnessId);
    if (this.#timer !== undefined) return;
    const { clock, peers, core } = this.#options;
    // Among many validators batches are fewer, and fewer still while the network is slow.
    const batchMs = Math.max(
      BATCH_MS,
      Math.min(allToAllMs(peers.validators(), this.#options), core.proposeMs),
    );
    const delayMs = Math.max(AT_ONCE_MS, this.#lastAtMs + batchMs - clock.monotonicMs());
    this.#timer = clock.startTimer(delayMs, () => this.#flush());
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#pending = [];
  }

  #flush(): void {
    const { clock, outbound } = this.#options;
    this.#timer = undefined;
    this.#lastAtMs = clock.monotonicMs();
    const batch = this.#pending.splice(0, MAX_TX_IDS).map((hex) => fromHex(hex, 32));
    for (const peerId of this.#nextPeers())
      outbound.to(peerId, { type: "txIds", witnessIds: batch });
    if (this.#pending.length > 0) this.#timer = clock.startTimer(0, () => this.#flush());
  }

  /** FAN_OUT links in turn, so that over time every link carries its share. */
  #nextPeers(): readonly string[] {
    const all = this.#options.peers.all();
    const chosen: string[] = [];
    for (let i = 0; i < Math.min(FAN_OUT, all.length); i++) {
      const state = all[(this.#turn + i) % all.length];
      if (state !== undefined) chosen.push(state.peer.id);
    }
    this.#turn += FAN_OUT;
    return chosen;
  }
}
