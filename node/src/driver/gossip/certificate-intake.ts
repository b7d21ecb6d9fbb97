// Verifies certificates and round certificates of the current height, and feeds them to the core. One that proves
// nothing new is dropped before its signatures are verified.

import type { Certificate } from "@timecoin/protocol/types/chain";
import type { RoundCertificate } from "@timecoin/protocol/types/consensus";
import type { Metrics, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { refuseCertificate, refuseRoundCertificate } from "../chain/verify-message.ts";
import type { CoreLoop } from "../core/core-loop.ts";
import { isRefused, type Penalize } from "../peers/penalties.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";
import type { KnownMessages } from "./known-messages.ts";
import type { VoteRelay } from "./vote-relay.ts";

export interface CertificateIntakeOptions {
  readonly chain: ChainState;
  readonly known: KnownMessages;
  readonly forks: Pick<ForkWatch, "current">;
  readonly votes: Pick<VoteRelay, "learned">;
  readonly metrics: Metrics;
  readonly penalize: Penalize;
  readonly loop: Pick<CoreLoop, "feed">;
}

export class CertificateIntake {
  readonly #options: CertificateIntakeOptions;

  constructor(options: CertificateIntakeOptions) {
    this.#options = options;
  }

  current(peer: Peer, certificate: Certificate): void {
    const { chain, known, forks, votes, penalize, loop } = this.#options;
    const isKnown = known.hasCertificate(certificate);
    if (isKnown) this.#countKnown();
    else if (isRefused(penalize, peer, refuseCertificate(chain.verifyContext, certificate))) return;
    // The sender has this certificate, even if it is not new here.
    votes.learned(peer.id, certificate);
    if (isKnown) return;
    forks.current(certificate);
    loop.feed({ type: "certificate", certificate }, peer);
    known.proved(certificate);
  }

  round(peer: Peer, certificate: RoundCertificate): void {
    const { chain, known, penalize, loop } = this.#options;
    if (known.hasRoundCertificate(certificate)) {
      this.#countKnown();
      return;
    }
    if (isRefused(penalize, peer, refuseRoundCertificate(chain.verifyContext, certificate))) return;
    // A certificate that advances the round may hold votes of rounds that the core keeps only from then on.
    const isWhole = !known.isAhead(certificate);
    loop.feed({ type: "roundCertificate", certificate }, peer);
    if (isWhole) known.proved(certificate);
  }

  #countKnown(): void {
    this.#options.metrics.count("p2p_dropped_total", { reason: "known" });
  }
}
