// Node's inspector in a running daemon, and the daemon's memory after a forced garbage collection. Start the daemon
// with INSPECT_FLAGS.

import { once } from "node:events";
import type { LocalNode } from "./local-network.ts";

/** Any free port on loopback; the daemon's log names it. */
export const INSPECT_FLAGS = ["--inspect=127.0.0.1:0"] as const;

const ADDRESS = /Debugger listening on (ws:\/\/\S+)/g;
const WAIT_MS = 60_000;

const MIB = 1024 * 1024;

/** A connection for one call at a time. */
export class Inspector implements Disposable {
  readonly #socket: WebSocket;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  static async of(node: LocalNode): Promise<Inspector> {
    const address = [...node.log().matchAll(ADDRESS)].at(-1)?.[1];
    if (address === undefined) throw new Error(`${node.plan.name} has no inspector`);
    const socket = new WebSocket(address);
    await once(socket, "open", { signal: AbortSignal.timeout(WAIT_MS) });
    return new Inspector(socket);
  }

  /** The next message counts as the response, so no call may enable a domain that sends events. */
  async call<T>(method: string, params = {}): Promise<T> {
    this.#socket.send(JSON.stringify({ id: 1, method, params }));
    const signal = AbortSignal.timeout(WAIT_MS);
    const [{ data }] = (await once(this.#socket, "message", { signal })) as [MessageEvent];
    const { result, error } = JSON.parse(String(data)) as { result?: T; error?: object };
    if (result === undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result;
  }

  [Symbol.dispose](): void {
    this.#socket.close();
  }
}

/** Collects the node's garbage, and returns the heap and external memory that are left. */
export async function retainedMiB(node: LocalNode): Promise<number> {
  using inspector = await Inspector.of(node);
  await inspector.call("HeapProfiler.collectGarbage");
  const { result } = await inspector.call<{ result: { value?: number } }>("Runtime.evaluate", {
    expression: "process.memoryUsage().heapUsed + process.memoryUsage().external",
  });
  return (result.value ?? NaN) / MIB;
}
