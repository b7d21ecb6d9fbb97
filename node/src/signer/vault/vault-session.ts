// Keeps a valid Vault token, from a file or from a Kubernetes login, and sends requests with it. A
// token is renewed in the background and stays in use until another one is there, so a signature
// waits for a login only at the start and after a refusal.

import { CodedError, ok, reasonOf } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import { Reloading } from "@timecoin/runtime/reloading";
import * as z from "zod";
import type { Clock, Log, Timer } from "../../ports.ts";
import {
  bodyOf,
  failed,
  VaultHttp,
  type VaultHttpOptions,
  type VaultRequest,
  type VaultResponse,
  type VaultResult,
} from "./vault-http.ts";

/** How often the token file, the CA file and the lease are checked, and the pause after a failed login. */
const CHECK_MS = 1_000;
/** Longer than a signature may wait, because Vault asks the Kubernetes API server. */
const AUTH_TIMEOUT_MS = 10_000;
/** Under a wrong policy every token is refused, and Vault stores each one until it expires. */
const MIN_TOKEN_AGE_MS = 10_000;
const RENEW_RETRY_MS = 5_000;
const MAX_RENEW_INTERVAL_MS = 3_600_000;
const MAX_CREDENTIAL_BYTES = 64 * 1024;
/** Fits a header. It excludes JSON, so a key file that is named by mistake is not sent. */
const CREDENTIAL = /^[\w.+/=:~-]+$/;

export interface KubernetesLogin {
  readonly role: string;
  readonly mount: string;
}

export interface VaultSessionOptions extends VaultHttpOptions {
  /** Holds a service account's token if there is a `login`, and otherwise a Vault token. */
  readonly credentialFile: string;
  readonly credential: Reloading<string>;
  readonly login?: KubernetesLogin | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

interface Token {
  readonly value: string;
  renewAtMs: number;
  /** The longest lease that it has had. A shorter one ends at its maximum TTL. */
  leaseSeconds: number;
}

const LeaseSchema = z.object({ lease_duration: z.number().min(0) });
const RenewalSchema = z.object({ auth: LeaseSchema });
const LoginSchema = z.object({
  auth: LeaseSchema.extend({ client_token: z.string().regex(CREDENTIAL) }),
});

/** @throws CodedError CLI_FILE if the file holds no token at the start. */
export function followCredential(path: string, log: Pick<Log, "warn">): Reloading<string> {
  const read = (): string => readCredential(path);
  return new Reloading({ read, initial: read(), log });
}

function readCredential(path: string): string {
  try {
    const text = decodeText(readPlainFile(path, MAX_CREDENTIAL_BYTES)).trim();
    if (CREDENTIAL.test(text)) return text;
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
  throw new CodedError("CLI_FILE", `${path} must hold one token and nothing else`);
}

export class VaultSession {
  readonly #options: VaultSessionOptions;
  readonly #http: VaultHttp;
  #token: Token | undefined;
  /** The latest login. Its result is shared until `#nextLoginAtMs`. */
  #login: Promise<VaultResult<Token>> | undefined;
  #nextLoginAtMs = 0;
  #lastWarning: string | undefined;
  /** Undefined once it is closed. */
  #timer: Timer | undefined;

  constructor(options: VaultSessionOptions) {
    this.#options = options;
    this.#http = new VaultHttp(options);
    this.#timer = options.clock.startTimer(CHECK_MS, () => this.#check());
  }

  /** After a 403 it tries once more, if it can get another token. Never rejects, and ends by the deadline. */
  async send(request: VaultRequest): Promise<VaultResult<VaultResponse>> {
    const first = this.#token ? ok(this.#token) : await this.#acquireBy(request.deadlineMs);
    if (!first.ok) return first;
    const sent = await this.#http.send({ ...request, token: first.value.value });
    if (!sent.ok || sent.value.status !== 403) return sent;
    const next = await this.#acquireBy(request.deadlineMs);
    if (!next.ok) return next;
    const { problem } = this.#options.credential;
    if (next.value === first.value) return problem === undefined ? sent : failed(problem);
    return await this.#http.send({ ...request, token: next.value.value });
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#http.close();
  }

  /** A login continues after the deadline, for a later request. */
  async #acquireBy(deadlineMs: number): Promise<VaultResult<Token>> {
    const { login, address } = this.#options;
    if (login === undefined) return ok(this.#readToken());
    const { promise: late, resolve } = Promise.withResolvers<VaultResult<Token>>();
    const reason = `Vault at ${address.origin} does not respond to the login in time`;
    using _timer = setTimeout(
      () => resolve(failed(reason)),
      Math.max(0, deadlineMs - performance.now()),
    );
    return await Promise.race([this.#sharedLogin(login), late]);
  }

  #readToken(): Token {
    const value = this.#options.credential.current();
    if (this.#token?.value !== value) {
      // Its first renewal shows how long it lasts.
      this.#token = { value, renewAtMs: 0, leaseSeconds: 0 };
      this.#lastWarning = undefined;
      this.#options.log.info({ path: this.#options.credentialFile }, "read a new Vault token");
    }
    return this.#token;
  }

  #sharedLogin(login: KubernetesLogin): Promise<VaultResult<Token>> {
    if (this.#login !== undefined && this.#nowMs() < this.#nextLoginAtMs) return this.#login;
    this.#nextLoginAtMs = Infinity;
    this.#login = this.#logIn(login).then((result) => {
      this.#nextLoginAtMs = result.ok
        ? Math.min(this.#nowMs() + MIN_TOKEN_AGE_MS, result.value.renewAtMs)
        : this.#nowMs() + CHECK_MS;
      return result;
    });
    return this.#login;
  }

  async #logIn({ role, mount }: KubernetesLogin): Promise<VaultResult<Token>> {
    // The kubelet replaces this file before its token expires.
    const jwt = this.#options.credential.current();
    const sent = await this.#sendAuth({
      path: `auth/${mount}/login`,
      body: { role, jwt },
    });
    const toCheck = `--vault-auth-mount, that the role ${role} admits this service account and its audience, and that Vault may review tokens`;
    const body = bodyOf(sent, LoginSchema, toCheck);
    if (!body.ok) return body;
    const { client_token: value, lease_duration: leaseSeconds } = body.value.auth;
    this.#token = { value, leaseSeconds, renewAtMs: this.#renewalTime(leaseSeconds) };
    this.#lastWarning = undefined;
    this.#options.log.info({ role, leaseSeconds }, "logged in to Vault");
    return ok(this.#token);
  }

