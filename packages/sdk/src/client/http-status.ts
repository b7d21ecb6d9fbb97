// What an HTTP error status means to a client. A node returns its own errors with status 200 or in JSON-RPC, so any
// other response is that of a proxy.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { HttpResponse } from "./http-request.ts";

/** How an application gives credentials. time-cli replaces these words with its own way. */
export const HOW_TO_LOG_IN = "in the option headers of connect()";
/** How an application turns batches off. time-cli replaces these words too. */
export const HOW_TO_AVOID_BATCHES = "give connect() the option batch: false";

const OUTAGE = [
  "a proxy or the node behind it has failed",
  "Try again, or use another node. If it lasts, check that the nodes behind the proxy run and have caught up.",
] as const;

const STATUSES: Readonly<Record<number, readonly [meaning: string, action: string]>> = {
  401: ["a login is missing or wrong", `Give the proxy's credentials ${HOW_TO_LOG_IN}.`],
  403: [
    "access is denied",
    `Check the credentials given ${HOW_TO_LOG_IN}, and what the proxy allows them. A node itself denies a Host header that rpc.hostNames lacks.`,
  ],
  404: ["nothing is served at this path", "Check the URL's path, and the proxy's routes."],
  413: ["the request is too large", "Raise the proxy's limit on the size of a request."],
  429: ["too many requests", "Send fewer requests, raise the proxy's rate limit, or add a node."],
};

/** The next step; undefined if the status suggests none. */
export const actionFor = (status: number): string | undefined =>
  (status >= 500 ? OUTAGE : STATUSES[status])?.[1];

export const detailsOf = ({ status = 0, retryAfterMs }: HttpResponse): Record<string, number> =>
  retryAfterMs === undefined ? { status } : { status, retryAfterMs };

/** It does not quote the body, which may repeat the request's credentials. */
export function statusError(name: string, response: HttpResponse): CodedError {
  const { status = 0, retryAfterMs } = response;
  const [meaning, action] = status >= 500 ? OUTAGE : (STATUSES[status] ?? []);
  const why = meaning === undefined ? "" : `: ${meaning}`;
  const when = retryAfterMs === undefined ? "" : `; retry in ${Math.ceil(retryAfterMs / 1_000)} s`;
  return new CodedError("RPC_BAD_ANSWER", `${name}: HTTP ${status}${why}${when}`, {
    details: detailsOf(response),
    ...(action === undefined ? {} : { action }),
  });
}

/** The HTTP error status behind an error, if there was one. */
export function statusOf({
  details,
}: {
  readonly details: CodedError["details"];
}): number | undefined {
  const { status } = details;
  return typeof status === "number" ? status : undefined;
}
