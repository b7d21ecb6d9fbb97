// Everything between peers that is not consensus: heights, blocks for catch-up, transactions, addresses,
// round-trip times. Claims are hints; what matters is verified where it is used.

import type { UnixMs } from "@timecoin/protocol/types/chain";
import { MAX_PEER_ADDRESSES } from "@timecoin/protocol/types/limits";
import type { Clock, Log, Metrics, Peer, Store, Transport } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { BlockBodies } from "../gossip/block-bodies.ts";
import type { CompactProposals } from "../gossip/compact-proposals.ts";
import type { EvidenceExchange } from "../gossip/evidence-exchange.ts";
import type { Forwarding } from "../gossip/forwarding.ts";
import type { ProposalFetch } from "../gossip/proposal-fetch.ts";
import type { OtherMessage } from "../inbound/inbound.ts";
import type { Work } from "../inbound/work-lane.ts";
import type { ClockGuard } from "../safety/clock-guard.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";
import type { HeightReports } from "../safety/height-reports.ts";
import type { BlockRepair } from "../sync/block-repair.ts";
import { blockResponse, hasSendCapacity } from "../sync/block-responses.ts";
import type { CatchUp } from "../sync/catch-up.ts";
import type { HeightClaims } from "../sync/height-claims.ts";
import type { SnapshotResponses } from "../sync/snapshot-responses.ts";
import type { DriverPool, TxRelay } from "../transactions/tx-relay.ts";
import type { Outbound } from "./outbound.ts";
import type { PeerBook, PeerState } from "./peer-book.ts";
import type { Reachability } from "./reachability.ts";

const GREETED_TXS = 1_000;
/** Pings that follow each other on a new link, so that its delay is known soon (driver/timing/timing.ts). */
const FIRST_PINGS = 8;
/** In a large set the delay is taken from many links, so each needs fewer. */
const FEW_FIRST_PINGS = 2;
/** A new link is told addresses whenever more are known, so that a young network finds itself; then at each twelfth greeting. */
const NEW_LINK_MS = 30_000;
const GREETINGS_PER_INTRODUCTION = 12;
/** What each validator tells each other one grows with n². Beyond so many links to validators they take turns. */
const MANY_LINKS = 30;
/** A ping every 15 s: the clock guard still has two answers of each validator. */
const TURNS = 3;

export interface PeerMessagesOptions {
  readonly clock: Clock;
  readonly store: Store;
  readonly transport: Transport;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly chain: ChainState;
  readonly pool: DriverPool;
  readonly peers: PeerBook;
  readonly outbound: Outbound;
  readonly relay: TxRelay;
  readonly catchUp: CatchUp;
  readonly exchange: EvidenceExchange;
  readonly forks: ForkWatch;
  readonly heights: HeightClaims;
  readonly reports: Pick<HeightReports, "received">;
  readonly repair: BlockRepair;
  readonly clocks: ClockGuard;
  readonly compact: CompactProposals;
  readonly bodies: BlockBodies;
  readonly snapshots: SnapshotResponses;
  readonly proposals: ProposalFetch;
  readonly reach: Reachability;
  readonly forwarding: Pick<Forwarding, "reached">;
  /** A peer has said where it is. */
  readonly onCompared: () => void;
}

export class PeerMessages {
  readonly #options: PeerMessagesOptions;
  #nonce = 0;
  #greetings = 0;

  constructor(options: PeerMessagesOptions) {
    this.#options = options;
  }

