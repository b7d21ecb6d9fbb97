// The SDK's iterators against servers that break the subscription protocol.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { connect } from "@timecoin/sdk";
import { expect, it, onTestFinished } from "vitest";
import { WebSocketServer } from "ws";

const hashOf = (n: number): string => n.toString(16).padStart(64, "0");
const CHAIN = {
  chainId: "c",
  genesisHash: hashOf(0),
  profile: "Devnet",
  blocks: 2_000,
  baseHeight: 1,
  bestblockhash: hashOf(2_000),
  timeMs: 0,
  caughtUp: true,
};
const SUBSCRIBED = { id: 1, result: { subscription: 1, genesisHash: CHAIN.genesisHash } };

const block = (height: number, changes: object = {}) => ({
  method: "event",
  params: {
    subscription: 1,
    data: {
      height,
      hash: hashOf(height),
      previousblockhash: hashOf(height - 1),
      timeMs: 0,
      proposer: hashOf(0),
      nTx: 0,
      size: 0,
      round: 0,
      signed: "1",
      parentSigned: "1",
      late: [],
      validatorsHash: hashOf(0),
      ...changes,
    },
  },
});
const refusal = (code: string) => ({
  id: 1,
  error: { code: -1, message: code, data: { code, action: "" } },
});
const honest = (last: number) => (from: number) => [
  SUBSCRIBED,
  ...Array.from({ length: last - from + 1 }, (_, i) => block(from + i)),
];

interface Call {
  readonly id: number;
  readonly params: { readonly height?: number };
}

/** To getblockchaininfo and getblockhash. */
const respond = ({ id, params: { height } }: Call) => ({
  jsonrpc: "2.0",
  id,
  result: height === undefined ? CHAIN : hashOf(height),
});

async function serve(
  messagesFrom: (height: number) => readonly unknown[],
  onClose = (): void => {},
): Promise<string> {
  const server = createServer((request, response) => {
    void json(request).then((body) =>
      response.end(JSON.stringify(Array.isArray(body) ? body.map(respond) : respond(body as Call))),
    );
  });
  new WebSocketServer({ server }).on("connection", (socket) =>
    socket.on("close", onClose).on("message", (data: Buffer) => {
      for (const message of messagesFrom(JSON.parse(data.toString()).params.fromHeight))
        socket.send(JSON.stringify(message));
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function heightsAt(urls: string[], last: number, timeoutMs = 60_000): Promise<number[]> {
  const heights: number[] = [];
  for await (const { height } of (await connect(urls, { timeoutMs })).blocks({ fromHeight: 1 }))
    if (heights.push(height) === last) break;
  return heights;
}

it.each([
  ["skips a block", [SUBSCRIBED, block(1), block(3)]],
  ["repeats a block", [SUBSCRIBED, block(1), block(1)]],
  [
    "changes the chain",
    [SUBSCRIBED, block(1), block(2, { previousblockhash: hashOf(9), hash: hashOf(9) })],
  ],
  ["sends a malformed event", [SUBSCRIBED, block(1, { hash: 5 })]],
  ["sends something else", [SUBSCRIBED, "hello"]],
  ["falls behind", [SUBSCRIBED, { method: "heartbeat", params: { height: 0, caughtUp: false } }]],
  ["ends the subscription", [SUBSCRIBED, { method: "ended", params: { subscription: 1 } }]],
  ["has pruned the block", [refusal("RPC_NOT_FOUND")]],
])("leaves a node that %s", async (_, messages) => {
  expect(await heightsAt([await serve(() => messages), await serve(honest(3))], 3)).toEqual([
    1, 2, 3,
  ]);
});

it("fails with the node's error if no node can serve it, or if its time is over", async () => {
  const pruned = await serve(() => [refusal("RPC_NOT_FOUND")]);
  await expect(heightsAt([pruned], 1, Infinity)).rejects.toMatchObject({ code: "RPC_NOT_FOUND" });
  const broken = await serve(() => [SUBSCRIBED, block(2)]);
  await expect(heightsAt([broken], 1, 0)).rejects.toMatchObject({ code: "RPC_BAD_ANSWER" });
});

it("subscribes again for a reader that has fallen far behind, instead of buffering all", async () => {
  const starts: number[] = [];
  const closed = Promise.withResolvers<void>();
  const url = await serve((from) => (starts.push(from), honest(1_500)(from)), closed.resolve);
  const heights: number[] = [];
  for await (const { height } of (await connect(url)).blocks({ fromHeight: 1 })) {
    await closed.promise;
    if (heights.push(height) === 1_500) break;
  }
  expect(heights).toEqual(Array.from({ length: 1_500 }, (_, i) => i + 1));
  expect(starts).toHaveLength(2);
});
