// A client of a node's operations port. A missing, late, oversized or malformed response yields undefined: for whoever
// watches a node, that is an observation and not an error.

import { type NodeStatus, NodeStatusSchema } from "../node/status-schema.ts";
import { type HttpOptions, type HttpResponse, parseJson, send } from "./http-request.ts";

const MAX_RESPONSE_BYTES = 256 * 1024;

export const probe = (url: string, options: HttpOptions): Promise<HttpResponse | undefined> =>
  send(url, { maxAnswerBytes: MAX_RESPONSE_BYTES, ...options }).catch(() => undefined);

export async function readStatus(
  opsUrl: string,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<NodeStatus | undefined> {
  const response = await probe(`${opsUrl}/status`, { timeoutMs, signal });
  return NodeStatusSchema.safeParse(parseJson(response?.text ?? "")).data;
}
