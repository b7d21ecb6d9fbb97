// The operations endpoints: metrics, probes and status, which only read, the grant of a first
// start, the chain for a backup, and the upload of an inherited state. Every probe returns JSON with `ok` and a reason. /livez proves only that the event loop
// runs: a node that is waiting for others must not be restarted for that.

import type { IncomingMessage, RequestListener } from "node:http";
import type { Height, UnixMs } from "@timecoin/protocol/types/chain";
import { FIRST_START_PATH } from "@timecoin/runtime/daemon/first-start";
import { BACKUP_BLOCKS_PATH, BACKUP_PATH } from "@timecoin/sdk/node/backup";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type { PromMetrics } from "../adapters/metrics.ts";
import type { Log } from "../ports.ts";
import { caughtUp, ready, safeToStop, safeToStopInTurn, type Verdict } from "./probes.ts";

export type FirstStartOutcome = "Granted" | "Starting" | "WrongToken" | "NotFirst";

/** Whether the node has this chunk of its inherited state or needs it no more, and the node's height. */
export interface ChunkReceipt extends Verdict {
  readonly height: Height;
}

const STATE_CHUNK_PATH = /^\/genesis-state\/([1-9]\d{0,8})$/;

/** What the endpoints read from the node. Must be cheap: several clients probe every few seconds. */
interface OpsFacts {
  nowMs(): UnixMs;
  /** True once start-up is complete: store open, log replayed, listeners up. */
  isStarted(): boolean;
  status(): NodeStatus;
}

export interface OpsAppOptions {
  readonly facts: OpsFacts;
  /** /safe-to-stop also waits for the validator's turn. */
  readonly takesTurns?: boolean;
  readonly metrics: Pick<PromMetrics, "text" | "contentType">;
  /** Takes the request's Authorization header. */
  readonly grantFirstStart: (authorization: string | undefined) => FirstStartOutcome;
  /** Sends the chain or its newest blocks, and checks the token itself. */
  readonly serveBackup: RequestListener;
  readonly receiveChunk: (request: IncomingMessage, height: Height) => Promise<ChunkReceipt>;
  readonly log: Log;
}

/**
 * Rendering the metrics takes milliseconds, so 100 clients scraping in a loop could halt a chain.
 */
const SHARED_MS = 250;

/** Shares one result among all callers until SHARED_MS after it resolves. */
function shared<T>(make: () => Promise<T>): () => Promise<T> {
  let current: Promise<T> | undefined;
  const forget = (): void => {
    current = undefined;
  };
  return () => {
    if (current !== undefined) return current;
    current = make();
    const later = (): unknown => setTimeout(forget, SHARED_MS).unref();
    current.then(later, forget);
    return current;
  };
}

interface Reply {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

type Route = () => Reply | Promise<Reply>;

const json = (status: number, value: unknown): Reply => ({
  status,
  type: "application/json; charset=utf-8",
  text: JSON.stringify(value),
});

/** `refusal` is the HTTP status of a failed probe. */
const probeReply = ({ ok, reason }: Verdict, refusal = 503): Reply =>
  json(ok ? 200 : refusal, { ok, reason });

const started = (ok: boolean): Verdict => ({ ok, reason: ok ? "started" : "is still starting" });

const FIRST_START_REPLIES: Readonly<Record<FirstStartOutcome, Reply>> = {
  Granted: probeReply({ ok: true, reason: "the sign state is new" }),
  Starting: probeReply(started(false)),
  WrongToken: probeReply({ ok: false, reason: "the token is not for this process" }, 401),
  NotFirst: probeReply({ ok: false, reason: "this is not the key's first start" }, 409),
};

function routesOf({ facts, metrics, takesTurns }: OpsAppOptions): ReadonlyMap<string, Route> {
  const startMs = facts.nowMs();
  const mayStop = (status: NodeStatus, nowMs: number): Verdict =>
    takesTurns === true ? safeToStopInTurn(status, nowMs, startMs) : safeToStop(status, nowMs);
  const metricsText = shared(() => metrics.text());
  return new Map<string, Route>([
    ["/livez", () => probeReply({ ok: true, reason: "the event loop is running" })],
    ["/startupz", () => probeReply(started(facts.isStarted()))],
    ["/readyz", () => probeReply(ready(facts.isStarted(), facts.status()))],
    ["/caught-up", () => probeReply(caughtUp(facts.status()))],
    ["/safe-to-stop", () => probeReply(mayStop(facts.status(), facts.nowMs()), 409)],
    ["/status", () => json(200, facts.status())],
    [
      "/metrics",
      async () => ({ status: 200, type: metrics.contentType, text: await metricsText() }),
    ],
  ]);
}

const BACKUP_ROUTES: ReadonlySet<string> = new Set([
  `GET ${BACKUP_PATH}`,
  `GET ${BACKUP_BLOCKS_PATH}`,
  `POST ${BACKUP_BLOCKS_PATH}`,
]);

/** The operations application, for listenHttp. */
export function createOpsApp(options: OpsAppOptions): RequestListener {
  const routes = routesOf(options);
  const unknown = json(404, { ok: false, reason: `GET one of ${[...routes.keys()].join(", ")}` });
  const replyTo = async (request: IncomingMessage, path: string): Promise<Reply> => {
    const { method, headers } = request;
    const chunk = method === "PUT" ? STATE_CHUNK_PATH.exec(path)?.[1] : undefined;
    const route = method === "GET" || method === "HEAD" ? routes.get(path) : undefined;
    try {
      if (method === "POST" && path === FIRST_START_PATH)
        return FIRST_START_REPLIES[options.grantFirstStart(headers.authorization)];
      if (chunk !== undefined) {
        const receipt = await options.receiveChunk(request, Number(chunk));
        return json(receipt.ok ? 200 : 409, receipt);
      }
      return route === undefined ? unknown : await route();
    } catch (cause) {
      options.log.error({ path, cause }, "operations request failed");
      return json(500, { ok: false, reason: "failed; the node's log has the cause" });
    }
  };
  return (request, response) => {
    const [path = ""] = (request.url ?? "").split("?");
    if (BACKUP_ROUTES.has(`${request.method} ${path}`))
      return options.serveBackup(request, response);
    void replyTo(request, path.replace(/\/$/, "")).then(({ status, type, text }) => {
      response.statusCode = status;
      return response
        .setHeader("content-type", type)
        .setHeader("cache-control", "no-store")
        .end(text);
    });
  };
}
