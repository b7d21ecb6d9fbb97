// The JSON-RPC client, for single calls and batches. An error from the node keeps its code and next step, even if this
// version does not know the code. Any other failure is RPC_UNREACHABLE or RPC_BAD_ANSWER. A single call is repeated
// while the node refuses it as busy; a batch is not. Both are repeated after a 429.

import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import * as z from "zod/mini";
import { orAbsent, type Schema, validate } from "../validate.ts";
import { type Endpoint, endpointAt, type Target } from "./endpoint.ts";
import { type HttpOptions, parseJson } from "./http-request.ts";
import {
  actionFor,
  detailsOf,
  HOW_TO_AVOID_BATCHES,
  statusError,
  statusOf,
} from "./http-status.ts";
import { type BusyRetry, pauseWhileBusy, RetryAfterMs, retryFor } from "./retry-busy.ts";

export { boundedText } from "./http-request.ts";

/** An error that the node returned. */
export class RemoteError extends Error {
  /** A code of the node's catalogue, or `RPC <number>` if it sent none. */
  readonly code: string;
  readonly action: string;
  /** Set if a payment or a whole request was refused with RPC_BUSY. */
  readonly retryAfterMs: number | undefined;
  /** Has `status` if the response had an HTTP error status, and `replacedCode` if the node sent one. */
  details: CodedError["details"] = {};

