// A bucket of an S3 store: put, get, delete and list (README.md beside this file). Every request can be
// repeated without harm, and is, after a failure that may pass. Requests go only to the given
// endpoint. No error message contains a credential.

import { createHash } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import type { Reloading } from "@timecoin/runtime/internal/reloading";
import { printable } from "@timecoin/runtime/pure/print";
import { AwsV4Signer } from "aws4fetch";
import type { Trust } from "../http/endpoint-flags.ts";
import { type ExchangeOptions, exchange, type Reply } from "./exchange.ts";
import { type Refusal, refusalOfNetwork, refusalOfReply, unreachable } from "./refusals.ts";
import { errorIn, type ListedObject, type ListPage, pageIn } from "./s3-xml.ts";

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

export interface BucketOptions extends Pick<ExchangeOptions, "lookup"> {
  readonly endpoint: URL;
  readonly name: string;
  readonly region: string;
  /** The bucket's name is part of the host, not of the path. */
  readonly isVirtualHosted: boolean;
  /** Called for each attempt, because temporary credentials are renewed. */
  readonly credentials: () => Credentials;
  /** In place of Node's own authorities. */
  readonly trust?: Reloading<Trust>;
  /** Ends every request with its reason. */
  readonly signal: AbortSignal;
  /** How long a connection may be silent. 30 s by default. */
  readonly idleMs?: number;
  /** The longest pause before the first retry; it doubles with each. 250 ms by default. */
  readonly backoffMs?: number;
}

/** The pauses between them add up to about 45 s. */
const MAX_ATTEMPTS = 10;
/** An endpoint that has never responded is probably misspelled. */
const MAX_FIRST_ATTEMPTS = 4;
const MAX_PAUSE_MS = 15_000;
/** S3 refuses a signature that is 15 minutes off, and other stores do so sooner. */
const MAX_SKEW_MS = 60_000;
const MAX_ERROR_BYTES = 64 * 1024;
/** 1,000 keys of 1,024 bytes, each byte encoded as three. */
const MAX_PAGE_BYTES = 4 * 1024 * 1024;
const MAX_PAGES = 100_000;

interface Call<T> {
  readonly method: "GET" | "PUT" | "DELETE";
  /** "" for the bucket itself. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** As that of get(). */
  readonly limit?: number | Buffer;
  /** Reads a successful response. Undefined if it is malformed. */
  readonly read: (reply: Reply) => T | undefined;
  /** The results that S3 reports as errors, by their code. */
  readonly expected?: Readonly<Record<string, T>>;
}

type Outcome<T> = { readonly result: T } | Refusal;

/** As Signature Version 4 encodes, so that the store sees the bytes that were signed. */
const encoded = (text: string): string =>
  encodeURIComponent(text).replace(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );

/** Every method throws CodedError BUCKET_UNREACHABLE, BUCKET_DENIED or BUCKET_MISCONFIGURED. */
export class Bucket {
  readonly #options: BucketOptions;
  /** The store's clock minus ours. */
  #skewMs = 0;
  #hasResponded = false;

  constructor(options: BucketOptions) {
    this.#options = options;
  }

  /** The same bucket, for work that must outlast this one's signal. */
  withSignal(signal: AbortSignal): Bucket {
    return new Bucket({ ...this.#options, signal });
  }

  /** `s3://NAME/KEY`, for messages. */
  nameOf(key: string): string {
    return `s3://${this.#options.name}/${key}`;
  }

  /**
   * With `isCreateOnly`, returns false if the key exists, which may be due to an earlier attempt of
   * this call. Some stores ignore that condition.
   */
  async put(key: string, body: Uint8Array, { isCreateOnly = false } = {}): Promise<boolean> {
    // A bucket with Object Lock requires the MD5.
    const md5 = createHash("md5").update(body).digest("base64");
    const headers = {
      "content-md5": md5,
      "content-type": "application/octet-stream",
      ...(isCreateOnly ? { "if-none-match": "*" } : {}),
    };
    const expected = isCreateOnly ? { PreconditionFailed: false } : {};
    return await this.#call({ method: "PUT", key, headers, body, read: () => true, expected });
  }

  /**
   * Undefined if there is no such object.
   * @param limit the most bytes that it may have, or a buffer to read it into.
   * @throws CodedError BACKUP_DAMAGED if it is too large.
   */
  async get(key: string, limit: number | Buffer): Promise<Buffer | undefined> {
    const maxBytes = typeof limit === "number" ? limit : limit.length;
    const reply = await this.#call<Reply | "missing">({
      method: "GET",
      key,
      limit,
      read: (whole) => whole,
      expected: { NoSuchKey: "missing" },
    });
    if (reply === "missing") return undefined;
    if (!reply.isTooLarge && reply.body.length <= maxBytes) return reply.body;
    throw new CodedError("BACKUP_DAMAGED", `${this.nameOf(key)} has more than ${maxBytes} bytes`);
  }

  /** A missing object counts as deleted. */
  async delete(key: string): Promise<void> {
    await this.#call({ method: "DELETE", key, read: () => true, expected: { NoSuchKey: true } });
  }

