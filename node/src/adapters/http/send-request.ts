// Sends one HTTP or HTTPS request. It follows no redirect, so credentials go only to the given URL.

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { RequestOptions } from "node:https";

/** An import statement would load a WebSocket client too. */
export const httpModuleFor = ({ protocol }: URL) =>
  protocol === "https:"
    ? process.getBuiltinModule("node:https")
    : process.getBuiltinModule("node:http");

/**
 * Resolves when the response's headers have arrived. `options.signal` also ends the reading of its body.
 * @throws Error of the network or of TLS, or AbortError.
 */
export async function sendRequest(
  url: URL,
  options: RequestOptions,
  body?: string | Uint8Array,
): Promise<IncomingMessage> {
  const request = httpModuleFor(url).request(url, options);
  // An error after the response has begun also ends the response, and is thrown there.
  request.on("error", () => undefined);
  const [response] = (await once(request.end(body), "response")) as [IncomingMessage];
  return response;
}
