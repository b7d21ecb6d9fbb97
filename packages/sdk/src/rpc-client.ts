// The JSON-RPC client, for single calls and batches. An error from the node keeps its code and next step, even if this
// version does not know the code. Any other failure is RPC_UNREACHABLE or RPC_BAD_ANSWER. A single call is repeated
// while the node refuses it as busy; a batch is not.

import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { type HttpOptions, parseJson, send } from "./http-request.ts";
import { type BusyRetry, pauseWhileBusy, RetryAfterMs, retryFor } from "./retry-busy.ts";

export { boundedText, type Fetch } from "./http-request.ts";

/** An error that the node returned. */
export class RemoteError extends Error {
  /** A code of the node's catalogue, or `RPC <number>` if it sent none. */
  readonly code: string;
  readonly action: string;
  /** Set if a payment was refused with RPC_BUSY. */
  readonly retryAfterMs: number | undefined;

  constructor(code: string, message: string, action: string, retryAfterMs?: number) {
    super(message);
    this.name = "RemoteError";
    this.code = code;
    this.action = action;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Parameters by name or by position. */
type Params = Readonly<Record<string, unknown>> | readonly unknown[];

export interface RpcClient {
  readonly url: string;
  /** @throws RemoteError, or CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER. */
  call(method: string, params: Params): Promise<unknown>;
}

const ID = 1;

/** A result or an error. The id is null if the node could not read the request. */
const RpcResponse = z.union([
  z.object({
    jsonrpc: z.literal("2.0"),
    id: z.literal(ID),
    result: z.unknown().refine((result) => result !== undefined),
    error: z.undefined().optional(),
  }),
  z.object({
    jsonrpc: z.literal("2.0"),
    id: z.union([z.literal(ID), z.null()]),
    result: z.undefined().optional(),
    error: z.object({
      code: z.number(),
      message: z.string(),
      data: z
        .object({ code: z.string(), action: z.string(), retryAfterMs: RetryAfterMs })
        .optional(),
    }),
  }),
]);

/** The result in the response to a call with the id 1. @throws RemoteError, or CodedError RPC_BAD_ANSWER. */
export function resultOf(text: string, url: string): unknown {
  const bad = (reason: string) => new CodedError("RPC_BAD_ANSWER", `${url}: ${reason}`);
  const json = parseJson(text);
  if (json === undefined)
    throw bad(`the response is not JSON: ${JSON.stringify(text.slice(0, 80))}`);
  const parsed = RpcResponse.safeParse(json);
  if (!parsed.success) throw bad("the response is not JSON-RPC 2.0");
  const { error, result } = parsed.data;
  if (error === undefined) return result;
  const { code = `RPC ${error.code}`, action = "", retryAfterMs } = error.data ?? {};
  throw new RemoteError(
    code,
    error.message,
    action,
    code === "RPC_BUSY" ? retryAfterMs : undefined,
  );
}

export interface RpcClientOptions extends HttpOptions {
  /**
   * How a payment that gets RPC_BUSY is repeated; each attempt then has the whole timeout. By default all attempts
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
function waitOf(method: string, params: Params): number {
  if (method === "sendrawtransaction") return ADMISSION_WAIT_MS;
  if ("timeoutSeconds" in params && typeof params["timeoutSeconds"] === "number")
    return Math.ceil(1_000 * params["timeoutSeconds"]);
  return "timeoutMs" in params && typeof params["timeoutMs"] === "number" ? params["timeoutMs"] : 0;
}

export function createRpcClient(url: string, options: RpcClientOptions): RpcClient {
  return {
    url,
    async call(method, params) {
      const json = JSON.stringify({ jsonrpc: "2.0", id: ID, method, params });
      const timeoutMs = options.timeoutMs + waitOf(method, params);
      const retry = options.busy ?? retryFor(timeoutMs, options.signal);
      let attemptMs = timeoutMs;
      for (;;) {
        try {
          return resultOf((await send(url, { ...options, timeoutMs: attemptMs }, json)).text, url);
        } catch (error) {
          const retryAfterMs = error instanceof RemoteError ? error.retryAfterMs : undefined;
          if (retryAfterMs === undefined || !(await pauseWhileBusy(retryAfterMs, retry)))
            throw error;
        }
        if (options.busy === undefined)
          attemptMs = Math.min(timeoutMs, Math.max(Math.ceil(retry.leftMs()), MIN_ATTEMPT_MS));
      }
    },
  };
}

/**
 * A list in a response, whose length is checked before its items. With `z.array().max()`, each of a million invalid
 * items would become an issue, which takes a hundred times the memory of the response.
 */
export const boundedArray = <T extends z.ZodType>(item: T, maxItems: number) =>
  z
    .custom<z.input<T>[]>(
      (value) => Array.isArray(value) && value.length <= maxItems,
      `expected a list of at most ${maxItems}`,
    )
    .pipe(z.array(item));

/** No list from an honest node is longer: the transactions of a block, signers, validators, coins. */
export const listOf = <T extends z.ZodType>(item: T) => boundedArray(item, 65_536);

/**
 * Calls a method and validates its result.
 * @throws as call() does, and CodedError RPC_BAD_ANSWER if the result does not match the schema.
 */
export async function ask<T>(
  client: RpcClient,
  method: string,
  params: object,
  schema: z.ZodType<T>,
): Promise<T> {
  const parsed = schema.safeParse(await client.call(method, { ...params }));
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

const Numbered = z.looseObject({ id: z.int(), result: z.unknown().optional() });

function badBatch(url: string, calls: readonly RpcCall[], text: string): CodedError {
  const methods = [...new Set(calls.map(({ method }) => method))].join(", ");
  return new CodedError("RPC_BAD_ANSWER", `${url}: ${methods}: ${text.slice(0, 200)}`);
}

/**
 * Sends one batch. Returns its responses in the order of the calls, each with a result or an error.
 * @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function callBatch(
  url: string,
  calls: readonly RpcCall[],
  timeoutMs = BATCH_TIMEOUT_MS,
): Promise<readonly z.output<typeof Numbered>[]> {
  const json = JSON.stringify(calls.map((call, id) => ({ jsonrpc: "2.0", id, ...call })));
  const { text } = await send(url, { timeoutMs, maxAnswerBytes: MAX_BATCH_BYTES }, json);
  const responses = boundedArray(Numbered, calls.length).safeParse(parseJson(text)).data;
  if (responses?.length !== calls.length) throw badBatch(url, calls, text);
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
  url: string,
  calls: Iterable<RpcCall>,
  schema: z.ZodType<T>,
  timeoutMs?: number,
): Promise<readonly T[]> {
  const results: T[] = [];
  for (const batch of batchesOf(calls)) {
    for (const response of await callBatch(url, batch, timeoutMs)) {
      const result = schema.safeParse(response.result);
      if (!result.success) throw badBatch(url, batch, JSON.stringify(response));
      results.push(result.data);
    }
  }
  return results;
}
