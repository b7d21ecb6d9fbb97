// Many subscribers to the blocks of one node, for rpc.subscriptions. A reader notes when each block arrives. The others
// subscribe, and never read from their socket again.

import { once } from "node:events";
import { WebSocket } from "ws";

/** Handshakes at a time; a node takes 128 HTTP connections from one address. */
const AT_ONCE = 50;

export interface Arrival {
  readonly height: number;
  /** Unix ms, as in the node's log. */
  readonly atMs: number;
}

interface Message {
  readonly method?: string;
  readonly params: { readonly data: { readonly height: number } };
}

export interface Subscribers {
  /** For each reader. */
  readonly arrivals: readonly (readonly Arrival[])[];
  close(): void;
}

/** Every tenth never reads. */
export async function subscribeMany(
  url: string,
  count: number,
  fromHeight: number,
): Promise<Subscribers> {
  const sockets: WebSocket[] = [];
  const arrivals: Arrival[][] = [];
  const params = { topic: "blocks", fromHeight };
  const open = async (index: number): Promise<void> => {
    const ws = new WebSocket(url);
    sockets.push(ws);
    await once(ws, "open");
    // A reader that loses its connection shows as one that misses blocks.
    ws.on("error", () => ws.terminate());
    ws.send(JSON.stringify({ jsonrpc: "2.0", id: 1, method: "subscribe", params }));
    if (index % 10 === 9) return ws.pause();
    const own: Arrival[] = [];
    arrivals.push(own);
    ws.on("message", (data: Buffer) => {
      const message = JSON.parse(data.toString()) as Message;
      if (message.method === "event")
        own.push({ height: message.params.data.height, atMs: Date.now() });
    });
  };
  for (let first = 0; first < count; first += AT_ONCE) {
    const length = Math.min(AT_ONCE, count - first);
    await Promise.all(Array.from({ length }, (_, index) => open(first + index)));
  }
  return { arrivals, close: () => sockets.forEach((ws) => ws.terminate()) };
}
