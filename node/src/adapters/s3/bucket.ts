// A bucket of an S3 store: put, get, delete and list (README.md beside this file). Every request can be
// repeated without harm, and is, after a failure that may pass. Requests go only to the given
// endpoint or its proxy. No error message contains a credential.

import { createHash } from "node:crypto";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Reloading } from "@timecoin/runtime/reloading";
import { AwsV4Signer } from "aws4fetch";
import type { Trust } from "../http/endpoint-flags.ts";
import { type FirstConnection, NO_WAIT } from "../http/first-connection.ts";
import { type ExchangeOptions, exchange, type Reply } from "./exchange.ts";
import { type HttpProxy, secretsOf } from "./proxy.ts";
import { refusalOfNetwork, refusalOfReply, unreachable, withoutSecrets } from "./refusals.ts";
import { type Outcome, retrying } from "./retries.ts";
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
  /** Called for each attempt, because temporary credentials are renewed, and again with those that the store refuses. */
  readonly credentials: (
    signal: AbortSignal,
    refused?: Credentials,
  ) => Credentials | Promise<Credentials>;
  /** Undefined for a direct connection. */
  readonly proxyFor?: (server: URL) => HttpProxy | undefined;
  /** The headers with which each upload asks the store to encrypt it. */
  readonly encryption?: Readonly<Record<string, string>>;
  /** In place of Node's own authorities. */
  readonly trust?: Reloading<Trust>;
  /** Ends every request with its reason. */
  readonly signal: AbortSignal;
  /** Without it, a rejected first connection gets only a few attempts. */
  readonly firstConnection?: FirstConnection;
  /** How long a connection may be silent. 30 s by default. */
  readonly idleMs?: number;
  /** The longest pause before the first retry; it doubles with each. 250 ms by default. */
  readonly backoffMs?: number;
}

/** The pauses between them add up to about 45 s. */
const MAX_ATTEMPTS = 10;
/** An endpoint that has never responded is probably misspelled. */
const MAX_FIRST_ATTEMPTS = 4;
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
  /** The same by status, for a request that the store permanently rejects, because stores differ in their codes. */
  readonly rejected?: Readonly<Record<number, T>>;
}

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
   * this call. A store that ignores or rejects that condition replaces the object.
   */
  async put(key: string, body: Uint8Array, { isCreateOnly = false } = {}): Promise<boolean> {
    // A bucket with Object Lock requires the MD5.
    const md5 = createHash("md5").update(body).digest("base64");
    const headers = {
      "content-md5": md5,
      "content-type": "application/octet-stream",
      ...this.#options.encryption,
    };
    const plain = { method: "PUT", key, headers, body, read: () => true } as const;
    if (!isCreateOnly) return await this.#call(plain);
    const isCreated = await this.#call<boolean | "unsupported">({
      ...plain,
      headers: { ...headers, "if-none-match": "*" },
      expected: { PreconditionFailed: false },
      rejected: { 400: "unsupported", 412: false, 501: "unsupported" },
    });
    return isCreated === "unsupported" ? await this.#call(plain) : isCreated;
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
    const { signal, backoffMs, endpoint, proxyFor } = this.#options;
    const what = `${call.method} ${this.nameOf(call.key)} at ${endpoint.origin}`;
    const proxy = proxyFor?.(this.#urlOf(call));
    const maxAttempts = () => (this.#hasResponded ? MAX_ATTEMPTS : MAX_FIRST_ATTEMPTS);
    return await retrying({ what, proxy, maxAttempts, backoffMs, signal }, async () => {
      const credentials = await this.#options.credentials(signal);
      const outcome = await this.#attempt(call, credentials, proxy);
      if ("result" in outcome) return outcome;
      const { secretAccessKey, sessionToken } = credentials;
      const refusal = withoutSecrets(outcome, [secretAccessKey, sessionToken, ...secretsOf(proxy)]);
      if (refusal.isTransient) return refusal;
      const latest = await this.#options.credentials(signal, credentials);
      return { ...refusal, isTransient: JSON.stringify(latest) !== JSON.stringify(credentials) };
    });
  }

  async #attempt<T>(
    call: Call<T>,
    credentials: Credentials,
    proxy: HttpProxy | undefined,
  ): Promise<Outcome<T>> {
    const {
      region,
      signal,
      trust,
      lookup,
      idleMs = 30_000,
      firstConnection = NO_WAIT,
    } = this.#options;
    const { method, body, limit = 0, expected = {} } = call;
    const [url, skewMs] = [this.#urlOf(call), this.#skewMs];
    const headers = await this.#signedHeaders(url, call, credentials);
    // Only the pages that are written take memory.
    const into = typeof limit === "number" ? Buffer.alloc(Math.max(limit, MAX_ERROR_BYTES)) : limit;
    let reply: Reply;
    try {
      const request = { method, headers, body, signal, lookup, idleMs, into, proxy };
      const send = () => exchange(url, { ...request, ...trust?.current() });
      reply = await firstConnection.send(send, signal);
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
    if (!refusal.isTransient && Math.abs(offMs - skewMs) > MAX_SKEW_MS) {
      this.#skewMs = offMs;
      return { ...refusal, isTransient: true };
    }
    const fallback =
      refusal.code === "BUCKET_MISCONFIGURED" ? call.rejected?.[reply.status] : undefined;
    return fallback === undefined ? refusal : { result: fallback };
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
      // Some releases of Ceph refuse a Content-Type that is not signed.
      allHeaders: true,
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
