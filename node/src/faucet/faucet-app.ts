// The HTTP interface of a faucet (docs/guides/applications/faucet.md). CORS headers only hide a response from a page, so a request
// from a page that is not listed is refused before anything is paid. Probes restart a faucet whose
// /health fails, and a restart resets its limits. So /health succeeds at once, whatever the coins and the nodes do.

import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, type ErrorCode, faultsOf } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import { corsHeaders, isOriginAllowed } from "@timecoin/runtime/pure/cors";
import { parseJson } from "@timecoin/sdk/client/http-request";
import * as z from "zod";
import { Clients } from "../clients/clients.ts";
import { RETRY_MS } from "../clients/fair-slots.ts";
import type { Log } from "../ports.ts";
import { BodyReader } from "../rpc/read-body.ts";
import type { Faucet, FundingRequest } from "./faucet.ts";
import type { Funds } from "./funds.ts";
import { METRICS_TYPE, RefusalCounts } from "./refusal-counts.ts";

export interface FaucetAppOptions {
  readonly faucet: Pick<Faucet, "describe" | "fund">;
  readonly funds: Pick<Funds, "read">;
  /** Results of originOf. */
  readonly corsOrigins: readonly string[];
  /** Addresses and ranges of the proxies whose X-Forwarded-For names the client. */
  readonly trustedProxies?: readonly string[];
  readonly refusals?: RefusalCounts;
  readonly log: Pick<Log, "info" | "warn">;
}

const MAX_BODY_BYTES = 1024;
/** The number of connections bounds their total. */
const BODY_LIMITS = { maxBodyBytes: MAX_BODY_BYTES, maxReadingBytes: Number.POSITIVE_INFINITY };
const MAX_ORIGIN_SHOWN = 100;
/** Well below the default timeout of a Kubernetes probe, which is 1 s. */
const HEALTH_WAIT_MS = 250;
const PATHS: ReadonlySet<string> = new Set(["/", "/health", "/ready", "/metrics"]);
const USAGE = 'POST {"address": "TIME0…", "amount": "10"} to /';

const Request = z.strictObject({
  address: z.string("expected an address"),
  amount: z.string('expected TIME as a string, such as "1.5"').optional(),
  requestId: z
    .string()
    .regex(/^[\w.:-]{1,64}$/, "expected 1 to 64 letters, digits or _ . : -")
    .optional(),
});

/** Any other code is the client's mistake: 400. */
const STATUS: Readonly<Partial<Record<ErrorCode, number>>> = {
  FAUCET_ORIGIN: 403,
  FAUCET_BUSY: 429,
  FAUCET_LIMIT: 429,
  FAUCET_EMPTY: 503,
  FAUCET_FAILED: 503,
  FAUCET_PENDING: 504,
};

function send(response: ServerResponse, status: number, body: object): void {
  const text = `${JSON.stringify(body)}\n`;
  response.writeHead(status, {
    "content-type": "application/json",
    "content-length": Buffer.byteLength(text),
    "cache-control": "no-store",
  });
  response.end(text);
}

const statusOf = ({ code, details }: CodedError): number =>
  Number(details["status"] ?? STATUS[code] ?? 400);

const bodyOf = ({ code, message, action, details }: CodedError): object => ({
  error: { code, message, action, retryAfterMs: details["retryAfterMs"] },
});

/** The body of a 429 for a request that was not read. */
export const busyBody = (reason: string): object =>
  bodyOf(new CodedError("FAUCET_BUSY", reason, { details: { retryAfterMs: RETRY_MS } }));

function refuse(response: ServerResponse, error: CodedError): void {
  const { retryAfterMs } = error.details;
  if (typeof retryAfterMs === "number")
    response.setHeader("retry-after", Math.ceil(retryAfterMs / 1_000));
  // The rest of the body is not read.
  if (!response.req.complete) response.setHeader("connection", "close");
  send(response, statusOf(error), bodyOf(error));
}

const badRequest = (status: number, reason: string): CodedError =>
  new CodedError("FAUCET_REQUEST", `${reason}; ${USAGE}`, { details: { status } });

async function readRequest(request: IncomingMessage, bodies: BodyReader): Promise<FundingRequest> {
  const body = await bodies.read(request);
  if ("refused" in body)
    throw body.refused === "tooLarge"
      ? badRequest(413, `the body is larger than ${MAX_BODY_BYTES} bytes`)
      : badRequest(400, "the body is not plain UTF-8 text");
  const json = parseJson(body.text.trim());
  if (json === undefined) throw badRequest(400, "the body is not JSON");
  const parsed = Request.safeParse(json);
  if (!parsed.success) throw badRequest(400, faultsOf(parsed.error));
  return parsed.data;
}

/** Only /ready fails for a faucet that cannot pay. */
async function healthOf(path: string, { faucet, funds }: FaucetAppOptions): Promise<object> {
  const isStrict = path === "/ready";
  const report = await (isStrict
    ? funds.read()
    : Promise.race([funds.read(), delay(HEALTH_WAIT_MS)]));
  if (isStrict && report === undefined)
    throw new CodedError("FAUCET_FAILED", "no node reports the faucet's balance");
  if (isStrict && report?.empty === true)
    throw new CodedError("FAUCET_EMPTY", `the faucet has only ${report.balance} TIME`);
  return { ok: true, ...faucet.describe(), ...report };
}

/** The faucet's application, for listenHttp. */
export function createFaucetApp(options: FaucetAppOptions): RequestListener {
  const { faucet, corsOrigins, log, refusals = new RefusalCounts() } = options;
  const clients = new Clients(options.trustedProxies);
  const bodies = new BodyReader(BODY_LIMITS);

  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method, url = "", headers } = request;
    const [path = ""] = url.split("?");
    if (!PATHS.has(path)) throw badRequest(404, "there is no such path");
    const isRead = method === "GET" || method === "HEAD";
    if (isRead && path === "/metrics")
      return void response.writeHead(200, { "content-type": METRICS_TYPE }).end(refusals.text());
    if (isRead) return send(response, 200, await healthOf(path, options));
    const { origin } = headers;
    if (origin !== undefined && !isOriginAllowed(corsOrigins, origin)) {
      const shown = shortened(origin, MAX_ORIGIN_SHOWN);
      throw new CodedError("FAUCET_ORIGIN", `pages of ${shown} may not use this faucet`);
    }
    if (method === "OPTIONS") return void response.writeHead(204).end();
    if (method !== "POST" || path !== "/") {
      response.setHeader("allow", path === "/" ? "GET, HEAD, POST" : "GET, HEAD");
      throw badRequest(405, `${method} is not supported here`);
    }
    const funding = await faucet.fund(await readRequest(request, bodies), clients.of(request));
    log.info(funding, "paid");
    return send(response, 200, funding);
  };

  return (request, response) => {
    response.setHeaders(new Map(Object.entries(corsHeaders(corsOrigins, request.headers.origin))));
    respond(request, response).catch((cause: unknown) => {
      const error =
        cause instanceof CodedError
          ? cause
          : new CodedError("FAUCET_PENDING", "the request failed unexpectedly");
      if (statusOf(error) >= 500) log.warn({ cause }, "a request failed");
      const { limit, scope } = error.details;
      if (typeof limit === "string" && typeof scope === "string") refusals.count(limit, scope);
      refuse(response, error);
    });
  };
}
