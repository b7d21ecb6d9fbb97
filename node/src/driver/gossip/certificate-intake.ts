// Certificates from peers: of a quorum for one value, or of why a round may be entered. A certificate that proves what
// is known already is dropped before its signatures are verified.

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

  /** One of the height in progress. */
  current(peer: Peer, certificate: Certificate): void {
    const { chain, known, forks, votes, penalize, loop } = this.#options;
    const isKnown = known.hasCertificate(certificate);
    if (isKnown) this.#countKnown();
    else if (isRefused(penalize, peer, refuseCertificate(chain.verifyContext, certificate))) return;
    // A peer that shows a certificate has it, also where it is known here.
    votes.learned(peer.id, certificate);
    if (isKnown) return;
    forks.current(certificate);
    loop.feed({ type: "certificate", certificate }, peer);
    known.proved(certificate);
  }

  /** A round certificate of the height in progress. */
  round(peer: Peer, certificate: RoundCertificate): void {
    const { chain, known, penalize, loop } = this.#options;
    if (known.hasRoundCertificate(certificate)) {
      this.#countKnown();
      return;
    }
    if (isRefused(penalize, peer, refuseRoundCertificate(chain.verifyContext, certificate))) return;
    // A certificate that moves the round may bring votes of rounds that are kept only from then on.
    const isWhole = !known.isAhead(certificate);
    loop.feed({ type: "roundCertificate", certificate }, peer);
    if (isWhole) known.proved(certificate);
  }

  #countKnown(): void {
    this.#options.metrics.count("p2p_dropped_total", { reason: "known" });
  }
}
