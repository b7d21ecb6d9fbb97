// Wraps a connection so that the HTTP server handles one request per event loop iteration. Node
// reads 64 KiB at once and handles every pipelined request in it, up to 2,000, before anything
// else; 32 such connections could halt a chain. Input with several header blocks is split after the
// first, so bodies stay whole and the rest of the node runs between requests.

import type { Socket } from "node:net";
import type { ReadPace } from "./read-pace.ts";
import { onIdle } from "./running-time.ts";
import { SocketFront } from "./socket-front.ts";

const HEAD_END = Buffer.from("\r\n\r\n");

export class OneRequestATurn extends SocketFront {
  readonly remoteAddress: string | undefined;
  readonly remotePort: number | undefined;
  /** More data follows the request that was just passed on. */
  #hasMore = false;
  #isPaused = false;
  readonly #pace: ReadPace | undefined;
  /** A connection has waited to be accepted, so its first chunk does not wait again. */
  #turn: "granted" | "waiting" | undefined = "granted";

  constructor(socket: Socket, pace?: ReadPace) {
    super(socket);
    this.#pace = pace;
    this.remoteAddress = socket.remoteAddress;
    this.remotePort = socket.remotePort;
    onIdle(socket, () => this.emit("timeout"));
  }

  /** Like a socket's: the server uses it to bound idle connections and slow readers. */
  setTimeout(timeoutMs: number, then?: () => void): this {
    this.socket.setTimeout(timeoutMs);
    if (then !== undefined) this.once("timeout", then);
    return this;
  }

  /** Like a socket's: the server uses it to close a connection after the last response. */
  destroySoon(): void {
    this.end(() => this.destroy());
  }

  /** Stops or resumes reading from the socket. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (isPaused) this.socket.pause();
    else this.resumeReading();
  }

  protected override isHeld(): boolean {
    return this.#hasMore || this.#isPaused || this.#turn === "waiting";
  }

  readonly #grantTurn = (): void => {
    this.#turn = "granted";
    this.resumeReading();
  };

  protected override received(chunk: Buffer): void {
    if (this.#turn !== "granted" && this.#pace?.mayRead(this.#grantTurn) === false) {
      this.#turn = "waiting";
      this.socket.unshift(chunk);
      return;
    }
    this.#turn = undefined;
    const headEnd = chunk.indexOf(HEAD_END) + HEAD_END.length;
    const hasSeveral = headEnd >= HEAD_END.length && chunk.includes(HEAD_END, headEnd);
    const sizeBytes = hasSeveral ? headEnd : chunk.length;
    if (hasSeveral) {
      this.#hasMore = true;
      this.socket.unshift(chunk.subarray(sizeBytes));
      setImmediate(() => {
        this.#hasMore = false;
        this.resumeReading();
      });
    }
    this.passOn(chunk.subarray(0, sizeBytes));
  }
}
