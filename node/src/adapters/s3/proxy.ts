// The route of a request: straight to its server, or through an HTTP proxy. A request for an https URL goes through a
// tunnel, so the proxy sees neither its credentials nor its content. Node's option proxyEnv would do this too, but it
// cannot check the certificate of an https proxy against --ca-file.

import { once } from "node:events";
import {
  type ClientRequest,
  Agent as HttpAgent,
  request as httpRequest,
  type IncomingMessage,
} from "node:http";
import { Agent as HttpsAgent, request as httpsRequest, type RequestOptions } from "node:https";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { urlToHttpOptions } from "node:url";
import { reasonOf } from "@timecoin/protocol/types/errors";

export interface HttpProxy {
  /** Without a user or a password, so messages may show it. */
  readonly url: URL;
  readonly login?: { readonly username: string; readonly password: string } | undefined;
}

export interface RouteOptions
  extends Pick<RequestOptions, "ca" | "allowPartialTrustChain" | "lookup" | "signal"> {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  /** How long the connection may be silent. */
  readonly idleMs: number;
  readonly proxy?: HttpProxy | undefined;
}

/** The proxy has responded to CONNECT with this status. */
export class TunnelRefused extends Error {
  readonly status: number;

  constructor(status: number) {
    super(`the proxy refuses the connection with HTTP ${status}`);
    this.status = status;
  }
}

type TunnelOptions = RequestOptions & { readonly openTunnel: () => Promise<Duplex> };

/** Opens a tunnel only if it has no idle connection to the server. */
class TunnelAgent extends HttpsAgent {
  override createConnection(
    { openTunnel, ...options }: TunnelOptions,
    done: (error: Error | null, socket?: Duplex | null) => void,
  ): undefined {
    const secured = (socket: Duplex) =>
      super.createConnection({ ...options, socket } as RequestOptions);
    openTunnel()
      .then(secured)
      .then((socket) => done(null, socket), done);
  }
}

// Not the global agents, which NODE_USE_ENV_PROXY would send through a proxy a second time.
const POOL = { keepAlive: true, timeout: 5_000 };
const AGENTS = {
  plain: new HttpAgent(POOL),
  tls: new HttpsAgent(POOL),
  tunnel: new TunnelAgent(POOL),
};

const send = (server: URL, options: RequestOptions): ClientRequest =>
  server.protocol === "https:"
    ? httpsRequest(server, { agent: AGENTS.tls, ...options })
    : httpRequest(server, { agent: AGENTS.plain, ...options });

const basicOf = ({ username, password }: NonNullable<HttpProxy["login"]>): string =>
  Buffer.from(`${username}:${password}`).toString("base64");

/** What no message may contain. */
export const secretsOf = (proxy: HttpProxy | undefined): string[] =>
  proxy?.login === undefined ? [] : [basicOf(proxy.login), proxy.login.password];

function sendToProxy(
  { url, login }: HttpProxy,
  host: string,
  options: RequestOptions,
): ClientRequest {
  const name = urlToHttpOptions(url).hostname ?? "";
  const authorization = login && { "proxy-authorization": `Basic ${basicOf(login)}` };
  return send(url, {
    ...options,
    // Node would check the proxy's certificate against the Host header.
    servername: isIP(name) === 0 ? name : "",
    headers: Object.assign({ host }, options.headers, authorization),
  });
}

async function tunnelTo(url: URL, proxy: HttpProxy, options: RouteOptions): Promise<Duplex> {
  const { idleMs, proxy: _, ...rest } = options;
  const path = `${url.hostname}:${url.port || 443}`;
  const request = sendToProxy(proxy, path, { ...rest, method: "CONNECT", path, headers: {} });
  const giveUp = () => request.destroy(new Error(`it was silent for ${idleMs / 1_000} s`));
  const deadline = setTimeout(giveUp, idleMs);
  const connected = once(request.end(), "connect") as Promise<[IncomingMessage, Duplex]>;
  const [{ statusCode = 0 }, socket] = await connected
    .catch((error: NodeJS.ErrnoException) => {
      const reason = `no tunnel through the proxy: ${reasonOf(error) || error.code}`;
      throw Object.assign(new Error(reason), { code: error.code });
    })
    .finally(() => clearTimeout(deadline));
  if (statusCode >= 200 && statusCode < 300) return socket;
  socket.destroy();
  throw new TunnelRefused(statusCode);
}

/** The caller sends the body. */
export function startRequest(url: URL, options: RouteOptions): ClientRequest {
  const { proxy, idleMs: timeout, ...rest } = options;
  if (proxy === undefined) return send(url, { ...rest, timeout });
  if (url.protocol === "http:")
    return sendToProxy(proxy, url.host, { ...rest, timeout, path: url.href });
  const tunnelled: TunnelOptions = {
    ...rest,
    timeout,
    agent: AGENTS.tunnel,
    openTunnel: () => tunnelTo(url, proxy, options),
  };
  return send(url, tunnelled);
}
