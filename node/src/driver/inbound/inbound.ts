// Decodes a peer's frame and routes the message to the feature that owns its type. Nothing that a peer sends makes
// this throw: a frame that does not decode is a protocol violation.

import type { Message } from "@timecoin/protocol/codec/frames";
import type { Metrics, Peer } from "../../ports.ts";
import type { Work } from "../feature.ts";
import type { Gossip } from "../gossip/gossip.ts";
import type { Heartbeat } from "../peers/heartbeat.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { decodeOrPenalize, type Penalize } from "../peers/penalties.ts";
import { heightOf, isOfVoters } from "../peers/voter-links.ts";
import type { Safety } from "../safety/safety.ts";
import type { Sync } from "../sync/sync.ts";
import type { RoundTrips } from "../timing/round-trips.ts";
import type { TxRelay } from "../transactions/tx-relay.ts";

export interface InboundOptions {
  readonly metrics: Metrics;
  readonly penalize: Penalize;
  readonly decode?: ((frame: Uint8Array) => Message) | undefined;
  readonly peers: Pick<PeerBook, "reached">;
  readonly safety: Safety;
  readonly gossip: Gossip;
  readonly transactions: TxRelay;
  readonly sync: Sync;
  readonly roundTrips: RoundTrips;
  readonly heartbeat: Heartbeat;
}

export class Inbound {
  readonly #options: InboundOptions;

  constructor(options: InboundOptions) {
    this.#options = options;
  }

  /** Returns the remaining work if the frame is handled incrementally. */
  dispatch(sender: Peer, frame: Uint8Array): Work | undefined {
    const { metrics, peers, sync } = this.#options;
    const message = decodeOrPenalize(this.#options, sender, frame);
    if (message === undefined) return undefined;
    const labels = { direction: "in", type: message.type } as const;
    metrics.count("p2p_messages_total", labels);
    metrics.count("p2p_bytes_total", labels, frame.length);
    // A consensus message stands in for a status: its sender has the block before.
    const hasAdvanced = isOfVoters(message) && peers.reached(sender.id, heightOf(message) - 1);
    const work = this.#route(sender, message, frame);
    if (hasAdvanced) sync.catchUp.advance();
    return work;
  }

  #route(sender: Peer, message: Message, frame: Uint8Array): Work | undefined {
    const { safety, gossip, transactions, sync, roundTrips, heartbeat } = this.#options;
    switch (message.type) {
      case "vote":
      case "proposal":
      case "compactProposal":
      case "blockPart":
      case "certificate":
      case "roundCertificate":
      case "evidence":
      case "getProposal":
      case "getBlockTxs":
      case "blockTxs":
      case "reach":
        return gossip.onMessage(sender, message, frame);
      case "txIds":
      case "getTxs":
      case "txs":
      case "forwardedTxs":
        return transactions.onMessage(sender, message);
      case "status":
        heartbeat.onStatus(sender, message.status.height);
        return sync.onMessage(sender, message);
      case "getBlocks":
      case "blocks":
      case "getSnapshot":
      case "snapshot":
      case "getSnapshotChunk":
      case "snapshotChunk":
        return sync.onMessage(sender, message);
      case "heightReports":
        return safety.onMessage(sender, message);
      case "ruleSupport":
        // Only validators of 0.3.0 send it, and they need no response.
        return undefined;
      case "ping":
      case "pong":
        return roundTrips.onMessage(sender, message);
      case "peers":
        return heartbeat.onMessage(sender, message);
    }
  }
}