  constructor(code: string, message: string, action: string, retryAfterMs?: number) {
    super(message);
    this.name = "RemoteError";
    this.code = code;
    this.action = action;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Parameters by name or by position. */
export type Params = Readonly<Record<string, unknown>> | readonly unknown[];

export interface RpcClient {
  /** For messages: it has no query string. */
  readonly url: string;
  /** @throws RemoteError, or CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER. */
  call(method: string, params: Params): Promise<unknown>;
}

const ID = 1;

const Detail = z.exactOptional(z.string());
const Details = orAbsent(z.object({ replacedCode: Detail, preciseCode: Detail, txid: Detail }));

/** A result or an error. The id is null if the node could not read the request. */
const RpcResponse = z.union([
  z.object({
    jsonrpc: z.literal("2.0"),
    id: z.number(),
    result: z.unknown().check(z.refine((result) => result !== undefined)),
    error: z.optional(z.undefined()),
  }),
  z.object({
    jsonrpc: z.literal("2.0"),
    id: z.nullable(z.number()),
    result: z.optional(z.undefined()),
    error: z.object({
      code: z.number(),
      message: z.string(),
      data: z.optional(
        z.object({
          code: z.string(),
          action: z.string(),
          retryAfterMs: RetryAfterMs,
          details: Details,
        }),
      ),
    }),
  }),
]);

export const requestOf = (method: string, params: Params, id = ID) =>
  ({ jsonrpc: "2.0", id, method, params }) as const;

function remoteErrorIn(json: unknown, endpoint: Endpoint, fallback = ""): RemoteError | undefined {
  const error = RpcResponse.safeParse(json).data?.error;
  if (error === undefined) return undefined;
  const { code = `RPC ${error.code}`, action = fallback, retryAfterMs } = error.data ?? {};
  const message = endpoint.hide(error.message);
  const { preciseCode, ...details } = error.data?.details ?? {};
  const remote = new RemoteError(
    preciseCode ?? code,
    message,
    action,
    code === "RPC_BUSY" ? retryAfterMs : undefined,
  );
  remote.details = details;
  return remote;
}

/** What a response says about the call with this id. @throws CodedError RPC_BAD_ANSWER. */
export function outcomeOf(
  json: unknown,
  endpoint: Endpoint,
  id = ID,
): { readonly result: unknown } | RemoteError {
  const response = RpcResponse.safeParse(json).data;
  if (response === undefined || (response.id ?? id) !== id)
    throw new CodedError("RPC_BAD_ANSWER", `${endpoint.name}: the response is not JSON-RPC 2.0`);
  const { error, result } = response;
  return (error && remoteErrorIn(json, endpoint)) ?? { result };
}

function jsonOf(text: string, endpoint: Endpoint): unknown {
  const json = parseJson(text);
  if (json !== undefined) return json;
  const start = JSON.stringify(endpoint.hide(text).slice(0, 80));
  throw new CodedError("RPC_BAD_ANSWER", `${endpoint.name}: the response is not JSON: ${start}`);
}

function resultIn(json: unknown, endpoint: Endpoint): unknown {
  const outcome = outcomeOf(json, endpoint);
  if (outcome instanceof RemoteError) throw outcome;
  return outcome.result;
}

/** The result in the response to a call with the id 1. @throws RemoteError, or CodedError RPC_BAD_ANSWER. */
export const resultOf = (text: string, url: string): unknown =>
  resultIn(jsonOf(text, endpointAt(url)), endpointAt(url));

/** The JSON of a response without an HTTP error. @throws as RpcClient.call() does. */
export async function postJson(
  endpoint: Endpoint,
  body: unknown,
  options: HttpOptions,
): Promise<unknown> {
  const response = await endpoint.post(JSON.stringify(body), options);
  const { status = 200, text } = response;
  if (status < 400) return jsonOf(text, endpoint);
  const remote = remoteErrorIn(parseJson(text), endpoint, actionFor(status));
  if (remote === undefined) throw statusError(endpoint.name, response);
  remote.details = { ...remote.details, ...detailsOf(response) };
  throw remote;
}

/** `RPC -32600` is an example of a JSON-RPC error that a proxy made: it has no code from the node's catalogue. */
const BATCH_REFUSAL_CODE = /^RPC |^RPC_(BAD_ANSWER|BATCH_TOO_LARGE|INVALID_REQUEST|PARSE)$/;
/** These statuses report a missing login, a rate limit or an outage. */
const UNRELATED_STATUSES = [401, 408, 429, 502, 503, 504];

/** Rethrows the error of a batch. If a proxy that refuses batches could be the cause, its next step says so. */
export function rethrowBatchError(error: unknown): never {
  if (!(error instanceof CodedError || error instanceof RemoteError)) throw error;
  if (!BATCH_REFUSAL_CODE.test(error.code) || UNRELATED_STATUSES.includes(statusOf(error) ?? 200))
    throw error;
  const action =
    `${error.action} If a proxy refuses JSON-RPC batches, ${HOW_TO_AVOID_BATCHES}.`.trim();
  const { message, details, cause } = error;
  if (error instanceof CodedError)
    throw new CodedError(error.code, message, { details, cause, action });
  throw Object.assign(new RemoteError(error.code, message, action), { details });
}

export interface RpcClientOptions extends HttpOptions {
  /**
   * How a call that gets RPC_BUSY or 429 is repeated; each attempt then has the whole timeout. By default all attempts
   * share `timeoutMs` plus the admission wait of 2 s. The last one gets at least 3 s, so a call ends within `timeoutMs`
   * plus 5 s.
   */
  readonly busy?: BusyRetry | undefined;
}

/** How long a node with the default `rpc.admissionWaitMs` may hold a payment before it responds. */
export const ADMISSION_WAIT_MS = 2_000;
/** The least time for a repeated attempt: the admission wait, and a second for the response to arrive. */
const MIN_ATTEMPT_MS = ADMISSION_WAIT_MS + 1_000;

/** How long the node may wait before it responds. This time is added to the client's timeout. */
export function waitOf(method: string, params: Params): number {
  if (method === "sendrawtransaction") return ADMISSION_WAIT_MS;
  if ("timeoutSeconds" in params && typeof params["timeoutSeconds"] === "number")
    return Math.ceil(1_000 * params["timeoutSeconds"]);
  return "timeoutMs" in params && typeof params["timeoutMs"] === "number" ? params["timeoutMs"] : 0;
}

/** After a 429 that names no time. */
const RATE_LIMIT_MS = 1_000;

/** Undefined unless the request was refused before it ran, and may be repeated within `leftMs`. */
function busyMsOf(error: unknown, leftMs: number): number | undefined {
  if (!(error instanceof CodedError || error instanceof RemoteError)) return undefined;
  if (statusOf(error) !== 429) return error instanceof RemoteError ? error.retryAfterMs : undefined;
  const delayMs = Number(error.details["retryAfterMs"] ?? RATE_LIMIT_MS);
  return delayMs < leftMs ? delayMs : undefined;
}

export async function repeatWhileBusy<T>(
  attempt: (timeoutMs: number) => Promise<T>,
  { timeoutMs, busy, signal }: RpcClientOptions,
): Promise<T> {
  const retry = busy ?? retryFor(timeoutMs, signal);
  for (let attemptMs = timeoutMs; ;) {
    try {
      return await attempt(attemptMs);
    } catch (error) {
      const retryAfterMs = busyMsOf(error, retry.leftMs());
      if (retryAfterMs === undefined || !(await pauseWhileBusy(retryAfterMs, retry))) throw error;
    }
    if (busy === undefined)
      attemptMs = Math.min(timeoutMs, Math.max(Math.ceil(retry.leftMs()), MIN_ATTEMPT_MS));
  }
}

export function createRpcClient(target: Target, options: RpcClientOptions): RpcClient {
  const endpoint = endpointAt(target);
  return {
    url: endpoint.name,
    call(method, params) {
      const request = requestOf(method, params);
      const attempt = async (timeoutMs: number): Promise<unknown> =>
        resultIn(await postJson(endpoint, request, { ...options, timeoutMs }), endpoint);
      const timeoutMs = options.timeoutMs + waitOf(method, params);
      return repeatWhileBusy(attempt, { ...options, timeoutMs });
    },
  };
}

/**
 * A list in a response, whose length is checked before its items. With `z.array().max()`, each of a million invalid
 * items would become an issue, which takes a hundred times the memory of the response.
 */
export const boundedArray = <T extends Schema>(item: T, maxItems: number) =>
  z.pipe(
    z.custom<z.input<T>[]>(
      (value) => Array.isArray(value) && value.length <= maxItems,
      `expected a list of at most ${maxItems}`,
    ),
    z.array(item),
  );

/** No list from an honest node is longer: the transactions of a block, signers, validators, coins. */
export const listOf = <T extends Schema>(item: T) => boundedArray(item, 65_536);

/**
 * Calls a method and validates its result.
 * @throws as call() does, and CodedError RPC_BAD_ANSWER if the result does not match the schema.
 */
export async function ask<T>(
  client: RpcClient,
  method: string,
  params: object,
  schema: Schema<T>,
): Promise<T> {
  const parsed = validate(schema, await client.call(method, { ...params }));
  if (parsed.success) return parsed.data;
  throw new CodedError("RPC_BAD_ANSWER", `${client.url}: ${method}: ${faultsOf(parsed.error)}`);
}

export interface RpcCall {
  readonly method: string;
  readonly params: readonly unknown[];
}

export const rpcCall = (method: string, ...params: readonly unknown[]): RpcCall => ({
  method,
  params,
});

/** Nodes of every version accept a batch of this size by default. */
export const MAX_BATCH = 10;
const BATCH_TIMEOUT_MS = 30_000;
/** A node limits the results of one request to 8 MiB. The rest is for their envelopes. */
const MAX_BATCH_BYTES = 9 * 1024 * 1024;

const Numbered = z.looseObject({ id: z.int(), result: z.optional(z.unknown()) });

function badBatch(endpoint: Endpoint, calls: readonly RpcCall[], json: unknown): CodedError {
  const methods = [...new Set(calls.map(({ method }) => method))].join(", ");
  const start = endpoint.hide(JSON.stringify(json)).slice(0, 200);
  return new CodedError("RPC_BAD_ANSWER", `${endpoint.name}: ${methods}: ${start}`);
}

/** Keeps the order, because a transaction may spend the change of the one before it. The calls share the timeout. */
async function postInOrder(
  endpoint: Endpoint,
  requests: readonly object[],
  options: HttpOptions,
): Promise<readonly unknown[]> {
  const { leftMs } = retryFor(options.timeoutMs);
  const responses: unknown[] = [];
  for (const request of requests) {
    const attempt = (timeoutMs: number): Promise<unknown> =>
      postJson(endpoint, request, { ...options, timeoutMs });
    responses.push(await repeatWhileBusy(attempt, { timeoutMs: Math.max(1, leftMs()) }));
  }
  return responses;
}

/**
 * Sends one batch, or single calls if the endpoint takes no batches. Returns the responses in the order of the calls, each
 * with a result or an error.
 * @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function callBatch(
  target: Target,
  calls: readonly RpcCall[],
  timeoutMs = BATCH_TIMEOUT_MS,
): Promise<readonly z.output<typeof Numbered>[]> {
  const endpoint = endpointAt(target);
  const body = calls.map(({ method, params }, id) => requestOf(method, params, id));
  const options = { timeoutMs, maxAnswerBytes: MAX_BATCH_BYTES };
  const attempt = (attemptMs: number): Promise<unknown> =>
    postJson(endpoint, body, { ...options, timeoutMs: attemptMs });
  const sent = endpoint.takesBatches
    ? repeatWhileBusy(attempt, { timeoutMs }).catch(rethrowBatchError)
    : postInOrder(endpoint, body, options);
  const json = await sent.catch((error: unknown) => {
    if (!(error instanceof RemoteError)) throw error;
    const { message, details, action } = error;
    throw new CodedError("RPC_BAD_ANSWER", `${endpoint.name}: ${message}`, { details, action });
  });
  const responses = boundedArray(Numbered, calls.length).safeParse(json).data;
  if (responses?.length !== calls.length) return rethrowBatchError(badBatch(endpoint, calls, json));
  return responses.toSorted((a, b) => a.id - b.id);
}

function* batchesOf(calls: Iterable<RpcCall>): Generator<readonly RpcCall[]> {
  const batch: RpcCall[] = [];
  for (const call of calls) if (batch.push(call) === MAX_BATCH) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}

/**
 * Makes any number of calls in batches, and validates each result. One failed call fails them all, because a gap could
 * hide what the caller is looking for.
 * @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function askAll<T>(
  target: Target,
  calls: Iterable<RpcCall>,
  schema: Schema<T>,
  timeoutMs?: number,
): Promise<readonly T[]> {
  const endpoint = endpointAt(target);
  const results: T[] = [];
  for (const batch of batchesOf(calls)) {
    for (const response of await callBatch(endpoint, batch, timeoutMs)) {
      const result = validate(schema, response.result);
      if (!result.success) throw badBatch(endpoint, batch, response);
      results.push(result.data);
    }
  }
  return results;
}
