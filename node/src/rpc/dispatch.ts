// JSON-RPC dispatch, independent of HTTP: text in, text out (none for notifications). Each request
// is scheduled, and every failure becomes an error object. The requests of a batch run in order,
// and their total response size is bounded. An error without an RPC code is logged and returned as
// RPC_INTERNAL, so its message never leaves the node. A call that pays goes through the payment
// queue while the admission window is closed.
//
// One async function runs all calls of a body, and a call that ends at once makes no promise but that of its turn. A
// body's text is not kept while its calls wait.

import { CodedError, type ErrorCode, InvariantError } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import type { Log, Metrics } from "../ports.ts";
import { Call, type Element, elementOf } from "./call.ts";
import type { CallScheduler } from "./call-scheduler.ts";
import { busyError, errorObject, errorObjectOf, type RpcErrorObject } from "./error-numbers.ts";
import type { CallContext } from "./method.ts";
import { RPC_METHODS } from "./method-table.ts";
import type { NodeApi } from "./node-api.ts";
import type { BusyReason, Ticket } from "./payment-queue.ts";
import { isFields, MAX_BODY_VALUES } from "./raw-ids.ts";
import { type NoRequest, type Request, type RequestId, readBody, type Version } from "./request.ts";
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
interface Body {
  readonly context: RequestContext;
  readonly ticket: Ticket;
  readonly elements: readonly Element[];
  readonly isBatch: boolean;
  /** The elements before this index have had their chance to be announced to the verification threads. */
  announced: number;
}

/** Parsing a larger body is slow enough to be scheduled like a call. */
const SMALL_BODY_CHARACTERS = 16 * 1024;

type Outcome = { readonly result: unknown } | { readonly error: RpcErrorObject };

