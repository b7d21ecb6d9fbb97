// After a start a validator must learn the heights of others before it signs (sign-hold.ts). Its links tell it.
// In a ring or a star it has too few links for that. Then it asks all validators for signed reports of their
// heights, and every validator passes the reports on (docs/adr/0046). A mesh sends none.
//
// Bounds: one report is kept for each validator. Each link gets at most one frame for each call of check().

import { toHex } from "../../codec/hex.ts";
import { heightReportSignBytes } from "../../codec/sign-bytes.ts";
import type { Clock, Log, NodeSigner, Peer } from "../../ports.ts";
import type { HashHex, Height } from "../../types/chain.ts";
import type { HeightReport } from "../../types/consensus.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { allToAllMs, quietMs } from "../peers/all-to-all.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { Punish } from "../peers/penalties.ts";
import type { SignHold } from "./sign-hold.ts";

/** The first version of the peer protocol that knows the frame. */
const REPORTS_VERSION = 3;
/** The least time between two reports of one validator. Large sets take longer. */
const PERIOD_MS = 1_000;
/** A validator with too few links asks after so many periods without a further link. */
const PERIODS_FOR_LINKS = 2;
/** A validator with enough links is usually catching up. But its peers may lie, so it asks in the end, too. */
const PERIODS_FOR_CATCH_UP = 10;
/** A report from further in the future is dropped. It would hide the next reports of its signer. */
const MAX_AHEAD_MS = 60_000;

export interface HeightReportsParts {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly log: Log;
  readonly chain: Pick<ChainState, "head" | "validators" | "selfIndex" | "verifyContext">;
  readonly identity: NodeSigner;
  readonly hold: Pick<SignHold, "awaitedPower">;
  readonly peers: Pick<PeerBook, "validators" | "claimedHeights">;
  readonly outbound: Pick<Outbound, "toEach">;
  readonly punish: Punish;
  /** How far honest clocks may be apart. */
  readonly precisionMs: number;
}

export class HeightReports {
  readonly #parts: HeightReportsParts;
  /** The newest report of each validator, by node key. */
  readonly #reports = new Map<HashHex, HeightReport>();
  readonly #unsent = new Map<HashHex, HeightReport>();
  #isAsked = false;
  #mostLinks = 0;
  /** These four are monotonic. */
  #waitingSinceMs: number;
  #askingSinceMs = Infinity;
  #signedAtMs = -Infinity;
  #sentAtMs = -Infinity;

  constructor(parts: HeightReportsParts) {
    this.#parts = parts;
    this.#waitingSinceMs = parts.clock.monotonicMs();
  }

