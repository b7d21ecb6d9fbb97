import { once } from "node:events";
import { connect } from "node:net";
import { gzipSync } from "node:zlib";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { TRANSACTION } from "@timecoin/protocol/test/sample-messages";
import { InvariantError } from "@timecoin/protocol/types/errors";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { FakeNode, fakeHash } from "../../test/fake-node.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { connectFrom } from "../../test/source-address.ts";
import { type HttpListener, listenHttp } from "../adapters/http/http-server.ts";
import { OneRequestATurn } from "../adapters/http/one-request-a-turn.ts";
import { REMEMBER_MS, Refusals } from "./refusals.ts";
import { ResponseBuffer } from "./response-buffer.ts";
import { createRpcApp, type RpcAppOptions } from "./rpc-app.ts";

let node: FakeNode;
let listener: HttpListener;
let isReady: boolean;
let nowMs: number;
let crashes: InvariantError[];
let metrics: RecordedMetrics;
let refusals: Refusals;
let resume: () => void;

beforeEach(() => start());

async function start(more: Partial<RpcAppOptions> = {}): Promise<void> {
  node = new FakeNode();
  metrics = new RecordedMetrics();
  crashes = [];
  isReady = true;
  const ignore = (): void => {};
  nowMs = 0;
  resume = ignore;
  refusals = new Refusals({ metrics, log: { warn: ignore }, monotonicMs: () => nowMs });
  const app = createRpcApp({
    refusals,
    api: node.api,
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    metrics: { count: ignore, gauge: ignore, observe: ignore },
    isReady: () => isReady,
    maxBatch: 10,
    maxBodyBytes: 1024,
    maxWaiting: 1,
    maxReadingBytes: 2_000,
    monotonicMs: () => nowMs,
    slowDown: (socket) => {
      if (!(socket instanceof OneRequestATurn)) return;
      socket.setPaused(true);
      resume = () => socket.setPaused(false);
    },
    cpuMs: () => performance.now(),
    crash: (error) => crashes.push(error),
    ...more,
  });
  listener = await listenHttp(app, { what: "RPC", host: "127.0.0.1", port: 0 });
}
afterEach(() => listener.close(0));

const CALL = '{"jsonrpc":"2.0","id":1,"method":"getblockcount"}';

async function post(body: string | Uint8Array<ArrayBuffer>, headers: Record<string, string> = {}) {
  const response = await fetch(listener.url, { method: "POST", body, headers });
  const text = await response.text();
  return {
    status: response.status,
    reply: (text === "" ? undefined : JSON.parse(text)) as unknown,
  };
}

it("responds to a POST of any content type with JSON", async () => {
  for (const type of ["application/json", "text/plain", "application/x-www-form-urlencoded"]) {
    expect(await post(CALL, { "content-type": type })).toEqual({
      status: 200,
      reply: { jsonrpc: "2.0", id: 1, result: 0 },
    });
  }
});

it("responds to notifications with 204", async () => {
  expect(await post('{"jsonrpc":"2.0","method":"uptime"}')).toEqual({
    status: 204,
    reply: undefined,
  });
});

it("sends the content type that wallets compare letter by letter", async () => {
  const response = await fetch(listener.url, { method: "POST", body: CALL });
  expect(response.headers.get("content-type")).toBe("application/json");
});

/** Opens a socket, writes `text` and gives what comes back, up to the end or `isEnough`. */
async function raw(text: string, isEnough: (got: string) => boolean): Promise<string> {
  const socket = connect(listener.port, "127.0.0.1");
  socket.write(text);
  let got = "";
  for await (const chunk of socket) {
    got += String(chunk);
    if (isEnough(got)) break;
  }
  socket.destroy();
  return got;
}

it("refuses a body whose declared length is too large before reading it", async () => {
  const head = "POST / HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 1025\r\n\r\n";
  const got = await raw(head, (text) => text.includes("RPC_BODY_TOO_LARGE"));
  expect(got).toMatch(/^HTTP\/1.1 413 /);
});

