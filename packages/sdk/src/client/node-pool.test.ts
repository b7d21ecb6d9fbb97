import { expect, it, vi } from "vitest";
import { connect } from "../paying-network.ts";
import { NodePool } from "./node-pool.ts";

const CHAIN = {
  chainId: "test",
  genesisHash: "ab".repeat(32),
  profile: "Devnet",
  blocks: 1,
  baseHeight: 1,
  bestblockhash: "cd".repeat(32),
  timeMs: 0,
  caughtUp: true,
};
const BUSY = {
  code: -12,
  message: "busy",
  data: { code: "RPC_BUSY", action: "wait", retryAfterMs: 1_000 },
};

it.each([
  ["at once after a node's 429", 429, 0],
  ["after a pause if the network is busy", 200, 1],
])("goes on to the next node %s", async (_, status, pauses) => {
  const pool = new NodePool({
    urls: ["http://full.invalid", "http://free.invalid"],
    genesisHash: undefined,
    requestTimeoutMs: 60_000,
    fetch: (url) =>
      Promise.resolve(
        url.includes("full")
          ? Response.json({ jsonrpc: "2.0", id: null, error: BUSY }, { status })
          : Response.json({ jsonrpc: "2.0", id: 1, result: CHAIN }),
      ),
  });
  const delaysMs: number[] = [];
  const url = await pool.run((node) => Promise.resolve(node.url), {
    signal: undefined,
    leftMs: () => 60_000,
    pause: (delayMs) => Promise.resolve(void delaysMs.push(delayMs)),
  });
  expect([url, delaysMs.length]).toEqual([expect.stringContaining("free"), pauses]);
});

it.each([
  ["waits for a node that responds with 429", 429, 60_000, ["test", 2]],
  ["gives up on a 429 when its time is over", 429, 0, ["RPC_BUSY", 1]],
  ["does not repeat another failure", 502, 60_000, ["RPC_BAD_ANSWER", 1]],
])("connect() %s", async (_, status, timeoutMs, outcomeAndRequests) => {
  const refusal = { jsonrpc: "2.0", id: null, error: BUSY };
  const fetch = vi
    .fn(() => Promise.resolve(Response.json({ jsonrpc: "2.0", id: 1, result: CHAIN })))
    .mockResolvedValueOnce(
      Response.json(status === 429 ? refusal : {}, { status, headers: { "retry-after": "0" } }),
    );
  const result = await connect("http://node.invalid", { fetch, timeoutMs }).then(
    ({ chainId }) => chainId,
    ({ code }) => code,
  );
  expect([result, fetch.mock.calls.length]).toEqual(outcomeAndRequests);
});
