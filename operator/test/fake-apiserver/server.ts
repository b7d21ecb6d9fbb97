/**
 * A small, strict in-memory API server on loopback HTTP, for faults that a real one will not produce on demand: resets,
 * stalls, 410, 429, truncated bodies. Otherwise it behaves like the real one, which the conformance suite checks.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { PassThrough } from "node:stream";
import { setImmediate } from "node:timers/promises";
import type { Endpoint } from "../../src/kube/connection/endpoint.ts";
import type { CallerOptions } from "../../src/kube/connection/http-caller.ts";
import {
  abortedError,
  type TransportRequest,
  type TransportResponse,
} from "../../src/kube/connection/transport.ts";
import { isKubeObject } from "../../src/kube/connection/watch-stream.ts";
import { isJsonObject } from "../../src/kube/errors.ts";
import { ACCESS_REVIEW, KINDS, NETWORK_CHAOS } from "../../src/kube/kinds.ts";
import type { KubeObject, ResourceKind } from "../../src/kube/types.ts";
import { ApiFailure, badRequest, invalid, notFound } from "./failure.ts";
import { type Fault, FaultPlan } from "./faults.ts";
import { jsonTextOf, ObjectTable } from "./object-table.ts";
import { Lists, WatchConnection, type WatchSink } from "./reads.ts";
import { type ApiRequest, type Route, routeOf } from "./route.ts";
import { dryTable, Writes } from "./writes.ts";

export interface SeenRequest extends ApiRequest {
  readonly verb: string;
}

const MAX_SEEN = 20_000;

export class FakeApiServer {
  readonly table = new ObjectTable();
  readonly faults = new FaultPlan();
  /** Every request since the start, oldest first. */
  readonly seen: SeenRequest[] = [];
  readonly watches = new Set<WatchConnection>();
  /** Rights that an access review denies, e.g. "create secrets". */
  readonly denied = new Set<string>();
  /** By pod name: the JSON value that it has printed. */
  readonly logs = new Map<string, unknown>();
  /** Returns why a created or applied object is rejected, or undefined to admit it. */
  admission: (object: KubeObject) => string | undefined = () => undefined;
  /** Whether the disruption budgets allow evicting the pod of this name. */
  mayEvict: (pod: string) => boolean = () => true;
  readonly #kinds: readonly ResourceKind[];
  readonly #lists = new Lists(this.table);
  readonly #writes = new Writes(this.table);
  readonly #dryWrites = new Writes(dryTable(this.table));
  readonly #server: Server;

  private constructor(kinds: readonly ResourceKind[]) {
    this.#kinds = kinds;
    this.#server = createServer((request, response) => {
      this.#serve(request, response).catch((error: unknown) => sendFailure(response, error));
    });
    // A starved client can be idle for longer than Node's default of 5 s. The real server waits for minutes.
    this.#server.keepAliveTimeout = 120_000;
  }

  static async start(
    kinds: readonly ResourceKind[] = [...Object.values(KINDS), ACCESS_REVIEW, NETWORK_CHAOS],
  ): Promise<FakeApiServer> {
    const fake = new FakeApiServer(kinds);
    await new Promise<void>((resolve) => {
      fake.#server.listen(0, "127.0.0.1", resolve);
    });
    return fake;
  }

  get endpoint(): Endpoint {
    const address = this.#server.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    const server = new URL(`http://127.0.0.1:${port}`);
    return { server, requestOptions: async () => ({ headers: { Authorization: "Bearer fake" } }) };
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
  }

  /** The requests of one verb so far. */
  seenBy(verb: string): SeenRequest[] {
    return this.seen.filter((request) => request.verb === verb);
  }

  bookmark(): void {
    for (const watch of this.watches) watch.bookmark(this.table.revision);
  }

  /** The history is compacted: resource versions and continue tokens given out so far are Gone. */
  compact(): void {
    this.table.compact();
    this.#lists.expire();
  }

  /**
   * The same server without sockets. Requests and responses are still JSON text, and each call takes one turn of the
   * event loop. Of the injected faults, only `status` and those of an open watch apply.
   */
  readonly transport: NonNullable<CallerOptions["transport"]> = {
    exchange: (request) =>
      this.#serveInProcess(request, (route) => {
        const { status, value } = this.#reply(route, request.body ?? "");
        const body = isKubeObject(value) ? jsonTextOf(value) : JSON.stringify(value);
        return { status, retryAfter: undefined, body };
      }),
    open: (request) =>
      this.#serveInProcess(request, (route, fault) => {
        const stream = new PassThrough(request.signal ? { signal: request.signal } : {});
        const reset = () => stream.destroy(Object.assign(new Error(), { code: "ECONNRESET" }));
        // The client may not be reading yet, or any more.
        stream.on("error", () => undefined);
        this.#watch(route, { stream, begin: () => undefined, reset }, fault);
        return stream;
      }),
  };

  async #serveInProcess<T>(
    { method, path: url, body = "", contentType, signal }: TransportRequest,
    respond: (route: Route, fault: Fault | undefined) => T,
  ): Promise<T | TransportResponse> {
    await setImmediate();
    if (signal?.aborted === true) throw abortedError();
    try {
      const headers = { "content-type": contentType };
      const { route, fault } = this.#receive({ method, url, headers, body });
      if (fault?.type === "status") throw new ApiFailure({ message: "injected", ...fault });
      if (route.verb === "watch" ? isRefusal(fault) : fault !== undefined)
        throw badRequest(`the fault ${fault?.type} needs a socket`);
      return respond(route, fault);
    } catch (error) {
      const failure = failureOf(error);
      const { status, retryAfterSeconds } = failure.fields;
      const retryAfter = retryAfterSeconds?.toString();
      return { status, retryAfter, body: JSON.stringify(failure.toStatus()) };
    }
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { headers, method = "", url = "" } = request;
    const body = await bodyOf(request);
    const { route, fault } = this.#receive({ method, url, headers, body });
    if (route.verb === "watch" && !isRefusal(fault)) {
      const begin = () =>
        response.writeHead(200, { "Content-Type": "application/json" }).flushHeaders();
      const reset = () => response.socket?.resetAndDestroy();
      return this.#watch(route, { stream: response, begin, reset }, fault);
    }
    if (before(fault, response)) return;
    const { status, value } = this.#reply(route, body);
    await send(response, { status, text: JSON.stringify(value), fault });
  }

  #receive(request: ApiRequest): { route: Route; fault: Fault | undefined } {
    const route = routeOf(request, this.#kinds);
    this.seen.push({ verb: route.verb, ...request });
    if (this.seen.length > MAX_SEEN) this.seen.shift();
    return { route, fault: this.faults.take(route.verb, route.path) };
  }

  #watch(route: Route, sink: WatchSink, fault: Fault | undefined): void {
    const watch = new WatchConnection(route, sink, fault);
    sink.stream.once("close", () => this.watches.delete(watch));
    this.watches.add(watch);
    watch.open(this.table);
  }

  #reply(route: Route, text: string): { status: number; value: unknown } {
    const { verb } = route;
    const ok = (value: unknown) => ({ status: 200, value });
    if (verb === "get") return ok(this.#get(route));
    if (verb === "list") return ok(this.#lists.list(route));
    const body = text === "" ? undefined : parse(text);
    const refusal = isKubeObject(body) ? this.admission(body) : undefined;
    if (refusal !== undefined) throw invalid(refusal);
    const writes = route.query.get("dryRun") === "All" ? this.#dryWrites : this.#writes;
    if (route.kind === ACCESS_REVIEW) return { status: 201, value: this.#review(body) };
    if (verb === "create") return { status: 201, value: writes.create(route, body) };
    if (verb === "replace") return ok(writes.replace(route, body));
    if (verb === "patch") return ok(writes.patch(route, body));
    if (verb === "apply") return ok(writes.apply(route, body));
    if (verb === "evict") return this.#evict(route, body);
    this.#writes.remove(route, body);
    return ok({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Success" });
  }

  #review(body: unknown): unknown {
    const sent = isJsonObject(body) ? body : {};
    const spec = isJsonObject(sent["spec"]) ? sent["spec"] : {};
    const { verb, resource, subresource } = isJsonObject(spec["resourceAttributes"])
      ? spec["resourceAttributes"]
      : {};
    const path =
      typeof subresource === "string" ? `${resource as string}/${subresource}` : resource;
    const allowed = !this.denied.has(`${verb as string} ${path as string}`);
    return { ...sent, status: { allowed } };
  }

  #get(route: Route): unknown {
    const row = this.table.row(route.kind, route.namespace, route.name ?? "");
    if (row === undefined) throw notFound(`${route.kind.plural} "${route.name}"`);
    return route.subresource === "log" ? this.logs.get(route.name ?? "") : row.object;
  }

  #evict(route: Route, body: unknown): { status: number; value: unknown } {
    const eviction = isJsonObject(body) ? body : {};
    if (eviction["kind"] !== "Eviction" || eviction["apiVersion"] !== "policy/v1") {
      throw badRequest("not an Eviction");
    }
    if (!this.mayEvict(route.name ?? "")) {
      const details = { causes: [{ reason: "DisruptionBudget" }] };
      throw new ApiFailure({
        status: 429,
        reason: "TooManyRequests",
        message: "no budget",
        details,
      });
    }
    this.#writes.remove(route, eviction["deleteOptions"]);
    return {
      status: 201,
      value: { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success" },
    };
  }
}

/** Faults that hit a watch before it opens. */
const isRefusal = (fault: Fault | undefined) =>
  fault?.type === "status" ||
  fault?.type === "hang" ||
  fault?.type === "page" ||
  fault?.type === "upgrade" ||
  (fault?.type === "reset" && fault.afterEvents === undefined);

/** Applies a fault that precedes the handling of a request. Returns true if that ends the request. */
function before(fault: Fault | undefined, response: ServerResponse): boolean {
  if (fault?.type === "hang") return true;
  if (fault?.type === "reset") {
    response.socket?.resetAndDestroy();
    return true;
  }
  if (fault?.type === "upgrade") {
    response.writeHead(101, { Connection: "Upgrade", Upgrade: "other" }).end();
    return true;
  }
  if (fault?.type === "status") throw new ApiFailure({ message: "injected", ...fault });
  if (fault?.type !== "page") return false;
  response.writeHead(200, { "Content-Type": "text/html" }).end(fault.body);
  return true;
}

async function send(
  response: ServerResponse,
  reply: { readonly status: number; readonly text: string; readonly fault: Fault | undefined },
): Promise<void> {
  const { status, text, fault } = reply;
  if (fault?.type === "resetAfterWrite") {
    response.socket?.resetAndDestroy();
    return;
  }
  response.writeHead(status, { "Content-Type": "application/json" });
  if (fault?.type === "halfBody") {
    response.write(text.slice(0, text.length / 2));
    return;
  }
  const bytes = Buffer.from(text);
  const size = fault?.type === "pieces" ? fault.sizeBytes : bytes.length;
  for (let at = 0; at < bytes.length; at += size) {
    const piece = bytes.subarray(at, at + size);
    await new Promise<void>((resolve) => {
      response.write(piece, () => resolve());
    });
  }
  response.end();
}

const failureOf = (error: unknown): ApiFailure =>
  error instanceof ApiFailure
    ? error
    : new ApiFailure({ status: 500, reason: "InternalError", message: String(error) });

function sendFailure(response: ServerResponse, error: unknown): void {
  const failure = failureOf(error);
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const { status, retryAfterSeconds } = failure.fields;
  response.writeHead(status, {
    "Content-Type": "application/json",
    ...(retryAfterSeconds === undefined ? {} : { "Retry-After": String(retryAfterSeconds) }),
  });
  response.end(JSON.stringify(failure.toStatus()));
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk);
  return Buffer.concat(chunks).toString("utf8");
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw badRequest("the body is not JSON");
  }
}
