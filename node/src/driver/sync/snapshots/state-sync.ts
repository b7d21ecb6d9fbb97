// How a new node joins from a snapshot, before its driver starts (docs/design/storage.md#snapshots). It asks peers for
// the newest snapshot below the block that its operator trusts. It fetches the blocks from there down to the
// snapshot's, each proven by the hash in the one above. That block's state root proves the manifest, and the manifest
// proves each chunk, whoever sends it. No peer is trusted, and nothing is signed.
//
// As in the driver, frames, timers and finished writes are handled one at a time, without await. Proven data goes to
// the sink, which builds the database. Bound: one open request per peer.

import { encodeFrame } from "@timecoin/protocol/codec/frames";
import type { Height } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import type { Peer, Timer, Transport } from "../../../ports.ts";
import {
  decodeOrPenalize,
  type Penalize,
  type Penalty,
  penalties,
  violation,
} from "../../peers/penalties.ts";
import { Warnings } from "../../peers/warnings.ts";
import { ChoosingSnapshot } from "./choosing.ts";
import { type JoinedPeer, JoinedPeers, offerOf, type PeerRequest } from "./joined-peers.ts";
import type { JoinTools, Phase, StateSyncOutcome } from "./phase.ts";

const TICK_MS = 250;
const PROGRESS_MS = 5_000;
const REQUEST_MS = 5_000;
/** A peer closes a link that stays silent, and a download may need none of its blocks or chunks for a long time. */
const PING_MS = 30_000;
const UNSOLICITED: Penalty = { severity: "load", points: 5, reason: "answers to no open question" };

export interface StateSyncOptions
  extends Pick<
    JoinTools,
    | "clock"
    | "log"
    | "metrics"
    | "trust"
    | "refuseFirst"
    | "refuseTrusted"
    | "keepBlocks"
    | "maxWaitMs"
    | "maxSearchMs"
    | "sink"
  > {
  readonly transport: Transport;
  /** Whether it is a validator's node, according to the genesis. */
  readonly isValidator: (peer: Peer) => boolean;
  readonly done: (outcome: StateSyncOutcome) => void;
  /** It cannot go on. */
  readonly failed: (error: unknown) => void;
}

export class StateSync {
  readonly #options: StateSyncOptions;
  readonly #peers: JoinedPeers;
  readonly #penalize: Penalize;
  readonly #warnings: Warnings;
  readonly #tools: JoinTools;
  /** Undefined: it has ended. */
  #phase: Phase | undefined;
  #loggedAtMs: number;
  #pingedAtMs: number;
  #writes = 0;
  #tick: Timer | undefined;

