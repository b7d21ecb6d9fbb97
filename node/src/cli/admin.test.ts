import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { FakeNode, NODE } from "../../test/fake-node.ts";
import { memoryFetch } from "../../test/memory-cli.ts";
import { TO } from "../../test/paying-client.ts";
import { type HttpListener, listenHttp } from "../adapters/http/http-server.ts";
import { openNodeIdentity } from "../adapters/ws-transport/handshake/node-identity.ts";
import { writeDevnet } from "../devnet/devnet-files.ts";
import { devnetPaths } from "../devnet/devnet-plan.ts";
import { runCli } from "./program.ts";

const TOKEN = "t".repeat(40);
const NODE_ID = nodeIdOf(NODE.publicKey);

let listener: HttpListener;
let directory: string;
let seen: { line: string; authorization: string | undefined; body: string }[];
let reply: object;
let respond: (response: ServerResponse) => void;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-admin-"));
  writeFileSync(join(directory, "token"), `${TOKEN}\n`);
  seen = [];
  reply = { ok: true };
  respond = (response) => response.end(JSON.stringify(reply));
  const identity = openNodeIdentity(Uint8Array.from(NODE.seed));
  listener = await listenHttp(
    (request, response) => {
      let body = "";
      request.on("data", (chunk: Buffer) => {
        body += chunk.toString();
      });
      request.on("end", () => {
        const { authorization } = request.headers;
        seen.push({ line: `${request.method} ${request.url}`, authorization, body });
        respond(response);
      });
    },
    { what: "admin", host: "127.0.0.1", port: 0, tls: identity.serverOptions() },
  );
});
afterEach(async () => {
  await listener.close(0);
  rmSync(directory, { recursive: true });
});

async function run(line: string, env: Record<string, string | undefined> = {}) {
  let [out, err] = ["", ""];
  const io = {
    env: { TIME_ADMIN_URL: listener.url, TIME_ADMIN_TOKEN_FILE: join(directory, "token"), ...env },
    out: (text: string) => void (out += text),
    err: (text: string) => void (err += text),
    handedOver: () => undefined,
    fetch: globalThis.fetch,
    randomBytes: (sizeBytes: number) => new Uint8Array(sizeBytes),
    nowMs: () => 0,
    monotonicMs: () => 0,
    pause: () => Promise.resolve(),
    timedEntry: "",
  };
  return { code: await runCli(line.split(" "), io, "1"), out, err };
}

it.each([
  ["log-level", "GET /log-level", ""],
  ["log-level debug", "PUT /log-level", '{"level":"debug"}'],
  ["log-level WARN --for 10m", "PUT /log-level", '{"level":"warn","durationMs":600000}'],
  ["add-peer x@y:1", "POST /peers", '{"address":"x@y:1"}'],
  ["drop-peer abc", "DELETE /peers/abc", ""],
  ["set-ban 10.0.0.0/8 60", "PUT /bans", '{"target":"10.0.0.0/8","durationMs":60000}'],
  ["set-ban 10.0.0.1", "PUT /bans", '{"target":"10.0.0.1","durationMs":86400000}'],
  ["lift-ban 10.0.0.0/8", "POST /bans/lift", '{"target":"10.0.0.0/8"}'],
  ["clear-bans", "DELETE /bans", ""],
  ["list-banned", "GET /bans", ""],
  ["drain on", "PUT /drain", '{"draining":true}'],
  ["drain off", "PUT /drain", '{"draining":false}'],
  ["reload", "POST /reload", ""],
  ["list-faults", "GET /faults", ""],
  [
    "set-fault slow network delayMs=250 direction=Egress peers=ab,cd --ttl 9",
    "PUT /faults/slow",
    '{"ttlMs":9000,"network":{"delayMs":250,"direction":"Egress","peers":["ab","cd"]}}',
  ],
  ["set-fault cut partition", "PUT /faults/cut", '{"ttlMs":60000,"partition":{}}'],
  ["end-faults cut", "DELETE /faults/cut", ""],
  ["end-faults", "DELETE /faults", ""],
  ["measure-links", "GET /links", ""],
])("%s is %s with the token", async (command, line, body) => {
  const { code, out, err } = await run(`${command} --node-id ${NODE_ID}`);
  expect([err, code, out]).toEqual(["", 0, "ok: true\n"]);
  expect(seen).toEqual([{ line, authorization: `Bearer ${TOKEN}`, body }]);
});

it("sends the token to no other node, and to no other machine without a node id", async () => {
  const other = await run(`reload --node-id ${"ab".repeat(20)}`);
  expect(other.code).toBe(4);
  expect(other.err).toContain(`error ADMIN_IDENTITY: ${listener.url} shows node id ${NODE_ID}`);
  const far = await run("reload", { TIME_ADMIN_URL: "https://node.example:24104" });
  expect([far.code, far.err.includes("--node-id is required")]).toEqual([2, true]);
  expect((await run("reload", { TIME_ADMIN_URL: "http://127.0.0.1:1" })).code).toBe(2);
  expect(seen).toEqual([]);
});

