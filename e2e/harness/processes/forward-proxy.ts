// An HTTP proxy on loopback that demands a login. It takes every request and tunnel to one server, whichever host the
// client names. So a client that is given a closed port can succeed only through the proxy.

import { once } from "node:events";
import {
  createServer,
  request as forward,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import type { Duplex } from "node:stream";
import type { SecureContextOptions } from "node:tls";

export interface ForwardProxyOptions {
  /** The URL of the server. */
  readonly target: string;
  /** USER:PASSWORD. */
  readonly login: string;
  /** Clients connect to the proxy itself with TLS. */
  readonly tls?: SecureContextOptions | undefined;
}

export class ForwardProxy implements Disposable {
  /** The method and target of each request that had the login. */
  readonly requests: string[] = [];
  readonly #options: ForwardProxyOptions;
  readonly #server: Server;
  readonly #tunnels: Duplex[] = [];

  private constructor(options: ForwardProxyOptions) {
    this.#options = options;
    this.#server = options.tls === undefined ? createServer() : createTlsServer(options.tls);
    this.#server.on("request", (request, response) => this.#forward(request, response));
    this.#server.on("connect", (request, socket) => this.#tunnel(request, socket));
  }

  static async start(options: ForwardProxyOptions): Promise<ForwardProxy> {
    const proxy = new ForwardProxy(options);
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  get url(): string {
    const { port } = this.#server.address() as AddressInfo;
    return `${this.#options.tls === undefined ? "http" : "https"}://127.0.0.1:${port}`;
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
    for (const socket of this.#tunnels) socket.destroy();
  }

  #admits({ method, url, headers }: IncomingMessage): boolean {
    const expected = `Basic ${Buffer.from(this.#options.login).toString("base64")}`;
    if (headers["proxy-authorization"] !== expected) return false;
    this.requests.push(`${method} ${url}`);
    return true;
  }

  #forward(request: IncomingMessage, response: ServerResponse): void {
    if (!this.#admits(request)) return void response.writeHead(407).end();
    const { "proxy-authorization": _, ...headers } = request.headers;
    const path = request.url?.replace(/^http:\/\/[^/]+/, "");
    const onward = forward(this.#options.target, { method: request.method, path, headers });
    onward.on("response", (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    );
    request.pipe(onward.on("error", () => response.destroy()));
  }

  #tunnel(request: IncomingMessage, client: Duplex): void {
    this.#tunnels.push(client.on("error", () => client.destroy()));
    if (!this.#admits(request)) return void client.end("HTTP/1.1 407 Login needed\r\n\r\n");
    const { hostname, port } = new URL(this.#options.target);
    const server = connect(Number(port), hostname).on("error", () => client.destroy());
    this.#tunnels.push(server);
    client.write("HTTP/1.1 200 Connected\r\n\r\n");
    client.pipe(server).pipe(client);
  }
}