it("refuses a body without a length once it is above the limit", async () => {
  const head = "POST / HTTP/1.1\r\nhost: 127.0.0.1\r\ntransfer-encoding: chunked\r\n\r\n";
  const chunk = `400\r\n${" ".repeat(1024)}\r\n`;
  const got = await raw(head + chunk + chunk, (text) => text.includes("RPC_BODY_TOO_LARGE"));
  expect(got).toMatch(/^HTTP\/1.1 413 /);
});

it("drops a body of the client with the most bytes in flight, and responds to it", async () => {
  const head = "POST / HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 1000\r\n\r\n";
  const slow = [];
  for (const client of [2, 3, 3]) {
    const socket = connectFrom(`127.0.0.${client}`, listener.port);
    onTestFinished(() => void socket.destroy());
    // 2,000 bytes may be on their way.
    await new Promise((written) => socket.write(head + " ".repeat(900), written));
    expect(await post(CALL)).toMatchObject({ status: 200 });
    slow.push(socket);
  }
  const statuses = [];
  for (const socket of slow) {
    socket.write(CALL.padEnd(100));
    statuses.push(String(await once(socket, "data")).slice(9, 12));
  }
  expect(statuses).toEqual(["200", "429", "200"]);
  expect(metrics.value("rpc_refusals_total", { limit: "bodies", scope: "total" })).toBe(1);
});

it("refuses a body above the limit", async () => {
  expect(await post(" ".repeat(1025))).toMatchObject({
    status: 413,
    reply: { id: null, error: { code: -32600, data: { code: "RPC_BODY_TOO_LARGE" } } },
  });
});

it("refuses compressed bodies, unknown charsets and empty bodies", async () => {
  const gzip = Uint8Array.from(gzipSync(CALL));
  expect(await post(gzip, { "content-encoding": "gzip" })).toMatchObject({ status: 400 });
  expect(await post(CALL, { "content-type": "text/plain; charset=nope" })).toMatchObject({
    status: 400,
    reply: { error: { code: -32700 } },
  });
  const latin1 = Uint8Array.from(Buffer.from(CALL.replace("1", '"\xe9"'), "latin1"));
  expect(await post(latin1)).toMatchObject({ status: 400, reply: { error: { code: -32700 } } });
  expect(await post("")).toMatchObject({ reply: { error: { code: -32700 } } });
});

it.each(["/", "/health"])("reports at %s whether the node is ready", async (path) => {
  const url = listener.url + path;
  expect((await fetch(url, { method: "HEAD" })).status).toBe(200);
  expect(await (await fetch(url)).json()).toMatchObject({ ok: true });
  isReady = false;
  const unready = await fetch(url);
  expect([unready.status, await unready.json()]).toMatchObject([503, { ok: false }]);
});

it("formats batch responses for python-bitcoinrpc, and only for it", async () => {
  const python = { "user-agent": "AuthServiceProxy/0.1" };
  expect((await post(`[${CALL}]`, python)).reply).toEqual([{ result: 0, error: null, id: 1 }]);
  expect((await post(`[${Array(11).fill(CALL).join()}]`, python)).reply).toMatchObject([
    { error: { data: { code: "RPC_BATCH_TOO_LARGE" } } },
  ]);
  expect((await post(`[${CALL}`, python)).reply).toMatchObject([{ error: { code: -32700 } }]);
  expect((await post(`[${CALL}]`)).reply).toEqual([{ jsonrpc: "2.0", id: 1, result: 0 }]);
});

it("explains what to do for other methods and paths", async () => {
  const put = await fetch(listener.url, { method: "PUT" });
  expect([put.status, put.headers.get("allow")]).toEqual([405, "GET, HEAD, POST"]);
  expect((await fetch(`${listener.url}/other`, { method: "POST" })).status).toBe(404);
});

it("lets no web page read its responses", async () => {
  const response = await fetch(listener.url, {
    method: "POST",
    body: CALL,
    headers: { origin: "http://x" },
  });
  expect(response.headers.get("access-control-allow-origin")).toBeNull();
  expect(response.headers.get("x-powered-by")).toBeNull();
});

