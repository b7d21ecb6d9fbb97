// An HTTP server with limits on connections, headers and time, for the RPC, operations and admin
// listeners. On close it accepts no new request, lets running ones finish until a deadline, and
// then destroys their sockets.

import type { IncomingMessage, RequestListener, Server, ServerOptions } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { SecureContextOptions } from "node:tls";
import { createServer, STATUS_CODES } from "@timecoin/runtime/node-http";
import { corsHeaders } from "@timecoin/runtime/pure/cors";
import { Clients, MAX_HEADERS } from "../../clients/clients.ts";
import { RETRY_MS } from "../../clients/fair-slots.ts";
import { ConnectionSlots, nameOf } from "./connection-slots.ts";
import { listenError } from "./listen-errors.ts";
import { OneRequestATurn } from "./one-request-a-turn.ts";
import { ReadPace } from "./read-pace.ts";
import { RunningTime } from "./running-time.ts";

/** Serves the connections that ask for a WebSocket, and bounds them itself. */
export interface WebSockets {
  /** Takes over the connection, or returns the response that refuses it. */
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): Refusal | undefined;
  /** Closes all of its connections, soon. */
  close(): void;
}

interface Refusal {
  readonly status: number;
  readonly body: object;
}

export interface HttpOptions {
  /** The listener's name in messages, e.g. "RPC". */
  readonly what: string;
  readonly host: string;
  /** 0 takes any free port. */
  readonly port: number;
  /** Host names allowed besides IP addresses and localhost. */
  readonly hostNames?: readonly string[];
  /** The web pages that may read responses, as originOf() gives them. Default: none. */
  readonly corsOrigins?: readonly string[];
  readonly webSockets?: WebSockets;
  /** Serve https, with TLS 1.3 only. */
  readonly tls?: SecureContextOptions;
  readonly maxConnections?: number;
  readonly maxPerAddress?: number;
  readonly spareConnections?: number;
  /** Addresses and ranges of the proxies whose X-Forwarded-For names the client. */
  readonly trustedProxies?: readonly string[];
  /** Called if a connection is refused. Returns the body of its 429. */
  readonly onFull?: () => object;
  /** How long a connection stays open between requests. */
  readonly idleTimeoutMs?: number;
  /** Replaces that of HTTP_LIMITS. */
  readonly headersTimeoutMs?: number;
}

export interface HttpListener {
  readonly host: string;
  /** The bound port, which differs if 0 was requested. */
  readonly port: number;
  /** `http://host:port`, usable locally even if the host is a wildcard. */
  readonly url: string;
  /** Resolves when every socket is closed, at the latest shortly after `deadlineMs`. */
  close(deadlineMs: number): Promise<void>;
}

/** The bounds of every listener; docs/reference/rpc.md shows them. */
export const HTTP_LIMITS = {
  maxConnections: 512,
  maxPerAddress: 128,
  /** Beyond `maxConnections`. Each serves one request. */
  spareConnections: 512,
  /** For a burst of new connections. The kernel may lower it. */
  backlog: 4_096,
  maxHeaders: MAX_HEADERS,
  maxHeaderBytes: 16 * 1024,
  /** From the opening of a connection, or the first byte of a later request, to the end of the headers. */
  headersTimeoutMs: 5_000,
  /** To the end of its body. */
  requestTimeoutMs: 30_000,
  idleTimeoutMs: 5_000,
  /** How long a client may stall while reading a response. */
  responseTimeoutMs: 30_000,
} as const;

/** How often slow connections are checked for during the timeout for headers. */
const CHECKS_PER_TIMEOUT = 5;
/** The longest that a timer can wait. Node cannot disable its own timeout for a TLS handshake. */
const NEVER_MS = 2 ** 31 - 1;

function urlOf({ tls }: HttpOptions, host: string, port: number): string {
  const name = host === "0.0.0.0" ? "127.0.0.1" : host === "::" ? "::1" : host;
  const scheme = tls === undefined ? "http" : "https";
  return `${scheme}://${name.includes(":") ? `[${name}]` : name}:${port}`;
}

