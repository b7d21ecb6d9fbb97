// Which web pages may use a server (CORS). A page is named by its origin: scheme, host and port. No cookie or other
// credential is ever allowed along.

/** Allows every page. */
const ANY_ORIGIN = "*";
const PREFLIGHT_SECONDS = 600;

/** The origin as a browser sends it, or "*". Undefined if the text is neither: letter case and a final slash may vary. */
export function originOf(text: string): string | undefined {
  const typed = text.trim();
  if (typed === ANY_ORIGIN) return typed;
  return /^https?:\/\/[^/?#@*\\\s]+\/?$/i.test(typed) ? URL.parse(typed)?.origin : undefined;
}

export const ORIGIN_HINT =
  "expected an origin such as https://shop.example or http://localhost:5173, without a path, or *";

/** @param allowed results of originOf. */
export const isOriginAllowed = (allowed: readonly string[], origin: string): boolean =>
  allowed.includes(ANY_ORIGIN) || allowed.includes(origin);

/** The headers of any response, including that to a preflight. None allows anything unless the origin is listed. */
export function corsHeaders(
  allowed: readonly string[],
  origin: string | undefined,
): Record<string, string> {
  if (allowed.length === 0) return {};
  if (origin === undefined || !isOriginAllowed(allowed, origin)) return { vary: "origin" };
  return {
    vary: "origin",
    "access-control-allow-origin": origin,
    "access-control-allow-methods": "GET, POST",
    "access-control-allow-headers": "content-type",
    "access-control-expose-headers": "retry-after",
    "access-control-max-age": String(PREFLIGHT_SECONDS),
  };
}
