// A bucket of an S3 store: put, get, delete and list (README.md beside this file). Every request can be
// repeated without harm, and is, after a failure that may pass. Requests go only to the given
// endpoint or its proxy. No error message contains a credential.

import { createHash } from "node:crypto";
import { unescape as percentDecoded } from "node:querystring";
import type {
  ListObjectsV2CommandInput,
  ListObjectsV2Output,
  PutObjectCommandInput,
  S3Client,
} from "@aws-sdk/client-s3";
import { CodedError } from "@timecoin/protocol/types/errors";
import { documentIn, refusalOfNetwork, refusalOfReply, withoutSecrets } from "./refusals.ts";
import { type Outcome, retrying } from "./retries.ts";
import {
  type HttpProxy,
  type Reply,
  type Sdk,
  secretsOf,
  Transport,
  type TransportOptions,
} from "./transport.ts";

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

export interface ListedObject {
  readonly key: string;
  readonly sizeBytes: number;
}

export type Encryption = Pick<PutObjectCommandInput, "ServerSideEncryption" | "SSEKMSKeyId">;

export interface BucketOptions extends TransportOptions {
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
  /** How each upload asks the store to encrypt it. */
  readonly encryption?: Encryption;
  /** Ends every request with its reason. */
  readonly signal: AbortSignal;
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
  /** The largest body of a response. */
  readonly maxBytes?: number;
  /** Undefined if the response is malformed. */
  readonly send: (client: S3Client, sdk: Sdk, reply: () => Reply) => Promise<T | undefined>;
  /** The results that S3 reports as errors, by their code. */
  readonly expected?: Readonly<Record<string, T>>;
  /** The same by status, for a request that the store permanently rejects, because stores differ in their codes. */
  readonly rejected?: Readonly<Record<number, T>>;
}

interface ListPage {
  readonly objects: readonly ListedObject[];
  /** With a delimiter: the prefixes that stand for all keys below them. */
  readonly prefixes: readonly string[];
  /** Undefined on the last page. */
  readonly nextToken: string | undefined;
}

/** Every method throws CodedError BUCKET_UNREACHABLE, BUCKET_DENIED or BUCKET_MISCONFIGURED. */
export class Bucket {
  readonly #options: BucketOptions;
  /** With the bucket's name in its host or path. */
  readonly #url: URL;
  readonly #transport: Transport;
  /** The store's clock minus ours. */
  #skewMs = 0;
  #hasResponded = false;