/** Serializes a response. Version 1 has both `result` and `error`, one of them null. */
function textOf(version: Version, id: RequestId, outcome: Outcome): string {
  if ("error" in outcome) {
    const { error } = outcome;
    return JSON.stringify(
      version === "2" ? { jsonrpc: "2.0", id, error } : { result: null, error, id },
    );
  }
  const { result } = outcome;
  return JSON.stringify(
    version === "2" ? { jsonrpc: "2.0", id, result } : { result, error: null, id },
  );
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
  repeatedName: refusal(
    "RPC_INVALID_REQUEST",
    "an object has a name twice. To pay an address twice, give a list with one object for each output",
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

interface Reply {
  readonly text: string;
  /** "ok", or the error's code. */
  readonly result: string;
}

/** The serialized response, charged to the buffer, or an error if it is too large. */
function replyOf({ version, id, method }: Call, outcome: Outcome, { context }: Body): Reply {
  const text = textOf(version, id, outcome);
  const result = "error" in outcome ? outcome.error.data.code : "ok";
  if (context.buffer.add(text.length) || "error" in outcome) return { text, result };
  const reason = `the response to ${method.name} exceeds the size limit`;
  return { text: textOf(version, id, refusal("RPC_ANSWER_TOO_LARGE", reason)), result };
}

function outcomeOf(
  call: Call,
  context: RequestContext,
  { api, log }: DispatchOptions,
): Outcome | Promise<Outcome> {
  const { method } = call;
  try {
    const result = method.handle(api, call.arguments(), context);
    if (!(result instanceof Promise)) return { result };
    return result.then(
      (later: unknown) => ({ result: later }),
      (cause: unknown) => failureOf(cause, method.name, log),
    );
  } catch (cause) {
    return failureOf(cause, method.name, log);
  }
}

/** Why a scheduled call should no longer run, if there is a reason. */
function obstacleTo({ signal, buffer }: RequestContext): BusyReason | undefined {
  if (signal.aborted) return "disconnected";
  return buffer.hasSpace() ? undefined : "buffer";
}

/** The work of a call's turn, which includes serializing its response. */
function replyTo(call: Call, body: Body, options: DispatchOptions): Reply | Promise<Reply> {
  const { api, turns } = options;
  const { context, ticket } = body;
  const obstacle = obstacleTo(context);
  if (obstacle !== undefined) {
    if (!call.pays) return replyOf(call, refusal("RPC_BUSY", BUSY_MESSAGES[obstacle]), body);
    api.paymentQueue.refuse(ticket, obstacle);
    return busyReply(call, obstacle, body, api);
  }
  if (call.pays) context.onPayment?.();
  const { pendingBytes } = api.admission;
  const finish = (outcome: Outcome): Reply => {
    const admittedBytes = api.admission.pendingBytes - pendingBytes;
    if (admittedBytes > 0) turns.lengthenSlice();
    if (call.method.transactionOf !== undefined) api.paymentsAhead?.settle(call, admittedBytes);
    return replyOf(call, outcome, body);
  };
  const outcome = outcomeOf(call, context, options);
  return outcome instanceof Promise ? outcome.then(finish) : finish(outcome);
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
  { context, ticket }: Body,
  api: NodeApi,
): RpcErrorObject {
  const retryAfterMs = Math.ceil(api.admission.retryAfterMs());
  api.paymentQueue.countRefusals(reason, calls);
  api.paymentQueue.expectRetry(ticket, retryAfterMs);
  context.onBusy?.(retryAfterMs, calls, reason);
  return busyError(BUSY_MESSAGES[reason], retryAfterMs);
}

const busyReply = (call: Call, reason: BusyReason, body: Body, api: NodeApi): Reply =>
  replyOf(call, { error: refusePayments(1, reason, body, api) }, body);

/**
 * The responses to the rest of a batch after a refusal, if those are all version 2 calls of one paying method. Under a
 * flood most calls end here, so they share one serialized error.
 */
function refuseRest(
  from: number,
  body: Body,
  { api, metrics }: DispatchOptions,
): readonly string[] | undefined {
  const reason = body.ticket.refusal;
  const first = body.elements[from];
  if (reason === undefined || !(first instanceof Call) || !first.pays) return undefined;
  const { method } = first;
  const ids: string[] = [];
  for (const call of body.elements.slice(from)) {
    const isAlike = call instanceof Call && call.version === "2" && !call.isNotification;
    if (!isAlike || call.method !== method) return undefined;
    ids.push(JSON.stringify(call.id));
  }
  const error = JSON.stringify(refusePayments(ids.length, reason, body, api));
  metrics.count("rpc_requests_total", { method: method.name, result: "RPC_BUSY" }, ids.length);
  const texts = ids.map((id) => `{"jsonrpc":"2.0","id":${id},"error":${error}}`);
  body.context.buffer.add(texts.reduce((sum, text) => sum + text.length, 0));
  return texts;
}

/** A call that cannot be judged runs at once, and reports its own error. */
function skipsQueue(call: Call, api: NodeApi): boolean {
  try {
    return call.method.skipsQueue?.(api, call.arguments()) ?? true;
  } catch (cause) {
    if (cause instanceof InvariantError) throw cause;
    return true;
  }
}

/** Undefined if the call must wait for the window. That is checked in its turn, so that no payment comes in between. */
function replyUnlessClosed(
  call: Call,
  body: Body,
  options: DispatchOptions,
): Reply | Promise<Reply> | undefined {
  const { api } = options;
  const mayRun = !call.pays || api.paymentQueue.mayPay(body.ticket, () => skipsQueue(call, api));
  return mayRun ? replyTo(call, body, options) : undefined;
}

/** Announces the body's payments from `index` on. Returns whether they are its first. */
function announceFrom(index: number, body: Body, { paymentsAhead }: NodeApi): boolean {
  if (paymentsAhead === undefined) return false;
  const [before, from] = [body.announced, Math.max(index, body.announced)];
  const callAt = (at: number): Call | undefined => {
    const call = body.elements[at];
    return call instanceof Call && call.method.transactionOf !== undefined ? call : undefined;
  };
  const next = paymentsAhead.announce(callAt, index, from);
  if (next > from) body.announced = next;
  return before === 0 && next > from;
}

/** Asks for the turn of a call that is not behind the payment queue. */
function firstTurn(call: Call, index: number, body: Body, options: DispatchOptions): Promise<void> {
  const { api, turns } = options;
  if (!call.pays) api.paymentQueue.leave(body.ticket);
  // While the other sockets are read, the threads get a head start.
  else if (api.paymentQueue.isClear && announceFrom(index, body, api)) turns.gather();
  return turns.turnOf(body.context.client);
}

/** Resolves when the payment may be submitted, or is refused. What the queue refuses at once is not announced. */
function waitForWindow(index: number, body: Body, api: NodeApi): Promise<void> {
  const waited = api.paymentQueue.wait(body.ticket);
  if (body.ticket.refusal === undefined) announceFrom(index, body, api);
  return waited;
}

/** The response to what is no call of a known method. */
function refuseElement(request: Request | NoRequest, metrics: Metrics): string | undefined {
  if ("reason" in request) {
    return textOf("2", request.id, refusal("RPC_INVALID_REQUEST", request.reason));
  }
  const outcome = unknownMethod(request.method);
  metrics.count("rpc_requests_total", { method: "unknown", result: "RPC_METHOD_UNKNOWN" });
  return request.isNotification ? undefined : textOf(request.version, request.id, outcome);
}

/**
 * Runs the calls in order, and skips the rest of a batch if the client disconnects. Once a payment has to wait, the
 * later ones wait behind it, or are refused with it.
 */
async function respond(body: Body, options: DispatchOptions): Promise<string | undefined> {
  const { api, metrics, monotonicMs, turns } = options;
  const { context, ticket, elements, isBatch } = body;
  const responses: string[] = [];
  try {
    for (const [index, call] of elements.entries()) {
      if (isBatch && context.signal.aborted) break;
      if (!(call instanceof Call)) {
        const text = refuseElement(call, metrics);
        if (text !== undefined) responses.push(text);
        continue;
      }
      const { name: method, waits } = call.method;
      const startMs = monotonicMs();
      const wasRefused = ticket.refusal !== undefined;
      let reply: Reply | undefined;
      if (!call.pays || !(wasRefused || ticket.isQueued === true)) {
        await firstTurn(call, index, body, options);
        const early = turns.use(() => replyUnlessClosed(call, body, options), waits);
        reply = early instanceof Promise ? await early : early;
      }
      if (reply === undefined && !wasRefused) await waitForWindow(index, body, api);
      if (ticket.refusal !== undefined) reply ??= busyReply(call, ticket.refusal, body, api);
      if (reply === undefined) {
        // A wallet method takes a while to build its payment, and must not hold up the queue.
        if (waits) api.paymentQueue.leave(ticket);
        await turns.turnOf(context.client);
        const late = turns.use(() => replyTo(call, body, options), waits);
        reply = late instanceof Promise ? await late : late;
      }
      metrics.count("rpc_requests_total", { method, result: reply.result });
      metrics.observe("rpc_seconds", (monotonicMs() - startMs) / 1000, { method });
      if (!call.isNotification) responses.push(reply.text);
      if (wasRefused || ticket.refusal === undefined) continue;
      dropAnnounced(body, api);
      const rest = refuseRest(index + 1, body, options);
      if (rest === undefined) continue;
      responses.push(...rest);
      break;
    }
  } finally {
    api.paymentQueue.leave(ticket);
    dropAnnounced(body, api);
  }
  return isBatch && responses.length > 0 ? `[${responses.join(",")}]` : responses[0];
}

/** The body's announced payments that have not run never will. */
function dropAnnounced({ elements }: Body, { paymentsAhead }: NodeApi): void {
  for (const call of elements)
    if (call instanceof Call && call.aheadBytes > 0) paymentsAhead?.settle(call, 0);
}

function batchRefusal(values: readonly unknown[], maxBatch: number): Outcome | undefined {
  const [size, first] = [values.length, values[0]];
  if (size === 0) return refusal("RPC_INVALID_REQUEST", "a batch holds at least one request");
  // The SDK sends every call behind this one, so that pair passes whatever the limit.
  const namesNetwork = size === 2 && isFields(first) && first.method === "getblockchaininfo";
  if (size <= maxBatch || namesNetwork) return undefined;
  return refusal("RPC_BATCH_TOO_LARGE", `${size} requests in a batch, at most ${maxBatch} allowed`);
}

/** The response to a batch that is refused as a whole. */
const refusedBatch = (outcome: Outcome, { readsBatchesAsVersion1 }: RequestContext): string =>
  readsBatchesAsVersion1 === true ? `[${textOf("1", null, outcome)}]` : textOf("2", null, outcome);

/** Parses a body. The result is its response if it is refused as a whole. */
function bodyIn(text: string, context: RequestContext, maxBatch: number): Body | string {
  const read = readBody(text);
  if ("refused" in read) {
    const outcome = REFUSED_BODIES[read.refused];
    return text.startsWith("[") ? refusedBatch(outcome, context) : textOf("2", null, outcome);
  }
  const { value } = read;
  const isBatch = Array.isArray(value);
  const refused = isBatch ? batchRefusal(value, maxBatch) : undefined;
  if (refused !== undefined) return refusedBatch(refused, context);
  const version = context.readsBatchesAsVersion1 === true ? "1" : undefined;
  const elements = isBatch ? value.map((one) => elementOf(one, version)) : [elementOf(value)];
  const { client: address, signal: connection } = context;
  const ticket = { address, connection, bodyCharacters: text.length };
  return { context, ticket, elements, isBatch, announced: 0 };
}

/** The response to a request body, or undefined if it holds only notifications. */
export function dispatch(
  text: string,
  context: RequestContext,
  options: DispatchOptions,
): Promise<string | undefined> {
  const parse = (): Body | string => bodyIn(text, context, options.maxBatch);
  const run = (body: Body | string): Promise<string | undefined> =>
    typeof body === "string" ? Promise.resolve(body) : respond(body, options);
  if (text.length <= SMALL_BODY_CHARACTERS) return run(parse());
  return options.turns.run(context.client, parse, false).then(run);
}
