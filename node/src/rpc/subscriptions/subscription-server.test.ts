import { once } from "node:events";
import { request } from "node:http";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { TRANSACTION } from "@timecoin/protocol/test/sample-messages";
import { EVENTS, ServerMessage } from "@timecoin/sdk/node/subscription-schema";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { type ClientOptions, WebSocket } from "ws";
import { FakeNode } from "../../../test/fake-node.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import { connectFrom } from "../../../test/source-address.ts";
import { listenHttp } from "../../adapters/http/http-server.ts";
import { createRpcApp } from "../rpc-app.ts";
import { SUBSCRIPTION_LIMITS, type SubscriptionLimits } from "./limits.ts";
import { SubscriptionServer } from "./subscription-server.ts";

const PAGE = "https://shop.example";
const SOON = { interval: 5 };

async function serve(limits: Partial<SubscriptionLimits> = {}, corsOrigins = [PAGE]) {
  const [node, metrics, errors] = [new FakeNode(), new RecordedMetrics(), [] as unknown[]];
  const clock = { base: 1, skippedMs: 0 };
  const ignore = (): void => {};
  const error = (fields: unknown): void => void errors.push(fields);
  const options = {
    api: { ...node.api, store: { ...node.api.store, base: () => clock.base } },
    log: { debug: ignore, info: ignore, warn: ignore, error },
    metrics,
    corsOrigins,
    trustedProxies: ["127.0.0.3"],
    monotonicMs: () => performance.now() + clock.skippedMs,
    cpuMs: () => 0,
    crash: error,
  };
  const webSockets = new SubscriptionServer({
    ...options,
    maxSubscribers: 3,
    maxSubscribedAddresses: 1,
    limits: { ...SUBSCRIPTION_LIMITS, ...limits },
  });
  const app = createRpcApp({ ...options, isReady: () => true, maxBatch: 1, maxBodyBytes: 1024 });
  const address = { what: "RPC", host: "127.0.0.1", port: 0, maxPerAddress: 2 };
  const listener = await listenHttp(app, { ...address, corsOrigins, webSockets });
  onTestFinished(() => listener.close(0));
  const commit = (count: number): void =>
    Array.from({ length: count }).forEach(() => node.commit([]));
  const open = (more: ClientOptions = {}, path = "") => clientOf(listener.url + path, more);
  const openFrom = (source: string, headers: Record<string, string> = {}) =>
    open({ createConnection: () => connectFrom(source, listener.port), headers });
  return { node, metrics, errors, clock, listener, commit, open, openFrom };
}

async function clientOf(url: string, options: ClientOptions) {
  const ws = new WebSocket(url, options);
  const messages: ReturnType<typeof ServerMessage.parse>[] = [];
  ws.on("message", (data: Buffer) =>
    messages.push(ServerMessage.parse(JSON.parse(data.toString()))),
  );
  const closed = new Promise<number>((resolve) => ws.once("close", resolve));
  await once(ws, "open");
  const responses = () => messages.filter((one) => "id" in one);
  const send = async (text: string) => {
    const count = responses().length;
    ws.send(text);
    while (responses().length === count) await once(ws, "message");
    return responses().at(-1);
  };
  const call = (method: string, params: unknown) =>
    send(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
  const events = () =>
    messages.flatMap((one) => ("method" in one && one.method === "event" ? [one.params.data] : []));
  const heights = () => events().map((data) => EVENTS.blocks.parse(data).height);
  return { ws, messages, closed, send, call, events, heights };
}

const failure = (code: string) => ({ error: { data: { code } } });
const range = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => from + i);

it("sends old and new blocks without a gap, waits for a future one, and closes with 1001", async () => {
  const { commit, open, listener } = await serve();
  commit(600);
  const [old, next, future] = [await open(), await open(), await open()];
  await old.call("subscribe", { topic: "blocks", fromHeight: 0 });
  await next.call("subscribe", { topic: "blocks" });
  await future.call("subscribe", { topic: "blocks", fromHeight: 608 });
  commit(10);
  await expect.poll(old.heights, SOON).toEqual(range(1, 610));
  await expect.poll(next.heights, SOON).toEqual(range(601, 610));
  await expect.poll(future.heights, SOON).toEqual(range(608, 610));
  await listener.close(1_000);
  expect(await old.closed).toBe(1001);
});

