// Who may use the console, and what its pages may do. The token is the first segment of every path. A cookie would not
// do: browsers send those of 127.0.0.1 to every port.

import { timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { CodedError } from "@timecoin/protocol/types/errors";

/** Any port, because ssh or an editor may forward another one. Any other name could be DNS rebinding. */
const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d{1,5})?$/i;

const policyOf = (...more: readonly string[]): string =>
  [
    "default-src 'none'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    ...more,
  ].join("; ");

/** Trusted Types without a policy: no text can become markup. */
export const PAGE_POLICY = policyOf(
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
);

/** A timeline brings its own style, and runs nothing even if it is opened by itself. */
export const IMAGE_POLICY = policyOf("style-src 'unsafe-inline'", "sandbox");

export const HEADERS = {
  "content-security-policy": PAGE_POLICY,
  "cache-control": "no-store",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
} as const;

function isToken(given: string, token: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(token)];
  return a.length === b.length && timingSafeEqual(a, b);
}

/**
 * The segments of the path after the token. They are not decoded.
 * @throws CodedError CONSOLE_FORBIDDEN
 */
export function admittedPath(
  { url = "", headers }: IncomingMessage,
  token: string,
): readonly string[] {
  const { host = "", origin } = headers;
  const refuse = (reason: string) => new CodedError("CONSOLE_FORBIDDEN", reason);
  if (!LOOPBACK_HOST.test(host))
    throw refuse("the console is served only as 127.0.0.1 or localhost");
  if (origin !== undefined && origin !== `http://${host}`)
    throw refuse("pages of another origin may not use the console");
  const [, first = "", ...rest] = (url.split("?")[0] ?? "").split("/");
  if (!isToken(first, token)) throw refuse("the address lacks the token of this console");
  return rest;
}