  /**
   * The objects whose keys begin with `prefix`, a page at a time. A page may be empty.
   * @param after only keys that sort after this one.
   */
  async *list(prefix: string, after = ""): AsyncGenerator<readonly ListedObject[]> {
    for await (const { objects } of this.#pages(
      prefix,
      after === "" ? {} : { "start-after": after },
    ))
      yield objects.filter(({ key }) => key.startsWith(prefix) && key > after);
  }

  /** The names of the folders directly below `prefix`, which ends with a slash. */
  async folderNames(prefix: string): Promise<string[]> {
    const names = new Set<string>();
    for await (const { prefixes } of this.#pages(prefix, { delimiter: "/" }))
      for (const each of prefixes)
        if (each.startsWith(prefix)) names.add(each.slice(prefix.length).replace(/\/$/, ""));
    return [...names];
  }

  async *#pages(prefix: string, query: Readonly<Record<string, string>>): AsyncGenerator<ListPage> {
    let token: string | undefined;
    for (let pages = 0; pages < MAX_PAGES; pages++) {
      const next = token === undefined ? {} : { "continuation-token": token };
      const page = await this.#call({
        method: "GET",
        key: "",
        query: { "list-type": "2", "encoding-type": "url", prefix, ...query, ...next },
        limit: MAX_PAGE_BYTES,
        read: ({ body }) => pageIn(body),
      });
      yield page;
      const { nextToken } = page;
      if (nextToken === undefined) return;
      if (nextToken === token) break;
      token = nextToken;
    }
    throw new CodedError(
      "BUCKET_UNREACHABLE",
      `the listing of ${this.nameOf(prefix)} does not end`,
    );
  }

  async #call<T>(call: Call<T>): Promise<T> {
    const { signal, backoffMs = 250, endpoint } = this.#options;
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted();
      const credentials = this.#options.credentials();
      const outcome = await this.#attempt(call, credentials);
      if ("result" in outcome) return outcome.result;
      signal.throwIfAborted();
      const isRenewed = JSON.stringify(credentials) !== JSON.stringify(this.#options.credentials());
      const attempts = this.#hasResponded ? MAX_ATTEMPTS : MAX_FIRST_ATTEMPTS;
      if (attempt >= attempts || !(outcome.isTransient || isRenewed)) {
        const what = `${call.method} ${this.nameOf(call.key)} at ${endpoint.origin}`;
        const tries = attempt === 1 ? "" : ` (${attempt} attempts)`;
        const reason = printable(shortened(withoutSecrets(outcome.reason, credentials), 400));
        throw new CodedError(outcome.code, `${what}: ${reason}${tries}`);
      }
      const mostMs = Math.min(MAX_PAUSE_MS, backoffMs * 2 ** (attempt - 1));
      await pause((mostMs * (1 + Math.random())) / 2, undefined, { signal }).catch(() =>
        signal.throwIfAborted(),
      );
    }
  }

  async #attempt<T>(call: Call<T>, credentials: Credentials): Promise<Outcome<T>> {
    const { region, signal, trust, lookup, idleMs = 30_000 } = this.#options;
    const { method, body, limit = 0, expected = {} } = call;
    const [url, skewMs] = [this.#urlOf(call), this.#skewMs];
    const headers = await this.#signedHeaders(url, call, credentials);
    // Only the pages that are written take memory.
    const into = typeof limit === "number" ? Buffer.alloc(Math.max(limit, MAX_ERROR_BYTES)) : limit;
    let reply: Reply;
    try {
      reply = await exchange(url, {
        method,
        headers,
        body,
        signal,
        lookup,
        idleMs,
        into,
        ...trust?.current(),
      });
    } catch (error) {
      return refusalOfNetwork(error);
    }
    this.#hasResponded = true;
    const error = errorIn(reply.body);
    if (error === undefined && (reply.status === 200 || reply.status === 204)) {
      const result = call.read(reply);
      return result === undefined ? unreachable("the response is not what S3 sends") : { result };
    }
    const result = Object.entries(expected).find(([code]) => code === error?.code)?.[1];
    if (result !== undefined) return { result };
    const refusal = refusalOfReply(reply, error, region);
    // Stores differ in their code for a wrong clock, but all send their time.
    const offMs = Date.parse(reply.headers.date ?? "") - Date.now();
    if (refusal.isTransient || !(Math.abs(offMs - skewMs) > MAX_SKEW_MS)) return refusal;
    this.#skewMs = offMs;
    return { ...refusal, isTransient: true };
  }

  async #signedHeaders(
    url: URL,
    { method, headers, body = new Uint8Array() }: Call<unknown>,
    credentials: Credentials,
  ): Promise<Record<string, string>> {
    const signed = await new AwsV4Signer({
      ...credentials,
      url: url.href,
      method,
      headers: {
        ...headers,
        "x-amz-content-sha256": createHash("sha256").update(body).digest("hex"),
      },
      service: "s3",
      region: this.#options.region,
      datetime: new Date(Date.now() + this.#skewMs).toISOString().replace(/[:-]|\.\d+/g, ""),
    }).sign();
    return Object.fromEntries(signed.headers);
  }

  #urlOf({ key, query = {} }: Call<unknown>): URL {
    const { endpoint, name, isVirtualHosted } = this.#options;
    const host = isVirtualHosted ? `${name}.${endpoint.host}` : endpoint.host;
    const segments = [...(isVirtualHosted ? [] : [name]), ...(key === "" ? [] : key.split("/"))];
    const search = Object.entries(query).map(([field, value]) => `${field}=${encoded(value)}`);
    const url = new URL(`${endpoint.protocol}//${host}/${segments.map(encoded).join("/")}`);
    url.search = search.join("&");
    return url;
  }
}

const withoutSecrets = (text: string, credentials: Credentials): string =>
  [credentials.secretAccessKey, credentials.sessionToken].reduce<string>(
    (rest, secret) => (secret === undefined ? rest : rest.replaceAll(secret, "[secret]")),
    text,
  );
