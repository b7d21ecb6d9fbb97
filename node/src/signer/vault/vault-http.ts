// Single requests to Vault's HTTP API, on connections that stay open. A redirect is never followed,
// so credentials go only to the configured address.
//
// One address can lead to several servers, and a load balancer chooses a server only for a new
// connection. So all connections are closed when a server cannot serve: it is sealed, silent or gone.

import dns from "node:dns";
import type { Agent, IncomingMessage } from "node:http";
import type { LookupFunction } from "node:net";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { Reloading } from "@timecoin/runtime/reloading";
import * as z from "zod";
import type { Trust } from "../../adapters/http/endpoint-flags.ts";
import { httpModuleFor, sendRequest } from "../../adapters/http/send-request.ts";

/** A key with 20,000 versions fits. */
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
const MAX_ERROR_CHARACTERS = 200;
const POOL = { keepAlive: true, maxSockets: 8, maxFreeSockets: 2, autoSelectFamily: true };
/** Enough to try each server of a usual Vault cluster. After that, the node repeats its request. */
const MAX_ATTEMPTS = 3;
/** The statuses of a sealed server, and of a proxy that cannot reach its server. */
const UNAVAILABLE = new Set([502, 503, 504]);

export interface VaultHttpOptions {
  readonly address: URL;
  readonly namespace?: string | undefined;
  /** In place of Node's own authorities. */
  readonly trust?: Reloading<Trust> | undefined;
}

export interface VaultRequest {
  /** Below /v1/. */
  readonly path: string;
  /** With a body it is a POST, otherwise a GET. Sending it twice must do no harm. */
  readonly body?: { readonly jwt?: string; readonly [name: string]: unknown };
  readonly token?: string;
  /** As `performance.now()`. */
  readonly deadlineMs: number;
}

export interface VaultResponse {
  readonly path: string;
  readonly status: number;
  readonly json: unknown;
  /** Vault's messages on one line, without credentials. Undefined if the body is not an error of Vault. */
  readonly errors: string | undefined;
}

export type VaultResult<T> = Result<T, "SIGNER_BACKEND">;

export const failed = (reason: string): VaultResult<never> => fail("SIGNER_BACKEND", reason);

interface Attempt {
  readonly result: VaultResult<VaultResponse>;
  /** A new connection may get a better result at once. */
  readonly mayRepeat: boolean;
}

export class VaultHttp {
  readonly #origin: string;
  readonly #agent: Agent;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #caFile: Reloading<Trust> | undefined;
  #trust: Trust | undefined;
  #disconnects = 0;
  #isClosed = false;

