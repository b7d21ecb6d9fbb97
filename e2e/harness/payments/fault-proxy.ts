// A proxy between clients and real nodes that does all that a network, a load balancer or a browser can do to a request,
// and more. Each trial has a route of its own, whose seed or script chooses the faults.

import { once } from "node:events";
import { Agent, createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { fetchWith, send } from "@timecoin/sdk/client/http";
import type { TrialNetwork } from "./trial-network.ts";

export const FAULTS = [
  "repeat request",
  "drop request",
  "drop response",
  "deliver request later",
  "delay response",
  "return an earlier response",
  "false rejection",
  "false acceptance",
  "HTTP error",
  "lagging node",
  "other chain",
] as const;
type Fault = (typeof FAULTS)[number];

/** A fault that leaves nothing to chance. It lasts for one call of a client. */
export type ScriptedFault =
  | "drop submissions"
  | "drop responses to submissions"
  | "deliver the first submission, and report a rejection"
  | "switch to the other chain after the first request";

const REJECTIONS = [
  "TX_CONFLICT",
  "TX_INPUT_MISSING",
  "TX_KNOWN",
  "TX_CHAIN_TOO_LONG",
  "TX_FEE_TOO_LOW",
  "TX_SIGNATURE",
  "MEMPOOL_FULL",
  "RPC_BUSY",
  "RPC_NOT_FOUND",
  "RPC_INVALID_PARAMS",
  "RPC_INTERNAL",
  "HISTORY_OFF",
];
const STATUSES = [401, 403, 429, 500, 502, 503, 504];
const MAX_DELAY_MS = 600;
/** A submission meets a fault this many times more often than another request. */
const SUBMISSION_WEIGHT = 7;

export const pick = <T>(random: SeededRandom, choices: readonly T[]): T =>
  choices[random.below(choices.length)] as T;

interface RpcRequest {
  readonly id: number;
  readonly method: string;
  readonly params: { readonly hex?: string };
}

/** A text is a body, a number an HTTP status, and undefined a closed connection. */
type Reply = string | number | undefined;

type Forward = (url: string, body: string) => Promise<string | undefined>;

/** One run of a client. Once it is killed, nothing that it sends arrives. */
export interface Connection {
  readonly url: string;
  readonly killed: AbortSignal;
  kill(): void;
}

export class Route {
  /** Of the requests that meet a fault. */
  faultPermille = 0;
  /** Runs before a request is passed on. */
  beforeRequest: (method: string) => Promise<void> | void = () => undefined;
  /** The hex of every transaction that has left the client. */
  readonly seen = new Set<string>();
  readonly faults: Fault[] = [];
  readonly #random: SeededRandom;
  readonly #urls: TrialNetwork["urls"];
  readonly #forward: Forward;
  readonly #log: (line: string) => void;
  readonly #responses = new Map<string, string>();
  readonly #late: string[] = [];
  readonly #underWay = new Set<Promise<unknown>>();
  #detour = { url: "", requests: 0 };
  #scripted: { readonly fault: ScriptedFault; requests: number } | undefined;

  constructor(
    random: SeededRandom,
    urls: TrialNetwork["urls"],
    forward: Forward,
    log: (line: string) => void,
  ) {
    [this.#random, this.#urls, this.#forward, this.#log] = [random, urls, forward, log];
  }

  /** The next requests go to this node. */
  divert(url: string, requests: number): void {
    this.#detour = { url, requests };
  }

  /** Ends the faults. Requests that were held back stay so. */
  heal(): void {
    this.faultPermille = 0;
  }

  /** Sets the fault of the next call. */
  script(fault: ScriptedFault | undefined): void {
    this.#scripted = fault && { fault, requests: 0 };
  }

  /** Resolves when no submission is on its way to a node. */
  async drain(): Promise<void> {
    await Promise.all(this.#underWay);
  }

  respond(body: string): Promise<Reply> {
    const request = [JSON.parse(body) as RpcRequest | RpcRequest[]].flat().at(-1) as RpcRequest;
    const hex = request.params.hex;
    const reply = this.#respond(body, request);
    if (hex === undefined) return reply;
    this.seen.add(hex);
    this.#underWay.add(reply);
    return reply;
  }

  async #respond(body: string, request: RpcRequest): Promise<Reply> {
    const { method, params } = request;
    const weight = params.hex === undefined ? 1 : SUBMISSION_WEIGHT;
    const isFaulty = this.#random.chance(Math.min(this.faultPermille * weight, 900));
    const fault = isFaulty ? pick(this.#random, FAULTS) : undefined;
    if (fault !== undefined) this.faults.push(fault);
    await this.beforeRequest(method);
    const late = this.#random.chance(200) ? this.#late.shift() : undefined;
    if (late !== undefined) await this.#forward(pick(this.#random, this.#urls.validators), late);
    const reply = await (fault === undefined
      ? this.#followScript(body, request)
      : this.#fail(fault, body, request));
    if (typeof reply === "string" && fault === undefined) this.#responses.set(method, reply);
    const code = typeof reply === "string" ? (/"code":"(\w+)"/.exec(reply)?.[1] ?? "ok") : reply;
    this.#log(`${method}${fault === undefined ? "" : ` (${fault})`}: ${code ?? "closed"}`);
    return reply;
  }

  /** Passes the request on, unless a scripted fault applies to it. */
  async #followScript(body: string, request: RpcRequest): Promise<Reply> {
    const scripted = this.#scripted;
    if (scripted?.fault === "switch to the other chain after the first request")
      return await (scripted.requests++ === 0
        ? this.#pass(body)
        : this.#forward(this.#urls.otherChain, body));
    if (scripted === undefined || request.params.hex === undefined) return await this.#pass(body);
    if (scripted.fault === "drop submissions") return undefined;
    await this.#pass(body);
    if (scripted.fault === "drop responses to submissions") return undefined;
    this.#scripted = undefined;
    return await this.#reject(body, request, "TX_CONFLICT");
  }

  #pass(body: string): Promise<string | undefined> {
    // A request of a killed client may begin a detour after the faults have ended.
    const isDiverted = this.faultPermille > 0 && this.#detour.requests-- > 0;
    return this.#forward(
      isDiverted ? this.#detour.url : pick(this.#random, this.#urls.validators),
      body,
    );
  }

  async #fail(fault: Fault, body: string, request: RpcRequest): Promise<Reply> {
    const random = this.#random;
    if (fault === "lagging node" || fault === "other chain") {
      const { lagging, otherChain } = this.#urls;
      this.divert(fault === "other chain" ? otherChain : lagging, 1 + random.below(12));
      return await this.#pass(body);
    }
    if (fault === "deliver request later" && request.params.hex !== undefined)
      this.#late.push(body);
    if (fault === "drop request" || fault === "deliver request later") return undefined;
    if (fault === "false acceptance") return await this.#falsify(body, request, { result: "00" });
    const mustArrive = ["repeat request", "drop response", "delay response"].includes(fault);
    const response = mustArrive || random.chance(600) ? await this.#pass(body) : undefined;
    if (fault === "drop response") return undefined;
    if (fault === "HTTP error") return pick(random, STATUSES);
    if (fault === "return an earlier response") return this.#responses.get(request.method);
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

function write(response: ServerResponse, reply: Reply): void {
  if (reply === undefined) response.destroy();
  else if (typeof reply === "number") response.writeHead(reply).end("<h1>Error</h1>");
  else response.writeHead(200, { "content-type": "application/json" }).end(reply);
}

export class FaultProxy implements Disposable {
  /** Served by GET, so that a page has the proxy's origin. */
  readonly pages = new Map<string, { readonly type: string; readonly text: string }>();
  readonly #agent = new Agent({ keepAlive: true });
  readonly #handlers = new Map<string, (body: string) => Promise<Reply>>();
  readonly #server = createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
    const page = this.pages.get(request.url ?? "");
    if (page !== undefined)
      return void response.setHeader("content-type", page.type).end(page.text);
    text(request)
      .then((body) => this.#handlers.get(request.url ?? "")?.(body))
      .then(
        (reply) => write(response, reply),
        () => response.destroy(),
      );
  });
  #connections = 0;

  static async start(): Promise<FaultProxy> {
    const proxy = new FaultProxy();
    await once(proxy.#server.listen(0, "127.0.0.1", 4_096), "listening");
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  route(random: SeededRandom, urls: TrialNetwork["urls"], log: (line: string) => void): Route {
    const options = { fetch: fetchWith(this.#agent), timeoutMs: 60_000 };
    const forward: Forward = (url, body) =>
      send(url, options, body).then(
        (response) => response.text,
        () => undefined,
      );
    return new Route(random, urls, forward, log);
  }

  /** @param killAt the client is killed when this many requests have been passed on, before it gets the last response. */
  connection(route: Route, killAt = Infinity): Connection {
    const path = `/run/${this.#connections++}`;
    const killing = new AbortController();
    const kill = (): void => {
      this.#handlers.delete(path);
      killing.abort();
    };
    let requests = 0;
    this.#handlers.set(path, (body) => {
      const reply = route.respond(body);
      if (++requests >= killAt) kill();
      return reply.then((real) => (killing.signal.aborted ? undefined : real));
    });
    return { url: this.url + path, killed: killing.signal, kill };
  }

  [Symbol.dispose](): void {
    this.#server.close();
    this.#server.closeAllConnections();
    this.#agent.destroy();
  }
}
