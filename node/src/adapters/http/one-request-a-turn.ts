// A connection as an HTTP server sees it, with one request in each turn of the event loop. Node reads 64 KiB at once
// and handles all the requests in it before anything else: 2,000 of them, as a client need not wait for an answer.
// 32 connections that did so stopped a chain for as long as they went on. What comes is cut where a head ends, so a
// body stays whole, and everything else of the node has its turn between two requests. Used by http-server.ts.

import type { Socket } from "node:net";
import { SocketFront } from "./socket-front.ts";

const HEAD_END = Buffer.from("\r\n\r\n");

export class OneRequestATurn extends SocketFront {
  readonly remoteAddress: string | undefined;
  readonly remotePort: number | undefined;
  /** There is more than the request that has just been handed on. */
  #hasMore = false;

  constructor(socket: Socket) {
    super(socket);
    this.remoteAddress = socket.remoteAddress;
    this.remotePort = socket.remotePort;
    socket.on("timeout", () => this.emit("timeout"));
  }

  /** As of a socket: the server bounds idle connections and slow readers with it. */
  setTimeout(timeoutMs: number, then?: () => void): this {
    this.socket.setTimeout(timeoutMs);
    if (then !== undefined) this.once("timeout", then);
    return this;
  }

  /** As of a socket: the server ends a connection with it after the last answer. */
  destroySoon(): void {
    this.end(() => this.destroy());
  }

  protected override isHeld(): boolean {
    return this.#hasMore;
  }

  protected override came(chunk: Buffer): void {
    const headEnd = chunk.indexOf(HEAD_END);
    const sizeBytes = headEnd < 0 ? chunk.length : headEnd + HEAD_END.length;
    if (sizeBytes < chunk.length) {
      this.#hasMore = true;
      this.socket.unshift(chunk.subarray(sizeBytes));
      setImmediate(() => {
        this.#hasMore = false;
        this.goOn();
      });
    }
    this.hand(chunk.subarray(0, sizeBytes));
  }
}