it("frees the slot of a waiting client that disconnects", async () => {
  const params = [toHex(fakeHash(1)), 120_000];
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "waitfortransaction", params });
  const gone = new AbortController();
  const waiting = fetch(listener.url, { method: "POST", body, signal: gone.signal });
  await expect.poll(() => node.listeners.size).toBe(1);
  expect(await post(body)).toMatchObject({ reply: { error: { code: -12 } } });
  gone.abort();
  await expect(waiting).rejects.toThrow();
  await expect.poll(() => node.listeners.size).toBe(0);
});

const PAYMENT = JSON.stringify({
  jsonrpc: "2.0",
  id: 1,
  method: "sendrawtransaction",
  params: [toHex(encodeTransaction(TRANSACTION))],
});
const requestOf = (body: string): string =>
  `POST / HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: ${body.length}\r\n\r\n${body}`;

it("sends Retry-After with RPC_BUSY, and reads that connection again only in its turn", async () => {
  node.windowTxs = 0;
  node.stopping.abort();
  const socket = connect(listener.port, "127.0.0.1");
  onTestFinished(() => void socket.destroy());
  socket.write(requestOf(CALL));
  await once(socket, "data");
  const head = vi.spyOn(node.api, "head");
  socket.write(requestOf(PAYMENT));
  expect(String(await once(socket, "data"))).toMatch(/^HTTP\/1.1 200 .*retry-after: 2\r\n/s);
  await new Promise((written) => socket.write(requestOf(CALL), written));
  expect((await post(CALL)).status).toBe(200);
  expect(head).toHaveBeenCalledTimes(1);
  resume();
  expect(String(await once(socket, "data"))).not.toContain("retry-after");
  expect(head).toHaveBeenCalledTimes(2);
});

it("holds back a flood on new connections, and serves reads and higher fees of its address", async () => {
  const held = Promise.withResolvers<void>();
  const delay = vi.fn(() => held.promise);
  await listener.close(0);
  await start({ delay, maxConnections: 100, maxPerAddress: 5 });
  node.windowTxs = 0;
  const flood = [];
  for (let sent = 1; sent <= 10; sent++) {
    flood.push(post(PAYMENT));
    await expect.poll(() => node.api.paymentQueue.size + delay.mock.calls.length).toBe(sent);
  }
  expect(delay).toHaveBeenLastCalledWith(1, true);
  expect((await post(CALL)).reply).toHaveProperty("result");
  node.skipsQueue = () => true;
  expect((await post(PAYMENT)).reply).toHaveProperty("result");
  held.resolve();
  node.stopping.abort();
  for (const refused of await Promise.all(flood))
    expect(refused).toMatchObject({ status: 200, reply: { id: 1, error: { code: -12 } } });
});

it("drops the waiting payments of a connection that closes, also pipelined ones", async () => {
  node.windowTxs = 0;
  const socket = connect(listener.port, "127.0.0.1");
  socket.write(requestOf(PAYMENT).repeat(2));
  await expect.poll(() => node.api.paymentQueue.size).toBe(2);
  socket.destroy();
  await expect.poll(() => node.api.paymentQueue.refused).toBe(2);
  expect(node.pending.size).toBe(0);
});

it("frees the bytes of a pipelined response that waits when its connection closes", async () => {
  await listener.close(0);
  await start({ responseLimits: { maxResponseBytes: 1_000, maxPendingBytes: 50 } });
  const params = [toHex(fakeHash(1)), 120_000];
  const wait = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "waitfortransaction", params });
  const socket = connect(listener.port, "127.0.0.1");
  const head = vi.spyOn(node.api, "head");
  socket.write(requestOf(wait));
  await expect.poll(() => node.listeners.size).toBe(1);
  head.mockClear();
  socket.write(requestOf(CALL));
  await expect.poll(() => head.mock.calls.length).toBe(1);
  expect(await post(CALL)).toMatchObject({ reply: { error: { data: { code: "RPC_BUSY" } } } });
  socket.resetAndDestroy();
  await expect.poll(() => node.listeners.size).toBe(0);
  expect(await post(CALL)).toMatchObject({ reply: { result: 0 } });
});

