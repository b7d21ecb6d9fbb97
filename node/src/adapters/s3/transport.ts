// Carries the SDK's requests to one server, directly or through an HTTP proxy.
// - Every response is bounded in time and size, and is read to its end before the SDK sees it.
// - A request for an https URL goes through a tunnel. The proxy sees nothing of it, and cannot respond in the server's name.

import { Agent as HttpAgent, type IncomingMessage } from "node:http";
import { Agent as HttpsAgent } from "node:https";
import type { LookupFunction } from "node:net";
import { Readable } from "node:stream";
import { TLSSocket } from "node:tls";
import type { Reloading } from "@timecoin/runtime/reloading";
import type { Trust } from "../http/endpoint-flags.ts";
import { type FirstConnection, NO_WAIT } from "../http/first-connection.ts";
import type * as AwsSdk from "./aws-sdk.ts";

export type Sdk = typeof AwsSdk;
type Handler = AwsSdk.Handler;
type Request = Parameters<Handler["handle"]>[0];

export interface HttpProxy {
  /** Without a user or a password, so messages may show it. */
  readonly url: URL;
  readonly login?: { readonly username: string; readonly password: string } | undefined;
}

export interface TransportOptions {
  /** In place of Node's own authorities. */
  readonly trust?: Reloading<Trust>;
  /** Without it, a rejected first connection gets only a few attempts. */
  readonly firstConnection?: FirstConnection;
  /** How long a connection may be silent. A whole request may take ten times as long. 30 s by default. */
  readonly idleMs?: number;
  readonly lookup?: LookupFunction;
}

export interface AttemptContext {
  readonly proxy: HttpProxy | undefined;
  readonly signal: AbortSignal;
  /** A longer body is cut off one byte after this size. */
  readonly maxBytes: number;
}

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

/** What the SDK has returned or thrown. Without a reply, the error is one of the network. */
export interface Attempt<T> {
  readonly reply: Reply | undefined;
  readonly output?: T;
  readonly error?: unknown;
}

/** The proxy has responded to CONNECT with this status. */
export class TunnelRefused extends Error {
  readonly status: number;

  constructor(status: number) {
    super(`the proxy refuses the connection with HTTP ${status}`);
    this.status = status;
  }
}

const IDLE_MS = 30_000;
const ERROR_DOCUMENT = /^\s*(<\?xml[^>]*>\s*)?<Error[\s>]/;

const basicOf = ({ username, password }: NonNullable<HttpProxy["login"]>): string =>
  Buffer.from(`${username}:${password}`).toString("base64");

/** What no message may contain. */
export const secretsOf = (proxy: HttpProxy | undefined): string[] =>
  proxy?.login === undefined ? [] : [basicOf(proxy.login), proxy.login.password];

export class Transport {
  readonly #options: TransportOptions;
  /** It keeps connections open, and is replaced if the authorities or the proxy's login change. */
  #pool:
    | { readonly route: string; readonly trust: Trust | undefined; readonly handler: Handler }
    | undefined;

  constructor(options: TransportOptions) {
    this.#options = options;
  }

  /** @param send sends one command with `handler`. After that, it may call `reply`. */
  async attempt<T>(
    context: AttemptContext,
    send: (sdk: Sdk, handler: Handler, reply: () => Reply) => Promise<T>,
  ): Promise<Attempt<T>> {
    // With this variable, the proxy agents would print the headers, which have credentials.
    delete process.env["DEBUG"];
    const sdk = await import("./aws-sdk.ts");
    const { firstConnection = NO_WAIT } = this.#options;
    let reply: Reply | undefined;
    const handle: Handler["handle"] = async (request) => {
      const exchange = () => this.#exchange(this.#handlerFor(sdk, context.proxy), request, context);
      reply = await firstConnection.send(exchange, context.signal);
      const { status: statusCode, headers, body } = reply;
      return { response: { statusCode, headers, body: Readable.from([body]) } };
    };
    try {
      const output = await send(sdk, { handle }, () => reply as Reply);
      return { reply, output };
    } catch (error) {
      return { reply, error };
    }
  }

  async #exchange(
    handler: Handler,
    request: Request,
    { signal, maxBytes }: AttemptContext,
  ): Promise<Reply> {
    const { idleMs = IDLE_MS } = this.#options;
    const end = new AbortController();
    const deadline = setTimeout(() => end.abort(), 10 * idleMs);
    try {
      const abortSignal = AbortSignal.any([signal, end.signal]);
      const { response } = await handler.handle(request, { abortSignal });
      const { statusCode, headers } = response;
      const message = response.body as IncomingMessage;
      // The agent passes the proxy's refusal on as if the server had sent it.
      if (request.protocol === "https:" && !(message.socket instanceof TLSSocket))
        throw new TunnelRefused(message.destroy().statusCode ?? 0);
      const body = await bodyOf(message, maxBytes);
      // A store may refuse an upload without reading it.
      if (statusCode >= 300) end.abort();
      // The SDK does not look for an error in an object that comes with status 200.
      const isError = statusCode === 200 && ERROR_DOCUMENT.test(body.toString("latin1", 0, 256));
      return { status: isError ? 503 : statusCode, headers, body };
    } catch (error) {
      const { name, code } = error as NodeJS.ErrnoException;
      if (end.signal.aborted)
        throw new Error(`it took more than ${idleMs / 100} s`, { cause: error });
      if (name !== "TimeoutError" || code !== undefined) throw error;
      throw new Error(`it was silent for ${idleMs / 1_000} s`, { cause: error });
    } finally {
      clearTimeout(deadline);
    }
  }

  #handlerFor(sdk: Sdk, proxy: HttpProxy | undefined): Handler {
    const { lookup, idleMs = IDLE_MS } = this.#options;
    const [route, trust] = [JSON.stringify(proxy ?? null), this.#options.trust?.current()];
    if (this.#pool?.route === route && this.#pool.trust === trust) return this.#pool.handler;
    const options = { keepAlive: true, timeout: idleMs, lookup, ...trust };
    const headers = proxy?.login ? { "Proxy-Authorization": `Basic ${basicOf(proxy.login)}` } : {};
    // Not the global agents, which NODE_USE_ENV_PROXY would send through a proxy a second time.
    const [httpAgent, httpsAgent] =
      proxy === undefined
        ? [new HttpAgent(options), new HttpsAgent(options)]
        : [
            new sdk.HttpProxyAgent(proxy.url, { ...options, headers }),
            new sdk.HttpsProxyAgent(proxy.url, { ...options, headers }),
          ];
    // The proxy's agent applies its constructor's options to the proxy, but not to the server. Without `secureEndpoint`,
    // it does not find its idle tunnels again.
    Object.assign(httpsAgent.options, trust, { secureEndpoint: true });
    const timeouts = { connectionTimeout: idleMs, socketTimeout: idleMs };
    const handler = new sdk.NodeHttpHandler({ httpAgent, httpsAgent, ...timeouts });
    this.#pool = { route, trust, handler };
    return handler;
  }
}

async function bodyOf(message: IncomingMessage, maxBytes: number): Promise<Buffer> {
  // If the length is not announced, only the pages that are written take memory.
  const announcedBytes = Number(message.headers["content-length"] ?? Number.POSITIVE_INFINITY);
  const body = Buffer.alloc(Math.min(announcedBytes, maxBytes + 1));
  let sizeBytes = 0;
  for await (const chunk of message as AsyncIterable<Buffer>) {
    sizeBytes += chunk.copy(body, sizeBytes);
    if (sizeBytes > maxBytes) break;
  }
  return body.subarray(0, sizeBytes);
}
