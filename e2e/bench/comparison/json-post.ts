// HTTP requests of a load. They use node:http directly, which takes a fraction of the CPU time of `fetch`: the client
// shares its cores with the nodes that it measures.

import { Agent, request } from "node:http";

/** Far above the time for which a node holds a call. */
const TIMEOUT_MS = 60_000;

/**
 * Resolves with the body of the response, whatever its status. CometBFT closes a connection after 10 idle seconds, and a
 * request may cross that. It is then sent again, which is safe for every call of a load.
 */
export function post(url: URL, agent: Agent, body: string): Promise<string> {
  const headers = { "content-type": "application/json", "content-length": body.length };
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: "POST", agent, headers, timeout: TIMEOUT_MS });
    sent.on("timeout", () => sent.destroy(new Error(`${url.href} did not respond`)));
    sent.on("error", (error: NodeJS.ErrnoException) => {
      const isClosed = error.code === "ECONNRESET" || error.code === "EPIPE";
      if (sent.reusedSocket && isClosed) resolve(post(url, agent, body));
      else reject(error);
    });
    sent.on("response", (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("error", reject);
      response.on("end", () => resolve(Buffer.concat(chunks).toString("latin1")));
    });
    sent.end(body, "latin1");
  });
}

export type Rpc = <T>(method: string, params?: readonly unknown[]) => Promise<T>;

/**
 * JSON-RPC calls that watch a node on a loopback address. They come from an address of their own, so that they do not
 * queue behind the load's calls at a node that serves client addresses in turn.
 */
export function observerOf(rpcUrl: string): Rpc {
  const url = new URL(rpcUrl);
  const agent = new Agent({ keepAlive: true, localAddress: "127.0.0.2" });
  return async <T>(method: string, params: readonly unknown[] = []): Promise<T> => {
    const text = await post(url, agent, JSON.stringify({ jsonrpc: "2.0", id: 0, method, params }));
    const { result, error } = JSON.parse(text) as { readonly result?: T; readonly error?: object };
    if (result === undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result;
  };
}
