// The memory of a running daemon after a forced garbage collection, read through Node's inspector. Start the daemon
// with INSPECT_FLAGS.

import { once } from "node:events";
import type { LocalNode } from "./local-network.ts";

/** Any free port on loopback; the daemon's log names it. */
export const INSPECT_FLAGS = ["--inspect=127.0.0.1:0"] as const;

const ADDRESS = /Debugger listening on (ws:\/\/\S+)/g;
const WAIT_MS = 60_000;

interface Reply {
  readonly result?: { readonly result?: { readonly value?: number } };
}

const MIB = 1024 * 1024;

/** Runs an expression in the node, collects its garbage, and returns the heap and external memory that are left. */
export async function retainedMiB(node: LocalNode, expression = ""): Promise<number> {
  const address = [...node.log().matchAll(ADDRESS)].at(-1)?.[1];
  if (address === undefined) throw new Error(`${node.plan.name} has no inspector`);
  const socket = new WebSocket(address);
  const signal = AbortSignal.timeout(WAIT_MS);
  // No domain is enabled, so the inspector sends only responses.
  const call = async (method: string, params = {}): Promise<Reply> => {
    socket.send(JSON.stringify({ id: 1, method, params }));
    const [{ data }] = (await once(socket, "message", { signal })) as [MessageEvent];
    return JSON.parse(String(data)) as Reply;
  };
  try {
    await once(socket, "open", { signal });
    await call("Runtime.evaluate", { expression });
    await call("HeapProfiler.collectGarbage");
    const usage = "process.memoryUsage().heapUsed + process.memoryUsage().external";
    const { result } = await call("Runtime.evaluate", { expression: usage });
    return (result?.result?.value ?? NaN) / MIB;
  } finally {
    socket.close();
  }
}

/** Makes the node keep this much more resident memory. */
export async function plantLeak(node: LocalNode, mib: number): Promise<void> {
  await retainedMiB(node, `void (globalThis.leak = Buffer.alloc(${mib * MIB}, 1))`);
}
