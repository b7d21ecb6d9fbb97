// A proxy between clients and real nodes that does all that a network, a load balancer or a browser can do to a request,
// and more. Each call of a client has a route of its own, whose seed or script chooses the faults.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { send } from "@timecoin/sdk/client/http";
import { overNodeHttp, type Urls, WAIT_MS } from "./trial-network.ts";

export const FAULTS = [
  "repeat request",
  "drop request",
  "drop response",
  "deliver request later",
  "delay response",
  "return an earlier response",
  "false rejection",
  "false acceptance",
  "hide a named payment",
  "HTTP error",
  "lagging node",
  "other chain",
] as const;
type Fault = (typeof FAULTS)[number];

/** A fault that leaves nothing to chance. */
export type ScriptedFault =
  | "drop submissions"
  | "drop responses to submissions"
  | "kill the client at its submission"
  | "report a rejection, and hide the payment until the next submission"
  | "switch to the other chain after the first request";

/** RPC_NOT_FOUND is not among them, because a client without a genesis believes that a node lacks a transaction. */
const REJECTIONS = [
  "TX_CONFLICT",
  "TX_INPUT_MISSING",
  "TX_KNOWN",
  "TX_EXPIRED",
  "TX_PAYMENT_ID_USED",
  "TX_PAYMENT_PENDING",
  "TX_CHAIN_TOO_LONG",
  "TX_FEE_TOO_LOW",
  "TX_SIGNATURE",
  "MEMPOOL_FULL",
  "RPC_BUSY",
  "RPC_INVALID_PARAMS",
  "RPC_INTERNAL",
  "HISTORY_OFF",
];
const STATUSES = [401, 403, 429, 500, 502, 503, 504];
const MAX_DELAY_MS = 600;
const MAX_LATE_MS = 5_000;
/** A submission meets a fault this many times more often than another request. */
const SUBMISSION_WEIGHT = 7;

export const pick = <T>(random: SeededRandom, choices: readonly T[]): T =>
  choices[random.below(choices.length)] as T;

interface RpcRequest {
  readonly id: number;
  readonly method: string;
  readonly params: { readonly hex?: string; readonly idempotencyKey?: string };
}

/** A text is a body, a number an HTTP status, and undefined a closed connection. */
type Reply = string | number | undefined;

export const forward = (url: string, body: string): Promise<string | undefined> =>
  send(url, { fetch: overNodeHttp, timeoutMs: WAIT_MS }, body).then(
    (response) => response.text,
    () => undefined,
  );

const hidePayment = (response: string | undefined): string | undefined =>
  response?.replace(/"status":"(final|pending)"/, '"status":"unknown"');

/** What the proxy keeps of all calls for one payment. */
export class Traffic {
  /** The hex of every transaction that has left a client. */
  readonly sent = new Set<string>();
  /** The last response to each method. */
  readonly responses = new Map<string, string>();
  readonly events = new Set<string>();
  readonly log: string[] = [];
}

export interface RouteOptions {
  readonly urls: Urls;
  readonly traffic: Traffic;
  readonly random: SeededRandom;
  /** Each request goes to one of them. */
  readonly nodes: readonly string[];
  /** Of the requests that meet a fault. */
  readonly faultPermille?: number | undefined;
  readonly script?: ScriptedFault | undefined;
  /** The client is killed before it gets the response to this request. */
  readonly killAtRequest?: number | undefined;
}

export class Route {
  /** The hex of each transaction that this call has sent. */
  readonly sent = new Set<string>();
  readonly #options: RouteOptions;
  readonly #killing = new AbortController();
  #requests = 0;
  #submissions = 0;
  #detour = { url: "", requests: 0 };

  constructor(options: RouteOptions) {
    this.#options = options;
  }

  /** Once the client is killed, nothing that it sends arrives. */
  get killed(): AbortSignal {
    return this.#killing.signal;
  }

  kill(): void {
    this.#killing.abort();
  }

