// What a failed request to S3 or STS means: its error code, and whether a retry can help.

import { CodedError, type ErrorCode, reasonOf } from "@timecoin/protocol/types/errors";
import { type Reply, TunnelRefused } from "./transport.ts";

export interface Refusal {
  readonly code: ErrorCode;
  readonly reason: string;
  readonly isTransient: boolean;
}

/** An error document. Its other fields may repeat the request's credentials, and are not read. */
export interface S3Error {
  readonly code: string;
  readonly message: string;
  /** Where the bucket is, if the request went elsewhere. */
  readonly region: string | undefined;
}

/** S3 sends these with a status of 400 or 409. The last three mean that the upload changed on its way. */
const TRANSIENT_CODES = new Set([
  "RequestTimeout",
  "OperationAborted",
  "ConditionalRequestConflict",
  "IncompleteBody",
  "BadDigest",
  "XAmzContentSHA256Mismatch",
]);
/** And these with 400. */
const TOKEN_CODES = new Set(["ExpiredToken", "InvalidToken", "TokenRefreshRequired"]);
/** STS sends these with 400. It also reports an invalid token while it cannot fetch the issuer's keys. */
const TRANSIENT_STS_CODES = new Set([
  "IDPCommunicationError",
  "InvalidIdentityToken",
  "Throttling",
]);
const TLS_CODES = /CERT|SELF_SIGNED|UNABLE_TO_|ERR_SSL_WRONG_VERSION|EPROTO/;

/**
 * The store has responded, and a retry would not help. That can hold for one object alone: S3 refuses an archived object
 * with 403, and one whose KMS key is disabled with 400.
 */
export const isRefused = (error: unknown): error is CodedError =>
  error instanceof CodedError && ["BUCKET_DENIED", "BUCKET_MISCONFIGURED"].includes(error.code);

export const unreachable = (reason: string): Refusal => ({
  code: "BUCKET_UNREACHABLE",
  reason,
  isTransient: true,
});

const PROXY_LOGIN: Refusal = {
  code: "BUCKET_DENIED",
  reason:
    "HTTP 407: the proxy needs a login, or refuses this one. Check PROXY_USERNAME and PROXY_PASSWORD, or the login in the proxy's variable",
  isTransient: false,
};

const mayPass = (status: number): boolean =>
  status === 408 || status === 429 || (status >= 500 && status !== 501);

/** A server may quote the request. */
export const withoutSecrets = (
  refusal: Refusal,
  secrets: readonly (string | undefined)[],
): Refusal => ({
  ...refusal,
  reason: secrets.reduce<string>(
    (rest, secret) => (secret ? rest.replaceAll(secret, "[secret]") : rest),
    refusal.reason,
  ),
});

/** The error document that the SDK has read. Undefined if the response had none. */
export function documentIn(thrown: unknown): S3Error | undefined {
  const { Code, message, Region } = Object(thrown) as Readonly<Record<string, unknown>>;
  if (typeof Code !== "string") return undefined;
  return {
    code: Code,
    message: typeof message === "string" ? message : "",
    region: typeof Region === "string" ? Region : undefined,
  };
}

export function refusalOfNetwork(error: unknown): Refusal {
  if (error instanceof TunnelRefused)
    return error.status === 407
      ? PROXY_LOGIN
      : { ...unreachable(error.message), isTransient: mayPass(error.status) };
  const { code = "" } = error as NodeJS.ErrnoException;
  // The error of a host with several addresses has no message.
  return { ...unreachable(reasonOf(error) || code), isTransient: !TLS_CODES.test(code) };
}

export function refusalOfReply(
  { status, headers }: Reply,
  error: S3Error | undefined,
  ownRegion: string,
): Refusal {
  const { code = "", message = "", region = headers["x-amz-bucket-region"] } = error ?? {};
  const reason = `HTTP ${status}${error === undefined ? "" : ` ${code}: ${message}`}`;
  if (status === 407) return PROXY_LOGIN;
  if (status < 300) return unreachable("the response is not what S3 sends");
  if (mayPass(status) || TRANSIENT_CODES.has(code)) return unreachable(reason);
  const wrong = (hint: string): Refusal => ({
    code: "BUCKET_MISCONFIGURED",
    reason: `${hint}${reason}`,
    isTransient: false,
  });
  if (typeof region === "string" && region !== "" && region !== ownRegion)
    return wrong(
      `the bucket is in the region ${region}, not ${ownRegion}. Correct --region and --endpoint. `,
    );
  if (status < 400)
    return wrong("redirects are not followed. Give --endpoint the bucket's own endpoint. ");
  if (status === 401 || status === 403 || TOKEN_CODES.has(code))
    return { code: "BUCKET_DENIED", reason, isTransient: false };
  return wrong(
    error === undefined
      ? "the response is not from S3. Check --endpoint and --address-style. "
      : "",
  );
}

export function refusalOfSts({ status }: Reply, error: S3Error | undefined): Refusal {
  if (status === 407) return PROXY_LOGIN;
  const reason = `HTTP ${status}${error === undefined ? "" : ` ${error.code}: ${error.message}`}`;
  if (status < 300) return unreachable("the response is not what STS sends");
  if (mayPass(status)) return unreachable(reason);
  if (error === undefined)
    return {
      code: "BUCKET_MISCONFIGURED",
      reason: `the response is not from STS, or is a redirect. Check --sts-endpoint. ${reason}`,
      isTransient: false,
    };
  return { code: "BUCKET_DENIED", reason, isTransient: TRANSIENT_STS_CODES.has(error.code) };
}