function closeServer(server: Server, deadlineMs: number): Promise<void> {
  return new Promise((resolve) => {
    const cut = setTimeout(() => server.closeAllConnections(), deadlineMs);
    // close() fails only if the server is already closed, which needs no handling.
    server.close(() => {
      clearTimeout(cut);
      resolve();
    });
    server.closeIdleConnections();
  });
}

const wrongHost = ({ what }: HttpOptions): Refusal => ({
  status: 403,
  body: { ok: false, reason: `${what} does not accept the name in the Host header` },
});

/** Adds the CORS headers, and answers preflights and requests with a disallowed Host header itself. */
function guarded(handler: RequestListener, options: HttpOptions): RequestListener {
  const isRight = hostRule(options.host, options.hostNames ?? []);
  return (request, response) => {
    const cors = corsHeaders(options.corsOrigins ?? [], request.headers.origin);
    for (const [name, value] of Object.entries(cors)) response.setHeader(name, value);
    if (!isRight(request.headers.host)) {
      const { status, body } = wrongHost(options);
      response.writeHead(status, { "content-type": "application/json", connection: "close" });
      response.end(JSON.stringify(body));
    } else if (request.method === "OPTIONS" && "access-control-allow-origin" in cors) {
      response.writeHead(204).end();
    } else handler(request, response);
  };
}

/** Other upgrades are served as plain requests: Java's client and `curl --http2` offer h2c with a POST. */
const asksForWebSocket = ({ headers }: IncomingMessage): boolean =>
  headers.upgrade?.toLowerCase() === "websocket";

/** A whole response, for a connection that the HTTP server does not write to. */
function lastResponse({ status, body }: Refusal): string {
  const text = JSON.stringify(body);
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    "connection: close",
    "content-type: application/json",
    `content-length: ${Buffer.byteLength(text)}`,
    ...(status === 429 ? [`retry-after: ${RETRY_MS / 1_000}`] : []),
  ];
  return `${lines.join("\r\n")}\r\n\r\n${text}`;
}

function serveWebSockets(server: Server, slots: ConnectionSlots, options: HttpOptions): void {
  const { webSockets, host, hostNames = [] } = options;
  if (webSockets === undefined) return;
  const isRight = hostRule(host, hostNames);
  server.on("upgrade", (request, stream, head) => {
    // The server has removed its own listener.
    stream.on("error", () => stream.destroy());
    const refusal = isRight(request.headers.host)
      ? webSockets.upgrade(request, stream, head)
      : wrongHost(options);
    if (refusal === undefined) return slots.release(request.socket);
    stream.end(lastResponse(refusal), () => stream.destroy());
  });
}

/** Closes each connection whose TLS handshake takes longer than `timeoutMs`. */
function boundHandshakes(server: Server, time: RunningTime, timeoutMs: number): void {
  const cancels = new Map<string, () => void>();
  server.on("connection", (socket) => {
    const [name, cancel] = [nameOf(socket), time.after(timeoutMs, () => socket.destroy())];
    cancels.set(name, cancel);
    socket.once("close", () => {
      cancel();
      if (cancels.get(name) === cancel) cancels.delete(name);
    });
  });
  server.prependListener("secureConnection", (socket: Socket) => cancels.get(nameOf(socket))?.());
}

function makeServer(handler: RequestListener, options: HttpOptions): Server {
  const { tls, idleTimeoutMs, webSockets } = options;
  const { headersTimeoutMs, requestTimeoutMs } = { ...HTTP_LIMITS, ...options };
  const tickMs = headersTimeoutMs / CHECKS_PER_TIMEOUT;
  const limits: ServerOptions = {
    maxHeaderSize: HTTP_LIMITS.maxHeaderBytes,
    keepAliveTimeout: idleTimeoutMs ?? HTTP_LIMITS.idleTimeoutMs,
    connectionsCheckingInterval: tickMs,
    shouldUpgradeCallback: (request) => webSockets !== undefined && asksForWebSocket(request),
  };
  const secure = { minVersion: "TLSv1.3", handshakeTimeout: NEVER_MS } as const;
  const server =
    tls === undefined
      ? createServer(limits, handler)
      : createTlsServer({ ...limits, ...tls, ...secure }, handler);
  const time = new RunningTime({ tickMs, longestMs: requestTimeoutMs });
  server.once("close", () => time.stop());
  // Node reads both at each check.
  Object.defineProperties(server, {
    headersTimeout: { get: () => time.withStalls(headersTimeoutMs) },
    requestTimeout: { get: () => time.withStalls(requestTimeoutMs) },
  });
  oneRequestATurn(server, tls === undefined ? "connection" : "secureConnection");
  if (tls !== undefined) boundHandshakes(server, time, headersTimeoutMs);
  return server;
}