it("passes on the node's refusal, and shows the token nowhere", async () => {
  reply = { error: { code: "ADMIN_UNAUTHORIZED", message: "no", action: "Send the token." } };
  const { code, out, err } = await run("reload");
  expect([code, err]).toEqual([5, "error ADMIN_UNAUTHORIZED: no\nnext: Send the token.\n"]);
  expect(out + err).not.toContain(TOKEN);
});

it("gives up on a node that switches protocols", async () => {
  respond = (response) => response.writeHead(101, { Connection: "Upgrade", Upgrade: "x" }).end();
  expect((await run("reload")).err).toMatch(/ADMIN_UNREACHABLE.*closed without a response/);
});

it("gives up on a response that never ends", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  respond = (response) => {
    const drip = setInterval(() => {
      response.write(" ");
      vi.advanceTimersByTime(4_000);
    }, 10);
    response.on("close", () => clearInterval(drip));
  };
  expect((await run("reload")).err).toContain("ADMIN_UNREACHABLE");
});

it("lists bans by the token where one is given, and by RPC where none is", async () => {
  const withoutToken = { TIME_ADMIN_TOKEN_FILE: undefined };
  const byFlag = await run(`list-banned --token-file ${join(directory, "token")}`, withoutToken);
  expect([byFlag.code, seen.length]).toEqual([0, 1]);
  const byRpc = await run("--rpc-url http://127.0.0.1:1 list-banned", withoutToken);
  expect([byRpc.code, seen.length]).toEqual([4, 1]);
  expect(byRpc.err).toContain("http://127.0.0.1:1");
});

it("refuses words that are none", async () => {
  for (const line of [
    "drain maybe",
    "log-level loud",
    "log-level debug --for soon",
    "log-level --for 1m",
    "log-level debug --node node-1",
    "log-level debug --devnet x --token-file y",
    "set-ban 10.0.0.1 0",
    "set-fault x network 5",
  ]) {
    expect((await run(line)).code).toBe(2);
  }
  expect(seen).toEqual([]);
});

/** A devnet of two whose admin APIs are both the listener. */
function devnet(hasAdmin: boolean): string {
  const folder = join(directory, "net");
  mkdirSync(folder);
  const ports = { host: "127.0.0.1", p2pPort: 1, rpcPort: 2, opsPort: listener.port - 1 };
  const nodes = ["node-1", "node-2"].map((name) => ({ name, ...ports }));
  const spec = { nodes, accounts: 1, amount: "1", parameters: {}, nowMs: 1, hasAdmin };
  writeDevnet({
    ...spec,
    directory: folder,
    logLevel: "info",
    randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
  });
  return folder;
}

it("changes the other nodes of a devnet if one fails, and names that one", async () => {
  const folder = devnet(true);
  rmSync(devnetPaths(folder).adminToken("node-1"));
  reply = { level: "debug" };
  const { code, out, err } = await run(`--json log-level debug --devnet ${folder}`);
  expect(JSON.parse(out)).toEqual([
    { node: "node-1", error: expect.stringContaining("the admin token") },
    { node: "node-2", level: "debug" },
  ]);
  expect([code, err]).toEqual([3, expect.stringContaining("not confirmed on node-1")]);
});

it.each(["", " --no-wait"])(
  "reports the node's payment as final although its block is pruned%s",
  async (flag) => {
    const txid = "ab".repeat(32);
    const node = new FakeNode();
    node.rulesVersion = 4;
    Object.assign(node.api.store, { base: () => 2 });
    const intercept = (method: string) => (method === "sendtoaddress" ? txid : undefined);
    const serve = memoryFetch({ node, intercept }, () => expect.unreachable());
    respond = (response) =>
      void serve("", { body: seen.at(-1)?.body ?? "" }).then(async (one) =>
        response.end(await one.text()),
      );
    const { code, out } = await run(
      `--json send-to-address ${TO} 1 --request-id a --timeout 0${flag}`,
    );
    expect([code, JSON.parse(out)]).toEqual([
      0,
      { txid, requestId: "a", final: true, status: "final" },
    ]);
  },
);

it("says what log-level lacks: a target, a devnet, a node or the tokens", async () => {
  const bare = await run("log-level debug", { TIME_ADMIN_TOKEN_FILE: undefined });
  expect(bare).toMatchObject({ code: 2, err: expect.stringContaining("--devnet DIR") });
  const missing = join(directory, "missing");
  expect((await run(`log-level --devnet ${missing}`)).err).toContain("holds no devnet");
  expect(existsSync(missing)).toBe(false);
  const folder = devnet(false);
  expect((await run(`log-level --devnet ${folder} --node x`)).err).toContain("node-1, node-2");
  expect((await run(`log-level --devnet ${folder}`)).err).toContain("have no admin token");
  expect(seen).toEqual([]);
});
