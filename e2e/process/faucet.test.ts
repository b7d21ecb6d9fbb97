// docs/guides/applications/faucet.md outside a cluster, on a real devnet: its own faucet, and one that `timed faucet` runs.

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { connect, formatKey, generateKey, type Network } from "@timecoin/sdk";
import { requestFunds } from "@timecoin/sdk/client/faucet-client";
import type { Fetch } from "@timecoin/sdk/client/http";
import { type RunningDevnet, RunningDevnetSchema } from "@timecoin/sdk/node/devnet-schema";
import { afterAll, beforeAll, expect, it } from "vitest";
import { blocksOf, installPrograms } from "../../tools/network/guides.ts";
import { run } from "../../tools/programs/run-command.ts";

const GUIDE = "guides/applications/faucet.md";
const PAGE = "http://localhost:5173";
/** Above the ports that other devnets try first. The process id keeps parallel runs apart. */
const BASE_PORT = 29_200 + (process.pid % 70) * 10;

const folder = mkdtempSync(join(tmpdir(), "timecoin-faucet-"));
const env = {
  PATH: `${folder}:${process.env["PATH"]}`,
  no_proxy: "*",
  TIME_RPC_URL: "",
  TIME_FAUCET_URL: "",
};
const children: ChildProcessWithoutNullStreams[] = [];
let devnet: Started;
let running: RunningDevnet;
let network: Network;

interface Started {
  readonly child: ChildProcessWithoutNullStreams;
  /** Its standard output so far. */
  readonly lines: readonly string[];
}

/** Resolves at the first line of the command's standard output. */
async function start(command: string): Promise<Started> {
  const child = spawn("bash", ["-c", `exec ${command}`], {
    cwd: folder,
    env: { ...process.env, ...env },
  });
  children.push(child);
  const lines: string[] = [];
  let errors = "";
  child.stderr.on("data", (text: Buffer) => (errors += text.toString()));
  await new Promise((resolve, reject) => {
    createInterface({ input: child.stdout }).on("line", (line) => resolve(lines.push(line)));
    child.once("close", () => reject(new Error(`${command} has ended: ${errors}`)));
  });
  return { child, lines };
}

const shell = (commands: string, allowFailure = false) =>
  run("bash", ["-euc", commands], { cwd: folder, env, timeoutMs: 120_000, allowFailure });

const newAddress = (): string => network.addressOf(generateKey());

async function post(url: string, body: unknown, headers: Record<string, string> = {}) {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const response = await fetch(url, { method: "POST", body: text, headers });
  const { error } = (await response.json()) as {
    readonly error?: { readonly code: string; readonly retryAfterMs?: number };
  };
  return { status: response.status, headers: response.headers, ...error };
}

beforeAll(async () => {
  installPrograms(folder);
  const [command = ""] = blocksOf(GUIDE, "On a devnet", 2);
  devnet = await start(`${command.trim()} --base-port ${BASE_PORT} --json --stop-with-stdin`);
  running = RunningDevnetSchema.parse(JSON.parse(devnet.lines[0] ?? ""));
  env.TIME_RPC_URL = running.nodes[0]?.rpcUrl ?? "";
  env.TIME_FAUCET_URL = running.faucetUrl ?? "";
  network = await connect(env.TIME_RPC_URL, { faucet: running.faucetUrl });
});
afterAll(() => {
  for (const child of children) child.kill("SIGTERM");
  rmSync(folder, { recursive: true });
});

it("pays a new key by time-cli, and by curl", async () => {
  const [, commands = ""] = blocksOf(GUIDE, "On a devnet", 2);
  const [curl = ""] = blocksOf(GUIDE, "HTTP");
  const { stdout } = await shell(commands + curl);
  const [, address = ""] = /"address":"(\w+)","amount":"2.5"/.exec(stdout) ?? [];
  expect(await network.balance(address)).toBe("27.5");
  expect(stdout).toContain(`"ok":true,"chainId":"${running.chainId}"`);
});

it("funds some dozens of keys at once", async () => {
  const addresses = Array.from({ length: 48 }, newAddress);
  await Promise.all(addresses.map((address) => network.fund(address)));
  const balances = await Promise.all(addresses.map((address) => network.balance(address)));
  expect(new Set(balances)).toEqual(new Set(["100"]));
});

it("pays once for a request that arrives three times", async () => {
  const address = newAddress();
  const thrice: Fetch = async (url, request) => {
    await Promise.all([fetch(url, request), fetch(url, request)]);
    return await fetch(url, request);
  };
  const options = { fetch: thrice, timeoutMs: 120_000 };
  const { txid } = await requestFunds(`${running.faucetUrl}`, { address, amount: "1" }, options);
  await network.call("waitfortransaction", { txid });
  expect(await network.call("listunspent", { address })).toMatchObject([{ txid }]);
});

