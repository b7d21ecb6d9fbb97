// One authenticated link: a WebSocket over TLS with a verified hello. It prioritizes outgoing
// frames, throttles a fast sender through TCP backpressure, detects a peer that does not read or
// is gone, and ends exactly once with one reason. Nothing is delivered after it ends.

import type { TLSSocket } from "node:tls";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { MAX_FRAME_BYTES } from "@timecoin/protocol/types/limits";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { RawData, WebSocket } from "ws";
import type { Clock, Timer } from "../../../ports.ts";
import {
  type CloseReason,
  type LinkEnd,
  reasonOf,
  reasonOfError,
  wireCode,
} from "../close-code.ts";
import type { Hello } from "../handshake/hello.ts";
import type { IpGroups } from "../ip-groups.ts";
import { FRAME_COST_BYTES, type PeerLimits } from "../limits.ts";
import { Outbox } from "./outbox.ts";
import type { BufferShare, UntrustedBuffer } from "./untrusted-budget.ts";
import { PIECE_MS, type WorkShare } from "./untrusted-budget.ts";

/** The result of the hello exchange: an open socket and the authenticated peer. */
export interface Channel {
  readonly ws: WebSocket;
  readonly socket: TLSSocket;
  readonly peerId: string;
  readonly nodeKey: Uint8Array;
  /** This node dialled. */
  readonly outbound: boolean;
  readonly ip: IpGroups;
  /** "nodeId@ip:port" of the other end of the socket. */
  readonly remoteAddress: string;
  /** The address that was dialled; undefined for an inbound link. */
  readonly dialledAddress: string | undefined;
  readonly hello: Hello;
}

/** Penalty points for link-level offences; isolation.ts has the thresholds. */
const MALFORMED_POINTS = 50;
const CONTROL_POINTS = 1;
const SLOW_POINTS = 20;

export interface LinkEvents {
  frame(link: Link, frame: Uint8Array): void;
  ended(link: Link, reason: LinkEnd): void;
  /** The peer broke a link rule or stalled the link. `reason` becomes a metric label. */
  misbehaved(link: Link, points: number, reason: string): void;
}

export interface LinkOptions {
  readonly clock: Clock;
  readonly limits: PeerLimits;
  readonly events: LinkEvents;
  readonly work: WorkShare;
  readonly buffer: UntrustedBuffer;
  /** Whether the peer is protected; if so, its frames are never held. */
  readonly isProtected: () => boolean;
}

/**
 * Blocks, snapshots and chunks are exempt from the work budget: unsolicited ones are dropped
 * cheaply.
 */
const RESPONSES: ReadonlySet<number | undefined> = new Set([0x22, 0x24, 0x26]);
/** No honest peer sends this many frames at once. */
const MAX_HELD_FRAMES = 1_000;
/**
 * This many may be held without penalty: an honest peer waits for responses, or sends a few per
 * second.
 */
const FREE_HELD_FRAMES = 64;
const FRAMES_A_POINT = 10;

export class Link {
  readonly channel: Channel;
  readonly #clock: Clock;
  readonly #limits: PeerLimits;
  readonly #events: LinkEvents;
  readonly #outbox: Outbox;
  readonly #budget: TokenBucket;
  readonly #work: WorkShare;
  readonly #buffer: BufferShare;
  readonly #isProtected: () => boolean;
  /** Frames held because their sender has used up its work budget; the socket is paused. */
  #held: Uint8Array[] = [];
  #workTimer: Timer | undefined;
  #resumeTimer: Timer | undefined;
  #graceTimer: Timer | undefined;
  #progress = { writes: 0, stalledMs: 0 };
  #silentMs = 0;
  /** Set once; a later close code from the peer does not change it. */
  #reason: CloseReason | undefined;
  #ended = false;
  #closeWhenFlushed = false;

