// JSON-RPC over HTTP POST at /, and a health route. It has no authentication, so it listens on
// loopback by default. It accepts any content type; the listener decides which web pages may read
// its responses. Bodies, batches, responses and waiting calls are bounded, and calls yield to the
// rest of the node. The daemon serves it on the RPC port, and with a wallet behind the admin token.

import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { type ErrorCode, InvariantError } from "@timecoin/protocol/types/errors";
import { CallScheduler, sampled } from "./call-scheduler.ts";
import { type DispatchOptions, dispatch, type RequestContext } from "./dispatch.ts";
import { errorObject } from "./error-numbers.ts";
import { BodyReader } from "./read-body.ts";
import { RESPONSE_LIMITS, ResponseBuffer, type ResponseLimits } from "./response-buffer.ts";

export interface RpcAppOptions extends Omit<DispatchOptions, "turns"> {
  readonly maxBodyBytes: number;
  /** Whether a load balancer should route calls here. Must be cheap: it is unauthenticated. */
  readonly isReady: () => boolean;
  /** Total for all bodies being read; 64 MiB by default. */
  readonly maxReadingBytes?: number;
  /** CPU time of this thread so far. */
  readonly cpuMs: () => number;
  /** Maximum concurrent calls waiting for a transaction; 256 by default. */
  readonly maxWaiting?: number;
  readonly responseLimits?: ResponseLimits;
  /** Stops reading a connection for a while, after payments on it were refused without a wait. */
  readonly slowDown?: (socket: Socket, refusedCalls: number) => void;
  /** Exits the process on a broken invariant. */
  readonly crash: (error: InvariantError) => void;
}

/** Some wallets accept only this exact spelling. */
const JSON_TYPE = "application/json";
const MAX_READING_BYTES = 64 * 1024 * 1024;
const MAX_WAITING = 256;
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

/** Drains an unwanted body for a short time. */
function discard(request: IncomingMessage): void {
  request.resume();
  setTimeout(() => {
    if (!request.complete) request.destroy();
  }, DISCARD_MS).unref();
}

/**
 * A semaphore. The returned function takes a slot and returns its release, or undefined if none is
 * free.
 */
function slots(count: number): () => (() => void) | undefined {
  let free = count;
  return () => {
    if (free === 0) return undefined;
    free--;
    let isReleased = false;
    return () => {
      if (!isReleased) free++;
      isReleased = true;
    };
  };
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

/** The RPC application, for listenHttp. */
export function createRpcApp(options: RpcAppOptions): RequestListener {
  const { maxBodyBytes, log, monotonicMs } = options;
  const maxReadingBytes = options.maxReadingBytes ?? MAX_READING_BYTES;
  const bodies = new BodyReader({ maxBodyBytes, maxReadingBytes });
  const buffer = new ResponseBuffer(options.responseLimits ?? RESPONSE_LIMITS);
  const takeWaitingSlot = slots(options.maxWaiting ?? MAX_WAITING);
  const dispatchOptions = {
    ...options,
    turns: new CallScheduler(sampled(options.cpuMs, monotonicMs)),
  };

  const post = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { socket } = request;
    const signal = signalOf(socket);
    const share = buffer.open();
    response.once("close", () => share.end());
    const body = await bodies.read(request);
    if ("refused" in body) {
      discard(request);
      return refuseBody(response, body.refused, maxBodyBytes);
    }
    const startMs = monotonicMs();
    const busy = { calls: 0, retryAfterMs: 0 };
    const context: RequestContext = {
      client: socket.remoteAddress ?? "",
      signal,
      takeWaitingSlot,
      buffer: share,
      readsBatchesAsVersion1:
        request.headers["user-agent"]?.startsWith(AUTH_SERVICE_PROXY) === true,
      onBusy: (retryAfterMs, calls) => {
        busy.calls += calls;
        busy.retryAfterMs = retryAfterMs;
      },
    };
    const text = await dispatch(body.text, context, dispatchOptions);
    // Nobody will read the response, so its share is not released by sending it.
    if (signal.aborted) share.end();
    if (busy.calls > 0) {
      response.setHeader("retry-after", Math.ceil(busy.retryAfterMs / 1_000));
      if (monotonicMs() - startMs < QUICK_REFUSAL_MS) options.slowDown?.(socket, busy.calls);
    }
    if (text !== undefined) send(response, 200, text);
    else if (!response.destroyed) response.writeHead(204).end();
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
