// Parses a request body with a bound on its complexity, and preserves numeric request ids digit for
// digit: JavaScript would round an id above 2^53, and the client could not match the response.
//
// The text is scanned once before JSON.parse, whose time the size limit alone does not bound well
// enough: a megabyte of `0,0,0` takes 50 ms (seconds with a reviver), and the node handles no vote
// meanwhile.

declare global {
  interface JSON {
    /** A number that JSON.stringify writes as `text`. In Node since version 21, in no TypeScript library yet. */
    rawJSON(text: string): RawNumber;
    isRawJSON(value: unknown): value is RawNumber;
  }
}

export interface RawNumber {
  readonly rawJSON: string;
}

type Fields = Record<string, unknown>;

/**
 * Maximum JSON values in a body, nested ones included. The largest configurable batch needs fewer.
 */
export const MAX_BODY_VALUES = 20_000;

export const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * One request or a batch; undefined if the text holds more than MAX_BODY_VALUES.
 * @throws SyntaxError if the text is not JSON.
 */
export function parseKeepingIds(text: string): { readonly value: unknown } | undefined {
  const ids = numberIds(text);
  if (ids === undefined) return undefined;
  const value: unknown = JSON.parse(text);
  if (ids.size === 0) return { value };
  const requests = (Array.isArray(value) ? value : [value]).filter(isFields);
  for (const [index, request] of requests.entries()) {
    const id = ids.get(index);
    if (typeof request.id === "number" && id !== undefined) request.id = JSON.rawJSON(id);
  }
  return { value };
}

/** A number after a key, unless it is a short integer. JavaScript writes those back unchanged, and faster. */
const INEXACT_NUMBER_AFTER = /\s*:\s*(?!(?:0|[1-9]\d{0,14})[^\d.eE+-])(-?\d[\d.eE+-]*)/y;

/**
 * Each numeric id that needs its digits kept, by the request's index; undefined if there are too many values. It
 * recognizes only strings, brackets and commas, which is enough for valid JSON. For invalid JSON
 * the result is meaningless and unused.
 */
function numberIds(text: string): ReadonlyMap<number, string> | undefined {
  const ids = new Map<number, string>();
  const depthOfRequests = text.trimStart().startsWith("[") ? 2 : 1;
  let [depth, request, values] = [0, -1, 0];
  for (let at = 0; at < text.length; at++) {
    switch (text[at]) {
      case '"': {
        const end = endOfString(text, at);
        INEXACT_NUMBER_AFTER.lastIndex = end + 1;
        const isId = depth === depthOfRequests && end === at + 3 && text.startsWith("id", at + 1);
        const id = isId ? INEXACT_NUMBER_AFTER.exec(text)?.[1] : undefined;
        if (id !== undefined) ids.set(request, id);
        else if (isId) ids.delete(request);
        at = end;
        break;
      }
      case "{":
        if (depth + 1 === depthOfRequests) request++;
        depth++;
        values++;
        break;
      case "[":
        depth++;
        values++;
        break;
      case "}":
      case "]":
        depth--;
        break;
      case ",":
        values++;
        break;
      default:
    }
    if (values > MAX_BODY_VALUES) return undefined;
  }
  return ids;
}

/** The index of the closing quote of the string at `start`, or the end of the text. */
function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}
