// HTTP over streams that a source opens, such as the port forwards of a pod. They are kept for further requests, because
// opening one costs far more than a request.

import { Agent } from "node:http";
import type { Duplex } from "node:stream";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { fetchWith, type HttpOptions, type HttpResponse, send } from "@timecoin/sdk/client/http";

const MAX_STREAMS = 6;
/** Every node accepts this Host. */
const ANY_MEMBER = "http://127.0.0.1";

export class DialAgent extends Agent {
  readonly #dial: () => Promise<Duplex>;

  constructor(dial: () => Promise<Duplex>) {
    super({ keepAlive: true, maxSockets: MAX_STREAMS, maxFreeSockets: 2 });
    this.#dial = dial;
  }

  override createConnection(
    _options: unknown,
    done?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    this.#dial().then(
      (stream) => done?.(null, stream),
      (error: Error) => done?.(error, undefined as never),
    );
    return undefined;
  }

  /** A POST of `json` if it is given, otherwise a GET. @throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER. */
  send(path: string, options: Omit<HttpOptions, "fetch">, json?: string): Promise<HttpResponse> {
    return send(`${ANY_MEMBER}${path}`, { ...options, fetch: fetchWith(this) }, json);
  }
}

export const TOO_SLOW = "the request timed out";

/** The reason of a failed send(), without the address that stands for the member. */
export function failureOf(error: unknown): string {
  const reason = reasonOf(error).replace(/^http:\/\/127\.0\.0\.1\S*: /, "");
  if (reason.includes("aborted")) return TOO_SLOW;
  return /ECONNRESET|ECONNREFUSED|hang up/.test(reason)
    ? "it refuses or closes the connection"
    : reason;
}