  constructor(options: BucketOptions) {
    const { endpoint, name, isVirtualHosted } = options;
    this.#options = options;
    this.#url = new URL(isVirtualHosted ? `//${name}.${endpoint.host}` : `/${name}`, endpoint);
    this.#transport = new Transport(options);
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
    const input: PutObjectCommandInput = {
      Bucket: this.#options.name,
      Key: key,
      Body: body,
      // A bucket with Object Lock requires the MD5.
      ContentMD5: createHash("md5").update(body).digest("base64"),
      ...this.#options.encryption,
    };
    const upload = (condition = {}): Call<boolean> => ({
      method: "PUT",
      key,
      send: (client, sdk) =>
        client.send(new sdk.PutObjectCommand({ ...input, ...condition })).then(() => true),
    });
    if (!isCreateOnly) return await this.#call(upload());
    const isCreated = await this.#call<boolean | "unsupported">({
      ...upload({ IfNoneMatch: "*" }),
      expected: { PreconditionFailed: false },
      rejected: { 400: "unsupported", 412: false, 501: "unsupported" },
    });
    return isCreated === "unsupported" ? await this.#call(upload()) : isCreated;
  }

  /**
   * Undefined if there is no such object.
   * @param limit the most bytes that it may have, or a buffer of that length.
   * @throws CodedError BACKUP_DAMAGED if it is too large.
   */
  async get(key: string, limit: number | Buffer): Promise<Buffer | undefined> {
    const maxBytes = typeof limit === "number" ? limit : limit.length;
    const reply = await this.#call<Reply | "missing">({
      method: "GET",
      key,
      maxBytes,
      send: (client, sdk, whole) =>
        client.send(new sdk.GetObjectCommand({ Bucket: this.#options.name, Key: key })).then(whole),
      expected: { NoSuchKey: "missing" },
    });
    if (reply === "missing") return undefined;
    if (reply.body.length <= maxBytes) return reply.body;
    throw new CodedError("BACKUP_DAMAGED", `${this.nameOf(key)} has more than ${maxBytes} bytes`);
  }

  /** A missing object counts as deleted. */
  async delete(key: string): Promise<void> {
    const input = { Bucket: this.#options.name, Key: key };
    await this.#call({
      method: "DELETE",
      key,
      send: (client, sdk) => client.send(new sdk.DeleteObjectCommand(input)).then(() => true),
      expected: { NoSuchKey: true },
    });
  }

  /**
   * The objects whose keys begin with `prefix`, a page at a time. A page may be empty.
   * @param after only keys that sort after this one.
   */
  async *list(prefix: string, after = ""): AsyncGenerator<readonly ListedObject[]> {
    for await (const { objects } of this.#pages(prefix, after === "" ? {} : { StartAfter: after }))
      yield objects.filter(({ key }) => key.startsWith(prefix) && key > after);
  }

  /** The names of the folders directly below `prefix`, which ends with a slash. */
  async folderNames(prefix: string): Promise<string[]> {
    const names = new Set<string>();
    for await (const { prefixes } of this.#pages(prefix, { Delimiter: "/" }))
      for (const each of prefixes)
        if (each.startsWith(prefix)) names.add(each.slice(prefix.length).replace(/\/$/, ""));
    return [...names];
  }

  async *#pages(
    prefix: string,
    query: Partial<ListObjectsV2CommandInput>,
  ): AsyncGenerator<ListPage> {
    let token: string | undefined;
    for (let pages = 0; pages < MAX_PAGES; pages++) {
      const input = {
        ...query,
        Bucket: this.#options.name,
        Prefix: prefix,
        EncodingType: "url",
        ContinuationToken: token,
      } as const;
      const page = await this.#call({
        method: "GET",
        key: "",
        maxBytes: MAX_PAGE_BYTES,
        send: (client, sdk) => client.send(new sdk.ListObjectsV2Command(input)).then(pageIn),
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
    const proxy = proxyFor?.(this.#url);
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
    const { region, signal } = this.#options;
    const skewMs = this.#skewMs;
    const maxBytes = Math.max(call.maxBytes ?? 0, MAX_ERROR_BYTES);
    // The SDK writes into the credentials that it gets.
    const settings = {
      url: this.#url,
      region,
      credentials: { ...credentials },
      systemClockOffset: skewMs,
    };
    const { reply, output, error } = await this.#transport.attempt(
      { proxy, signal, maxBytes },
      (sdk, handler, whole) => call.send(sdk.s3Client({ ...settings, handler }), sdk, whole),
    );
    if (reply === undefined) return refusalOfNetwork(error);
    this.#hasResponded = true;
    if (output !== undefined && [200, 204].includes(reply.status)) return { result: output };
    const document = documentIn(error);
    const result = Object.entries(call.expected ?? {}).find(([code]) => code === document?.code);
    if (result !== undefined) return { result: result[1] };
    const refusal = refusalOfReply(reply, document, region);
    // Stores differ in their code for a wrong clock, but all send their time.
    const offMs = Date.parse(reply.headers["date"] ?? "") - Date.now();
    if (!refusal.isTransient && Math.abs(offMs - skewMs) > MAX_SKEW_MS) {
      this.#skewMs = offMs;
      return { ...refusal, isTransient: true };
    }
    const fallback =
      refusal.code === "BUCKET_MISCONFIGURED" ? call.rejected?.[reply.status] : undefined;
    return fallback === undefined ? refusal : { result: fallback };
  }
}

/** Undefined unless the output is a whole page. */
function pageIn(page: ListObjectsV2Output): ListPage | undefined {
  const { Contents = [], CommonPrefixes = [], IsTruncated, NextContinuationToken } = page;
  const decoded = (key = ""): string => (page.EncodingType === "url" ? decodedKey(key) : key);
  const objects = Contents.map(({ Key, Size = -1 }) => ({ key: decoded(Key), sizeBytes: Size }));
  const prefixes = CommonPrefixes.map(({ Prefix }) => decoded(Prefix));
  if (!objects.every(({ sizeBytes }) => Number.isSafeInteger(sizeBytes) && sizeBytes >= 0))
    return undefined;
  if (IsTruncated === false) return { objects, prefixes, nextToken: undefined };
  return IsTruncated && NextContinuationToken
    ? { objects, prefixes, nextToken: NextContinuationToken }
    : undefined;
}

/** S3 writes a space as "+". */
const decodedKey = (key: string): string => percentDecoded(key.replaceAll("+", " "));
