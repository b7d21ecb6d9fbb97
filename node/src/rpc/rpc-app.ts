// JSON-RPC over HTTP POST at /, and a health route. It has no authentication, so it listens on
// loopback by default. It accepts any content type; the listener decides which web pages may read
// its responses. Bodies, batches, responses, requests and waiting calls are bounded, each client gets
// a share of them, and calls yield to the rest of the node. The daemon serves it on the RPC port, and
// with a wallet behind the admin token.

import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { type ErrorCode, InvariantError } from "@timecoin/protocol/types/errors";
import { type Client, Clients } from "../clients/clients.ts";
import { RETRY_MS, type Scope } from "../clients/fair-slots.ts";
import { CallScheduler, sampled } from "./call-scheduler.ts";
import { type DispatchOptions, dispatch, type RequestContext } from "./dispatch.ts";
import { busyError, errorObject } from "./error-numbers.ts";
import { type BodyOutcome, BodyReader } from "./read-body.ts";
import { type Admitted, type RequestLimitOptions, RequestLimits } from "./request-limits.ts";

export interface RpcAppOptions extends Omit<DispatchOptions, "turns">, RequestLimitOptions {
  readonly maxBodyBytes: number;
  /** Whether a load balancer should route calls here. Must be cheap: it is unauthenticated. */
  readonly isReady: () => boolean;
  /** Total for all bodies being read; 64 MiB by default. */
  readonly maxReadingBytes?: number;
  /** CPU time of this thread so far. */
  readonly cpuMs: () => number;
  /** Addresses and ranges of the proxies whose X-Forwarded-For names the client. */
  readonly trustedProxies?: readonly string[];
  /** Stops reading a connection for a while, after payments on it were refused without a wait, or by a full queue (`isFlood`). */
  readonly slowDown?: (socket: Socket, refusedCalls: number, isFlood: boolean) => void;
  /**
   * The response to a client beyond its share waits for it, so that repeating at once does not crowd out the others.
   * It also takes the place of `slowDown` if the client's next request may come on another connection.
   */
  readonly delay?: (refusedCalls: number, isFlood?: boolean) => Promise<void>;
  /** Exits the process on a broken invariant. */
  readonly crash: (error: InvariantError) => void;
}

/** Some wallets accept only this exact spelling. */
const JSON_TYPE = "application/json";
const MAX_READING_BYTES = 64 * 1024 * 1024;
/** A request that took longer has slowed its client enough. */
const QUICK_REFUSAL_MS = 500;
/** GKE's Ingress probes `/` unless it is configured otherwise. */
const HEALTH_PATHS = new Set(["/", "/health"]);
/** The User-Agent of python-bitcoinrpc. */
const AUTH_SERVICE_PROXY = "AuthServiceProxy/";
/**
 * How long the rest of a rejected body may keep arriving, so that its sender can read the error.
 */
const DISCARD_MS = 1_000;

function send(response: ServerResponse, status: number, text: string): void {
  if (response.destroyed || response.headersSent) return;
  response.writeHead(status, {
    "content-type": JSON_TYPE,
    "content-length": Buffer.byteLength(text),
    "cache-control": "no-store",
  });
  response.end(text);
}

function refuse(response: ServerResponse, status: number, code: ErrorCode, reason: string): void {
  const body = { jsonrpc: "2.0", id: null, error: errorObject(code, reason) };
  send(response, status, JSON.stringify(body));
}

/** The body of a 429. Nothing of the request has run. */
export const busyBody = (reason: string): object => ({
  jsonrpc: "2.0",
  id: null,
  error: busyError(reason, RETRY_MS),
});

function refuseAsBusy(response: ServerResponse, reason: string): void {
  response.setHeader("retry-after", RETRY_MS / 1_000);
  send(response, 429, JSON.stringify(busyBody(reason)));
}

/** Its caller does not wait, so that the request's body is not kept meanwhile. */
async function refuseInTurn(
  response: ServerResponse,
  reason: string,
  delay: RpcAppOptions["delay"] | false,
): Promise<void> {
  // With this status, the listener may end the delay if it needs the socket.
  response.statusCode = 429;
  if (delay) await delay(1);
  refuseAsBusy(response, reason);
}

