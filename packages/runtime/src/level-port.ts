// The log level port of a pod: GET and PUT /log-level, and nothing else. It has no token, and listens on loopback
// only. From outside the pod, only a port forward reaches it, so Kubernetes RBAC decides who may
// (docs/design/operator.md#log-level).

import { once } from "node:events";
import type { IncomingMessage, Server } from "node:http";
import { text } from "node:stream/consumers";
import { ERRORS, reasonOf } from "@timecoin/protocol/types/errors";
import { LOG_LEVELS } from "@timecoin/protocol/types/log-level";
import { type LevelChange, type LevelControl, MAX_LEVEL_DURATION_MS } from "./level-control.ts";
import { createServer } from "./node-http.ts";
import { LEVEL_PORT } from "./pure/level-port-number.ts";

export { LEVEL_PORT };
export const LEVEL_PATH = "/log-level";

const MAX_BODY_BYTES = 1024;
const MAX_CONNECTIONS = 16;
const IDLE_MS = 10_000;
/** Against DNS rebinding while a forward is open, and against a sidecar that relays remote requests to loopback. */
const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/i;

export interface LevelPortOptions {
  readonly levels: LevelControl;
  readonly log: { warn(fields: object, message: string): void };
  /** LEVEL_PORT by default; 0 takes any free port. */
  readonly port?: number;
}

type Reply = readonly [status: number, body: object];

const refusal = (status: number, message: string): Reply => [
  status,
  { error: { code: "ADMIN_REQUEST", message, action: ERRORS.ADMIN_REQUEST.action } },
];

const isDuration = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) >= 1 && Number(value) <= MAX_LEVEL_DURATION_MS;

/** The change in a body, or what is wrong with the body. */
function changeIn(body: string): LevelChange | string {
  let fields: Readonly<Record<string, unknown>> | null;
  try {
    fields = JSON.parse(body);
  } catch {
    return "the body is not JSON";
  }
  const { level: named, durationMs, ...others } = fields ?? {};
  const level = LOG_LEVELS.find((each) => each === named);
  if (level === undefined) return `level is not one of ${LOG_LEVELS.join(", ")}`;
  if (Object.keys(others).length > 0) return "the body has keys other than level and durationMs";
  if (durationMs === undefined || isDuration(durationMs)) return { level, durationMs };
  return `durationMs is not a whole number from 1 to ${MAX_LEVEL_DURATION_MS}`;
}

async function replyTo(request: IncomingMessage, levels: LevelControl): Promise<Reply> {
  const { method, url, headers } = request;
  if (!LOOPBACK_HOST.test(headers.host ?? ""))
    return refusal(403, "the Host header does not name loopback");
  if (url !== LEVEL_PATH || (method !== "GET" && method !== "PUT"))
    return refusal(400, `this port serves only GET and PUT ${LEVEL_PATH}`);
  if (method === "GET") return [200, levels.state()];
  if (!(Number(headers["content-length"]) <= MAX_BODY_BYTES))
    return refusal(413, `the body needs a Content-Length of at most ${MAX_BODY_BYTES}`);
  const change = changeIn(await text(request));
  if (typeof change === "string") return refusal(400, change);
  return [200, levels.set(change, "log level port: log level")];
}

/** Undefined, with a warning, if the port cannot be opened: the process can do its work without it. */
export async function openLevelPort(options: LevelPortOptions): Promise<Server | undefined> {
  const { levels, log, port = LEVEL_PORT } = options;
  const server = createServer((request, response) => {
    replyTo(request, levels).then(
      ([status, body]) => {
        response.statusCode = status;
        response.setHeader("content-type", "application/json").setHeader("connection", "close");
        return response.end(JSON.stringify(body));
      },
      // The client left during its request.
      () => response.destroy(),
    );
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.timeout = IDLE_MS;
  try {
    await once(server.listen(port, "127.0.0.1"), "listening");
  } catch (cause) {
    log.warn({ port, reason: reasonOf(cause) }, "the log level port cannot be opened");
    return undefined;
  }
  server.on("error", (cause) => log.warn({ port, cause }, "the log level port failed"));
  return server;
}

export function closeLevelPort(server: Server | undefined): void {
  server?.close().closeAllConnections();
}
