// How a fresh node joins by snapshot, before its driver starts (docs/adr/0025). It asks peers for the newest
// snapshot below the block that its operator trusts. It fetches the blocks from there down to the snapshot's,
// each proven by the hash in the one above. Then the state root of the snapshot's block proves the manifest, and
// the manifest each chunk, whoever sends it. Nothing of a peer is trusted, and nothing is signed.
//
// No await: frames, timers and finished writes come one after the other, as in the driver. What is proven goes to
// the sink, which makes a database of it. Bound: one question open for each peer.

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
const UNSOLICITED: Penalty = { severity: "load", points: 5, reason: "answers to no open question" };

export interface StateSyncOptions
  extends Pick<
    JoinTools,
    "clock" | "log" | "metrics" | "trust" | "refuseFirst" | "keepBlocks" | "sink"
  > {
  readonly transport: Transport;
  /** Whether it is a validator's node, as far as the genesis tells. */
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
  }

  /** What it does or waits for, in words. */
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

  /** Asks nothing more, and heeds nothing more. */
  stop(): void {
    this.#phase = undefined;
    this.#tick?.cancel();
  }

  /** Runs one input, then asks what is to be asked. */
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
      case "snapshot": {
        const asked = this.#answers(from, "snapshot", message.requestId);
        if (asked?.kind === "snapshot") this.#offered(from, asked.maxHeight, message.manifest);
        return;
      }
      case "blocks": {
        const asked = this.#answers(from, "blocks", message.requestId);
        if (asked?.kind === "blocks") this.#phase?.onBlocks?.(from, asked, message.blocks);
        return;
      }
      case "snapshotChunk": {
        const asked = this.#answers(from, "chunk", message.requestId);
        if (asked?.kind === "chunk") this.#phase?.onChunk?.(from, asked, message.records);
        return;
      }
      default:
        // Pings among them: the driver will answer, and until then the other side measures nothing.
        return;
    }
  }

  #offered(from: JoinedPeer, maxHeight: Height, manifest: SnapshotManifest | undefined): void {
    // No block has such a height, or nobody asked for it: proving it would be in vain.
    if (manifest !== undefined && (manifest.height < 1 || manifest.height > maxHeight))
      this.#penalize(
        from.peer,
        violation(`offers snapshot ${manifest.height}, asked for 1 to ${maxHeight}`),
      );
    else from.offer = manifest === undefined ? "none" : offerOf(manifest);
  }

  /** The question that this answers. What was not asked for, or comes too late, costs its sender a little. */
  #answers(
    from: JoinedPeer,
    kind: PeerRequest["kind"],
    requestId: number,
  ): PeerRequest | undefined {
    const request = this.#peers.takeRequest(from, kind, requestId);
    if (request === undefined) this.#penalize(from.peer, UNSOLICITED);
    return request;
  }

  /** A question that will not be answered. */
  #lost(request: PeerRequest | undefined): void {
    if (request?.kind === "chunk") this.#phase?.onChunkLost?.(request);
  }

  #advance(): void {
    for (const request of this.#peers.overdue()) this.#lost(request);
    const maxHeight = this.#phase?.maxHeight;
    if (maxHeight !== undefined) this.#askForOffers(maxHeight);
    this.#phase?.advance();
  }

  /** Of everybody who has not said yet which snapshot it has; a newcomer may have the one that is being taken. */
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

  /** From time to time: what it does and what it waits for. */
  #report(): void {
    const { clock, log } = this.#options;
    if (clock.monotonicMs() - this.#loggedAtMs < PROGRESS_MS) return;
    this.#loggedAtMs = clock.monotonicMs();
    log.info({ peers: this.#peers.all().length }, `joining by snapshot: ${this.state}`);
  }
}
