// The SDK and time-cli against two real networks, behind a proxy that requires a login, changes its target or lags.

import { writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { inspect } from "node:util";
import {
  type CodedError,
  type ConnectOptions,
  connect,
  formatKey,
  generateKey,
} from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import { execa } from "execa";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { programPath } from "../../tools/programs/program-path.ts";
import { type Refusal, UnreliableProxy } from "../harness/processes/unreliable-proxy.ts";

const SECRET = "s3cret-of-the-proxy";
const LOGIN = { authorization: `Bearer ${SECRET}` };

let devnet: TestDevnet;
let other: TestDevnet;
let proxy: UnreliableProxy;
/** A server that must receive no credentials. */
let outsider: UnreliableProxy;
let seenByOutsider: string[];

const urlOf = ({ nodes }: TestDevnet): string => nodes[0]?.rpcUrl ?? "";
const payer = () => devnet.accounts[0]?.key ?? expect.unreachable("no account");
const newAddress = (): string => devnet.network.addressOf(generateKey());
const failureOf = (work: Promise<unknown>): Promise<CodedError> =>
  work.then(
    () => expect.unreachable("it succeeded"),
    (error: CodedError) => error,
  );

const cli = (env: Record<string, string>, ...args: string[]) =>
  execa(process.execPath, [programPath("time-cli"), "--json", ...args], {
    env: { TIME_RPC_URL: proxy.url, TIME_FAUCET_URL: outsider.url, ...env },
    reject: false,
    all: true,
  });

/** An error page that repeats the request, as some proxies have. */
const echo = (status: number, { url, headers }: IncomingMessage): Refusal => ({
  status,
  body: `${headers.authorization} ${url}`,
});
const needLogin = (request: IncomingMessage): Refusal | undefined =>
  request.headers.authorization === LOGIN.authorization || request.url === `/?key=${SECRET}`
    ? undefined
    : echo(401, request);

beforeAll(async () => {
  const start = () => startDevnet({ timed: [process.execPath, programPath("timed")] });
  [devnet, other] = await Promise.all([start(), start()]);
});
beforeEach(async () => {
  proxy = await UnreliableProxy.start(urlOf(devnet));
  outsider = await UnreliableProxy.start(devnet.faucetUrl ?? "");
  seenByOutsider = [];
  outsider.refusalOf = ({ rawHeaders, url }) =>
    void seenByOutsider.push(`${url} ${rawHeaders.join()}`);
});
afterEach(() => {
  proxy.close();
  outsider.close();
});
afterAll(() => Promise.all([devnet.stop(), other.stop()]));

describe("behind a login", () => {
  it.each<[string, string, ConnectOptions]>([
    ["headers", "", { headers: new Headers(LOGIN) }],
    ["a function", "", { headers: () => Promise.resolve(LOGIN) }],
    ["the query string", `/?key=${SECRET}`, {}],
    [
      "fetch and webSocket",
      "",
      {
        fetch: (url, init) => fetch(url, { ...init, headers: { ...init.headers, ...LOGIN } }),
        webSocket: (url) => new WebSocket(`${url}?key=${SECRET}`),
      },
    ],
  ])("calls and subscribes with %s, which the faucet does not get", async (_, query, options) => {
    proxy.refusalOf = needLogin;
    const network = await connect(proxy.url + query, { ...options, faucet: outsider.url });
    const address = newAddress();
    const payments = network.payments(address);
    const { txid } = await network.fund(address, "1");
    expect((await payments.next()).value).toMatchObject({ txid });
    await payments.return();
    expect(seenByOutsider).toEqual([expect.not.stringContaining(SECRET)]);
  });

  it("keeps the status, gives advice for it, and shows no credential", async () => {
    const rpcError = JSON.stringify({
      jsonrpc: "2.0",
      id: null,
      error: { code: -1, message: SECRET },
    });
    const cases: [Partial<Refusal>, string, RegExp][] = [
      [{ status: 401 }, "RPC_BAD_ANSWER", /option headers/],
      [{ status: 403 }, "RPC_BAD_ANSWER", /what the proxy allows/],
      [{ status: 403, body: rpcError }, "RPC -1", /what the proxy allows/],
      [{ status: 429, headers: { "retry-after": "200" } }, "RPC_BAD_ANSWER", /rate limit/],
      [{ status: 502 }, "RPC_BAD_ANSWER", /another node/],
      [{ status: 307, headers: { location: outsider.url } }, "RPC_UNREACHABLE", /redirect/],
    ];
    for (const [refusal, code, advice] of cases) {
      proxy.refusalOf = (request) => ({ ...echo(0, request), ...refusal });
      const error = await failureOf(
        connect(`${proxy.url}/?key=${SECRET}`, { headers: LOGIN, fetch }),
      );
      expect(error).toMatchObject({ code, details: { status: refusal.status } });
      expect(error.message + error.action).toMatch(advice);
      expect(inspect(error)).not.toContain(SECRET);
    }
    expect(seenByOutsider).toEqual([]);
    proxy.refusalOf = (request) => echo(200, request);
    for (const [query, options] of [
      [`?key=${SECRET}`, {}],
      ["", { headers: LOGIN }],
      ["", { headers: { authorization: `${SECRET}\nx` } }],
      [`?key=${SECRET}`, { fetch: (url: string) => Promise.reject(new Error(`${url} failed`)) }],
    ] as const)
      expect(inspect(await failureOf(connect(proxy.url + query, options)))).not.toContain(SECRET);
  });

  it("gives up on a wrong login at once, and sends nothing before Retry-After", async () => {
    const network = await connect(proxy.url, { timeoutMs: Infinity });
    proxy.refusalOf = needLogin;
    await expect(network.call("uptime")).rejects.toMatchObject({ details: { status: 401 } });
    const times: number[] = [];
    const limited = { status: 429, headers: { "retry-after": "1" } };
    proxy.refusalOf = () => (times.push(performance.now()) === 1 ? limited : undefined);
    await expect(network.call("uptime", {}, { timeoutMs: 0 })).rejects.toMatchObject({
      details: { status: 429, retryAfterMs: 1_000 },
    });
    expect(await network.balance(newAddress())).toBe("0");
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(1_000);
  });

  it("time-cli logs in from a file or the environment, also for batches", async () => {
    const [file, key] = [join(devnet.directory, "headers"), join(devnet.directory, "payer")];
    writeFileSync(file, `# the proxy\r\nAuthorization: Bearer ${SECRET}\r\n`);
    writeFileSync(key, formatKey(payer()), { mode: 0o600 });
    let requests = 0;
    proxy.refusalOf = (request) =>
      needLogin(request) ?? (requests++ === 0 ? { status: 429 } : undefined);
    const text = { TIME_RPC_HEADERS: `Authorization: Bearer ${SECRET}` };
    const [, ...documented] = blocksOf("guides/applications/proxies.md", "time-cli")
      .join("")
      .replace("https://rpc.example", proxy.url)
      .trim()
      .split(" ")
      .map((word) => (word === "headers.txt" ? file : word));
    const results = await Promise.all([
      cli({}, ...documented),
      cli({ TIME_RPC_HEADERS_FILE: file }, "load", "--key", key, "--dry-run"),
      cli(text, "faucet", newAddress(), "1"),
      cli({ TIME_RPC_URL: `${proxy.url}/?key=${SECRET}` }, "--help"),
      cli({ TIME_RPC_HEADERS: SECRET }, "status"),
      cli({ TIME_RPC_URL: `${proxy.url}/?key=${SECRET}x` }, "load", "--key", key, "--dry-run"),
    ]);
    const outputs = results.map(({ all }) => all).join("\n");
    expect(
      results.map(({ exitCode }) => exitCode),
      outputs,
    ).toEqual([0, 0, 0, 0, 2, 4]);
    expect(JSON.parse(results[5].stderr).error).toMatchObject({
      details: { status: 401 },
      action: expect.stringContaining("--rpc-headers-file"),
    });
    expect(outputs + seenByOutsider.join()).not.toContain(SECRET);
  });
});

describe("behind a URL that changes its node", () => {
  it("accepts no result, error or event of another network", async () => {
    const network = await connect(proxy.url);
    const mismatch = { code: "CLI_CHAIN_MISMATCH" };
    // Only requests for the identity alone still reach the right network.
    proxy.faultOf = (method) => {
      proxy.target = urlOf(method === "getblockchaininfo" ? devnet : other);
      return undefined;
    };
    proxy.socketTarget = urlOf(other);
    await expect(network.balance(newAddress())).rejects.toMatchObject(mismatch);
    await expect(network.call("getblockhash", { height: 1e9 })).rejects.toMatchObject(mismatch);
    await expect(network.blocks({ fromHeight: 1 }).next()).rejects.toMatchObject(mismatch);
  });

  it("refuses a cursor of another network, and continues from its own in both forms", async () => {
    const address = devnet.accounts[0]?.address ?? "";
    await devnet.network.send({ from: payer(), to: newAddress(), amount: "1" });
    const [first, second] = (await devnet.network.call("listpayments", { address })).payments;
    const { cursor = "" } = first ?? {};
    for (const after of [cursor.replace(/@.*/, ""), cursor]) {
      const [one, list] = [
        devnet.network.payments(address, { after }),
        devnet.network.payments([address], { after }),
      ];
      expect((await one.next()).value).toEqual(second);
      expect((await list.next()).value).toMatchObject({ txid: second?.txid, address });
      await Promise.all([one.return(), list.return()]);
      const page = await devnet.network.call("listpayments", { address, after });
      expect(page.payments[0]).toEqual(second);
    }
    const [after, foreign] = [cursor, { code: "CURSOR_NETWORK" }];
    expect(() => other.network.payments(address, { after })).toThrow(
      expect.objectContaining(foreign),
    );
    expect(() => other.network.payments([address], { after })).toThrow(
      expect.objectContaining(foreign),
    );
    await expect(other.network.call("listpayments", { address, after })).rejects.toMatchObject(
      foreign,
    );

    const list = () => cli({}, "list-payments", address, "1", "--after", after);
    expect(JSON.parse((await list()).stdout).payments).toEqual([second]);
    proxy.target = urlOf(other);
    expect(await list()).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(foreign.code),
    });
  });

  it("reads its own final payments, although a node still has the state before them", async () => {
    const network = await connect(proxy.url, { faucet: devnet.faucetUrl });
    const key = generateKey();
    const [from, to] = [payer(), network.addressOf(key)];
    const payments = [
      () => network.fund(to, "1"),
      () => network.send({ from, to, amount: "1" }),
      async () => network.submit(await network.prepare({ from, to, amount: "1" })),
      () => network.merge({ from: key }),
      async () => {
        const { height } = await devnet.network.send({ from, to, amount: "1" });
        for await (const payment of network.payments(to, { fromHeight: height })) return payment;
        return undefined;
      },
    ];
    for (const pay of payments) {
      let stale: string | undefined;
      let staleResponses = Infinity;
      const replay = (response: string) => (staleResponses-- > 0 ? (stale ??= response) : response);
      proxy.faultOf = (method) => (method === "getbalance" ? replay : undefined);
      const before = await network.balance(to);
      await pay();
      if (pay === payments[0])
        await expect(network.balance(to, { timeoutMs: 0 })).rejects.toMatchObject({
          code: "NODE_BEHIND",
        });
      staleResponses = 2;
      expect(await network.balance(to)).not.toBe(before);
    }
  });
});

it("ends an iterator that waits for an event, or for a node", async () => {
  const network = await connect(proxy.url, { timeoutMs: Infinity });
  const done = { done: true, value: undefined };
  for (const refusal of [undefined, { status: 502 }]) {
    const requested = Promise.withResolvers<void>();
    proxy.refusalOf = () => (requested.resolve(), refusal);
    const payments = network.payments(newAddress(), { fromHeight: 0 });
    const next = payments.next();
    await requested.promise;
    await devnet.network.send({ from: payer(), to: newAddress(), amount: "1" });
    expect(await Promise.all([payments.return(), next])).toEqual([done, done]);
  }
});
