// After a start, a validator must learn the heights of others before it signs (sign-hold.ts). Normally their statuses
// are enough, but in a ring or a star it has too few links. Then it asks all validators for signed height reports,
// which every validator forwards (docs/design/signing.md#height-reports).
//
// Its challenge (`requestNonce`) is the random nonce of its start. Only a report that repeats the nonce (in
// `responseNonces`) counts, so a replayed one never does.
//
// Bounds: one report is kept per validator. Each link gets at most one frame per call of check().

import { toHex } from "@timecoin/protocol/codec/hex";
import { heightReportSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import type { HashHex, Height } from "@timecoin/protocol/types/chain";
import type { HeightReport } from "@timecoin/protocol/types/consensus";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { Clock, Log, NodeSigner, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { allToAllMs, type CoreSharing, quietMs } from "../peers/all-to-all.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import type { Reachability } from "../peers/reachability.ts";
import type { SignHold } from "./sign-hold.ts";

/** The least time between two reports of one validator. Large sets take longer. */
const PERIOD_MS = 1_000;
/** A validator with too few links asks after this many periods without a further link. */
const PERIODS_FOR_LINKS = 2;
/** After this many periods it asks in any case, because peers may report false heights, or connect late on purpose. */
const PERIODS_AT_MOST = 10;
/** A report from further in the future is dropped. It would hide the next reports of its signer. */
const MAX_AHEAD_MS = 60_000;
/** Frames that are read from one link. An honest peer sends two per second. */
const FRAMES_PER_SECOND = 3;
const NO_CHALLENGE = 0n;

export interface HeightReportsOptions extends CoreSharing {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly log: Log;
  readonly chain: Pick<ChainState, "head" | "validators" | "selfIndex" | "verifyContext">;
  readonly identity: NodeSigner;
  readonly startNonce: bigint;
  readonly hold: Pick<SignHold, "awaitedPower">;
  readonly peers: Pick<PeerBook, "validators" | "claimedHeights">;
  readonly outbound: Pick<Outbound, "toEach">;
  readonly penalize: Penalize;
  readonly reach: Pick<Reachability, "reportUnheard">;
}

export class HeightReports {
  readonly #options: HeightReportsOptions;
  /** The newest report of each validator, by node key. */
  readonly #reports = new Map<HashHex, HeightReport>();
  readonly #unsent = new Map<HashHex, HeightReport>();
  /** The heights in the responses to this node's challenge, by node key. */
  readonly #responseHeights = new Map<HashHex, Height>();
  readonly #budgets = new WeakMap<Peer, TokenBucket>();
  /** A challenge has arrived since this node's last report. */
  #isAsked = false;
  /** This node's last report holds a challenge. The next one withdraws it, so that nobody repeats it forever. */
  #isChallengeOpen = false;
  #hasAsked = false;
  #mostLinks = 0;
  /** These four are monotonic. */
  #waitingSinceMs: number | undefined;
  #linkedAtMs = 0;
  #signedAtMs = -Infinity;
  #sentAtMs = -Infinity;

  constructor(options: HeightReportsOptions) {
    this.#options = options;
  }

  /** Power of the other validators that report `height` or less: on their own link, or in a response. */
  powerUpTo(height: Height): number {
    const { chain, peers } = this.#options;
    const claims = peers.claimedHeights();
    let sum = 0;
    for (const [index, { nodeKey, power }] of chain.validators.entries()) {
      const claim = claims.get(index);
      const responded =
        this.#responseHeights.size === 0 ? undefined : this.#responseHeights.get(toHex(nodeKey));
      if (claim === undefined && responded === undefined) continue;
      if (Math.max(claim ?? 0, responded ?? 0) <= height) sum += power;
    }
    return sum;
  }

  /** Reports that a link brought. A wrong signature costs the peer its link. */
  received(peer: Peer, reports: readonly HeightReport[]): void {
    const { chain, penalize, startNonce } = this.#options;
    if (chain.selfIndex === undefined || !this.#admits(peer)) return;
    const { verify, genesisHash } = chain.verifyContext;
    const byKey = new Map(reports.map((report) => [toHex(report.nodeKey), report]));
    for (const [index, { nodeKey }] of chain.validators.entries()) {
      const key = toHex(nodeKey);
      const report = byKey.get(key);
      if (report === undefined || index === chain.selfIndex || !this.#isNew(key, report)) continue;
      if (report.responseNonces.length > chain.validators.length) continue;
      if (!verify(report.signature, heightReportSignBytes(genesisHash, report), nodeKey)) {
        penalize(peer, violation("height report with a wrong signature"));
        return;
      }
      this.#reports.set(key, report);
      this.#unsent.set(key, report);
      if (report.requestNonce !== NO_CHALLENGE) this.#isAsked = true;
      if (report.responseNonces.includes(startNonce)) this.#responseHeights.set(key, report.height);
    }
  }

  /** Called periodically. Sends this node's challenge and responses, and forwards new reports. */
  check(): void {
    const { chain, clock, hold } = this.#options;
    if (chain.selfIndex === undefined) return;
    if (hold.awaitedPower === 0) this.#responseHeights.clear();
    const nowMs = clock.monotonicMs();
    const periodMs = Math.max(PERIOD_MS, quietMs(chain.validators, this.#options));
    const isAsking = this.#mustAsk(nowMs, periodMs);
    const isDue = nowMs - this.#signedAtMs >= periodMs;
    if (isDue && (isAsking || this.#isAsked || this.#isChallengeOpen)) this.#sign(isAsking);
    if (
      this.#unsent.size > 0 &&
      nowMs - this.#sentAtMs >= allToAllMs(chain.validators, this.#options)
    )
      this.#send();
  }

  #admits(peer: Peer): boolean {
    const { clock, peers } = this.#options;
    if (!peers.validators().some((state) => state.peer.id === peer.id)) return false;
    const nowMs = clock.monotonicMs();
    const budget =
      this.#budgets.get(peer) ?? new TokenBucket(FRAMES_PER_SECOND, FRAMES_PER_SECOND, nowMs);
    this.#budgets.set(peer, budget);
    return budget.affords(1, nowMs);
  }

  /** The kept report may lie in the future, too: after the clocks were corrected. */
  #isNew(key: HashHex, { timeMs }: HeightReport): boolean {
    const latestMs = this.#options.clock.nowMs() + MAX_AHEAD_MS;
    const keptMs = this.#reports.get(key)?.timeMs ?? 0;
    return timeMs <= latestMs && (timeMs > keptMs || keptMs > latestMs);
  }

  #mustAsk(nowMs: number, periodMs: number): boolean {
    const { awaitedPower } = this.#options.hold;
    const links = this.#options.peers.validators().length;
    if (awaitedPower === 0 || links === 0) return false;
    if (links > this.#mostLinks) this.#linkedAtMs = nowMs;
    this.#mostLinks = Math.max(this.#mostLinks, links);
    this.#waitingSinceMs ??= nowMs;
    if (nowMs - this.#waitingSinceMs >= PERIODS_AT_MOST * periodMs) return true;
    const hearsTooFew = this.powerUpTo(Infinity) < awaitedPower;
    return hearsTooFew && nowMs - this.#linkedAtMs >= PERIODS_FOR_LINKS * periodMs;
  }

  #sign(isAsking: boolean): void {
    const { chain, clock, identity, log, reach, startNonce } = this.#options;
    const { height } = chain.head;
    const body = {
      height,
      timeMs: Math.floor(clock.nowMs()),
      requestNonce: isAsking ? startNonce : NO_CHALLENGE,
      responseNonces: this.#openChallenges(),
    };
    const signature = identity.sign(heightReportSignBytes(chain.verifyContext.genesisHash, body));
    const { nodeKey } = identity;
    this.#unsent.set(toHex(nodeKey), { ...body, nodeKey, signature });
    this.#signedAtMs = clock.monotonicMs();
    this.#isAsked = false;
    this.#isChallengeOpen = isAsking;
    if (!isAsking || this.#hasAsked) return;
    this.#hasAsked = true;
    // A validator that lost its sign state must also see the votes: blocks from catch-up extend its wait.
    reach.reportUnheard();
    log.info({ height }, "too few linked validators confirm this height: asking all validators");
  }

  /** Every report responds to all challenges. Otherwise a relay could hide a response by rushing a later report. */
  #openChallenges(): bigint[] {
    return this.#keys()
      .map((key) => this.#reports.get(key)?.requestNonce ?? NO_CHALLENGE)
      .filter((requestNonce) => requestNonce !== NO_CHALLENGE);
  }

  #keys(): readonly HashHex[] {
    return this.#options.chain.validators.map(({ nodeKey }) => toHex(nodeKey));
  }

  #send(): void {
    const { clock, outbound, peers } = this.#options;
    const keys = new Set(this.#keys());
    for (const key of this.#reports.keys()) if (!keys.has(key)) this.#reports.delete(key);
    const reports = [...keys].flatMap((key) => this.#unsent.get(key) ?? []);
    outbound.toEach(peers.validators(), { type: "heightReports", reports });
    this.#unsent.clear();
    this.#sentAtMs = clock.monotonicMs();
  }
}