  #check(): void {
    this.#timer = this.#options.clock.startTimer(CHECK_MS, () => this.#check());
    this.#http.reloadTrust();
    if (this.#options.login === undefined) this.#readToken();
    if (this.#token !== undefined && this.#nowMs() >= this.#token.renewAtMs)
      void this.#keepValid(this.#token);
  }

  async #keepValid(token: Token): Promise<void> {
    const { login, log } = this.#options;
    const renewed = await this.#renew(token);
    if (token !== this.#token) return;
    const result = renewed.ok || login === undefined ? renewed : await this.#sharedLogin(login);
    const reason = result.ok ? undefined : result.reason;
    if (reason !== undefined && reason !== this.#lastWarning && this.#timer !== undefined)
      log.warn({ code: "SIGNER_BACKEND", reason }, "the Vault token may expire");
    this.#lastWarning = reason;
  }

  /** Succeeds if the token has a full lease again. */
  async #renew(token: Token): Promise<VaultResult<undefined>> {
    token.renewAtMs = Infinity;
    const sent = await this.#sendAuth({
      path: "auth/token/renew-self",
      body: {},
      token: token.value,
    });
    const body = bodyOf(sent, RenewalSchema, "that the token is valid and may renew itself");
    if (!body.ok) {
      // 400 means that it is not renewable. Only a login could then change anything.
      const isFinal = sent.ok && sent.value.status === 400 && this.#options.login === undefined;
      token.renewAtMs = this.#nowMs() + (isFinal ? MAX_RENEW_INTERVAL_MS : RENEW_RETRY_MS);
      return body;
    }
    const leaseSeconds = body.value.auth.lease_duration;
    token.renewAtMs = this.#renewalTime(leaseSeconds);
    if (leaseSeconds < token.leaseSeconds)
      return failed(
        `it reaches its maximum TTL in ${leaseSeconds} s: replace it, or use a periodic token`,
      );
    token.leaseSeconds = leaseSeconds;
    return ok(undefined);
  }

  /** After a third of the lease, so a token outlasts an outage of the other two. A lease of 0 has no end. */
  #renewalTime(leaseSeconds: number): number {
    return this.#nowMs() + Math.min(MAX_RENEW_INTERVAL_MS, (1_000 * leaseSeconds) / 3 || Infinity);
  }

  #sendAuth(request: Omit<VaultRequest, "deadlineMs">): Promise<VaultResult<VaultResponse>> {
    return this.#http.send({ ...request, deadlineMs: performance.now() + AUTH_TIMEOUT_MS });
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}
