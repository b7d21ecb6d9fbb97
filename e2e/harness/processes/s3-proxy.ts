// A proxy on loopback in front of an S3 server, whose faults a test chooses. It keeps the Host header, so the server
// checks the client's own signature.

import { once } from "node:events";
import {
  createServer,
  request as forward,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { SecureContextOptions } from "node:tls";

export interface S3Request {
  readonly method: string;
  /** With the query. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface S3Reply {
  readonly status: number;
  readonly headers?: IncomingHttpHeaders;
  readonly body?: Buffer | string;
  /** The connection breaks after half of the body. */
  readonly isCut?: boolean;
}

/** `pass` sends the request, or a changed one, to the server. "reset" breaks the connection, and "silence" never responds. */
export type S3Handler = (
  request: S3Request,
  pass: (changed?: Partial<S3Request>) => Promise<S3Reply>,
) => Promise<S3Reply | "reset" | "silence"> | S3Reply | "reset" | "silence";

export const s3Error = (
  status: number,
  code: string,
  more = "<Message>No.</Message>",
): S3Reply => ({
  status,
  body: `<?xml version="1.0" encoding="UTF-8"?>\n<Error><Code>${code}</Code>${more}</Error>`,
});

export class S3Proxy implements Disposable {
  handler: S3Handler = (_request, pass) => pass();
  /** All that it has received, in order. */
  readonly requests: Omit<S3Request, "body">[] = [];
  readonly #target: string;
  readonly #server: Server;
  readonly #scheme: string;

  private constructor(target: string, tls: SecureContextOptions | undefined) {
    this.#target = target;
    this.#scheme = tls === undefined ? "http" : "https";
    const listener = (request: IncomingMessage, response: ServerResponse): void =>
      void this.#serve(request, response).catch(() => response.destroy());
    this.#server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  }

  static async start(target: string, tls?: SecureContextOptions): Promise<S3Proxy> {
    const proxy = new S3Proxy(target, tls);
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  get url(): string {
    return `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = "", url = "", headers } = incoming;
    const request = { method, url, headers, body: await buffer(incoming) };
    this.requests.push({ method, url, headers });
    const reply = await this.handler(request, (changed) => this.#pass({ ...request, ...changed }));
    if (reply === "silence") return;
    if (reply === "reset") return void response.destroy();
    const body = Buffer.from(reply.body ?? "");
    const { "transfer-encoding": _, connection: __, ...kept } = reply.headers ?? {};
    response.writeHead(reply.status, { ...kept, "content-length": body.length });
    if (reply.isCut !== true) response.end(body);
    else response.write(body.subarray(0, body.length >> 1), () => response.destroy());
  }

  async #pass({ method, url, headers, body }: S3Request): Promise<S3Reply> {
    const request = forward(this.#target, { method, path: url, headers }).end(body);
    const [reply] = (await once(request, "response")) as [IncomingMessage];
    return { status: reply.statusCode ?? 0, headers: reply.headers, body: await buffer(reply) };
  }
}
