// Decides when each frame is handled (docs/design/peers.md#work-budget):
// 1. At once: consensus messages from validators, what they forward for this node's block, and responses to this
// node's requests.
// 2. In the validators' lane: their other work, such as transactions and blocks.
// 3. In the untrusted lane: everything else. The transport keeps that account, because it also
// measures what these frames cost before they arrive here.
// Lanes work in slices (work-lane.ts). A frame that can be dropped by its first byte and its sender is not decoded.

import { unreadCostMs } from "@timecoin/protocol/codec/frame-costs";
import { frameTypeOf, type MessageType } from "@timecoin/protocol/codec/frames";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { Clock, Metrics, Peer, ScoredPenalty, Timer, Transport } from "../../ports.ts";
import type { Work } from "../feature.ts";
import { UntrustedSampler } from "../gossip/untrusted-messages.ts";
import { isResponse, type OpenRequests } from "../peers/open-requests.ts";
import type { Penalize } from "../peers/penalties.ts";
import { IS_OF_VOTERS, type VoterLinks } from "../peers/voter-links.ts";
import type { TxFlow } from "../transactions/tx-flow.ts";
import type { Inbound } from "./inbound.ts";
import { WorkLane, type WorkShare } from "./work-lane.ts";

/** The validators' lane: milliseconds of work per second, and the burst after an idle period. */
const VALIDATORS_MS_PER_SEC = 500;
const VALIDATORS_BURST_MS = 100;
/** Queued bytes per peer. */
const VALIDATOR_BYTES = 4 * 1024 * 1024;
const UNTRUSTED_BYTES = 256 * 1024;

/** By the reason for which a frame is dropped. */
const PENALTIES = {
  /** The peer's queue is full. */
  load: { severity: "load", points: 1, reason: "frames that are dropped: load" },
  /** An honest peer sends a few at most: responses to requests on a link that has since been replaced. */
  unsolicited: { severity: "misbehavior", points: 5, reason: "answers that nobody asked for" },
  /** A validator that has not yet seen its own exit still votes at each height. So this costs almost nothing. */
  notValidator: { severity: "load", points: 0.01, reason: "frames that are dropped: notValidator" },
} as const satisfies Record<string, ScoredPenalty>;

/** These are queued even if a validator sends them. */
const MAY_WAIT: ReadonlySet<MessageType | undefined> = new Set<MessageType>([
  "getBlocks",
  "getSnapshot",
  "getSnapshotChunk",
  "txIds",
  "getTxs",
  "txs",
  "forwardedTxs",
  "peers",
  "heightReports",
]);

export interface InboundSchedulerOptions {
  readonly clock: Clock;
  readonly voters: Pick<VoterLinks, "has">;
  readonly requests: Pick<OpenRequests, "answered">;
  readonly transport: Pick<Transport, "workWaitMs" | "worked">;
  readonly flow: Pick<TxFlow, "isUrgent">;
  readonly penalize: Penalize;
  readonly metrics: Metrics;
  readonly inbound: Pick<Inbound, "dispatch">;
}

export class InboundScheduler {
  readonly #options: InboundSchedulerOptions;
  readonly #voters: InboundSchedulerOptions["voters"];
  readonly #validators: WorkLane;
  readonly #untrusted: WorkLane;
  readonly #sampler: UntrustedSampler;
  #timer: Timer | undefined;
  /** The timer waits for peers that are held or have used up their share. Other peers need not wait for it. */
  #isResting = false;

