// Parses JSON-RPC 2.0 requests, and the 1.x requests of older Bitcoin wallets. A body is one
// request or a batch. Ids are echoed unchanged.

import { hasRepeatedName } from "@timecoin/protocol/types/repeated-name";
import { isFields, parseKeepingIds, type RawNumber } from "./raw-ids.ts";

export type RequestId = string | number | RawNumber | null;

/**
 * "1" for a request without `jsonrpc`, or with 1.0 or 1.1: its response always has result and
 * error.
 */
export type Version = "1" | "2";

export interface Request {
  readonly version: Version;
  readonly id: RequestId;
  readonly isNotification: boolean;
  readonly method: string;
  readonly params: unknown;
}

/** Why a value is not a valid request. */
export interface NoRequest {
  readonly id: RequestId;
  readonly reason: string;
}

/**
 * A plain number is a short integer, or its "id" key was written with escapes.
 */
const isId = (id: unknown): id is RequestId =>
  id === null || typeof id === "string" || typeof id === "number" || JSON.isRawJSON(id);

function versionOf(jsonrpc: unknown): Version | undefined {
  if (jsonrpc === "2.0") return "2";
  return jsonrpc === undefined || jsonrpc === "1.0" || jsonrpc === "1.1" ? "1" : undefined;
}

/** The body's JSON, or why it is rejected. */
export function readBody(
  text: string,
):
  | { readonly value: unknown }
  | { readonly refused: "notJson" | "tooManyValues" | "repeatedName" } {
  try {
    const read = parseKeepingIds(text);
    if (read === undefined) return { refused: "tooManyValues" };
    // Only this method has addresses as names, so no other request pays for the scan.
    const dropsOutput = text.includes('"createrawtransaction"') && hasRepeatedName(text);
    return dropsOutput ? { refused: "repeatedName" } : read;
  } catch {
    return { refused: "notJson" };
  }
}

export function readRequest(value: unknown): Request | NoRequest {
  if (!isFields(value)) return { id: null, reason: "a request is a JSON object" };
  const { id, method, params } = value;
  const refused = (reason: string): NoRequest => ({ id: isId(id) ? id : null, reason });
  const version = versionOf(value.jsonrpc);
  if (version === undefined) return refused('jsonrpc must be "2.0"');
  if (typeof method !== "string") return refused("method must be a string");
  if (params !== undefined && (typeof params !== "object" || params === null)) {
    return refused("params must be an array or an object");
  }
  if (id !== undefined && !isId(id)) return refused("id must be a string, a number or null");
  // A 1.x notification has a null id; a 2.0 notification has no id.
  const isNotification = version === "2" ? id === undefined : id === undefined || id === null;
  return { version, id: id ?? null, isNotification, method, params };
}
