// Whether this node is still making its first links (docs/adr/0045). Rebroadcasts and forwarding would only take
// the time that the handshakes need. Linking ends when all validators are linked, or when no further one has come
// for quietMs. Validators that come late on purpose cannot make it last:
// - a link that breaks and comes back does not count again;
// - it ends at most two quietMs after a quorum was linked;
// - on a chain with blocks it never begins again.
// Used by reachability.ts.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import type { Clock } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { quietMs } from "./all-to-all.ts";
import type { PeerBook } from "./peer-book.ts";

export interface LinkingOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly chain: Pick<ChainState, "head" | "validators">;
  readonly peers: Pick<PeerBook, "validators">;
}

export class Linking {
  readonly #options: LinkingOptions;
  #mostLinks = 0;
  #untilMs = -Infinity;
  #deadlineMs = Infinity;

  constructor(options: LinkingOptions) {
    this.#options = options;
  }

  get isOn(): boolean {
    return this.#options.clock.monotonicMs() < Math.min(this.#untilMs, this.#deadlineMs);
  }

  /** A link stands. */
  linked(): void {
    const { clock, chain, peers } = this.#options;
    const { validators, head } = chain;
    const links = peers.validators().length;
    const isOver = this.#mostLinks > 0 && head.height > 0 && !this.isOn;
    if (isOver || links <= this.#mostLinks) return;
    this.#mostLinks = links;
    const nowMs = clock.monotonicMs();
    this.#untilMs = links + 1 >= validators.length ? nowMs : nowMs + quietMs(validators);
    if (links + 1 >= quorumPower(validators.length))
      this.#deadlineMs = Math.min(this.#deadlineMs, nowMs + 2 * quietMs(validators));
  }
}
