// Temporary credentials for a web identity token, from the action AssumeRoleWithWebIdentity of STS.
// - The token goes only to the given endpoint, in the body of a request, and into no message.
// - Credentials are renewed after half of their life. They stay in use meanwhile, so a short outage of STS is harmless.

import type { AssumeRoleWithWebIdentityCommandOutput } from "@aws-sdk/client-sts";
import type { BucketOptions, Credentials } from "./bucket.ts";
import { documentIn, refusalOfNetwork, refusalOfSts, withoutSecrets } from "./refusals.ts";
import { type Outcome, retrying } from "./retries.ts";
import {
  type HttpProxy,
  type Reply,
  secretsOf,
  Transport,
  type TransportOptions,
} from "./transport.ts";

/** Appears in the store's audit log. */
const SESSION_NAME = "timecoin-backup";
const MAX_ATTEMPTS = 4;
const MAX_REPLY_BYTES = 64 * 1024;
/** Between two renewals while the credentials are valid. */
const RENEWAL_PAUSE_MS = 60_000;
/** Assumed if credentials seem to have expired already, which only a wrong clock can cause. */
const SHORTEST_SESSION_MS = 900_000;

export interface WebIdentityOptions
  extends TransportOptions,
    Pick<BucketOptions, "proxyFor" | "backoffMs"> {
  /** It may have a path. */
  readonly endpoint: URL;
  readonly roleArn: string;
  /** Called for each request to STS, because tokens are replaced. */
  readonly token: () => string;
}

/** Its times are those of performance.now(). */
interface Session {
  readonly credentials: Credentials;
  readonly dueAtMs: number;
  readonly endsAtMs: number;
}

type Renewed = Session | { readonly error: unknown };

export class WebIdentity {
  readonly #options: WebIdentityOptions;
  readonly #transport: Transport;
  #session: Session | undefined;
  /** It never rejects, because a renewal in the background has no caller. */
  #renewal: Promise<Renewed> | undefined;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: WebIdentityOptions) {
    this.#options = options;
    this.#transport = new Transport(options);
  }

  /**
   * @param refused credentials that the store has refused. They may have been revoked, so they are replaced early.
   * @throws CodedError BUCKET_UNREACHABLE, BUCKET_DENIED, BUCKET_MISCONFIGURED, if no valid credentials remain.
   */
  async credentials(signal: AbortSignal, refused?: Credentials): Promise<Credentials> {
    const [session, nowMs] = [this.#session, performance.now()];
    if (session === undefined || nowMs >= session.endsAtMs) {
      this.#renewal ??= this.#renew(signal, MAX_ATTEMPTS);
      const renewed = await this.#renewal;
      if ("error" in renewed) throw renewed.error;
      return renewed.credentials;
    }
    const isRefused = refused === session.credentials;
    if ((isRefused || nowMs >= session.dueAtMs) && nowMs - this.#askedAtMs >= RENEWAL_PAUSE_MS)
      this.#renewal ??= this.#renew(signal, 1);
    if (isRefused) await this.#renewal;
    return (this.#session ?? session).credentials;
  }

  async #renew(signal: AbortSignal, attempts: number): Promise<Renewed> {
    const { endpoint, roleArn, proxyFor, backoffMs } = this.#options;
    const what = `AssumeRoleWithWebIdentity for ${roleArn} at ${endpoint.href.replace(/\/$/, "")}`;
    const proxy = proxyFor?.(endpoint);
    this.#askedAtMs = performance.now();
    try {
      this.#session = await retrying(
        { what, proxy, maxAttempts: () => attempts, backoffMs, signal },
        () => this.#attempt(signal, proxy),
      );
      return this.#session;
    } catch (error) {
      return { error };
    } finally {
      this.#renewal = undefined;
    }
  }

  async #attempt(signal: AbortSignal, proxy: HttpProxy | undefined): Promise<Outcome<Session>> {
    const { endpoint, roleArn } = this.#options;
    const [token, startedAtMs] = [this.#options.token(), performance.now()];
    const input = { RoleArn: roleArn, RoleSessionName: SESSION_NAME, WebIdentityToken: token };
    const { reply, output, error } = await this.#transport.attempt(
      { proxy, signal, maxBytes: MAX_REPLY_BYTES },
      (sdk, handler) =>
        sdk.stsClient(endpoint, handler).send(new sdk.AssumeRoleWithWebIdentityCommand(input)),
    );
    const result = reply && output && sessionIn(output, reply, startedAtMs);
    if (result !== undefined) return { result };
    const refusal = reply ? refusalOfSts(reply, documentIn(error)) : refusalOfNetwork(error);
    return withoutSecrets(refusal, [token, ...secretsOf(proxy)]);
  }
}

/** Undefined unless the output has whole credentials that fit into headers. */
function sessionIn(
  { Credentials: issued }: AssumeRoleWithWebIdentityCommandOutput,
  { headers }: Reply,
  startedAtMs: number,
): Session | undefined {
  const credentials = {
    accessKeyId: issued?.AccessKeyId?.trim() ?? "",
    secretAccessKey: issued?.SecretAccessKey?.trim() ?? "",
    sessionToken: issued?.SessionToken?.trim() ?? "",
  };
  const isWhole = Object.values(credentials).every((value) => /^[!-~]+$/.test(value));
  if (!isWhole || issued?.Expiration === undefined) return undefined;
  // By the server's clock, because ours may be wrong.
  const leftMs = issued.Expiration.getTime() - (Date.parse(headers["date"] ?? "") || Date.now());
  const lifeMs = leftMs > 0 ? leftMs : SHORTEST_SESSION_MS;
  return { credentials, dueAtMs: startedAtMs + lifeMs / 2, endsAtMs: startedAtMs + lifeMs };
}