it("refuses bad requests with a code, and pays nothing for them", async () => {
  const address = newAddress();
  const cases = [
    ["{", 400, "FAUCET_REQUEST"],
    [{ address, amount: 5 }, 400, "FAUCET_REQUEST"],
    [{ address, amout: "5" }, 400, "FAUCET_REQUEST"],
    [{ address: address.repeat(100) }, 413, "FAUCET_REQUEST"],
    [{ address: address.slice(0, -1) }, 400, "ADDRESS_LENGTH"],
    [{ address, amount: "1,5" }, 400, "AMOUNT_INVALID"],
    [{ address, amount: "0" }, 400, "FAUCET_AMOUNT"],
    [{ address, amount: "0.00000001" }, 400, "FAUCET_AMOUNT"],
    [{ address, amount: "1000.1" }, 400, "FAUCET_AMOUNT"],
  ] as const;
  for (const [body, status, code] of cases)
    expect(await post(env.TIME_FAUCET_URL, body), JSON.stringify(body)).toMatchObject({
      status,
      code,
    });
  expect(await network.balance(address)).toBe("0");
});

it("pays only for pages that are listed, and checks the Host header", async () => {
  const address = newAddress();
  const url = env.TIME_FAUCET_URL;
  for (const origin of ["https://other.example", "null"])
    expect(await post(url, { address }, { origin })).toMatchObject({
      status: 403,
      code: "FAUCET_ORIGIN",
    });
  const preflight = await fetch(url, { method: "OPTIONS", headers: { origin: PAGE } });
  const paid = await post(url, { address, amount: "1" }, { origin: PAGE });
  for (const { headers } of [preflight, paid])
    expect(headers.get("access-control-allow-origin")).toBe(PAGE);
  expect([preflight.status, await network.balance(address)]).toEqual([204, "1"]);
  const [response] = await once(get(url, { headers: { host: "other.example" } }), "response");
  expect(response.resume().statusCode).toBe(403);
});

it("runs from a key file, and keeps its limits under concurrent requests", async () => {
  copyFileSync(running.accounts[0]?.keyFile ?? "", join(folder, "funded.json"));
  const [command = ""] = blocksOf("guides/applications/faucet.md", "Start the faucet");
  const { child, lines } = await start(command.replace("24200", String(BASE_PORT + 6)));
  const { url } = JSON.parse(lines[0] ?? "") as { readonly url: string };
  const address = newAddress();
  const responses = await Promise.all([1, 2, 3].map(() => post(url, { address, amount: "30" })));
  const limited = responses.filter(({ status }) => status !== 200);
  expect(limited).toMatchObject([{ status: 429, code: "FAUCET_LIMIT" }]);
  const seconds = Math.ceil((limited[0]?.retryAfterMs ?? 0) / 1_000);
  expect(limited[0]?.headers.get("retry-after")).toBe(String(seconds));
  expect(await network.balance(address)).toBe("60");
  const refused = await shell(`time-cli faucet ${address} 1 --faucet-url ${url}`, true);
  expect(refused).toMatchObject({ exitCode: 5, stderr: expect.stringContaining("FAUCET_LIMIT") });
  child.kill("SIGTERM");
  expect(await once(child, "exit")).toEqual([0, null]);
});

it("stays healthy while it is empty, and is ready again after a refill", async () => {
  const key = generateKey();
  const address = network.addressOf(key);
  writeFileSync(join(folder, "empty.json"), formatKey(key), { mode: 0o600 });
  const { lines } = await start(
    `timed faucet --key empty.json --rpc-url $TIME_RPC_URL --port ${BASE_PORT + 7}`,
  );
  const { url } = JSON.parse(lines[0] ?? "") as { readonly url: string };
  const read = async (path: string) => {
    const response = await fetch(new URL(path, url));
    return { status: response.status, ...((await response.json()) as object) };
  };
  // That is the usual amount without its fee.
  await network.fund(address, "100");
  const empty = { status: 503, code: "FAUCET_EMPTY" };
  expect(await post(url, { address: newAddress() })).toMatchObject(empty);
  expect(await read("/ready")).toMatchObject({ status: 503, error: { code: empty.code } });
  await expect
    .poll(() => read("/health"))
    .toMatchObject({ status: 200, balance: "100", empty: true });
  await network.fund(address, "1");
  expect(await read("/ready")).toMatchObject({ status: 200, balance: "101", empty: false });
  expect(await post(url, { address: newAddress() })).toMatchObject({ status: 200 });
});

it("has printed one line, and cleans up when its parent's pipes close", async () => {
  const { child, lines } = devnet;
  for (const pipe of [child.stdout, child.stderr, child.stdin]) pipe.destroy();
  expect(await once(child, "exit")).toEqual([0, null]);
  expect([lines.length, existsSync(running.directory)]).toEqual([1, false]);
  await expect(network.fund(newAddress())).rejects.toMatchObject({ code: "FAUCET_UNREACHABLE" });
  await expect(fetch(env.TIME_RPC_URL)).rejects.toThrow();
});