  constructor(options: InboundSchedulerOptions) {
    this.#options = options;
    const { clock, inbound, metrics, transport } = options;
    this.#voters = options.voters;
    this.#sampler = new UntrustedSampler(clock);
    const lane = (
      whose: "validators" | "strangers",
      share: WorkShare,
      maxBytes: number,
    ): WorkLane => {
      const worked = (ms: number): void =>
        metrics.count("p2p_work_seconds_total", { lane: whose }, ms / 1_000);
      return new WorkLane({ clock, share, maxBytes, inbound, worked });
    };
    this.#validators = lane("validators", validatorsShare(clock), VALIDATOR_BYTES);
    const untrustedShare: WorkShare = {
      waitMs: (peerId) => transport.workWaitMs(peerId),
      spend: (peerId, ms) => transport.worked(peerId, ms),
    };
    this.#untrusted = lane("strangers", untrustedShare, UNTRUSTED_BYTES);
  }

  onFrame(peer: Peer, frame: Uint8Array): void {
    const type = frameTypeOf(frame);
    const isVoter = this.#voters.has(peer);
    if ((IS_OF_VOTERS.has(type) || type === "forwardedTxs") && !isVoter) {
      if (this.#sampler.takes(peer.id, type)) this.#enqueue(peer, frame);
      else this.#drop(peer, frame, "notValidator");
    } else if (isResponse(type) && !this.#options.requests.answered(peer.id, type)) {
      this.#drop(peer, frame, "unsolicited");
    } else if (type === "forwardedTxs" && this.#options.flow.isUrgent(peer.id, frame.length)) {
      const work = this.#options.inbound.dispatch(peer, frame);
      if (work !== undefined) finish(work);
    } else if (MAY_WAIT.has(type) || (!isVoter && !isResponse(type))) {
      this.#enqueue(peer, frame);
    } else {
      this.#options.inbound.dispatch(peer, frame);
    }
  }

  /** Delays the queued work of a peer that has wasted this node's time. */
  delay(peer: Peer, ms: number): void {
    this.#laneOf(peer).hold(peer.id, ms);
  }

  onDisconnect(peerId: string): void {
    this.#validators.disconnected(peerId);
    this.#untrusted.disconnected(peerId);
    this.#sampler.disconnected(peerId);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#validators.clear();
    this.#untrusted.clear();
  }

  #laneOf(peer: Peer): WorkLane {
    return this.#voters.has(peer) ? this.#validators : this.#untrusted;
  }

  #enqueue(peer: Peer, frame: Uint8Array): void {
    if (!this.#laneOf(peer).add(peer, frame)) {
      this.#drop(peer, frame, "load");
    } else if (this.#timer === undefined || this.#isResting) {
      this.#timer?.cancel();
      // The transport measures the delivery of a frame, so an untrusted peer's work must not run inside it.
      if (this.#voters.has(peer)) this.#turn();
      else this.#turnIn(0);
    }
  }

  #turnIn(delayMs: number): void {
    this.#isResting = delayMs > 0;
    this.#timer = this.#options.clock.startTimer(delayMs, () => this.#turn());
  }

  /** Runs one slice of each lane, the validators' first. */
  #turn(): void {
    this.#timer = undefined;
    const waits = [this.#validators.turn(), this.#untrusted.turn()];
    const soonestMs = Math.min(...waits.filter((ms) => ms !== undefined));
    if (soonestMs === Infinity || this.#timer !== undefined) return;
    this.#turnIn(soonestMs);
  }

  #drop(peer: Peer, frame: Uint8Array, reason: keyof typeof PENALTIES): void {
    this.#options.metrics.count("p2p_dropped_total", { reason });
    this.#laneOf(peer).charge(peer.id, unreadCostMs(frame));
    this.#options.penalize(peer, PENALTIES[reason]);
  }
}

function finish(work: Work): void {
  while (work() !== undefined);
}

/** One budget for all validators. Taking turns in the lane keeps it fair. */
function validatorsShare(clock: Pick<Clock, "monotonicMs">): WorkShare {
  const bucket = new TokenBucket(VALIDATORS_MS_PER_SEC, VALIDATORS_BURST_MS, clock.monotonicMs());
  return {
    waitMs: () => bucket.take(0, clock.monotonicMs()),
    spend: (_peerId, ms) => void bucket.take(ms, clock.monotonicMs()),
  };
}