/** It names the client, which shows whether the node counts a proxy instead. */
const whyBusy = (scope: Scope, { key }: Client): string =>
  scope === "client"
    ? `too many requests of ${key} are in progress`
    : "too many requests are in progress at this node";

/** Drains an unwanted body for a short time. */
function discard(request: IncomingMessage): void {
  request.resume();
  setTimeout(() => {
    if (!request.complete) request.destroy();
  }, DISCARD_MS).unref();
}

const SIGNALS = new WeakMap<Socket, AbortSignal>();

/** The signal that is aborted when this connection closes. */
function signalOf(socket: Socket): AbortSignal {
  const known = SIGNALS.get(socket);
  if (known !== undefined) return known;
  const closed = new AbortController();
  // Without a reason, abort() would create an Error with a stack trace.
  socket.once("close", () => closed.abort("closed"));
  SIGNALS.set(socket, closed.signal);
  return closed.signal;
}

/** In early releases of Node 26, a pipelined response that waits for its turn does not close with its connection. */
function whenOver(response: ServerResponse, signal: AbortSignal, then: () => void): void {
  response.once("close", then);
  if (response.socket !== null) return;
  signal.addEventListener("abort", then);
  response.once("close", () => signal.removeEventListener("abort", then));
}

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly client: Client;
  readonly signal: AbortSignal;
  /** The client has sent an earlier request on this connection, and has it to itself. */
  readonly keepsConnection: boolean;
}

/** What became of a request's payments. */
interface Payments {
  readonly startMs: number;
  refused: number;
  retryAfterMs: number;
  isQueueFull: boolean;
  hasAnyRun: boolean;
}

function contextOf(
  { request, client, signal }: Exchange,
  { buffer, takeWaitingSlot }: Admitted,
  payments: Payments,
): RequestContext {
  return {
    client: client.key,
    signal,
    takeWaitingSlot,
    buffer,
    readsBatchesAsVersion1: request.headers["user-agent"]?.startsWith(AUTH_SERVICE_PROXY) === true,
    onPayment: () => {
      payments.hasAnyRun = true;
    },
    onBusy: (retryAfterMs, calls, reason) => {
      payments.refused += calls;
      payments.retryAfterMs = retryAfterMs;
      payments.isQueueFull = reason === "full";
    },
  };
}

async function respondAfter(
  delay: Promise<void> | undefined,
  text: string | undefined,
  { response, signal }: Exchange,
  { buffer }: Admitted,
): Promise<void> {
  if (delay !== undefined) await delay;
  // Nobody will read the response, so its share is not released by sending it.
  if (signal.aborted) buffer.end();
  if (text !== undefined) send(response, 200, text);
  else if (!response.destroyed) response.writeHead(204).end();
}

/** Resolves when the request no longer needs its slot. No async function has the body, so that none keeps it. */
function serve(
  body: string,
  exchange: Exchange,
  admitted: Admitted,
  options: RpcAppOptions & DispatchOptions,
): Promise<void> {
  whenOver(exchange.response, exchange.signal, () => admitted.buffer.end());
  const startMs = options.monotonicMs();
  const payments = {
    startMs,
    refused: 0,
    retryAfterMs: RETRY_MS,
    isQueueFull: false,
    hasAnyRun: false,
  };
  return dispatch(body, contextOf(exchange, admitted, payments), options).then((text) =>
    respondTo(exchange, admitted, { text, payments }, options),
  );
}

/** Sends the response, and slows the client down if it was refused. */
async function respondTo(
  exchange: Exchange,
  admitted: Admitted,
  { text, payments }: { readonly text: string | undefined; readonly payments: Payments },
  options: RpcAppOptions,
): Promise<void> {
  const { request, response, keepsConnection } = exchange;
  const { monotonicMs, delay, slowDown } = options;
  const { startMs, refused, retryAfterMs, isQueueFull, hasAnyRun } = payments;
  const limitedBy = admitted.limitedBy();
  if (refused > 0 || limitedBy !== undefined)
    response.setHeader("retry-after", Math.ceil(retryAfterMs / 1_000));
  const isQuick = refused > 0 && monotonicMs() - startMs < QUICK_REFUSAL_MS;
  if (isQuick && !keepsConnection) {
    const sent = respondAfter(delay?.(refused, isQueueFull), text, exchange, admitted);
    if (hasAnyRun) return await sent;
    // Nothing was paid, so the listener may send a 429 instead if it needs the socket. The slot is free for reads.
    response.statusCode = 429;
    sent.catch((cause: unknown) => options.log.error({ cause }, "RPC request failed"));
    return undefined;
  }
  if (keepsConnection && (isQuick || isQueueFull)) slowDown?.(request.socket, refused, isQueueFull);
  return await respondAfter(
    limitedBy === "client" ? delay?.(1) : undefined,
    text,
    exchange,
    admitted,
  );
}

