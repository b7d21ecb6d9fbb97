// Passes TCP connections from an address of this machine to an S3 server on loopback, and resets them during an outage.

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { pipeline } from "node:stream";

export class BucketGate implements Disposable {
  /** In both directions. */
  passedBytes = 0;
  readonly #server: Server;
  readonly #target: URL;
  readonly #sockets = new Set<Socket>();
  #isOpen = true;

  private constructor(target: string) {
    this.#target = new URL(target);
    this.#server = createServer({ noDelay: true }, (socket) => this.#pass(socket));
  }

  static async start(target: string, host: string): Promise<BucketGate> {
    const gate = new BucketGate(target);
    await once(gate.#server.listen(0, host), "listening");
    return gate;
  }

  get url(): string {
    const { address, port } = this.#server.address() as AddressInfo;
    return `http://${address}:${port}`;
  }

  open(): void {
    this.#isOpen = true;
  }

  close(): void {
    this.#isOpen = false;
    for (const socket of this.#sockets) socket.destroy();
  }

  [Symbol.dispose](): void {
    this.close();
    this.#server.close();
  }

  #pass(socket: Socket): void {
    if (!this.#isOpen) return void socket.destroy();
    this.#sockets.add(socket);
    const { hostname: host, port } = this.#target;
    const server = connect({ host, port: Number(port), noDelay: true });
    for (const side of [socket, server])
      side.on("data", ({ length }: Buffer) => {
        this.passedBytes += length;
      });
    pipeline(socket, server, socket, () => this.#sockets.delete(socket));
  }
}