  async respond(body: string): Promise<Reply> {
    if (this.killed.aborted) return undefined;
    const { traffic, random, faultPermille = 0, killAtRequest } = this.#options;
    const request = [JSON.parse(body) as RpcRequest | RpcRequest[]].flat().at(-1) as RpcRequest;
    const { method, params } = request;
    if (params.hex !== undefined) for (const { sent } of [this, traffic]) sent.add(params.hex);
    if (++this.#requests === killAtRequest) this.kill();
    const weight = params.hex === undefined ? 1 : SUBMISSION_WEIGHT;
    const fault = random.chance(faultPermille * weight) ? pick(random, FAULTS) : undefined;
    if (fault !== undefined) traffic.events.add(fault);
    const reply = await (fault
      ? this.#fail(fault, body, request)
      : this.#followScript(body, request));
    const outcome =
      typeof reply === "string"
        ? /"(?:code|status)":"(\w+)"/.exec(reply)?.[1]
        : (reply ?? "closed");
    if (typeof reply === "string" && outcome !== "RPC_NOT_FOUND")
      traffic.responses.set(method, reply);
    traffic.log.push(`  ${method}${fault ? ` (${fault})` : ""}: ${outcome ?? "ok"}`);
    return this.killed.aborted ? undefined : reply;
  }

  /** Passes the request on, unless a scripted fault applies to it. */
  async #followScript(body: string, request: RpcRequest): Promise<Reply> {
    const { script, urls } = this.#options;
    const isSubmission = request.params.hex !== undefined;
    if (isSubmission) this.#submissions++;
    if (script === "switch to the other chain after the first request" && this.#requests > 1)
      return await forward(urls.otherChain, body);
    if (script === "drop submissions" && isSubmission) return undefined;
    const response = await this.#pass(body);
    if (script === "kill the client at its submission" && isSubmission) this.kill();
    if (script === "drop responses to submissions" && isSubmission) return undefined;
    if (!script?.startsWith("report a rejection") || this.#submissions !== 1) return response;
    return isSubmission ? await this.#reject(body, request, "TX_CONFLICT") : hidePayment(response);
  }

  #pass(body: string): Promise<string | undefined> {
    const { random, nodes } = this.#options;
    return forward(this.#detour.requests-- > 0 ? this.#detour.url : pick(random, nodes), body);
  }

  async #fail(fault: Fault, body: string, request: RpcRequest): Promise<Reply> {
    const { random, urls, traffic } = this.#options;
    if (fault === "lagging node" || fault === "other chain") {
      const url = fault === "other chain" ? urls.otherChain : urls.lagging;
      this.#detour = { url, requests: 1 + random.below(12) };
      return await this.#pass(body);
    }
    if (fault === "hide a named payment")
      return request.params.idempotencyKey
        ? hidePayment(await this.#pass(body))
        : await this.#pass(body);
    if (fault === "deliver request later")
      setTimeout(() => void this.#pass(body), random.below(MAX_LATE_MS)).unref();
    if (fault === "drop request" || fault === "deliver request later") return undefined;
    if (fault === "false acceptance") return await this.#falsify(body, request, { result: "00" });
    const mustArrive = ["repeat request", "drop response", "delay response"].includes(fault);
    const response = mustArrive || random.chance(600) ? await this.#pass(body) : undefined;
    if (fault === "drop response") return undefined;
    if (fault === "HTTP error") return pick(random, STATUSES);
    if (fault === "return an earlier response") return traffic.responses.get(request.method);
    if (fault === "false rejection")
      return await this.#reject(body, request, pick(random, REJECTIONS));
    await sleep(random.below(MAX_DELAY_MS));
    return fault === "repeat request" ? await this.#pass(body) : response;
  }

  #reject(body: string, request: RpcRequest, code: string): Promise<Reply> {
    const data = { code, action: "", retryAfterMs: 50 };
    return this.#falsify(body, request, { error: { code: -26, message: "no", data } });
  }

  /** Invents the response to the last call. The calls before it, in a batch, get true ones. */
  async #falsify(body: string, { id }: RpcRequest, outcome: object): Promise<Reply> {
    const invented = { jsonrpc: "2.0", id, ...outcome };
    const calls = JSON.parse(body) as RpcRequest | RpcRequest[];
    if (!Array.isArray(calls)) return JSON.stringify(invented);
    const others = await this.#pass(JSON.stringify(calls.slice(0, -1)));
    return others && JSON.stringify([...[JSON.parse(others) as object].flat(), invented]);
  }
}

/** Serves a route over HTTP, for a client in another process. A GET returns `script` as /sdk.js, or an empty page. */
export async function serveRoute(
  route: Route,
  script = "",
): Promise<Disposable & { readonly url: string }> {
  const server = createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
    const write = (reply: Reply, type = "application/json"): void => {
      if (reply === undefined) response.destroy();
      else if (typeof reply === "number") response.writeHead(reply).end("<h1>Error</h1>");
      else response.writeHead(200, { "content-type": type }).end(reply);
    };
    if (request.url === "/sdk.js") write(script, "text/javascript");
    else if (request.method === "GET") write("<!doctype html><title>Pay</title>", "text/html");
    else
      text(request)
        .then((body) => route.respond(body))
        .then(write, () => write(undefined));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
