// A proxy in front of a node's RPC whose faults a test chooses. It forwards WebSockets.

import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";

/** "lose request": the node does not get the call. "lose response": it runs it. A function changes the response. */
export type ProxyFault =
  "lose request" | "lose response" | "bad gateway" | ((response: string) => string) | undefined;

/** A response of the proxy itself. */
export interface Refusal {
  readonly status: number;
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

export class UnreliableProxy {
  /** Where calls go, and where WebSockets go. */
  target: string;
  socketTarget: string | undefined;
  /** Sees every request and handshake first. */
  refusalOf: (request: IncomingMessage) => Refusal | undefined = () => undefined;
  /** Decides about each call. */
  faultOf: (method: string) => ProxyFault = () => undefined;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(target: string) {
    this.target = target;
    this.#server = createServer((request, response) => {
      response.setHeader("access-control-allow-origin", "*");
      const refusal = this.refusalOf(request);
      if (refusal !== undefined)
        return void response.writeHead(refusal.status, refusal.headers).end(refusal.body);
      const pass = async (): Promise<void> => {
        const body = await text(request);
        const calls = [JSON.parse(body)].flat() as { method: string }[];
        const fault = this.faultOf(calls.at(-1)?.method ?? "");
        if (fault === "lose request") return void response.destroy();
        const result = await (await fetch(this.target, { method: "POST", body })).text();
        if (fault === "lose response") response.destroy();
        else if (fault === "bad gateway") response.writeHead(502).end("<h1>Bad Gateway</h1>");
        else response.end(fault?.(result) ?? result);
      };
      pass().catch(() => response.destroy());
    });
    this.#server.on("connection", (socket) => {
      this.#sockets.add(socket.on("close", () => this.#sockets.delete(socket)));
    });
    this.#server.on("upgrade", (request, socket) => {
      const refusal = this.refusalOf(request);
      if (refusal !== undefined)
        return void socket
          .on("error", () => socket.destroy())
          .end(`HTTP/1.1 ${refusal.status} No\r\n\r\n`);
      const { port, hostname } = new URL(this.socketTarget ?? this.target);
      const node = connect(Number(port), hostname);
      const lines = Object.entries(request.headers).map(
        ([name, value]) => `${name}: ${String(value)}\r\n`,
      );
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
    const proxy = new UnreliableProxy(rpcUrl);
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
