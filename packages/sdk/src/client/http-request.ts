// HTTP requests to a node, from Node or a browser. The node is not trusted, so every request is bounded in time and every
// response in size.

import { CodedError } from "@timecoin/protocol/types/errors";

const MAX_RESPONSE_BYTES = 64 * 1024 * 1024;

interface Fetched {
  readonly status?: number | undefined;
  readonly headers?: { get(name: string): string | null };
  readonly body: AsyncIterable<Uint8Array> | null;
}

interface FetchRequest {
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body?: string;
  readonly signal: AbortSignal;
}

/** The part of the global `fetch` that the clients need. */
export type Fetch = (url: string, request: FetchRequest) => Promise<Fetched>;

/** The global `fetch`, or a function like it. */
export type WebFetch = (
  url: string,
  request: FetchRequest & { readonly redirect: "manual" },
) => Promise<{
  readonly status: number;
  readonly headers: { get(name: string): string | null };
  readonly body: object | null;
}>;

/** A URL for messages: without a user, a password or a query string, which may hold a key. */
export const shownUrl = (url: string): string =>
  url.replace(/^([^/]*\/\/)?[^/]*@/, "$1").replace(/[?#].*/s, "");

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

/** A browser hides the status of a redirect, and reports 0. */
const isRedirect = (status: number): boolean => status === 0 || (status >= 300 && status < 400);

/** Follows no redirect, which would take the request's headers to another server. */
export const fetchThrough =
  (webFetch?: WebFetch): Fetch =>
  async (url, request) => {
    const response = await (webFetch ?? fetch)(url, { ...request, redirect: "manual" });
    const { status, headers } = response;
    const body = response.body as ReadableStream<Uint8Array> | AsyncIterable<Uint8Array> | null;
    const isStream = body !== null && "getReader" in body;
    if (!isRedirect(status)) return { status, headers, body: isStream ? chunksOf(body) : body };
    if (isStream) await body.cancel();
    const advice = "Use the URL that it leads to, or log in if that is a login page";
    const reason = `${shownUrl(url)}: a redirect is not followed. ${advice}`;
    throw new CodedError("RPC_UNREACHABLE", reason, { details: { status } });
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
  /** From the header Retry-After. */
  readonly retryAfterMs?: number;
}

/** The header has seconds, or a date by the server's clock. */
function retryAfterOf({ headers }: Fetched): { readonly retryAfterMs?: number } {
  const text = headers?.get("retry-after")?.trim() ?? "";
  if (/^\d{1,9}$/.test(text)) return { retryAfterMs: 1_000 * Number(text) };
  if (!text.endsWith("GMT")) return {};
  const delayMs = Date.parse(text) - (Date.parse(headers?.get("date") ?? "") || Date.now());
  return Number.isNaN(delayMs) ? {} : { retryAfterMs: Math.max(0, delayMs) };
}

/**
 * A POST of `json` if it is given, otherwise a GET.
 * @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function send(
  url: string,
  { timeoutMs, signal: stop, fetch = fetchThrough(), maxAnswerBytes }: HttpOptions,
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
    const text = await boundedText(response, shownUrl(url), maxAnswerBytes);
    return { status: response.status, text, ...retryAfterOf(response) };
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    throw new CodedError("RPC_UNREACHABLE", `${shownUrl(url)}: ${networkReason(cause)}`, { cause });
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