it("reports a transaction once, whether it is final before or after the request, and the round", async () => {
  const { node, open } = await serve();
  const client = await open();
  const txid = toHex(txidOf(TRANSACTION.body));
  await client.call("subscribe", { topic: "transaction", txid: `0x${txid.toUpperCase()}` });
  node.commit([TRANSACTION]);
  await client.call("subscribe", { topic: "transaction", txid });
  const ended = () => client.messages.filter((one) => "method" in one && one.method === "ended");
  await expect.poll(ended, SOON).toHaveLength(2);
  await client.call("subscribe", { topic: "rounds" });
  await expect.poll(client.events, SOON).toHaveLength(3);
  node.commit([]);
  const final = { txid, height: 1 };
  await expect
    .poll(client.events, SOON)
    .toMatchObject([final, final, { height: 2 }, { height: 3 }]);
  client.ws.close();
  await expect.poll(() => node.listeners.size, SOON).toBe(0);
});

it("refuses a pruned height and too many subscriptions, and frees one on unsubscribe", async () => {
  const { commit, open, clock } = await serve({ perConnection: 1 });
  commit(9);
  clock.base = 5;
  const { call } = await open();
  const blocks = (fromHeight: number) => call("subscribe", { topic: "blocks", fromHeight });
  expect(await blocks(4)).toMatchObject(failure("RPC_NOT_FOUND"));
  expect(await blocks(5)).toMatchObject({ result: { subscription: 1 } });
  expect(await blocks(5)).toMatchObject(failure("SUBSCRIPTION_LIMIT"));
  expect(await call("unsubscribe", { subscription: 1 })).toMatchObject({ result: true });
  expect(await blocks(5)).toMatchObject({ result: { subscription: 2 } });
});

it("sends one window to a client that confirms nothing, and then drops it with a reason", async () => {
  const limits = { windowBytes: 8_192, heartbeatMs: 50, readTimeoutMs: 600_000 };
  const { commit, open, clock, metrics } = await serve(limits);
  commit(100);
  const slow = await open({ autoPong: false });
  const pinged = once(slow.ws, "ping");
  await slow.call("subscribe", { topic: "blocks", fromHeight: 1 });
  await pinged;
  slow.ws.pong("a guess");
  await expect
    .poll(() => slow.messages, SOON)
    .toContainEqual(expect.objectContaining({ method: "heartbeat" }));
  clock.skippedMs = limits.readTimeoutMs;
  expect(await slow.closed).toBe(4000);
  expect(slow.heights().length).toBeLessThan(20);
  expect(metrics.value("rpc_subscribers_dropped_total", { reason: "slow" })).toBe(1);
});

it.each([
  [1003, (ws: WebSocket) => ws.send(Buffer.of(1))],
  [1007, (ws: WebSocket) => ws.send(Buffer.of(0xff), { binary: false })],
  [1008, (ws: WebSocket) => range(1, 50).forEach(() => ws.ping())],
  [1009, (ws: WebSocket) => ws.send("x".repeat(20_000))],
])("closes with %i after bad input", async (code, misbehave) => {
  const { ws, closed } = await (await serve({ messageBurst: 5, messagesPerSec: 0.01 })).open();
  misbehave(ws);
  expect(await closed).toBe(code);
});

it("keeps subscribers out of the slots of calls, and lets no address keep another out", async () => {
  const { open, openFrom, listener } = await serve();
  const [first] = [await open(), await open(), await open()];
  await expect(open()).rejects.toThrow("429");
  expect((await fetch(listener.url)).status).toBe(200);
  await openFrom("127.0.0.2");
  expect(await first?.closed).toBe(1013);
});