  /** Power of the other validators that say they are at `height` or below: on their own link, or in a report. */
  powerUpTo(height: Height): number {
    const { chain, peers } = this.#parts;
    const heights = peers.claimedHeights();
    // What a link says is never a replay, so a report cannot lower it.
    for (const [index, said] of this.#reportedHeights())
      heights.set(index, Math.max(said, heights.get(index) ?? 0));
    let power = 0;
    for (const [index, said] of heights) {
      if (said <= height) power += chain.validators[index]?.power ?? 0;
    }
    return power;
  }

  /** Reports that a validator's link brought. A wrong signature costs the peer its link. */
  received(peer: Peer, reports: readonly HeightReport[]): void {
    const { chain, clock, peers, punish } = this.#parts;
    const isOfValidator = peers.validators().some((state) => state.peer.id === peer.id);
    if (!isOfValidator || chain.selfIndex === undefined) return;
    const { verify, genesisHash } = chain.verifyContext;
    const byKey = new Map(reports.map((report) => [toHex(report.nodeKey), report]));
    for (const [index, { nodeKey }] of chain.validators.entries()) {
      const key = toHex(nodeKey);
      const report = byKey.get(key);
      if (report === undefined || index === chain.selfIndex) continue;
      const isNews = report.timeMs > (this.#reports.get(key)?.timeMs ?? 0);
      if (!isNews || report.timeMs > clock.nowMs() + MAX_AHEAD_MS) continue;
      if (!verify(report.signature, heightReportSignBytes(genesisHash, report), nodeKey)) {
        punish(peer, "height report with a wrong signature");
        return;
      }
      this.#reports.set(key, report);
      this.#unsent.set(key, report);
      this.#isAsked ||= report.isAsking;
    }
  }

  /** From time to time: asks, answers, and passes on what is new. */
  check(): void {
    const { chain, clock } = this.#parts;
    if (chain.selfIndex === undefined) return;
    const nowMs = clock.monotonicMs();
    const periodMs = Math.max(PERIOD_MS, quietMs(chain.validators));
    const isAsking = this.#mustAsk(nowMs, periodMs);
    if ((isAsking || this.#isAsked) && nowMs - this.#signedAtMs >= periodMs) this.#sign(isAsking);
    if (this.#unsent.size > 0 && nowMs - this.#sentAtMs >= allToAllMs(chain.validators))
      this.#send();
  }

  /** By validator index. Only reports count that were signed after this process began to ask. */
  #reportedHeights(): Map<number, Height> {
    const { chain, clock, precisionMs } = this.#parts;
    const heights = new Map<number, Height>();
    if (this.#askingSinceMs === Infinity) return heights;
    const askedAtMs = clock.nowMs() - (clock.monotonicMs() - this.#askingSinceMs);
    for (const [index, { nodeKey }] of chain.validators.entries()) {
      const report = this.#reports.get(toHex(nodeKey));
      if (report !== undefined && report.timeMs > askedAtMs + precisionMs)
        heights.set(index, report.height);
    }
    return heights;
  }

  #mustAsk(nowMs: number, periodMs: number): boolean {
    const { chain, hold, peers } = this.#parts;
    const { awaitedPower } = hold;
    const links = peers.validators().length;
    if (awaitedPower === 0) this.#askingSinceMs = Infinity;
    const knowsEnough = awaitedPower === 0 || this.powerUpTo(chain.head.height) >= awaitedPower;
    if (knowsEnough || links === 0 || links > this.#mostLinks) this.#waitingSinceMs = nowMs;
    this.#mostLinks = Math.max(this.#mostLinks, links);
    if (knowsEnough) return false;
    const hearsEnough = this.powerUpTo(Infinity) >= awaitedPower;
    const periods = hearsEnough ? PERIODS_FOR_CATCH_UP : PERIODS_FOR_LINKS;
    return nowMs - this.#waitingSinceMs >= periods * periodMs;
  }

  #sign(isAsking: boolean): void {
    const { chain, clock, identity, log } = this.#parts;
    const { height } = chain.head;
    const body = { height, timeMs: Math.floor(clock.nowMs()), isAsking };
    const signature = identity.sign(heightReportSignBytes(chain.verifyContext.genesisHash, body));
    const { nodeKey } = identity;
    this.#unsent.set(toHex(nodeKey), { ...body, nodeKey, signature });
    this.#signedAtMs = clock.monotonicMs();
    this.#isAsked = false;
    if (!isAsking || this.#askingSinceMs !== Infinity) return;
    this.#askingSinceMs = this.#signedAtMs;
    log.info({ height }, "too few linked validators confirm this height: asking all validators");
  }

  #send(): void {
    const { chain, clock, outbound, peers } = this.#parts;
    const keys = new Set(chain.validators.map(({ nodeKey }) => toHex(nodeKey)));
    for (const key of this.#reports.keys()) if (!keys.has(key)) this.#reports.delete(key);
    const reports = [...keys].flatMap((key) => this.#unsent.get(key) ?? []);
    const takers = peers.validators().filter(({ peer }) => peer.version >= REPORTS_VERSION);
    outbound.toEach(takers, { type: "heightReports", reports });
    this.#unsent.clear();
    this.#sentAtMs = clock.monotonicMs();
  }
}
