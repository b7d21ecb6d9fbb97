// A TCP relay on loopback that makes a server seem far away, and counts what the server sends. Like a real link, it
// delays the bytes of each direction by half a round trip, and a new connection by a whole one.

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

export class DistantLink implements Disposable {
  /** From the server to all its clients, with HTTP's headers. */
  receivedBytes = 0;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor({ hostname, port }: URL, roundTripMs: number) {
    this.#server = createServer({ noDelay: true }, (client) => {
      const server = connect({ host: hostname, port: Number(port), noDelay: true });
      server.on("data", (bytes) => void (this.receivedBytes += bytes.length));
      const connectedAtMs = performance.now() + roundTripMs;
      this.#pass(
        client,
        server,
        () => Math.max(connectedAtMs, performance.now()) + roundTripMs / 2,
      );
      this.#pass(server, client, () => performance.now() + roundTripMs / 2);
    });
  }

  static async open(url: string, roundTripMs: number): Promise<DistantLink> {
    const link = new DistantLink(new URL(url), roundTripMs);
    await once(link.#server.listen(0, "127.0.0.1"), "listening");
    return link;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  /** @param arrivalMs when something that is sent now arrives. */
  #pass(from: Socket, to: Socket, arrivalMs: () => number): void {
    let last: Promise<unknown> = Promise.resolve();
    const deliver = (arrive: () => void): void => {
      const delay = sleep(Math.ceil(arrivalMs() - performance.now()));
      last = Promise.all([last, delay]).then(arrive);
    };
    this.#sockets.add(from);
    from.on("data", (bytes) => deliver(() => to.write(bytes)));
    // A close follows each error.
    from.on("error", () => undefined);
    from.on("close", () => {
      this.#sockets.delete(from);
      deliver(() => to.destroySoon());
    });
  }
}