/**
 * Wraps each connection before the server's own listeners get it; they accept any duplex stream.
 */
function oneRequestATurn(server: Server, event: "connection" | "secureConnection"): void {
  const serve = server.listeners(event) as ((connection: Duplex) => void)[];
  server.removeAllListeners(event);
  const pace = new ReadPace();
  server.on(event, (socket: Socket) => {
    const connection = new OneRequestATurn(socket, pace);
    for (const one of serve) one.call(server, connection);
  });
}

/** Below TLS, nothing readable can be sent. */
function refuseConnection(socket: Socket, { what, tls, onFull }: HttpOptions): void {
  const body = onFull?.() ?? { ok: false, reason: `${what} has too many connections` };
  if (tls === undefined && socket.writable) socket.write(lastResponse({ status: 429, body }));
}

/** Bounds who holds connections and for how long. */
function bound(server: Server, options: HttpOptions): ConnectionSlots {
  const slots = new ConnectionSlots({
    ...HTTP_LIMITS,
    ...options,
    clients: new Clients(options.trustedProxies),
    monotonicMs: () => performance.now(),
    refuse: (socket) => refuseConnection(socket, options),
  });
  server.maxHeadersCount = HTTP_LIMITS.maxHeaders;
  server.on("connection", (socket) => slots.admit(socket));
  server.prependListener("request", (request, response) => {
    slots.begin(request, response);
    response.once("prefinish", () => response.setTimeout(HTTP_LIMITS.responseTimeoutMs));
    // After close(), a keep-alive socket is closed as soon as its response is sent.
    response.once("close", () => {
      if (!server.listening) setImmediate(() => server.closeIdleConnections());
    });
  });
  return slots;
}

/**
 * Listens and serves `handler`.
 * @throws CodedError PORT_IN_USE, PORT_DENIED or HOST_UNAVAILABLE.
 */
export function listenHttp(handler: RequestListener, options: HttpOptions): Promise<HttpListener> {
  const { what, host, port } = options;
  const server = makeServer(guarded(handler, options), options);
  serveWebSockets(server, bound(server, options), options);
  return new Promise((resolve, reject) => {
    server.once("error", (error) => {
      if (!server.listening) server.close();
      reject(listenError(error, what, host, port));
    });
    server.listen({ host, port, backlog: HTTP_LIMITS.backlog }, () => {
      const address = server.address();
      const actualPort = typeof address === "object" && address !== null ? address.port : port;
      resolve({
        host,
        port: actualPort,
        url: urlOf(options, host, actualPort),
        close: (deadlineMs) => {
          options.webSockets?.close();
          return closeServer(server, deadlineMs);
        },
      });
    });
  });
}

// Validates the Host header against DNS rebinding: a web page can point its own name at this
// machine and reach a local-only listener, but that name then appears in the header. IP addresses
// and localhost are always allowed.

const isLoopback = (host: string): boolean =>
  host === "localhost" || host === "::1" || host.startsWith("127.");

/** The name in a Host header, without port and brackets. */
function nameIn(header: string): string {
  const bracketed = /^\[([^\]]*)\](?::\d+)?$/.exec(header)?.[1];
  return (bracketed ?? header.replace(/:\d+$/, "")).toLowerCase().replace(/\.$/, "");
}

/**
 * The Host header check for a listener on `listenHost`. Without `names`, a loopback listener allows
 * no name, and any other allows all, since it cannot know the names that its clients use.
 */
function hostRule(
  listenHost: string,
  names: readonly string[],
): (header: string | undefined) => boolean {
  const known = new Set(names.map((name) => name.toLowerCase()));
  const takesAny = known.size === 0 && !isLoopback(listenHost);
  return (header) => {
    if (header === undefined || takesAny) return true;
    const name = nameIn(header);
    return name === "localhost" || isIP(name) !== 0 || known.has(name);
  };
}
