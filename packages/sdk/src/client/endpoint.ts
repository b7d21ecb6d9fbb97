// A node's URL with what it takes to pass a proxy's login. Credentials are in its headers or in the URL's query string.
// They go to that URL alone, and are private fields, so no message, log or inspection of an error can show them.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import {
  type Fetch,
  fetchThrough,
  type HttpOptions,
  type HttpResponse,
  send,
  shownUrl,
  type WebFetch,
} from "./http-request.ts";
import { unlessAborted } from "./pause.ts";

/** By name, or as pairs, as in a `Headers` object. */
export type HeaderList = Readonly<Record<string, string>> | Iterable<readonly [string, string]>;

export interface Access {
  /** Sent to the nodes with every request. A function is called for each request, with the node's URL. */
  readonly headers?: HeaderList | ((url: string) => HeaderList | Promise<HeaderList>) | undefined;
  /** Makes the requests to the nodes. It must pass on `redirect` and `signal`. Default: the global one. */
  readonly fetch?: WebFetch | undefined;
  /** Opens the WebSocket of an iterator, at a ws:// or wss:// URL. Default: the global class. */
  readonly webSocket?:
    | ((url: string, headers: Record<string, string>) => SocketLike | Promise<SocketLike>)
    | undefined;
  /** False sends each call in a request of its own, for a proxy that refuses JSON-RPC batches. Default: true. */
  readonly batch?: boolean | undefined;
}

/** A WebSocket of the platform, or of a library with the same interface. */
export interface SocketLike {
  readonly readyState: number;
  send(text: string): void;
  close(): void;
}

export interface OpenedSocket {
  readonly socket: WebSocket;
  /** The platform could not send the headers. */
  readonly lacksHeaders: boolean;
}

/** To hide a shorter value would garble messages. */
const MIN_SECRET_CHARACTERS = 6;
/** Headers from a function may change with each request. */
const MAX_SECRETS = 256;
/** So that one wrong Retry-After cannot silence a client for a day. */
const MAX_HOLD_MS = 300_000;
/** Enough for an error with its code. */
const MAX_HELD_CHARACTERS = 2_048;

/**
 * With names in lower case. The platform's own check would quote a bad value.
 * @throws CodedError SDK_USAGE, which quotes nothing.
 */
