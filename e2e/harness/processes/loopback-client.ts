// An HTTP client with a loopback address of its own, so that a server or a proxy tells it from others. It needs Linux,
// where all of 127.0.0.0/8 is loopback. It never repeats a request, so that every reset shows.

import { once } from "node:events";
import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";
import { requestOf } from "@timecoin/sdk/client/rpc-client";
import { WebSocket } from "ws";

const HANDSHAKE_MS = 60_000;

export interface Reply {
  /** 0 if no response arrived. */
  readonly status: number;
  readonly hasRetryAfter: boolean;
  /** The body, or the error of the connection. */
  readonly text: string;
}

/** "retry": 429 or RPC_BUSY, with the time to wait. "failed": anything but a response of the node. */
export function outcomeOf({ status, hasRetryAfter, text: body }: Reply) {
  if (status === 429 || body.includes('"RPC_BUSY"')) return hasRetryAfter ? "retry" : "failed";
  return status === 200 ? "served" : "failed";
}

export interface Subscriber {
  readonly heights: readonly number[];
  /** Resolves with the close code. */
  readonly closed: Promise<number>;
}

export class LoopbackClient implements Disposable {
  readonly address: string;
  /** Sent with every request. */
  headers: Readonly<Record<string, string>> = {};
  readonly #url: string;
  readonly #agent: Agent;
  readonly #sockets: WebSocket[] = [];

  /** @param number from 0 to 62,499. */
  constructor(url: string, number: number) {
    this.address = `127.1.${Math.floor(number / 250)}.${1 + (number % 250)}`;
    this.#url = url;
    this.#agent = new Agent({ keepAlive: true, localAddress: this.address });
  }

  /** A POST if there is a body, otherwise a GET. */
  send(path: string, body?: object): Promise<Reply> {
    const method = body === undefined ? "GET" : "POST";
    return new Promise((resolve) => {
      const fail = (error: Error): void =>
        resolve({ status: 0, hasRetryAfter: false, text: error.message });
      const options = { method, headers: this.headers, agent: this.#agent };
      request(this.#url + path, options, (response) => {
        const { statusCode: status = 0, headers } = response;
        const hasRetryAfter = "retry-after" in headers;
        text(response).then((all) => resolve({ status, hasRetryAfter, text: all }), fail);
      })
        .on("error", fail)
        .end(JSON.stringify(body));
    });
  }

  call(method: string, params: Readonly<Record<string, unknown>> = {}): Promise<Reply> {
    return this.send("/", requestOf(method, params));
  }

  /** Waits for a transaction that does not exist, so a served call takes the whole time. */
  wait(timeoutMs: number): Promise<Reply> {
    return this.call("waittransactionfinality", {
      txid: "0".repeat(64),
      timeoutSeconds: timeoutMs / 1_000,
    });
  }

  /** Rejects with the HTTP status if the handshake is refused. */
  async subscribe(fromHeight: number): Promise<Subscriber> {
    const ws = new WebSocket(this.#url, {
      localAddress: this.address,
      headers: this.headers,
      handshakeTimeout: HANDSHAKE_MS,
    });
    this.#sockets.push(ws);
    const heights: number[] = [];
    const closed = new Promise<number>((resolve) => ws.once("close", resolve));
    ws.on("error", () => ws.terminate());
    ws.on("message", (data: Buffer) => {
      const { method, params } = JSON.parse(data.toString()) as {
        readonly method?: string;
        readonly params: { readonly data: { readonly height: number } };
      };
      if (method === "event") heights.push(params.data.height);
    });
    await once(ws, "open");
    ws.send(JSON.stringify(requestOf("subscribe", { topic: "blocks", fromHeight })));
    return { heights, closed };
  }

  /** Ends its open requests and subscriptions. */
  [Symbol.dispose](): void {
    this.#agent.destroy();
    for (const ws of this.#sockets) ws.terminate();
  }
}