  constructor(channel: Channel, options: LinkOptions) {
    this.channel = channel;
    this.#clock = options.clock;
    this.#limits = options.limits;
    this.#events = options.events;
    this.#work = options.work;
    this.#buffer = options.buffer.newPart(() => this.#endsNoFrame());
    this.#isProtected = options.isProtected;
    const nowMs = this.#clock.monotonicMs();
    this.#outbox = new Outbox(
      {
        write: (fragment, last, taken) => {
          channel.ws.send(fragment, { binary: true, fin: last }, () => {
            taken();
            if (this.#closeWhenFlushed && this.#outbox.pendingBytes === 0) this.#sendClose();
          });
        },
      },
      { maxBulkBytes: this.#limits.maxBulkBytes, maxTotalBytes: this.#limits.maxSendBufferBytes },
    );
    const burst = Math.max(this.#limits.rateBytesPerSec, 2 * MAX_FRAME_BYTES);
    this.#budget = new TokenBucket(this.#limits.rateBytesPerSec, burst, nowMs);
    // Runs before ws emits the chunk's frames.
    channel.socket.prependListener("data", this.#onChunk);
    channel.ws.on("message", this.#onMessage);
    channel.ws.on("close", this.#onClose);
    channel.ws.on("error", this.#onError);
    channel.ws.on("ping", this.#onControl);
    channel.ws.on("pong", this.#onControl);
  }

  get open(): boolean {
    return this.#reason === undefined && !this.#ended;
  }

  get pendingBytes(): number {
    return this.#outbox.pendingBytes;
  }

  /** How long work for this peer must wait under the budget for untrusted peers. */
  get workWaitMs(): number {
    return this.#work.waitMs(this.#clock.monotonicMs());
  }

  /** Charges work done for this peer outside of frame delivery. */
  worked(ms: number): void {
    this.#work.spend(ms, this.#clock.monotonicMs());
  }

  sameSession(other: Pick<Channel, "hello">): boolean {
    return equalBytes(this.channel.hello.session, other.hello.session);
  }

  /** False if the frame was not queued. A peer that lets consensus frames pile up is dropped. */
  send(frame: Uint8Array): boolean {
    if (!this.open) return false;
    const result = this.#outbox.put(frame);
    // Deferred, so that the link's end event does not fire inside the caller's send.
    if (result === "overflow") queueMicrotask(() => this.#tooSlow());
    return result === "queued";
  }

  /** Drops the link if frames are queued and nothing was written for stallTimeoutMs. It counts time like checkSilent(). */
  checkStalled(periodMs: number): void {
    const writes = this.#outbox.completedWrites;
    if (this.#outbox.pendingBytes === 0 || writes !== this.#progress.writes) {
      this.#progress = { writes, stalledMs: 0 };
      return;
    }
    this.#progress.stalledMs += periodMs;
    if (this.#progress.stalledMs >= this.#limits.stallTimeoutMs) this.#tooSlow();
  }

  /**
   * Drops the link after idleTimeoutMs without a byte. It adds up the periods between the calls and
   * reads no clock, so that a stall of this process does not count against the peer.
   */
  checkSilent(periodMs: number): void {
    if (!this.open || this.channel.ws.isPaused) return;
    this.#silentMs += periodMs;
    if (this.#silentMs < this.#limits.idleTimeoutMs) return;
    this.channel.ws.terminate();
    this.#end("PEER_SILENT");
  }

  /** Ends the link with the closing handshake; ws cuts it off after closeTimeout. Not yet `ended`. */
  close(reason: CloseReason): void {
    if (!this.open) return;
    this.#reason = reason;
    this.#dropHeld();
    this.#outbox.clear();
    this.#sendClose();
  }

  /**
   * Winds down a superseded link, still delivering what it receives. With `flush`, this side closes
   * once everything is written; otherwise the other side does. It is cut off after the handshake
   * timeout.
   */
  drain(flush: boolean): void {
    if (!this.open) return;
    this.#reason = "PEER_DUPLICATE";
    const { handshakeTimeoutMs } = this.#limits;
    this.#graceTimer = this.#clock.startTimer(handshakeTimeoutMs, () => this.#cutOff());
    if (!flush) return;
    this.#closeWhenFlushed = true;
    if (this.#outbox.pendingBytes === 0) this.#sendClose();
  }

  /** Ends the link at once. */
  destroy(reason: CloseReason): void {
    if (this.#ended) return;
    this.#reason ??= reason;
    this.#cutOff();
  }

  readonly #onMessage = (data: RawData, isBinary: boolean): void => {
    if (this.#ended || (this.#reason !== undefined && this.#reason !== "PEER_DUPLICATE")) return;
    // ws hands out one Buffer (binaryType nodebuffer); a view of it costs no copy.
    const bytes = data as Buffer;
    this.#charge(FRAME_COST_BYTES);
    if (!isBinary || bytes.length === 0) {
      this.close("PEER_MALFORMED");
      this.#events.misbehaved(this, MALFORMED_POINTS, "a frame that is empty or text");
      return;
    }
    this.#take(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
    if (this.#held.length === 0) this.#buffer.emptied();
  };

  /**
   * Each decrypted chunk is charged like a frame, because bytes that trickle in one by one cost as
   * much.
   */
  readonly #onChunk = (chunk: Buffer): void => {
    if (this.#ended) return;
    this.#silentMs = 0;
    this.#charge(chunk.length + FRAME_COST_BYTES);
    if (this.#isProtected()) return;
    this.#buffer.received(chunk.length + FRAME_COST_BYTES);
    this.#pause(this.workWaitMs);
    this.worked(PIECE_MS);
  };

  /** Pings and pongs of WebSocket itself, which no node sends. */
  readonly #onControl = (): void => {
    if (!this.open) return;
    this.#charge(FRAME_COST_BYTES);
    this.#events.misbehaved(this, CONTROL_POINTS, "a control frame of WebSocket");
  };

  readonly #onClose = (wire: number): void => this.#end(this.#reason ?? reasonOf(wire));

  // ws always follows with "close"; the reason is what the error says, not the code that is sent.
  readonly #onError = (error: Error): void => {
    const reason = reasonOfError(error);
    if (reason === "PEER_CLOSED" || this.#reason !== undefined) return;
    this.#reason = reason;
    this.#events.misbehaved(
      this,
      MALFORMED_POINTS,
      "bytes that are no frame, or too large a frame",
    );
  };

  #tooSlow(): void {
    if (!this.open) return;
    this.#events.misbehaved(this, SLOW_POINTS, "it does not read what it is sent");
    this.destroy("PEER_SLOW");
  }

  /** Evicted, because other peers need the receive buffer that its bytes occupy. */
  #endsNoFrame(): void {
    this.#events.misbehaved(this, SLOW_POINTS, "frames that it does not end, or too many at once");
    this.destroy("PEER_TOO_MANY");
  }

  /** Delivers the frame, or holds it until its sender has work budget again. */
  #take(frame: Uint8Array): void {
    const waitMs = this.#held.length > 0 ? undefined : this.#waitMs(frame);
    if (waitMs === 0) {
      this.#hand(frame);
      return;
    }
    this.#held.push(frame);
    if (this.#held.length > MAX_HELD_FRAMES) {
      this.close("PEER_MALFORMED");
      this.#events.misbehaved(this, MALFORMED_POINTS, "a flood of tiny frames");
      return;
    }
    if (waitMs !== undefined) {
      this.channel.ws.pause();
      this.#workTimer = this.#clock.startTimer(waitMs, this.#handHeld);
    }
    const beyond = this.#held.length - FREE_HELD_FRAMES;
    if (beyond <= 0 || beyond % FRAMES_A_POINT !== 0) return;
    this.#events.misbehaved(this, 1, "more frames at once than it may have handled");
  }

  #waitMs(frame: Uint8Array): number {
    const isFree = RESPONSES.has(frame[0]) || this.#isProtected();
    return isFree ? 0 : this.#work.waitMs(this.#clock.monotonicMs());
  }

  #hand(frame: Uint8Array): void {
    if (RESPONSES.has(frame[0]) || this.#isProtected()) {
      this.#events.frame(this, frame);
      return;
    }
    const startMs = this.#clock.monotonicMs();
    this.#events.frame(this, frame);
    const nowMs = this.#clock.monotonicMs();
    this.#work.spend(nowMs - startMs, nowMs);
  }

  readonly #handHeld = (): void => {
    this.#workTimer = undefined;
    for (let frame = this.#held[0]; frame !== undefined; frame = this.#held[0]) {
      const waitMs = this.#waitMs(frame);
      if (waitMs > 0) {
        this.#workTimer = this.#clock.startTimer(waitMs, this.#handHeld);
        return;
      }
      this.#held.shift();
      this.#hand(frame);
    }
    this.#buffer.emptied();
    if (this.#resumeTimer === undefined) this.channel.ws.resume();
  };

  readonly #charge = (cost: number): void =>
    this.#pause(this.#budget.take(cost, this.#clock.monotonicMs()));

  /** Stops reading for `waitMs`. */
  #pause(waitMs: number): void {
    if (waitMs === 0 || this.#resumeTimer !== undefined) return;
    this.channel.ws.pause();
    this.#resumeTimer = this.#clock.startTimer(waitMs, () => {
      this.#resumeTimer = undefined;
      if (this.#held.length === 0) this.channel.ws.resume();
    });
  }

  #dropHeld(): void {
    this.#held = [];
    if (this.#workTimer === undefined) return;
    this.#workTimer.cancel();
    this.#workTimer = undefined;
    // Resume, so that the closing handshake can be read.
    if (this.#resumeTimer === undefined) this.channel.ws.resume();
  }

  #sendClose(): void {
    this.#closeWhenFlushed = false;
    this.channel.ws.close(wireCode(this.#reason ?? "PEER_DISCONNECTED"));
  }

  #cutOff(): void {
    this.channel.ws.terminate();
    this.#end(this.#reason ?? "PEER_CLOSED");
  }

  #end(reason: LinkEnd): void {
    if (this.#ended) return;
    this.#ended = true;
    this.channel.socket.off("data", this.#onChunk);
    this.#buffer.emptied();
    this.#dropHeld();
    this.#resumeTimer?.cancel();
    this.#graceTimer?.cancel();
    this.#outbox.clear();
    this.#events.ended(this, reason);
  }
}
