// Bounds what OpenSSL gets to read of somebody whose key is not proved yet. It checks the signatures of every
// certificate that the other side shows before it tells anybody of them, whatever we do with the result. A chain of
// 40 certificates whose keys have long exponents is valid, takes 77 KB, and took 650 ms of the event loop for each
// handshake. A node shows one small certificate, so its part of the handshake is short. Not used where a validator or
// a configured peer is known, or in this node's cluster: each piece that is read or written costs about 20 µs more.
// Made by the listener and the dialler.

import type { Socket } from "node:net";
import { SocketFront } from "../../http/socket-front.ts";

/**
 * From the moment at which the other side can send its certificate to the end of the handshake, with the request for
 * the WebSocket that may come at once. A node takes 600 to 800 bytes.
 */
const MAX_BYTES = 1_024;

export class FirstFlight extends SocketFront {
  #leftBytes = MAX_BYTES;
  /** A listener has answered the first message, which holds no certificate. */
  #isAnswered: boolean;

  constructor(socket: Socket, { isListener }: { readonly isListener: boolean }) {
    super(socket);
    this.#isAnswered = !isListener;
  }

  /** The handshake is done: from now on everything passes. */
  secured(): void {
    this.#leftBytes = Infinity;
  }

  override _write(...parameters: Parameters<SocketFront["_write"]>): void {
    this.#isAnswered = true;
    super._write(...parameters);
  }

  protected override came(chunk: Buffer): void {
    if (this.#isAnswered) this.#leftBytes -= chunk.length;
    if (this.#leftBytes >= 0) this.hand(chunk);
    else this.destroy(new Error("more than one certificate, or none of a node"));
  }
}
