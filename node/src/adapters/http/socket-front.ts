// A stream in front of a socket, for inspecting input before TLS or HTTP sees it (both otherwise
// read the socket natively). A subclass decides in received() what is passed on. It costs about 20 µs
// per chunk read or written.

import type { Socket } from "node:net";
import { Duplex } from "node:stream";

type Done = (error?: Error | null) => void;

interface Chunk {
  readonly chunk: Uint8Array | string;
  readonly encoding: BufferEncoding;
}

/** A failed write also fails the writes after it, so only the last one is watched. */
const ignore: Done = () => undefined;

export abstract class SocketFront extends Duplex {
  protected readonly socket: Socket;
  /** Whether the reader of this stream wants more. */
  #isWanted = false;

  constructor(socket: Socket) {
    super({ decodeStrings: false, allowHalfOpen: socket.allowHalfOpen });
    this.socket = socket;
    socket.on("data", (chunk: Buffer) => {
      socket.pause();
      this.received(chunk);
      this.resumeReading();
    });
    socket.on("end", () => this.push(null));
    socket.on("error", (error) => this.destroy(error));
    socket.on("close", () => this.destroy());
  }

  /** Handles a received chunk. No other arrives before it returns. */
  protected abstract received(chunk: Buffer): void;

  /** Whether reading must stay paused. */
  protected isHeld(): boolean {
    return false;
  }

  protected passOn(chunk: Buffer): void {
    this.#isWanted = false;
    if (this.push(chunk)) this.#isWanted = true;
  }

  protected resumeReading(): void {
    if (this.#isWanted && !this.isHeld()) this.socket.resume();
  }

  override _read(): void {
    this.#isWanted = true;
    this.resumeReading();
  }

  override _write(chunk: Uint8Array | string, encoding: BufferEncoding, done: Done): void {
    // Once the other side has ended, writing to a socket that is not half-open is an error.
    if (this.socket.readableEnded && !this.socket.allowHalfOpen) done();
    else this.socket.write(chunk, encoding, done);
  }

  /** The pieces of an HTTP response leave in one system call, which is most of a small call's cost. */
  override _writev(chunks: readonly Chunk[], done: Done): void {
    this.socket.cork();
    for (const [index, { chunk, encoding }] of chunks.entries())
      this._write(chunk, encoding, index === chunks.length - 1 ? done : ignore);
    this.socket.uncork();
  }

  override _final(done: Done): void {
    this.socket.end(done);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.socket.destroy();
    done(error);
  }
}
