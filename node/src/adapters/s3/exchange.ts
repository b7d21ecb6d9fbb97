// One HTTP request and its whole response, bounded in time and size. It follows no redirect and
// decodes no content.

import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { type RouteOptions, startRequest } from "./proxy.ts";

/** The whole exchange may take ten times `idleMs`. */
export interface ExchangeOptions extends RouteOptions {
  readonly body: Uint8Array | undefined;
  /** Gets the body. */
  readonly into: Buffer;
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  /** The body does not fit, and was not read to its end. */
  readonly isTooLarge: boolean;
}

/** @throws Error of the network or of TLS, also if the response is cut off or late. */
export async function exchange(url: URL, options: ExchangeOptions): Promise<Reply> {
  const { body, into, ...route } = options;
  const { idleMs } = route;
  const request = startRequest(url, route);
  let late: Error | undefined;
  const giveUp = (reason: string): void => {
    late = new Error(reason);
    request.destroy(late);
  };
  request.on("timeout", () => giveUp(`it was silent for ${idleMs / 1_000} s`));
  const deadline = setTimeout(giveUp, 10 * idleMs, `it took more than ${idleMs / 100} s`);
  // An error after the response has begun also ends the response, and is thrown there.
  request.on("error", () => undefined);
  try {
    const [response] = (await once(request.end(body), "response")) as [IncomingMessage];
    const reply = await replyOf(response, into);
    // A store may refuse an upload without reading it.
    if (!request.writableFinished) request.destroy();
    return reply;
  } catch (error) {
    throw late ?? error;
  } finally {
    clearTimeout(deadline);
  }
}

async function replyOf(response: IncomingMessage, into: Buffer): Promise<Reply> {
  let sizeBytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunk.copy(into, sizeBytes);
    sizeBytes += chunk.length;
    if (sizeBytes > into.length) break;
  }
  const { statusCode: status = 0, headers } = response;
  return {
    status,
    headers,
    body: into.subarray(0, sizeBytes),
    isTooLarge: sizeBytes > into.length,
  };
}
