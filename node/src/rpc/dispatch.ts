// JSON-RPC dispatch, independent of HTTP: text in, text out (none for notifications). Each request
// is scheduled, and every failure becomes an error object. The requests of a batch run in order,
// and their total response size is bounded. An error without an RPC code is logged and returned as
// RPC_INTERNAL, so its message never leaves the node. A call that pays goes through the payment
// queue while the admission window is closed.

import { CodedError, type ErrorCode, InvariantError } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import type { Log, Metrics } from "../ports.ts";
import type { CallScheduler } from "./call-scheduler.ts";
import { busyError, errorObject, errorObjectOf, type RpcErrorObject } from "./error-numbers.ts";
import type { CallContext, RpcMethod } from "./method.ts";
import { methodNamed, RPC_METHODS } from "./method-table.ts";
import type { NodeApi } from "./node-api.ts";
import type { BusyReason, Ticket } from "./payment-queue.ts";
import { isFields, MAX_BODY_VALUES } from "./raw-ids.ts";
import {
  type NoRequest,
  type Request,
  type RequestId,
  readBody,
  readRequest,
  type Version,
} from "./request.ts";
import type { ResponseShare } from "./response-buffer.ts";

export interface DispatchOptions {
  readonly api: NodeApi;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly maxBatch: number;
  readonly monotonicMs: () => number;
  readonly turns: CallScheduler;
}

/** The context of one HTTP request. */
export interface RequestContext extends CallContext {
  /** Identifies the client; clients are served round-robin. */
  readonly client: string;
  readonly buffer: ResponseShare;
  /** The client sends its batches as 2.0, but expects an array whose responses all have `error`, as in 1.x. */
  readonly readsBatchesAsVersion1?: boolean;
  /** Called for payments that are refused with RPC_BUSY. */
  readonly onBusy?: (retryAfterMs: number, calls: number, reason: BusyReason) => void;
  /** Called before a method that pays is run. */
  readonly onPayment?: () => void;
}

/** A request body while its calls run. */
interface BodyContext extends RequestContext {
  readonly ticket: Ticket;
}

/** Parsing a larger body is slow enough to be scheduled like a call. */
const SMALL_BODY_CHARACTERS = 16 * 1024;

type Outcome = { readonly result: unknown } | { readonly error: RpcErrorObject };

/** Serializes a response. Version 1 has both `result` and `error`, one of them null. */
function textOf(version: Version, id: RequestId, outcome: Outcome): string {
  if (version === "2") return JSON.stringify({ jsonrpc: "2.0", id, ...outcome });
  return JSON.stringify({ result: null, error: null, ...outcome, id });
}

const refusal = (code: ErrorCode, reason: string): Outcome => ({
  error: errorObject(code, reason),
});

const REFUSED_BODIES = {
  notJson: refusal("RPC_PARSE", "the body is not JSON"),
  tooManyValues: refusal(
    "RPC_INVALID_REQUEST",
    `the body holds more than ${MAX_BODY_VALUES} values`,
  ),
} as const;

function unknownMethod(name: string): Outcome {
  const shown = name.slice(0, 64);
  const near = closest(
    name,
    RPC_METHODS.map((method) => method.name),
  );
  const hint = near === undefined ? "" : `; did you mean ${near}?`;
  return refusal("RPC_METHOD_UNKNOWN", `no method ${JSON.stringify(shown)}${hint}`);
}

/** @throws InvariantError, which must end the process. */
function failureOf(cause: unknown, method: string, log: Log): Outcome {
  if (cause instanceof InvariantError) throw cause;
  const error = cause instanceof CodedError ? errorObjectOf(cause) : undefined;
  if (error !== undefined && error.code !== -32603) return { error };
  log.error({ method, cause }, "RPC method failed");
  return refusal("RPC_INTERNAL", `${method} failed; the node's log has the cause`);
}

/** The serialized response, charged to the buffer, or an error if it is too large. */
function bounded(request: Request, outcome: Outcome, { buffer }: RequestContext): string {
  const text = textOf(request.version, request.id, outcome);
  if (buffer.add(text.length) || "error" in outcome) return text;
  const reason = `the response to ${request.method} exceeds the size limit`;
  return textOf(request.version, request.id, refusal("RPC_ANSWER_TOO_LARGE", reason));
}

async function outcomeOf(
  method: RpcMethod,
  params: unknown,
  context: RequestContext,
  { api, log }: DispatchOptions,
): Promise<Outcome> {
  try {
    return { result: await method.call(api, params, context) };
  } catch (cause) {
    return failureOf(cause, method.name, log);
  }
}

/** Why a scheduled call should no longer run, if there is a reason. */
function obstacleTo({ signal, buffer }: RequestContext): BusyReason | undefined {
  if (signal.aborted) return "disconnected";
  return buffer.hasSpace() ? undefined : "buffer";
}

