// HTTP requests for programs that run in Node: those of http-request.ts, and a Fetch on node:http.

import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import { request } from "@timecoin/runtime/node-http";
import type { Fetch } from "./http-request.ts";

export {
  boundedText,
  type Fetch,
  type HttpOptions,
  type HttpResponse,
  parseJson,
  send,
} from "./http-request.ts";

/** After `101 Switching Protocols`, Node emits only `close` and ignores the abort signal. */
export const responseTo = (call: ClientRequest, body?: string): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    call.on("response", resolve).on("error", reject);
    call.on("close", () => reject(new Error("closed without a response")));
    call.end(body);
  });

/** A Fetch on node:http, which is smaller and faster than the global one. With `false`, no connection is reused. */
export const fetchWith =
  (agent: Agent | false): Fetch =>
  async (url, { body, ...options }) => {
    const response = await responseTo(request(url, { ...options, agent }), body);
    return { status: response.statusCode, body: response };
  };