  constructor({ address, namespace, trust }: VaultHttpOptions) {
    const pool = { ...POOL, lookup: rotatingLookup(() => this.#disconnects) };
    this.#caFile = trust;
    this.#trust = trust?.current();
    this.#origin = address.origin;
    this.#agent = new (httpModuleFor(address).Agent)(pool);
    // A Vault Proxy can be set to require the first header.
    this.#headers = {
      "x-vault-request": "true",
      ...(namespace && { "x-vault-namespace": namespace }),
    };
  }

  /** Any status is a success here. Never rejects, and ends by the deadline. */
  async send(request: VaultRequest): Promise<VaultResult<VaultResponse>> {
    for (let failures = 0; ;) {
      if (this.#isClosed) return failed("the signer is stopping");
      const leftMs = Math.ceil(request.deadlineMs - performance.now());
      if (leftMs <= 0) return this.#late();
      const disconnects = this.#disconnects;
      const { result, mayRepeat } = await this.#attempt(request, leftMs);
      if (result.ok && isServed(result.value)) return result;
      // The failure of another request has closed this request's connection.
      if (disconnects !== this.#disconnects) continue;
      this.#disconnect();
      failures += 1;
      if (!mayRepeat || failures === MAX_ATTEMPTS) return result;
    }
  }

  /** Closes the connections if the CA file has changed, because their authority may have been removed. */
  reloadTrust(): void {
    if (this.#caFile?.current() !== this.#trust) this.#disconnect();
  }

  close(): void {
    this.#isClosed = true;
    this.#agent.destroy();
  }

  #disconnect(): void {
    this.#disconnects += 1;
    this.#trust = this.#caFile?.current();
    this.#agent.destroy();
  }

  async #attempt(request: VaultRequest, leftMs: number): Promise<Attempt> {
    const { path, body, token } = request;
    const signal = AbortSignal.timeout(leftMs);
    const options = {
      ...this.#trust,
      agent: this.#agent,
      method: body === undefined ? "GET" : "POST",
      path: `/v1/${path}`,
      headers: { ...this.#headers, ...(token && { "x-vault-token": token }) },
      signal,
    };
    let incoming: IncomingMessage | undefined;
    try {
      incoming = await sendRequest(new URL(this.#origin), options, body && JSON.stringify(body));
      const status = incoming.statusCode ?? 0;
      const response = parseResponse(request, status, await readText(incoming));
      return { result: ok(response), mayRepeat: UNAVAILABLE.has(status) };
    } catch (error) {
      if (signal.aborted) return { result: this.#late(), mayRepeat: false };
      const result = failed(`Vault at ${this.#origin} ${describeFault(error as Error)}`);
      return { result, mayRepeat: incoming === undefined };
    }
  }

  #late(): VaultResult<never> {
    return failed(`Vault at ${this.#origin} does not respond in time`);
  }
}

/** A success, or a refusal that every server would give. A redirect comes from a standby server. */
const isServed = ({ status }: VaultResponse): boolean =>
  status < 300 || (status >= 400 && status < 500);

/** If a name has several addresses, each turn starts with the next one. A resolver may always list a sealed server first. */
function rotatingLookup(turn: () => number): LookupFunction {
  return (hostname, options, done) =>
    dns.lookup(hostname, { ...options, all: true }, (error, found) => {
      if (error !== null) return done(error, []);
      const sorted = found.toSorted((a, b) => (a.address < b.address ? -1 : 1));
      const first = turn() % sorted.length;
      done(null, [...sorted.slice(first), ...sorted.slice(0, first)]);
    });
}

async function readText(incoming: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of incoming) {
    sizeBytes += chunk.length;
    if (sizeBytes > MAX_RESPONSE_BYTES)
      throw new Error(`its response has more than ${MAX_RESPONSE_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function describeFault({ code = "", message }: NodeJS.ErrnoException): string {
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID")
    return "has a certificate for another name: check --vault-address";
  if (code === "EPROTO" || code.startsWith("ERR_SSL_"))
    return `fails the TLS handshake (${code}): check that it serves https, and needs no client certificate`;
  if (/CERT|UNABLE_TO_VERIFY|INVALID_CA/.test(code))
    return `has a certificate that is not trusted (${code}): check it and --vault-ca-file`;
  return `cannot be reached: ${code || message}`;
}

const ErrorsSchema = z.object({ errors: z.array(z.string()) });

function parseResponse(
  { path, token, body }: VaultRequest,
  status: number,
  text: string,
): VaultResponse {
  const json = parseJson(text);
  const messages = status < 400 ? undefined : ErrorsSchema.safeParse(json).data?.errors.join("; ");
  const secret = token ?? body?.jwt;
  const errors = (secret === undefined ? messages : messages?.replaceAll(secret, "[redacted]"))
    ?.replace(/^\d+ errors? occurred:\s+\* /, "")
    .replaceAll("\n\t* ", "; ")
    .replaceAll(/[\s\p{C}]+/gu, " ")
    .trim()
    .slice(0, MAX_ERROR_CHARACTERS);
  return { path, status, json, errors };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * The body of a successful response, or why there is none.
 * @param toCheck what the user should check if Vault refuses the request.
 */
export function bodyOf<T>(
  sent: VaultResult<VaultResponse>,
  schema: z.ZodType<T>,
  toCheck: string,
): VaultResult<T> {
  if (!sent.ok) return sent;
  const { path, status, json, errors } = sent.value;
  if (status < 300) {
    const parsed = schema.safeParse(json);
    if (parsed.success) return ok(parsed.data);
    return failed(
      `the response to ${path} has an unknown form: check --vault-address and the mount`,
    );
  }
  if (status < 400)
    return failed(
      "Vault redirects to another server, which a signer never follows: set --vault-address to the active server",
    );
  if (errors === undefined)
    return failed(
      `the response to ${path} is HTTP ${status}, and not from Vault's API: check --vault-address, its scheme, and any proxy`,
    );
  if (status === 503 && errors.includes("sealed")) return failed("Vault is sealed: unseal it");
  const refusal = `${path} (HTTP ${status}${errors && `: ${errors}`})`;
  return failed(
    status <= 405 ? `Vault refuses ${refusal}: check ${toCheck}` : `Vault cannot serve ${refusal}`,
  );
}