  connected(peer: Peer): void {
    const { peers, outbound, relay, pool, exchange } = this.#options;
    if (!exchange.admits(peer)) return;
    peers.connected(peer);
    outbound.to(peer.id, { type: "status", status: this.#status() });
    this.#options.reach.connected(peer);
    relay.greet(peer, pool.ids(GREETED_TXS));
    exchange.greet(peer);
    this.#ping(peer);
    this.#introduce(peer);
  }

  disconnected(peer: Peer): void {
    this.#options.peers.disconnected(peer.id);
    this.#options.reach.disconnected(peer.id);
    this.#options.compact.disconnected(peer);
    this.#options.catchUp.disconnected(peer);
    this.#options.forks.disconnected(peer.id);
    this.#options.heights.disconnected(peer.id);
    this.#options.repair.disconnected(peer.id);
    this.#options.clocks.disconnected(peer.id);
    this.#options.relay.disconnected(peer.id);
    this.#options.outbound.disconnected(peer.id);
  }

  /**
   * Tells peers our height, after each commit.
   * @param isShown the leader has shown the commit to all validators: then they are told in turns.
   */
  announceHeight(isShown: boolean): void {
    const { peers, chain, outbound } = this.#options;
    const told = isShown ? this.#inTurn(chain.head.height) : peers.all();
    outbound.toEach(told, { type: "status", status: this.#status() });
  }

  /** From time to time: round-trip times, heights and addresses. */
  greet(): void {
    const { peers, outbound, clock } = this.#options;
    this.#greetings++;
    const isDue = this.#greetings % GREETINGS_PER_INTRODUCTION === 0;
    const greeted = isDue ? peers.all() : this.#inTurn(this.#greetings);
    outbound.toEach(greeted, { type: "status", status: this.#status() });
    const known = this.#options.transport.known().length;
    for (const { peer, addressesSent } of greeted) {
      this.#ping(peer);
      const isNew = clock.nowMs() - peer.connectedAtMs < NEW_LINK_MS;
      if (isDue || (isNew && known > addressesSent)) this.#introduce(peer);
    }
  }

  /** All peers; but of more than MANY_LINKS validators each one only in every third turn. */
  #inTurn(turn: number): readonly PeerState[] {
    const { peers, chain } = this.#options;
    if (peers.validators().length <= MANY_LINKS) return peers.all();
    const own = turn + (chain.selfIndex ?? 0);
    return peers
      .all()
      .filter(({ validatorIndex: index }) => index === undefined || (own + index) % TURNS === 0);
  }

  /** What is left to do of it, if it is done in pieces. */
  handle(peer: Peer, message: OtherMessage): Work | undefined {
    switch (message.type) {
      case "getBlocks":
        if (hasSendCapacity(this.#options, peer.id))
          return blockResponse(this.#options, peer, message.request);
        this.#options.metrics.count("p2p_dropped_total", { reason: "answerRoom" });
        return undefined;
      case "txs":
        return this.#options.relay.received(peer, message.transactions);
      default:
        this.#handleWhole(peer, message);
        return undefined;
    }
  }

  #handleWhole(
    peer: Peer,
    message: Exclude<OtherMessage, { readonly type: "getBlocks" | "txs" }>,
  ): void {
    const { peers, catchUp, forks, outbound, relay, transport, clock, log } = this.#options;
    switch (message.type) {
      case "status":
        peers.claim(peer.id, message.status);
        this.#options.heights.claimed(peer, message.status.height);
        this.#options.onCompared();
        this.#checkClaim(peer);
        return catchUp.advance();
      case "blocks": {
        if (forks.answered(peer, message.requestId, message.blocks)) return;
        if (this.#options.repair.answered(peer, message.requestId, message.blocks)) return;
        const fault = catchUp.answered(peer, message.requestId, message.blocks);
        if (fault !== undefined) log.debug({ peer: peer.id }, fault);
        return;
      }
      case "reach":
        if (this.#options.reach.claimed(peer, message.missing))
          this.#options.forwarding.reached(peer);
        return;
      case "heightReports":
        this.#options.reports.received(peer, message.reports);
        return this.#options.onCompared();
      case "txIds":
        return relay.announced(peer, message.witnessIds);
      case "getTxs":
        return relay.requested(peer, message.witnessIds);
      case "getProposal":
        return this.#options.proposals.requested(peer, message.height, message.blockHash);
      case "getBlockTxs":
        return this.#options.bodies.requested(peer, message.request);
      case "getSnapshot":
        return this.#options.snapshots.asked(peer, message);
      case "getSnapshotChunk":
        return this.#options.snapshots.askedChunk(peer, message.request);
      case "snapshot":
      case "snapshotChunk":
        // Only driver/state-sync asks for these, before the driver starts.
        return;
      case "blockTxs":
        return this.#options.compact.answered(peer, message.requestId, message.transactions);
      case "ping":
        outbound.to(peer.id, { type: "pong", nonce: message.nonce, nowMs: clock.nowMs() });
        return;
      case "pong":
        return this.#ponged(peer, message.nonce, message.nowMs);
      case "peers":
        return transport.learn(message.addresses, peer.id);
    }
  }

  #ping(peer: Peer): void {
    const { peers, outbound, clock } = this.#options;
    this.#nonce = (this.#nonce + 1) % 2 ** 32;
    const nonce = this.#nonce;
    if (outbound.to(peer.id, { type: "ping", nonce })) {
      peers.pinged(peer.id, nonce, clock.monotonicMs());
    }
  }

  #ponged(peer: Peer, nonce: number, theirNowMs: UnixMs): void {
    const { peers, chain, clock, clocks, metrics } = this.#options;
    const roundTripMs = peers.ponged(peer.id, nonce, clock.monotonicMs());
    if (roundTripMs === undefined) return;
    metrics.observe("p2p_rtt_seconds", roundTripMs / 1_000);
    clocks.heard(peer.id, roundTripMs, theirNowMs);
    const wanted = chain.validators.length - 1 > MANY_LINKS ? FEW_FIRST_PINGS : FIRST_PINGS;
    if ((peers.get(peer.id)?.rttSamples ?? wanted) < wanted) this.#ping(peer);
  }

  #checkClaim(peer: Peer): void {
    const state = this.#options.peers.get(peer.id);
    if (state !== undefined) this.#options.forks.claimed(state);
  }

  #status() {
    const { height, blockHash } = this.#options.chain.head;
    return { height, baseHeight: this.#options.store.base(), blockHash };
  }

  /** Peer exchange: the addresses known here, so that a node needs only a few to start from. */
  #introduce(peer: Peer): void {
    const addresses = this.#options.transport.known().slice(0, MAX_PEER_ADDRESSES);
    const state = this.#options.peers.get(peer.id);
    if (state !== undefined) state.addressesSent = addresses.length;
    if (addresses.length > 0) this.#options.outbound.to(peer.id, { type: "peers", addresses });
  }
}
