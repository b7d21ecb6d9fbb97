// One subscriber's WebSocket, with bounds on what it sends and on what waits for it.
//
// A socket's own backpressure begins only after megabytes of kernel buffers. So the connection counts the bytes that
// the client has not confirmed. A pong confirms all that was sent before its ping, and must echo random bytes.

import { randomBytes } from "node:crypto";
import type { Duplex } from "node:stream";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { WebSocket } from "ws";
import type { Metrics } from "../../ports.ts";
import { CLOSES, type CloseCause, type SubscriptionLimits } from "./limits.ts";

export interface ConnectionOptions {
  readonly limits: SubscriptionLimits;
  readonly metrics: Metrics;
  readonly monotonicMs: () => number;
}

export interface ConnectionEvents {
  message(text: string): void;
  /** The window was full, and is not any more. */
  writable(): void;
  /** Nothing more can be sent. It may be called again. */
  closing(): void;
}

interface Ping {
  readonly nonce: Buffer;
  readonly confirmsBytes: number;
  readonly atMs: number;
}

export class Connection {
  readonly #ws: WebSocket;
  readonly #stream: Duplex;
  readonly #options: ConnectionOptions;
  readonly #events: ConnectionEvents;
  readonly #messages: TokenBucket;
  readonly #bytes: TokenBucket;
  #unconfirmedBytes = 0;
  #ping: Ping | undefined;
  #cutTimer: NodeJS.Timeout | undefined;

  /** @param stream the one below `ws`. */
  constructor(ws: WebSocket, stream: Duplex, options: ConnectionOptions, events: ConnectionEvents) {
    this.#ws = ws;
    this.#stream = stream;
    this.#options = options;
    this.#events = events;
    const { limits, monotonicMs, metrics } = options;
    this.#messages = new TokenBucket(limits.messagesPerSec, limits.messageBurst, monotonicMs());
    this.#bytes = new TokenBucket(limits.bytesPerSec, 2 * limits.bytesPerSec, monotonicMs());
    stream.on("data", (chunk: Buffer) => {
      if (!this.#bytes.affords(chunk.length, monotonicMs())) this.close("rate");
    });
    ws.on("message", (data: Buffer, isBinary) => {
      if (isBinary) this.close("binary");
      else if (this.#admits()) events.message(data.toString());
    });
    ws.on("ping", (data) => {
      if (this.#admits()) ws.pong(data);
    });
    ws.on("pong", (data) => this.#onPong(data));
    // The library has sent the close frame for the violation.
    ws.on("error", () => {
      metrics.count("rpc_subscribers_dropped_total", { reason: "protocol" });
      this.#cutAfter(CLOSES.binary.graceMs);
    });
    ws.once("close", () => {
      clearTimeout(this.#cutTimer);
      events.closing();
    });
  }

  get isOpen(): boolean {
    return this.#ws.readyState === this.#ws.OPEN;
  }

  /** Whether an event may be sent. */
  get isWritable(): boolean {
    return this.isOpen && this.#unconfirmedBytes < this.#options.limits.windowBytes;
  }

  /** Responses and heartbeats may exceed the window, up to twice its size. */
  send(text: string): void {
    const { windowBytes } = this.#options.limits;
    if (!this.isOpen) return;
    if (this.#unconfirmedBytes > 2 * windowBytes) return this.close("slow");
    this.#ws.send(text);
    this.#unconfirmedBytes += Buffer.byteLength(text);
    if (this.#unconfirmedBytes >= windowBytes / 4) this.#sendPing();
  }

  /** A message that has waited for its turn does not count toward the client's rates. */
  refund(sizeBytes: number): void {
    const nowMs = this.#options.monotonicMs();
    this.#messages.take(-1, nowMs);
    this.#bytes.take(-sizeBytes, nowMs);
  }

  /** What `work` sends leaves in one system call. */
  together<T>(work: () => T): T {
    this.#stream.cork();
    try {
      return work();
    } finally {
      this.#stream.uncork();
    }
  }

  /** Asks the client for a confirmation, or closes the connection if the last one is overdue. */
  checkReader(): void {
    const { limits, monotonicMs } = this.#options;
    if (this.#ping === undefined) this.#sendPing();
    else if (monotonicMs() - this.#ping.atMs > limits.readTimeoutMs) this.close("slow");
  }

  close(cause: CloseCause): void {
    const { code, reason, graceMs } = CLOSES[cause];
    if (this.isOpen) {
      if (cause !== "stopping")
        this.#options.metrics.count("rpc_subscribers_dropped_total", { reason: cause });
      this.#ws.close(code, reason);
    } else if (cause !== "stopping" && this.#cutTimer !== undefined) {
      // A client that floods a closing connection loses its time to read.
      if (cause === "rate") this.#ws.pause();
      return;
    }
    this.#cutAfter(graceMs);
  }

  #cutAfter(graceMs: number): void {
    clearTimeout(this.#cutTimer);
    this.#cutTimer = setTimeout(() => this.#ws.terminate(), graceMs).unref();
    this.#events.closing();
  }

  #admits(): boolean {
    if (!this.#messages.affords(1, this.#options.monotonicMs())) this.close("rate");
    return this.isOpen;
  }

  #sendPing(): void {
    if (this.#ping !== undefined || !this.isOpen) return;
    const atMs = this.#options.monotonicMs();
    this.#ping = { nonce: randomBytes(8), confirmsBytes: this.#unconfirmedBytes, atMs };
    this.#ws.ping(this.#ping.nonce);
  }

  #onPong(data: Buffer): void {
    if (this.#ping?.nonce.equals(data) !== true) return void this.#admits();
    const wasWritable = this.isWritable;
    this.#unconfirmedBytes -= this.#ping.confirmsBytes;
    this.#ping = undefined;
    if (this.#unconfirmedBytes >= this.#options.limits.windowBytes / 4) this.#sendPing();
    if (!wasWritable && this.isWritable) this.#events.writable();
  }
}