interface Reply {
  readonly outcome: Outcome;
  readonly text: string;
}

interface Call {
  readonly method: RpcMethod;
  readonly request: Request;
  readonly context: BodyContext;
}

/** The work of a call's turn, which includes serializing its response. */
async function replyTo(call: Call, options: DispatchOptions): Promise<Reply> {
  const { method, request, context } = call;
  const { api, turns } = options;
  const obstacle = obstacleTo(context);
  if (obstacle !== undefined && method.skipsQueue !== undefined) {
    api.paymentQueue.refuse(context.ticket, obstacle);
    return busyReply(call, obstacle, api);
  }
  if (method.skipsQueue !== undefined) context.onPayment?.();
  const { pendingBytes } = api.admission;
  const outcome =
    obstacle === undefined
      ? await outcomeOf(method, request.params, context, options)
      : refusal("RPC_BUSY", BUSY_MESSAGES[obstacle]);
  if (api.admission.pendingBytes > pendingBytes) turns.lengthenSlice();
  return { outcome, text: bounded(request, outcome, context) };
}

const BUSY_MESSAGES: Readonly<Record<BusyReason, string>> = {
  full: "the network is busy, and too many payments wait at this node",
  timeout: "the network is busy",
  disconnected: "the client disconnected before the call ran",
  stopping: "the network is busy, and the node stops",
  buffer: "too many response bytes are waiting to be read by clients",
};

/** Counts this many refused payments, and returns their error. It takes no turn, and creates no Error. */
function refusePayments(
  calls: number,
  reason: BusyReason,
  context: BodyContext,
  api: NodeApi,
): RpcErrorObject {
  const retryAfterMs = Math.ceil(api.admission.retryAfterMs());
  api.paymentQueue.countRefusals(reason, calls);
  api.paymentQueue.expectRetry(context.ticket, retryAfterMs);
  context.onBusy?.(retryAfterMs, calls, reason);
  return busyError(BUSY_MESSAGES[reason], retryAfterMs);
}

function busyReply({ request, context }: Call, reason: BusyReason, api: NodeApi): Reply {
  const outcome = { error: refusePayments(1, reason, context, api) };
  return { outcome, text: bounded(request, outcome, context) };
}

/**
 * The responses to the rest of a batch after a refusal, if those are all version 2 calls of one paying method. Under a
 * flood most calls end here, so they share one serialized error.
 */
function refuseRest(
  values: readonly unknown[],
  context: BodyContext,
  { api, metrics }: DispatchOptions,
): readonly string[] | undefined {
  const reason = context.ticket.refusal;
  const name = isFields(values[0]) ? values[0].method : undefined;
  const method = typeof name === "string" ? methodNamed(name) : undefined;
  if (reason === undefined || method?.skipsQueue === undefined) return undefined;
  if (context.readsBatchesAsVersion1 === true) return undefined;
  const ids: string[] = [];
  for (const value of values) {
    const request = readRequest(value);
    const isAlike = !("reason" in request) && request.version === "2" && !request.isNotification;
    if (!isAlike || request.method !== name) return undefined;
    ids.push(JSON.stringify(request.id));
  }
  const error = JSON.stringify(refusePayments(ids.length, reason, context, api));
  metrics.count("rpc_requests_total", { method: method.name, result: "RPC_BUSY" }, ids.length);
  const texts = ids.map((id) => `{"jsonrpc":"2.0","id":${id},"error":${error}}`);
  context.buffer.add(texts.reduce((sum, text) => sum + text.length, 0));
  return texts;
}

/** A call that cannot be judged runs at once, and reports its own error. */
function skipsQueue({ method, request }: Call, api: NodeApi): boolean {
  try {
    return method.skipsQueue?.(api, request.params) ?? true;
  } catch (cause) {
    if (cause instanceof InvariantError) throw cause;
    return true;
  }
}

/** Once a payment of a batch has to wait, the later ones wait behind it, or are refused with it. */
async function replyToPayment(call: Call, options: DispatchOptions): Promise<Reply> {
  const { api, turns } = options;
  const { client, ticket } = call.context;
  const { waits } = call.method;
  if (ticket.refusal === undefined && ticket.isQueued !== true) {
    // The window is checked in the call's own turn, so that no other payment comes in between.
    const payOrQueue = (): Promise<Reply> | { readonly queued: Promise<void> } =>
      api.paymentQueue.mayPay(ticket, () => skipsQueue(call, api))
        ? replyTo(call, options)
        : { queued: api.paymentQueue.wait(ticket) };
    const first = await turns.run<Reply | { readonly queued: Promise<void> }>(
      client,
      payOrQueue,
      waits,
    );
    if (!("queued" in first)) return first;
    await first.queued;
  } else if (ticket.refusal === undefined) await api.paymentQueue.wait(ticket);
  if (ticket.refusal !== undefined) return busyReply(call, ticket.refusal, api);
  // A wallet method takes a while to build its payment, and must not hold up the queue.
  if (waits) api.paymentQueue.leave(ticket);
  return await turns.run(client, () => replyTo(call, options), waits);
}

