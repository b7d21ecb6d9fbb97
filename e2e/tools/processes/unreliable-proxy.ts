// A proxy in front of a node's RPC that fails as a test says. It passes WebSockets on.

import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";

/** "lose request": the node does not get the call. "lose response": it runs it. A function changes the response. */
export type Mishap =
  | "lose request"
  | "lose response"
  | "bad gateway"
  | ((response: string) => string)
  | undefined;

export class UnreliableProxy {
  /** Decides about each call. */
  mishapOf: (method: string) => Mishap = () => undefined;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(target: URL) {
    this.#server = createServer((request, response) => {
      const pass = async (): Promise<void> => {
        const body = await text(request);
        const mishap = this.mishapOf((JSON.parse(body) as { method: string }).method);
        if (mishap === "lose request") return void response.destroy();
        const result = await (await fetch(target, { method: "POST", body })).text();
        if (mishap === "lose response") response.destroy();
        else if (mishap === "bad gateway") response.writeHead(502).end("<h1>Bad Gateway</h1>");
        else response.end(mishap?.(result) ?? result);
      };
      pass().catch(() => response.destroy());
    });
    this.#server.on("connection", (socket) => {
      this.#sockets.add(socket.on("close", () => this.#sockets.delete(socket)));
    });
    this.#server.on("upgrade", ({ headers }, socket) => {
      const node = connect(Number(target.port), target.hostname);
      const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
      node.write(`GET / HTTP/1.1\r\n${lines.join("")}\r\n`);
      for (const [from, to] of [
        [node, socket],
        [socket, node],
      ] as const)
        from
          .on("error", () => to.destroy())
          .on("close", () => to.destroy())
          .pipe(to);
    });
  }

  static async start(rpcUrl: string): Promise<UnreliableProxy> {
    const proxy = new UnreliableProxy(new URL(rpcUrl));
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Breaks every open connection. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.cut();
  }
}