/** The RPC application, for listenHttp. */
export function createRpcApp(options: RpcAppOptions): RequestListener {
  const { maxBodyBytes, log, monotonicMs } = options;
  const maxReadingBytes = options.maxReadingBytes ?? MAX_READING_BYTES;
  const bodies = new BodyReader({ maxBodyBytes, maxReadingBytes });
  const clients = new Clients(options.trustedProxies);
  const limits = new RequestLimits(options);
  const dispatchOptions = {
    ...options,
    turns: new CallScheduler(sampled(options.cpuMs, monotonicMs), monotonicMs),
  };

  // A request takes its slot once it is read. So a trickling body holds none, and a refusal leaves nothing unread.
  const receive = (body: BodyOutcome, exchange: Exchange): Promise<void> | void => {
    const { request, response, client } = exchange;
    if ("refused" in body) {
      discard(request);
      if (body.refused !== "busy") return refuseBody(response, body.refused, maxBodyBytes);
      limits.refusals.count("bodies", "total");
      return refuseAsBusy(response, "too many bytes of requests are on their way");
    }
    const admitted = limits.admit({ client, request });
    if (typeof admitted === "string") {
      void refuseInTurn(
        response,
        whyBusy(admitted, client),
        admitted === "client" && options.delay,
      );
      return undefined;
    }
    return serve(body.text, exchange, admitted, dispatchOptions).finally(admitted.release);
  };

  const post = (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const client = clients.of(request);
    const keepsConnection = !client.isProxied && SIGNALS.has(request.socket);
    const exchange = {
      request,
      response,
      client,
      signal: signalOf(request.socket),
      keepsConnection,
    };
    return bodies.read(request, client.key).then((body) => receive(body, exchange));
  };

  return (request, response) => {
    const [path = ""] = (request.url ?? "").split("?");
    if ((request.method === "GET" || request.method === "HEAD") && HEALTH_PATHS.has(path)) {
      discard(request);
      return sendHealth(response, options.isReady());
    }
    if (request.method !== "POST" || path !== "/") return refuseRoute(request, response, path);
    post(request, response).catch((error: unknown) => {
      if (error instanceof InvariantError) return options.crash(error);
      log.error({ cause: error }, "RPC request failed");
      return refuse(response, 500, "RPC_INTERNAL", "the request failed");
    });
    return undefined;
  };
}

function sendHealth(response: ServerResponse, ok: boolean): void {
  const reason = ok ? "ready; send JSON-RPC by POST to /" : "catching up, draining or stopping";
  send(response, ok ? 200 : 503, JSON.stringify({ ok, reason }));
}

function refuseRoute(request: IncomingMessage, response: ServerResponse, path: string): void {
  discard(request);
  const status = path === "/" ? 405 : 404;
  if (status === 405) response.setHeader("allow", "GET, HEAD, POST");
  const reason = `${request.method} ${path}: send JSON-RPC 2.0 by POST to /`;
  refuse(response, status, "RPC_INVALID_REQUEST", reason);
}

function refuseBody(
  response: ServerResponse,
  why: "tooLarge" | "notPlainText" | "gone",
  maxBodyBytes: number,
): void {
  if (why === "gone") {
    response.destroy();
  } else if (why === "tooLarge") {
    const reason = `the body is larger than ${maxBodyBytes} bytes`;
    refuse(response, 413, "RPC_BODY_TOO_LARGE", reason);
  } else {
    const reason = "the body is not plain UTF-8 text (compression is not supported)";
    refuse(response, 400, "RPC_PARSE", reason);
  }
}