describe("behind a proxy", () => {
  const TRUSTED = { trustedProxies: ["127.0.0.1"] };
  const params = [toHex(fakeHash(1)), 120_000];
  const WAIT = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "waitfortransaction", params });
  const from = (client: number) => ({ "x-forwarded-for": `192.0.2.${client}` });
  const refused = (limit: string, scope: string): number =>
    metrics.value("rpc_refusals_total", { limit, scope });
  const restart = (more: Partial<RpcAppOptions>) => listener.close(0).then(() => start(more));
  const hold = (body: string, client: number): void =>
    void post(body, from(client)).catch(() => undefined);

  it("gives each client its share of requests, and serves health checks when it is full", async () => {
    const delay = vi.fn(() => Promise.resolve());
    await restart({ ...TRUSTED, maxConnections: 2, maxPerAddress: 1, delay });
    node.windowTxs = 0;
    hold(PAYMENT, 1);
    await expect.poll(() => node.api.paymentQueue.size).toBe(1);
    const busy = await fetch(listener.url, { method: "POST", body: CALL, headers: from(1) });
    expect([busy.status, busy.headers.get("retry-after"), await busy.json()]).toMatchObject([
      429,
      "1",
      { error: { message: expect.stringContaining("192.0.2.1"), data: { code: "RPC_BUSY" } } },
    ]);
    hold(PAYMENT, 2);
    await expect.poll(() => node.api.paymentQueue.size).toBe(2);
    expect((await post(CALL, from(3))).status).toBe(429);
    expect((await fetch(`${listener.url}/health`)).status).toBe(200);
    expect([refused("requests", "client"), refused("requests", "total")]).toEqual([1, 1]);
    expect(delay).toHaveBeenCalledTimes(1);
    expect(refusals.limitedPeer).toBeUndefined();
  });

  it("lets an untrusted one read beside its waits, and shows it for a while", async () => {
    await restart({ maxConnections: 4, maxPerAddress: 1, maxWaiting: 4 });
    hold(WAIT, 1);
    await expect.poll(() => node.listeners.size).toBe(1);
    const busy = await fetch(listener.url, { method: "POST", body: WAIT, headers: from(2) });
    expect([busy.status, busy.headers.get("retry-after")]).toEqual([200, "1"]);
    expect(await post(WAIT)).toMatchObject({ reply: { error: { code: -12 } } });
    expect(await post(CALL, from(3))).toMatchObject({ reply: { result: 0 } });
    expect(refused("waits", "client")).toBe(2);
    expect(refusals.limitedPeer).toEqual({ address: "127.0.0.1", forwards: true });
    nowMs += REMEMBER_MS;
    expect(refusals.limitedPeer).toBeUndefined();
  });

  it("delays a refused payment's response, and not the connection's next client", async () => {
    const [slowDown, delay] = [vi.fn(), vi.fn(() => Promise.resolve())];
    await restart({ ...TRUSTED, slowDown, delay });
    node.windowTxs = 0;
    node.stopping.abort();
    expect(await post(PAYMENT, from(1))).toMatchObject({ reply: { error: { code: -12 } } });
    expect([slowDown.mock.calls, delay.mock.calls]).toEqual([[], [[1, false]]]);
  });

  it("leaves response bytes to others while one client does not read", () => {
    const buffer = new ResponseBuffer({ maxResponseBytes: 8, maxPendingBytes: 24 });
    const [first, second] = [buffer.open("slow"), buffer.open("slow")];
    for (const share of [first, second]) expect(share.hasSpace() && share.add(8)).toBe(true);
    expect(["slow", "other"].map((key) => buffer.open(key).hasSpace())).toEqual([false, true]);
    first.end();
    expect(buffer.open("slow").hasSpace()).toBe(true);
  });
});

it("hands a broken invariant to the daemon", async () => {
  (node.api as { head: unknown }).head = () => {
    throw new InvariantError("x");
  };
  const gone = new AbortController();
  const reply = fetch(listener.url, { method: "POST", body: CALL, signal: gone.signal });
  await expect.poll(() => crashes.length).toBe(1);
  gone.abort();
  await expect(reply).rejects.toThrow();
});
