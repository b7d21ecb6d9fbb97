// HTTP requests to a node. The node is not trusted, so every request is bounded in time and every response in size.

import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import { CodedError } from "@timecoin/protocol/types/errors";
import { request } from "@timecoin/runtime/node-http";

const MAX_RESPONSE_BYTES = 64 * 1024 * 1024;

interface Fetched {
  readonly status?: number | undefined;
  readonly body: AsyncIterable<Uint8Array> | null;
}

/** The part of the global `fetch` that the clients need. */
export type Fetch = (
  url: string,
  request: {
    readonly method: string;
    readonly headers: Record<string, string>;
    readonly body?: string;
    readonly signal: AbortSignal;
  },
) => Promise<Fetched>;

export interface HttpOptions {
  readonly timeoutMs: number;
  /** Aborts the request before its timeout. */
  readonly signal?: AbortSignal | undefined;
  /** Default: the global `fetch`, refusing redirects. */
  readonly fetch?: Fetch;
  /** A longer response is RPC_BAD_ANSWER. */
  readonly maxAnswerBytes?: number;
}

const fetchDirectly: Fetch = (url, options) => fetch(url, { ...options, redirect: "error" });

/** After `101 Switching Protocols`, Node emits only `close` and ignores the abort signal. */
export const responseTo = (call: ClientRequest, body?: string): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    call.on("response", resolve).on("error", reject);
    call.on("close", () => reject(new Error("closed without a response")));
    call.end(body);
  });

/** A Fetch on node:http, which is smaller and faster than the global one. With `false`, no connection is reused. */
export const fetchWith =
  (agent: Agent | false): Fetch =>
  async (url, { body, ...options }) => {
    const response = await responseTo(request(url, { ...options, agent }), body);
    return { status: response.statusCode, body: response };
  };

/** @throws CodedError RPC_BAD_ANSWER as soon as the body exceeds the limit. */
export async function boundedText(
  response: Fetched,
  url: string,
  maxBytes = MAX_RESPONSE_BYTES,
): Promise<string> {
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of response.body ?? []) {
    sizeBytes += chunk.length;
    if (sizeBytes > maxBytes) {
      throw new CodedError("RPC_BAD_ANSWER", `${url}: more than ${maxBytes} bytes`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

/** The global `fetch` wraps the network error in one that only says "fetch failed". */
function networkReason(cause: unknown): string {
  const inner = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
  if (!(inner instanceof Error)) return String(inner);
  const { code } = inner as NodeJS.ErrnoException;
  return inner.message === "" ? (code ?? inner.name) : inner.message;
}

export interface HttpResponse {
  readonly status: number | undefined;
  readonly text: string;
}

/**
 * A POST of `json` if it is given, otherwise a GET.
 * @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function send(
  url: string,
  { timeoutMs, signal: stop, fetch = fetchDirectly, maxAnswerBytes }: HttpOptions,
  json?: string,
): Promise<HttpResponse> {
  const message =
    json === undefined
      ? { method: "GET", headers: {} }
      : { method: "POST", headers: { "content-type": "application/json" }, body: json };
  const timeout = AbortSignal.timeout(Math.ceil(timeoutMs));
  const signal = stop === undefined ? timeout : AbortSignal.any([stop, timeout]);
  try {
    const response = await fetch(url, { ...message, signal });
    return { status: response.status, text: await boundedText(response, url, maxAnswerBytes) };
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    throw new CodedError("RPC_UNREACHABLE", `${url}: ${networkReason(cause)}`, { cause });
  }
}

/** Undefined if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
