// Limits what OpenSSL reads from an unauthenticated peer. OpenSSL verifies every certificate that
// the other side presents before we see any of them. A valid chain of 40 certificates with long
// exponents is 77 KB, and blocks the event loop for 650 ms per handshake. A real node presents one
// small certificate.
//
// It is skipped for the addresses of protected peers and within the cluster, because it adds about
// 20 µs to each read and write.

import type { Socket } from "node:net";
import { SocketFront } from "../../http/socket-front.ts";

/**
 * Bytes allowed from when the other side can send its certificate until the handshake ends,
 * including a WebSocket request that may follow at once. A node needs 600 to 800.
 */
const MAX_BYTES = 1_024;

export class FirstFlight extends SocketFront {
  #leftBytes = MAX_BYTES;
  /** Whether a listener has replied to the first message, which holds no certificate. */
  #hasReplied: boolean;

  constructor(socket: Socket, { isListener }: { readonly isListener: boolean }) {
    super(socket);
    this.#hasReplied = !isListener;
  }

  /** The handshake is done: lift the limit. */
  secured(): void {
    this.#leftBytes = Infinity;
  }

  override _write(...parameters: Parameters<SocketFront["_write"]>): void {
    this.#hasReplied = true;
    super._write(...parameters);
  }

  protected override received(chunk: Buffer): void {
    if (this.#hasReplied) this.#leftBytes -= chunk.length;
    if (this.#leftBytes >= 0) this.passOn(chunk);
    else this.destroy(new Error("more than one certificate, or not a node's certificate"));
  }
}
