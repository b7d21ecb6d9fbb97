// HTTP requests to a node, from Node or a browser. The node is not trusted, so every request is bounded in time and every
// response in size.

import { CodedError } from "@timecoin/protocol/types/errors";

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

/** Safari cannot iterate a stream. */
async function* chunksOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    let isWanted = false;
    try {
      yield read.value;
      isWanted = true;
    } finally {
      if (!isWanted) await reader.cancel();
    }
  }
}

const fetchDirectly: Fetch = async (url, options) => {
  const { status, body } = await fetch(url, { ...options, redirect: "error" });
  return { status, body: body && chunksOf(body) };
};

/** @throws CodedError RPC_BAD_ANSWER as soon as the body exceeds the limit. */
export async function boundedText(
  response: Fetched,
  url: string,
  maxBytes = MAX_RESPONSE_BYTES,
): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  let sizeBytes = 0;
  for await (const chunk of response.body ?? []) {
    sizeBytes += chunk.length;
    if (sizeBytes > maxBytes) {
      throw new CodedError("RPC_BAD_ANSWER", `${url}: more than ${maxBytes} bytes`);
    }
    text += decoder.decode(chunk, { stream: true });
  }
  return text + decoder.decode();
}

/** The global `fetch` wraps the network error in one that only says "fetch failed". */
function networkReason(cause: unknown): string {
  const inner = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
  if (!(inner instanceof Error)) return String(inner);
  const { code } = inner as { readonly code?: string };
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
