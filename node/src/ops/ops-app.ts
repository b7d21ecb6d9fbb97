// The operations endpoints: metrics, probes and status; GET only, no state is changed.
// Every probe answers JSON with `ok` and a reason. /livez proves no more than that the event loop
// turns: a node that waits for others must not be restarted for it. The daemon mounts it.

import type { RequestListener } from "node:http";
import type { PromMetrics } from "../adapters/metrics.ts";
import type { Log } from "../ports.ts";
import type { OpsFacts } from "./ops-facts.ts";
import { caughtUp, ready, safeToStop, type Verdict } from "./probes.ts";

export interface OpsAppOptions {
  readonly facts: OpsFacts;
  readonly metrics: Pick<PromMetrics, "text" | "contentType">;
  readonly log: Log;
}

/** The text of the metrics takes milliseconds to make: 100 clients that asked for nothing else stopped a chain. */
const SHARED_MS = 250;

/** One result for everybody who asks until a moment after it is there. */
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

interface Answer {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

type Route = () => Answer | Promise<Answer>;

const json = (status: number, value: unknown): Answer => ({
  status,
  type: "application/json; charset=utf-8",
  text: JSON.stringify(value),
});

/** `refusal` is the HTTP status where the verdict is no. */
const verdict = ({ ok, reason }: Verdict, refusal = 503): Answer =>
  json(ok ? 200 : refusal, { ok, reason });

const started = (ok: boolean): Verdict => ({ ok, reason: ok ? "started" : "is still starting" });

function routesOf({ facts, metrics }: OpsAppOptions): ReadonlyMap<string, Route> {
  const metricsText = shared(() => metrics.text());
  return new Map<string, Route>([
    ["/livez", () => verdict({ ok: true, reason: "the event loop turns" })],
    ["/startupz", () => verdict(started(facts.isStarted()))],
    ["/readyz", () => verdict(ready(facts.isStarted(), facts.status()))],
    ["/caught-up", () => verdict(caughtUp(facts.status()))],
    ["/safe-to-stop", () => verdict(safeToStop(facts.status(), facts.nowMs()), 409)],
    ["/status", () => json(200, facts.status())],
    [
      "/metrics",
      async () => ({ status: 200, type: metrics.contentType, text: await metricsText() }),
    ],
  ]);
}

/** The operations application, for listenHttp. */
export function createOpsApp(options: OpsAppOptions): RequestListener {
  const routes = routesOf(options);
  const unknown = json(404, { ok: false, reason: `GET one of ${[...routes.keys()].join(", ")}` });
  const answerTo = async (method: string | undefined, path: string): Promise<Answer> => {
    const route = method === "GET" || method === "HEAD" ? routes.get(path) : undefined;
    try {
      return route === undefined ? unknown : await route();
    } catch (cause) {
      options.log.error({ path, cause }, "operations request failed");
      return json(500, { ok: false, reason: "failed; the node's log has the cause" });
    }
  };
  return ({ method, url = "" }, response) => {
    const [path = ""] = url.split("?");
    void answerTo(method, path.replace(/\/$/, "")).then(({ status, type, text }) => {
      response.statusCode = status;
      return response
        .setHeader("content-type", type)
        .setHeader("cache-control", "no-store")
        .end(text);
    });
  };
}