it("counts the subscribers of a trusted proxy by client, and believes nobody else", async () => {
  const { open, openFrom } = await serve();
  const as = (source: string, client: string) => openFrom(source, { "x-forwarded-for": client });
  const first = await as("127.0.0.3", "127.0.0.1");
  await as("127.0.0.3", "127.0.0.1");
  await open();
  await expect(as("127.0.0.1", "192.0.2.1")).rejects.toThrow("429");
  await as("127.0.0.3", "192.0.2.1");
  expect(await first.closed).toBe(1013);
});

it("checks the origin, the Host header and the path of a handshake", async () => {
  const { open } = await serve();
  await open({ origin: PAGE });
  await expect(open({ origin: "https://other.example" })).rejects.toThrow("403");
  await expect(open({ headers: { host: "other.example" } })).rejects.toThrow("403");
  await expect(open({}, "/other")).rejects.toThrow("404");
  await expect((await serve({}, [])).open({ origin: PAGE })).rejects.toThrow("403");
});

it("sends CORS headers only to listed pages, also with errors, and serves a call that offers h2c", async () => {
  const [on, off] = [await serve(), await serve({}, [])];
  const ask = async (url: string, method: string, headers: Record<string, string>) => {
    const body = method === "POST" ? '{"id":1,"method":"uptime"}' : undefined;
    const [response] = await once(
      request(url, { method, headers, agent: false }).end(body),
      "response",
    );
    return [response.resume().statusCode, response.headers["access-control-allow-origin"]];
  };
  const { url } = on.listener;
  expect(await ask(url, "OPTIONS", { origin: PAGE })).toEqual([204, PAGE]);
  expect(await ask(url, "POST", { origin: PAGE })).toEqual([200, PAGE]);
  expect(await ask(url, "PUT", { origin: PAGE })).toEqual([405, PAGE]);
  expect(await ask(url, "POST", { origin: PAGE, host: "other.example" })).toEqual([403, PAGE]);
  expect(await ask(url, "OPTIONS", { origin: "https://other.example" })).toEqual([405, undefined]);
  expect(await ask(off.listener.url, "POST", { origin: PAGE })).toEqual([200, undefined]);
  expect(await ask(url, "POST", { connection: "upgrade", upgrade: "h2c" })).toEqual([
    200,
    undefined,
  ]);
});

it("answers every text with one response of the protocol, and never with an internal error", async () => {
  const unlimited = { messageBurst: 1e9, bytesPerSec: 1e9, maxMessageBytes: 1e6 };
  const { commit, open, errors } = await serve(unlimited);
  commit(10);
  const any = fc.jsonValue({ maxDepth: 2 });
  const mostly = (...values: unknown[]) =>
    fc.oneof({ arbitrary: fc.constantFrom(...values), weight: 6 }, { arbitrary: any, weight: 1 });
  const params = fc.oneof(
    fc.record({ topic: mostly("blocks"), fromHeight: mostly(0, 5, -1, 2 ** 53 - 1, 0.5) }),
    fc.record({ topic: mostly("address"), address: fc.string(), after: mostly("1:2", "1") }),
    fc.record({ topic: mostly("transaction"), txid: mostly("ab".repeat(32), "ab") }),
    fc.record({ topic: mostly("rounds") }),
    fc.record({ subscription: mostly(0, 1, 2) }),
    any,
  );
  const method = mostly("subscribe", "subscribe", "unsubscribe", "uptime");
  const requests = fc.record({ jsonrpc: mostly("2.0"), id: mostly(1, "a"), method, params });
  const texts = fc.oneof(
    fc.string(),
    fc.json(),
    ...range(1, 4).map(() => requests.map((one) => JSON.stringify(one))),
  );
  const property = fc.property(fc.array(texts, { maxLength: 30 }), async (all) => {
    const client = await open();
    for (const text of all) await client.send(text);
    client.ws.close();
    await client.closed;
    expect(client.messages.filter((one) => "id" in one)).toHaveLength(all.length);
    expect(errors).toEqual([]);
  });
  await fc.assert(property, { numRuns: 100 });
});
