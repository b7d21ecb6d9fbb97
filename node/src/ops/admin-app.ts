// The admin API, which changes a running node. Every request needs the token; without it the API
// does not even reveal which paths exist. Changes are logged, without secrets. The daemon serves it
// over TLS on a separate listener.

import type { RequestListener } from "node:http";
import { CodedError, ERRORS, type ErrorCode, orThrow } from "@timecoin/protocol/types/errors";
import { LOG_LEVELS } from "@timecoin/protocol/types/log-level";
import { MAX_LEVEL_DURATION_MS } from "@timecoin/runtime/level-control";
import { LogThrottle } from "@timecoin/runtime/pure/log-throttle";
import express, { type Express, type Response } from "express";
import * as z from "zod";
import type { Log } from "../ports.ts";
import { bodyOf } from "./admin-body.ts";
import type { AdminControls } from "./admin-controls.ts";
import type { BearerToken } from "./bearer-token.ts";

export interface AdminAppOptions {
  readonly controls: AdminControls;
  /** Read for each request, because its file may change. Without a token, every request is refused. */
  readonly token: () => BearerToken | undefined;
  readonly log: Log;
  /** Handles /rpc, and reads the body itself. */
  readonly rpc?: RequestListener;
  /** Adds routes that only some nodes have. */
  readonly addMore?: ((app: Express) => void) | undefined;
}

const MAX_BODY = "16kb";
const MAX_TEXT = 300;

const STATUS: Readonly<Partial<Record<ErrorCode, number>>> = {
  ADMIN_UNAUTHORIZED: 401,
  ADMIN_NOT_FOUND: 404,
  BANS_FULL: 409,
  FAULT_REFUSED: 409,
  RPC_INTERNAL: 500,
};

const LevelBody = z.strictObject({
  level: z.enum(LOG_LEVELS),
  durationMs: z.int().min(1).max(MAX_LEVEL_DURATION_MS).optional(),
});
const PeerBody = z.strictObject({ address: z.string().max(MAX_TEXT) });
const DrainBody = z.strictObject({ draining: z.boolean() });
const BanBody = z.strictObject({
  target: z.string().max(MAX_TEXT),
  durationMs: z.number(),
  reason: z.string().max(MAX_TEXT).default("banned by the operator"),
});
const LiftBody = z.strictObject({ target: z.string().max(MAX_TEXT) });

function refuse(response: Response, code: ErrorCode, reason: string, status = STATUS[code]): void {
  const { action } = ERRORS[code];
  response.status(status ?? 400).json({ error: { code, message: reason, action } });
}

function addReads(app: Express, { controls }: AdminAppOptions): void {
  app.get("/log-level", (_request, response) => {
    response.json(controls.levels.state());
  });
  app.get("/peers", (_request, response) => {
    response.json(controls.peers());
  });
  app.get("/bans", (_request, response) => {
    response.json(controls.bans.list());
  });
  app.get("/drain", (_request, response) => {
    response.json({ draining: controls.isDraining() });
  });
}

function addChanges(app: Express, { controls, log }: AdminAppOptions): void {
  app.put("/log-level", (request, response) => {
    response.json(controls.levels.set(bodyOf(request, LevelBody), "admin: log level"));
  });
  app.post("/peers", (request, response) => {
    const address = orThrow(controls.addPeer(bodyOf(request, PeerBody).address));
    log.info({ address }, "admin: peer added");
    response.status(202).json({ address });
  });
  app.delete("/peers/:id", (request, response) => {
    const { id } = request.params;
    if (!controls.dropPeer(id))
      throw new CodedError("ADMIN_NOT_FOUND", `there is no link with ${JSON.stringify(id)}`);
    log.info({ peer: id }, "admin: peer dropped");
    response.json({ dropped: id });
  });
  app.put("/drain", (request, response) => {
    const { draining } = bodyOf(request, DrainBody);
    controls.setDraining(draining);
    log.info({ draining }, "admin: drain");
    response.json({ draining });
  });
  app.post("/reload", (_request, response) => {
    response.json(orThrow(controls.reload()));
  });
}

function addBans(app: Express, { controls, log }: AdminAppOptions): void {
  app.put("/bans", (request, response) => {
    const { target, durationMs, reason } = bodyOf(request, BanBody);
    const ban = orThrow(controls.bans.set(target, durationMs, reason));
    log.info({ ...ban }, "admin: ban set");
    response.json(ban);
  });
  app.post("/bans/lift", (request, response) => {
    const { target } = bodyOf(request, LiftBody);
    if (!orThrow(controls.bans.lift(target)))
      throw new CodedError(
        "ADMIN_NOT_FOUND",
        `there is no ban of exactly ${JSON.stringify(target)}`,
      );
    log.info({ target }, "admin: ban lifted");
    response.json({ lifted: target });
  });
  app.delete("/bans", (_request, response) => {
    const ended = controls.bans.clear();
    log.info({ ended }, "admin: bans cleared");
    response.json({ ended });
  });
}

function addErrors(app: Express, { log }: AdminAppOptions): void {
  app.use((request, response) => {
    refuse(response, "ADMIN_REQUEST", `there is no ${request.method} ${request.path}`);
  });
  const onError: express.ErrorRequestHandler = (cause: unknown, request, response, next) => {
    if (response.headersSent) return next(cause);
    if (cause instanceof CodedError) return refuse(response, cause.code, cause.message);
    const { status = 500 } = cause as { status?: number };
    if (status === 413)
      return refuse(response, "ADMIN_REQUEST", `the body is larger than ${MAX_BODY}`, status);
    if (status < 500) return refuse(response, "ADMIN_REQUEST", "the request cannot be read");
    log.error({ path: request.path, cause }, "admin request failed");
    return refuse(response, "RPC_INTERNAL", "failed; the node's log has the cause");
  };
  app.use(onError);
}

/** The admin application, for listenHttp. */
export function createAdminApp(options: AdminAppOptions): Express {
  const { token, log } = options;
  const throttle = new LogThrottle({ linesPerWindow: 1, windowMs: 10_000 });
  const app = express();
  app.disable("x-powered-by");
  app.disable("etag");
  app.use((request, response, next) => {
    response.set("cache-control", "no-store");
    if (token()?.matchesHeader(request.headers.authorization)) return next();
    const omitted = throttle.admit({ topic: "unauthorized" }, performance.now());
    if (omitted !== undefined) {
      const fields = { from: request.socket.remoteAddress, refused: omitted + 1 };
      log.warn(fields, "admin requests without the token");
    }
    response.set("www-authenticate", "Bearer");
    return refuse(response, "ADMIN_UNAUTHORIZED", "the request has no valid admin token");
  });
  if (options.rpc !== undefined) app.use("/rpc", options.rpc);
  // express.json would load its tables of encodings at the first body.
  app.use(express.raw({ limit: MAX_BODY, type: () => true }));
  addReads(app, options);
  addChanges(app, options);
  addBans(app, options);
  options.addMore?.(app);
  addErrors(app, options);
  return app;
}
