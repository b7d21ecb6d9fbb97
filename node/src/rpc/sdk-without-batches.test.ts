// The SDK and time-cli behind a proxy that refuses JSON-RPC batches.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { connect } from "@timecoin/sdk";
import { Endpoint } from "@timecoin/sdk/client/endpoint";
import { createNetworkClient, NetworkGuard } from "@timecoin/sdk/client/network-client";
import { callBatch, rpcCall } from "@timecoin/sdk/client/rpc-client";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { NODE, RICH } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { memoryFetch, runInMemory } from "../../test/memory-cli.ts";
import { errorObject } from "./error-numbers.ts";

const PROXY_URL = "http://proxy.invalid";
const TO = addressOf(NODE.publicKey, "testnet");

let node: LedgerNode;
/** The result of getblockchaininfo. */
let chain: unknown;
/** The bodies of all requests. */
let bodies: string[];
/** Responds in place of the node, unless it returns undefined. */
let filter: (body: string) => Response | undefined;

const proxy: typeof fetch = async (url, request) => {
  const body = request?.body as string;
  bodies.push(body);
  return filter(body) ?? (await memoryFetch({ node }, () => node.settle())(url, request));
};
const isBatch = (body: string): boolean => body.startsWith("[");
const page = (status: number): Response => new Response("refused", { status });
const rpcError = (id: number | null, error = { code: -32600, message: "no batches" }) => ({
  jsonrpc: "2.0",
  id,
  error,
});
const ACCESS = { fetch: proxy, batch: false };
const endpoint = (): Endpoint => new Endpoint(PROXY_URL, ACCESS);
const clientWith = (guard = new NetworkGuard()) =>
  createNetworkClient(endpoint(), guard, { timeoutMs: 60_000 });

beforeEach(() => {
  [node, bodies] = [new LedgerNode(4), []];
  node.reward(RICH, 500_000_000n, 900_000_000n);
  filter = (body) => (isBatch(body) ? page(400) : undefined);
});

it.each<[string, () => Response]>([
  ["status 400", () => page(400)],
  ["status 403", () => page(403)],
  ["status 500", () => page(500)],
  ["a page with status 200", () => page(200)],
  ["one error", () => Response.json(rpcError(null))],
  ["one error with status 400", () => Response.json(rpcError(null), { status: 400 })],
  ["a list of one error", () => Response.json([rpcError(0)])],
  [
    "an error for each call but the first",
    () => Response.json([{ jsonrpc: "2.0", id: 0, result: chain }, rpcError(1)]),
  ],
  ["an error for each call", () => Response.json([rpcError(0), rpcError(1)])],
  [
    "a node's limit of one call",
    () => Response.json(rpcError(null, errorObject("RPC_BATCH_TOO_LARGE", "at most 1"))),
  ],
])("names the option if batches are refused with %s", async (_, refusal) => {
  chain = await clientWith().call("getblockchaininfo", {});
  filter = (body) => (isBatch(body) ? refusal() : undefined);
  const network = await connect(PROXY_URL, { fetch: proxy, timeoutMs: 0 });
  await expect(network.send({ from: RICH, to: TO, amount: "1" })).rejects.toMatchObject({
    action: expect.stringContaining("batch: false"),
  });
  expect(bodies.filter((body) => body.includes("sendrawtransaction"))).toEqual([]);
});

it.each([401, 504])("does not blame batches for status %d", async (status) => {
  filter = (body) => (isBatch(body) ? page(status) : undefined);
  const network = await connect(PROXY_URL, { fetch: proxy, timeoutMs: 0 });
  await expect(network.balance(TO)).rejects.toMatchObject({
    action: expect.not.stringContaining("batch"),
  });
});

it("pays once without batches", async () => {
  const network = await connect(PROXY_URL, ACCESS);
  await network.send({ from: RICH, to: TO, amount: "1" });
  bodies = [];
  expect(await network.balance(TO)).toBe("1");
  expect(bodies.map(isBatch)).toEqual([false, false, false]);
});

it("pays once with time-cli, although the check after the submission fails", async () => {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-single-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const key = join(directory, "key");
  writeFileSync(key, formatSeed(RICH.seed), { mode: 0o600 });
  filter = (body) =>
    isBatch(body) || /^{.*sendrawtransaction/.test(bodies.at(-2) ?? "") ? page(400) : undefined;
  const setup = { node, io: { fetch: proxy }, onWait: () => node.settle() };
  const send = ["send", TO, "1", "--key", key];
  expect(JSON.stringify(await runInMemory(send, setup))).toContain("add --no-batch");
  expect(await runInMemory([...send, "--no-batch"], setup)).toMatchObject({ code: 0 });
  node.settle();
  expect(await (await connect(PROXY_URL, ACCESS)).balance(TO)).toBe("1");
});

it("returns the result or error of each call of callBatch", async () => {
  const responses = await callBatch(endpoint(), [rpcCall("nothing"), rpcCall("getblockcount")]);
  expect(responses).toMatchObject([{ error: { code: -32601 } }, { result: node.blocks.length }]);
});

it.each([
  ["before", { genesisHash: "ab".repeat(32) }, "CLI_CHAIN_MISMATCH"],
  ["after", { genesisHash: "ab".repeat(32) }, "CLI_CHAIN_MISMATCH"],
  ["before", { caughtUp: false }, "NODE_BEHIND"],
  ["after", { blocks: 0 }, "NODE_BEHIND"],
])("refuses a result if the check %s the call has %o", async (when, change, code) => {
  node.settle();
  const guard = new NetworkGuard();
  guard.noteFinal(1);
  const client = clientWith(guard);
  const result = { ...((await client.call("getblockchaininfo", {})) as object), ...change };
  await client.call("getblockcount", {});
  bodies = [];
  const position = when === "before" ? 0 : 2;
  filter = () =>
    (bodies.length - 1) % 3 === position
      ? Response.json({ jsonrpc: "2.0", id: 1, result })
      : undefined;
  await expect(client.call("getblockcount", {})).rejects.toMatchObject({ code });
});
