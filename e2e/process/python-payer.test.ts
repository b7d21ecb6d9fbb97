// docs/examples/pay.py: it reproduces the test vectors, and pays exactly once on a devnet.

import { cpSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { connect, parseKey } from "@timecoin/sdk";
import { execa } from "execa";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { run } from "../../tools/programs/run-command.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { UnreliableProxy } from "../harness/processes/unreliable-proxy.ts";
import { ensurePython } from "../harness/python/python.ts";

const GUIDE = "guides/applications/own-client.md";
const inRepository = (path: string): string => join(import.meta.dirname, "../..", path);
const PAYER = inRepository("docs/examples/pay.py");
const ENV = { PYTHONDONTWRITEBYTECODE: "1", no_proxy: "*" };
const TIMEOUT = { timeoutMs: 150_000 };

let python: string;
let network: LocalNetwork;
let proxy: UnreliableProxy;

beforeAll(async () => {
  [python, network] = await Promise.all([
    ensurePython(),
    LocalNetwork.create(1, { minValidators: 1 }),
  ]);
  network.node(0).start();
  await network.node(0).waitForHeight(1, 120_000);
  proxy = await UnreliableProxy.start(rpcUrlOf(network.node(0).plan));
}, 420_000);
afterEach(() => {
  proxy.faultOf = () => undefined;
});
afterAll(async () => {
  proxy.close();
  await network.remove();
});

const keyFile = (): string => network.paths.accountKey("account-1");
const shop = (n: number, reference?: Uint8Array): string =>
  encodeAddress(new Uint8Array(20).fill(n), "testnet", reference);
const balanceOf = async (address: string) =>
  (await network.node(0).rpc<{ amount: string }>("getbalance", [address])).amount;

const start = (to: string, amount: string, name: string) =>
  execa(python, [PAYER, keyFile(), to, amount, name], {
    env: { ...ENV, TIME_RPC_URL: proxy.url },
    reject: false,
  });

async function pay(...order: Parameters<typeof start>): Promise<string> {
  const { stdout, stderr } = await start(...order);
  expect(stderr).toBe("");
  return (JSON.parse(stdout) as { txid: string }).txid;
}

it("reproduces the test vectors", async () => {
  const args = ["e2e/harness/python/check-vectors.py", "docs/reference/test-vectors.json"].map(
    inRepository,
  );
  const { stdout } = await run(python, args, {
    ...TIMEOUT,
    env: { ...ENV, PYTHONPATH: dirname(PAYER) },
  });
  const counts = Object.values(JSON.parse(stdout) as Record<string, number>);
  expect(counts.filter((count) => count > 0)).toHaveLength(7);
});

it("follows the guide, and the SDK recognizes its payment and its reference", async () => {
  const cwd = network.directory;
  cpSync(PAYER, join(cwd, "pay.py"));
  cpSync(keyFile(), join(cwd, "funded.json"));
  const to = shop(1, new Uint8Array(16).fill(7));
  const env = {
    ...ENV,
    TIME_RPC_URL: proxy.url,
    SHOP: to,
    PATH: `${dirname(python)}:${process.env["PATH"]}`,
  };
  const { stdout } = await run("sh", ["-ec", ...blocksOf(GUIDE, "Pay from Python")], {
    ...TIMEOUT,
    cwd,
    env,
  });
  const { txid } = JSON.parse(stdout) as { txid: string };
  expect(await network.node(0).rpc("gettransaction", [txid])).toHaveProperty(
    "vout.0.reference",
    "07".repeat(16),
  );
  const sdk = await connect(proxy.target);
  const order = { from: parseKey(readFileSync(keyFile(), "utf8")), to, amount: "12.5" };
  expect(await sdk.send({ ...order, idempotencyKey: "invoice-17" })).toMatchObject({ txid });
  const second = await sdk.send({ ...order, idempotencyKey: "caf\u00e9\u00a01" });
  expect(await pay(to, "12.5", "\ufeff cafe\u0301\u00a01\t")).toBe(second.txid);
  expect(await start(to, "12", "invoice-17")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("has paid another order") as unknown,
  });
  expect(await balanceOf(shop(1))).toBe("25");
});

it("pays once if it is killed before and after the node has the payment, and repeated", async () => {
  for (const fault of ["lose request", "lose response"] as const) {
    const running = start(shop(2), "2", "killed");
    proxy.faultOf = (method) => {
      if (method !== "sendrawtransaction") return undefined;
      running.kill("SIGKILL");
      return fault;
    };
    expect(await running).toMatchObject({ signal: "SIGKILL" });
  }
  proxy.faultOf = () => undefined;
  expect(await pay(shop(2), "2", "killed")).toBe(await pay(shop(2), "2", "killed"));
  expect(await balanceOf(shop(2))).toBe("2");
});

it("pays once if two run at once, and both submit", async () => {
  let submissions = 0;
  const unknown = (response: string): string =>
    response.replace(/"status":"\w+"/, '"status":"unknown"');
  proxy.faultOf = (method) => {
    if (method === "sendrawtransaction") submissions++;
    return method === "getpayment" && submissions < 3 ? unknown : undefined;
  };
  const [first, second] = await Promise.all([
    pay(shop(3), "3", "twice"),
    pay(shop(3), "3", "twice"),
  ]);
  expect([first, submissions >= 3, await balanceOf(shop(3))]).toEqual([second, true, "3"]);
});

it.each([
  [shop(4).replace("TIME0", "TIME1"), "1", "is not an address"],
  [shop(4), "1e3", "at most 8 decimals"],
  [shop(4), "99999999", "do not cover"],
  [shop(4), "0", "TX_DUST"],
])("refuses to pay %s %s", async (to, amount, reason) => {
  const { exitCode, stderr } = await start(to, amount, "refused");
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(`^error: .*${reason}`)]);
});
