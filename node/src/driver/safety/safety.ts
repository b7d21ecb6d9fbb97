// The safety feature: decides when this node may sign, and stops it on a fork. It never signs or decides a block.

import type { Peer } from "../../ports.ts";
import type { Feature, MessageOf } from "../feature.ts";
import { ClockGuard, type ClockGuardOptions } from "./clock-guard.ts";
import { ForkWatch, type ForkWatchOptions } from "./fork-watch.ts";
import { HeightReports, type HeightReportsOptions } from "./height-reports.ts";
import { isKeyNew } from "./new-key.ts";
import { OwnSignatures, type OwnSignaturesOptions } from "./own-signatures.ts";
import { Standstill, type StandstillOptions } from "./standstill.ts";

/** What the driver does when signing becomes possible. */
export interface HoldListener {
  /** Enough validators have reported their heights, so height 1 may begin. */
  onFirstHeightAllowed(): void;
  /** Signatures that were held back may be allowed now. */
  onHoldReviewed(): void;
}

export type SafetyOptions = Omit<
  ClockGuardOptions &
    ForkWatchOptions &
    HeightReportsOptions &
    OwnSignaturesOptions &
    StandstillOptions,
  "voters" | "recentAfterMs"
>;

export class Safety implements Feature<"heightReports"> {
  readonly clocks: ClockGuard;
  readonly forks: ForkWatch;
  readonly reports: HeightReports;
  readonly ownSignatures: OwnSignatures;
  readonly standstill: Standstill;
  readonly #options: SafetyOptions;
  readonly #listener: HoldListener;

  constructor(options: SafetyOptions, listener: HoldListener) {
    this.#options = options;
    this.#listener = listener;
    this.clocks = new ClockGuard({ ...options, voters: () => options.chain.nextContext() });
    this.forks = new ForkWatch(options);
    this.reports = new HeightReports(options);
    const recentAfterMs = options.clock.nowMs() + options.precisionMs;
    this.ownSignatures = new OwnSignatures({ ...options, recentAfterMs });
    this.standstill = new Standstill(options);
  }

  onMessage(sender: Peer, { reports }: MessageOf<"heightReports">): undefined {
    this.reports.received(sender, reports);
    this.reviewHold();
  }

  onDisconnect(peerId: string): void {
    this.clocks.disconnected(peerId);
  }

  onTick(): void {
    this.clocks.check();
    this.forks.check();
    this.standstill.check();
    this.reports.check();
  }

  /** Updates the sign hold after a peer has reported its height, or the head has moved. */
  reviewHold(): void {
    const { chain, hold } = this.#options;
    const height = chain.head.height + 1;
    const waited = !hold.mayBegin(height);
    if (!hold.isCompared) hold.compared(this.reports.powerUpTo(chain.head.height));
    this.#recognizeNewKey();
    if (waited && hold.mayBegin(height)) this.#listener.onFirstHeightAllowed();
    this.#listener.onHoldReviewed();
  }

  /** The key's holder asserts that it has never signed. False if a signature of it was seen nevertheless. */
  beginAsNew(): boolean {
    const { hold, signer } = this.#options;
    if (signer?.isLost !== true || !hold.neverVoted()) return false;
    signer.beginAsNew();
    this.reviewHold();
    return true;
  }

  /** A key without a sign state stops waiting once it is proven never to have signed. */
  #recognizeNewKey(): void {
    const { chain, peers, hold, signer, isHeadRecent } = this.#options;
    if (signer?.isLost !== true) return;
    if (!isKeyNew({ chain, peers, isHeadRecent: isHeadRecent() })) return;
    if (hold.neverVoted()) signer.beginAsNew();
  }
}