  constructor(options: StateSyncOptions) {
    this.#options = options;
    this.#peers = new JoinedPeers(options);
    this.#warnings = new Warnings(options);
    const penalize = penalties({ ...options, warnings: this.#warnings });
    this.#penalize = (peer, penalty) => {
      penalize(peer, penalty);
      if (penalty.severity !== "violation") return;
      // Its link ends later; it is asked nothing more.
      this.#lost(this.#peers.disconnected(peer.id));
    };
    this.#tools = {
      ...options,
      peers: this.#peers,
      penalize: this.#penalize,
      search: () =>
        options.transport.searchPeers?.((peerId) => this.#isSendingBlocks(peerId)) ?? false,
      writes: () => this.#writes,
      write: (write) => this.#write(write),
      enter: (phase) => {
        this.#phase = phase;
        phase.advance();
      },
      restart: (why) => this.#restart(why),
      finish: (head) => this.#finish(head),
      end: (outcome) => {
        this.stop();
        options.done(outcome);
      },
    };
    this.#phase = new ChoosingSnapshot(this.#tools);
    this.#loggedAtMs = options.clock.monotonicMs();
    this.#pingedAtMs = this.#loggedAtMs;
  }

  /** What it is doing or waiting for, for logs and status. */
  get state(): string {
    return this.#phase?.state ?? "writing the last of it";
  }

  start(): void {
    this.#options.transport.start({
      connected: (peer) => this.#guard(() => this.#peers.connected(peer)),
      disconnected: (peer) => this.#guard(() => this.#lost(this.#peers.disconnected(peer.id))),
      frame: (peer, frame) => this.#guard(() => this.#frame(peer, frame)),
    });
    this.#startTick();
  }

  /** Sends no more requests and ignores all input. */
  stop(): void {
    this.#phase = undefined;
    this.#tick?.cancel();
  }

  /** Handles one input, then sends the next requests. */
  #guard(input: () => void): void {
    if (this.#phase === undefined) return;
    try {
      input();
      this.#advance();
    } catch (error) {
      this.stop();
      this.#options.failed(error);
    }
  }

  #startTick(): void {
    this.#tick = this.#options.clock.startTimer(TICK_MS, () => {
      this.#guard(() => {
        this.#warnings.check();
        this.#report();
        this.#pingPeers();
      });
      if (this.#phase !== undefined) this.#startTick();
    });
  }

  #frame(peer: Peer, frame: Uint8Array): void {
    const from = this.#peers.get(peer.id);
    const message = from && decodeOrPenalize(this.#tools, peer, frame);
    if (from === undefined || message === undefined) return;
    switch (message.type) {
      case "status":
        from.claim = message.status;
        return;
      case "peers":
        this.#options.transport.learn(message.addresses, peer.id);
        return;
      case "snapshot": {
        const asked = this.#matchingRequest(from, "snapshot", message.requestId);
        if (asked?.kind === "snapshot") this.#offered(from, asked.maxHeight, message.manifest);
        return;
      }
      case "blocks": {
        const asked = this.#matchingRequest(from, "blocks", message.requestId);
        if (asked?.kind === "blocks") this.#phase?.onBlocks?.(from, asked, message.blocks);
        return;
      }
      case "snapshotChunk": {
        const asked = this.#matchingRequest(from, "chunk", message.requestId);
        if (asked?.kind === "chunk") this.#phase?.onChunk?.(from, asked, message.records);
        return;
      }
      default:
        // Including pings: the driver will respond to them once it runs.
        return;
    }
  }

  #isSendingBlocks(peerId: string): boolean {
    return this.#peers.get(peerId)?.open?.request.kind === "blocks";
  }

  #offered(from: JoinedPeer, maxHeight: Height, manifest: SnapshotManifest | undefined): void {
    // A height outside the requested range is not worth proving.
    if (manifest !== undefined && (manifest.height < 1 || manifest.height > maxHeight))
      this.#penalize(
        from.peer,
        violation(`offers snapshot ${manifest.height}, asked for 1 to ${maxHeight}`),
      );
    else from.offer = manifest === undefined ? "none" : offerOf(manifest);
  }

  /** The request that a response belongs to. An unsolicited or late response costs its sender a few points. */
  #matchingRequest(
    from: JoinedPeer,
    kind: PeerRequest["kind"],
    requestId: number,
  ): PeerRequest | undefined {
    const request = this.#peers.takeRequest(from, kind, requestId);
    if (request === undefined) this.#penalize(from.peer, UNSOLICITED);
    return request;
  }

  /** A request that will not be answered. */
  #lost(request: PeerRequest | undefined): void {
    if (request?.kind === "chunk") this.#phase?.onChunkLost?.(request);
  }

  #advance(): void {
    for (const request of this.#peers.overdue()) this.#lost(request);
    const maxHeight = this.#phase?.maxHeight;
    if (maxHeight !== undefined) this.#askForOffers(maxHeight);
    this.#phase?.advance();
  }

  /** Asks each peer that has made no offer yet. A new peer may have the snapshot that is being downloaded. */
  #askForOffers(maxHeight: number): void {
    for (const peer of this.#peers.free()) {
      if (peer.offer === undefined)
        this.#peers.ask(peer, { kind: "snapshot", maxHeight }, REQUEST_MS);
    }
  }

  #write(write: (done: (error?: Error) => void) => void): void {
    this.#writes++;
    write((error) =>
      this.#guard(() => {
        this.#writes--;
        if (error !== undefined) throw error;
      }),
    );
  }

  #restart(why: string): void {
    this.#options.log.warn({ why }, "joining by snapshot begins again");
    this.#peers.forgetOffers();
    this.#phase = new ChoosingSnapshot(this.#tools);
    this.#write((done) => this.#options.sink.reset(done));
  }

  #finish(head: ChainHead): void {
    this.stop();
    this.#options.sink.finish(head, (error) => {
      if (error === undefined) this.#options.done("restored");
      else this.#options.failed(error);
    });
  }

  #pingPeers(): void {
    const { clock, transport } = this.#options;
    if (clock.monotonicMs() - this.#pingedAtMs < PING_MS) return;
    this.#pingedAtMs = clock.monotonicMs();
    const frame = encodeFrame({ type: "ping", nonce: 0 });
    for (const { peer } of this.#peers.all()) transport.send(peer.id, frame);
  }

  /** Logs the progress periodically. */
  #report(): void {
    const { clock, log } = this.#options;
    if (clock.monotonicMs() - this.#loggedAtMs < PROGRESS_MS) return;
    this.#loggedAtMs = clock.monotonicMs();
    log.info({ peers: this.#peers.all().length }, `joining by snapshot: ${this.state}`);
  }
}