async function run(call: Call, options: DispatchOptions): Promise<string> {
  const { method, context } = call;
  const { api, metrics, monotonicMs, turns } = options;
  const startMs = monotonicMs();
  const pays = method.skipsQueue !== undefined;
  if (!pays) api.paymentQueue.leave(context.ticket);
  const { outcome, text } = await (pays
    ? replyToPayment(call, options)
    : turns.run(context.client, () => replyTo(call, options), method.waits));
  const result = "error" in outcome ? outcome.error.data.code : "ok";
  metrics.count("rpc_requests_total", { method: method.name, result });
  metrics.observe("rpc_seconds", (monotonicMs() - startMs) / 1000, { method: method.name });
  return text;
}

async function respond(
  request: Request | NoRequest,
  context: BodyContext,
  options: DispatchOptions,
): Promise<string | undefined> {
  if ("reason" in request) {
    return textOf("2", request.id, refusal("RPC_INVALID_REQUEST", request.reason));
  }
  const method = methodNamed(request.method);
  if (method === undefined) {
    const outcome = unknownMethod(request.method);
    options.metrics.count("rpc_requests_total", {
      method: "unknown",
      result: "RPC_METHOD_UNKNOWN",
    });
    return request.isNotification ? undefined : textOf(request.version, request.id, outcome);
  }
  const text = await run({ method, request, context }, options);
  return request.isNotification ? undefined : text;
}

/** Runs the requests in order, and skips the rest if the client disconnects. */
async function batch(
  values: readonly unknown[],
  context: BodyContext,
  options: DispatchOptions,
): Promise<string | undefined> {
  const responses: string[] = [];
  for (const [index, value] of values.entries()) {
    if (context.signal.aborted) break;
    const wasRefused = context.ticket.refusal !== undefined;
    const request = readRequest(value);
    const isOld = context.readsBatchesAsVersion1 === true && !("reason" in request);
    const text = await respond(isOld ? { ...request, version: "1" } : request, context, options);
    if (text !== undefined) responses.push(text);
    if (wasRefused || context.ticket.refusal === undefined) continue;
    const rest = refuseRest(values.slice(index + 1), context, options);
    if (rest === undefined) continue;
    responses.push(...rest);
    break;
  }
  return responses.length === 0 ? undefined : `[${responses.join(",")}]`;
}

function batchRefusal(values: readonly unknown[], maxBatch: number): Outcome | undefined {
  const [size, first] = [values.length, values[0]];
  if (size === 0) return refusal("RPC_INVALID_REQUEST", "a batch holds at least one request");
  // The SDK sends every call behind this one, so that pair passes whatever the limit.
  const namesNetwork = size === 2 && isFields(first) && first.method === "getblockchaininfo";
  if (size <= maxBatch || namesNetwork) return undefined;
  return refusal("RPC_BATCH_TOO_LARGE", `${size} requests in a batch, at most ${maxBatch} allowed`);
}

async function respondToBody(
  value: unknown,
  context: BodyContext,
  options: DispatchOptions,
): Promise<string | undefined> {
  if (!Array.isArray(value)) return await respond(readRequest(value), context, options);
  const refused = batchRefusal(value, options.maxBatch);
  if (refused === undefined) return await batch(value, context, options);
  return refusedBatch(refused, context);
}

/** The response to a batch that is refused as a whole. */
const refusedBatch = (outcome: Outcome, { readsBatchesAsVersion1 }: RequestContext): string =>
  readsBatchesAsVersion1 === true ? `[${textOf("1", null, outcome)}]` : textOf("2", null, outcome);

/** The response to a request body, or undefined if it holds only notifications. */
export async function dispatch(
  body: string,
  context: RequestContext,
  options: DispatchOptions,
): Promise<string | undefined> {
  const { api, turns } = options;
  const isSmall = body.length <= SMALL_BODY_CHARACTERS;
  const read = isSmall
    ? readBody(body)
    : await turns.run(context.client, () => readBody(body), false);
  if ("refused" in read) {
    const outcome = REFUSED_BODIES[read.refused];
    return body.startsWith("[") ? refusedBatch(outcome, context) : textOf("2", null, outcome);
  }
  const ticket = {
    address: context.client,
    connection: context.signal,
    bodyCharacters: body.length,
  };
  try {
    return await respondToBody(read.value, { ...context, ticket }, options);
  } finally {
    api.paymentQueue.leave(ticket);
  }
}
