// A stream in front of a socket, for what must be looked at before TLS or HTTP sees it: those read from a socket
// themselves, past all JavaScript. Whoever extends it decides in came() what is handed on. It costs about 20 µs for
// each piece that is read or written. Extended by one-request-a-turn.ts and ws-transport/handshake/first-flight.ts.

import type { Socket } from "node:net";
import { Duplex } from "node:stream";

type Done = (error?: Error | null) => void;

export abstract class SocketFront extends Duplex {
  protected readonly socket: Socket;
  /** Whoever reads from this stream has room for more. */
  #isWanted = false;

  constructor(socket: Socket) {
    super({ decodeStrings: false, allowHalfOpen: socket.allowHalfOpen });
    this.socket = socket;
    socket.on("data", (chunk: Buffer) => {
      socket.pause();
      this.came(chunk);
      this.goOn();
    });
    socket.on("end", () => this.push(null));
    socket.on("error", (error) => this.destroy(error));
    socket.on("close", () => this.destroy());
  }

  /** Bytes have come. No more come before it has returned. */
  protected abstract came(chunk: Buffer): void;

  /** Whether more may be read now. */
  protected isHeld(): boolean {
    return false;
  }

  protected hand(chunk: Buffer): void {
    this.#isWanted = false;
    if (this.push(chunk)) this.#isWanted = true;
  }

  protected goOn(): void {
    if (this.#isWanted && !this.isHeld()) this.socket.resume();
  }

  override _read(): void {
    this.#isWanted = true;
    this.goOn();
  }

  override _write(chunk: Uint8Array | string, encoding: BufferEncoding, done: Done): void {
    // Once the other side has ended, a socket that is not half open takes nothing, and says so with an error.
    if (this.socket.readableEnded && !this.socket.allowHalfOpen) done();
    else this.socket.write(chunk, encoding, done);
  }

  override _final(done: Done): void {
    this.socket.end(done);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.socket.destroy();
    done(error);
  }
}