export function checkedHeaders(list: unknown): Record<string, string> {
  const refuse = (reason: string) => new CodedError("SDK_USAGE", `headers: ${reason}`);
  if (typeof list !== "object" || list === null) throw refuse("expected names with their values");
  const pairs = Symbol.iterator in list ? [...(list as Iterable<unknown>)] : Object.entries(list);
  const checked = pairs.map((pair, index): [string, string] => {
    const [name, value]: readonly unknown[] = Array.isArray(pair) ? pair : [];
    if (typeof name !== "string" || !/^[\w!#$%&'*+.^`|~-]+$/.test(name))
      throw refuse(`header ${index + 1} has no valid name`);
    if (typeof value !== "string" || !/^[\t -~]*$/.test(value.trim()))
      throw refuse(`the value of header ${index + 1} is not one line of ASCII text`);
    return [name.toLowerCase(), value.trim()];
  });
  return Object.fromEntries(checked);
}

export class Endpoint {
  /** The URL without its query string. */
  readonly name: string;
  readonly #url: string;
  readonly #access: Access;
  readonly #querySecrets: readonly string[];
  readonly #headerSecrets = new Set<string>();
  #hold: { readonly status: number; readonly text: string; readonly untilMs: number } | undefined;

  constructor(url: string, access: Access = {}, name = shownUrl(url)) {
    this.name = name;
    this.#url = url;
    this.#access = access;
    const { search = "", searchParams = [] } = URL.canParse(url) ? new URL(url) : {};
    const typed = /\?([^#]*)/.exec(url)?.[1] ?? "";
    const sent = search.slice(1).split("&");
    const values = sent.map((pair) => pair.slice(pair.indexOf("=") + 1));
    this.#querySecrets = [typed, ...sent, ...values, ...[...searchParams].map(([, text]) => text)];
  }

  get takesBatches(): boolean {
    return this.#access.batch ?? true;
  }

  /** How long the server has asked to be left alone. */
  get holdMs(): number {
    return Math.max(0, Math.ceil((this.#hold?.untilMs ?? 0) - performance.now()));
  }

  /** Text from a server or a library, which may repeat the request, without the credentials. */
  hide(text: string): string {
    return [...this.#querySecrets, ...this.#headerSecrets]
      .filter(({ length }) => length >= MIN_SECRET_CHARACTERS)
      .toSorted((a, b) => b.length - a.length)
      .reduce((rest, secret) => rest.replaceAll(secret, "***"), text);
  }

  /**
   * Until the time of a Retry-After has passed, it repeats that response without a request.
   * @throws CodedError RPC_UNREACHABLE, RPC_BAD_ANSWER or SDK_USAGE.
   */
  async post(json: string, options: HttpOptions): Promise<HttpResponse> {
    const [{ holdMs }, hold] = [this, this.#hold];
    if (hold !== undefined && holdMs > 0)
      return { status: hold.status, text: hold.text, retryAfterMs: holdMs };
    const inner = options.fetch ?? fetchThrough(this.#access.fetch);
    const withHeaders: Fetch = async (_, request) =>
      await inner(this.#url, {
        ...request,
        headers: { ...(await this.#headers()), ...request.headers },
      });
    const fetch: Fetch = (name, request) =>
      unlessAborted(withHeaders(name, request), request.signal);
    const response = await send(this.name, { ...options, fetch }, json).catch((error: unknown) => {
      throw this.#withoutSecrets(error);
    });
    const { status = 200, retryAfterMs } = response;
    if (status >= 400 && retryAfterMs !== undefined) {
      const text = response.text.length <= MAX_HELD_CHARACTERS ? response.text : "";
      const untilMs = performance.now() + Math.min(retryAfterMs, MAX_HOLD_MS);
      this.#hold = { status, text, untilMs };
    }
    return response;
  }

  /** @throws CodedError RPC_UNREACHABLE or SDK_USAGE. */
  async openSocket(): Promise<OpenedSocket> {
    const url = this.#url.replace(/^http/i, "ws").replace(/#.*/s, "");
    const { webSocket } = this.#access;
    try {
      const headers = await this.#headers();
      if (webSocket === undefined) return platformSocket(url, headers);
      return { socket: (await webSocket(url, headers)) as WebSocket, lacksHeaders: false };
    } catch (cause) {
      if (cause instanceof CodedError) throw cause;
      throw new CodedError("RPC_UNREACHABLE", `${this.name}: ${this.hide(reasonOf(cause))}`);
    }
  }

  async #headers(): Promise<Record<string, string>> {
    const { headers = {} } = this.#access;
    const all = checkedHeaders(typeof headers === "function" ? await headers(this.#url) : headers);
    const secrets = this.#headerSecrets;
    for (const value of Object.values(all))
      for (const secret of [value, ...value.split(/[\s;,="]+/)]) {
        secrets.delete(secret);
        secrets.add(secret);
      }
    for (const oldest of secrets) if (secrets.size > MAX_SECRETS) secrets.delete(oldest);
    return all;
  }

  /** A library's error may hold the whole request, so it is not kept as the cause. */
  #withoutSecrets(error: unknown): unknown {
    const { headers, fetch } = this.#access;
    const isPlain = headers === undefined && fetch === undefined && this.#url === this.name;
    if (isPlain || !(error instanceof CodedError)) return error;
    const { code, message, details, action } = error;
    return new CodedError(code, this.hide(message), { details, action });
  }
}

function platformSocket(url: string, headers: Record<string, string>): OpenedSocket {
  const hasHeaders = Object.keys(headers).length > 0;
  try {
    if (hasHeaders)
      return { socket: Reflect.construct(WebSocket, [url, { headers }]), lacksHeaders: false };
  } catch (error) {
    // A browser takes the options for the name of a subprotocol. A cookie may still admit the socket.
    if ((error as Error).name !== "SyntaxError") throw error;
  }
  return { socket: new WebSocket(url), lacksHeaders: hasHeaders };
}

/** A plain URL, or one with its access. */
export type Target = string | Endpoint;

export const endpointAt = (target: Target): Endpoint =>
  typeof target === "string" ? new Endpoint(target) : target;

export const nameOf = (target: Target): string => endpointAt(target).name;
