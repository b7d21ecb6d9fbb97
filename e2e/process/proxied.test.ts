// A node with small limits and a faucet, both behind the real Traefik (docs/guides/kubernetes/public-rpc.md).

import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { connect, generateKey, type Network, parseKey } from "@timecoin/sdk";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { LocalNetwork, TIME_CLI, TIMED } from "../harness/processes/local-network.ts";
import { LoggedProgram } from "../harness/processes/logged-program.ts";
import { LoopbackClient, outcomeOf } from "../harness/processes/loopback-client.ts";
import { startTraefik, TRAEFIK_ADDRESS, type Traefik } from "../harness/processes/traefik.ts";

const LIMITS = { maxConnections: 12, maxPerAddress: 4, maxSubscribers: 3 };
const LONG_MS = 300_000;
const PATIENT = { timeout: 60_000, interval: 50 };

let network: LocalNetwork;
let faucet: LoggedProgram;
let faucetUrl: string;
let traefik: Traefik;
let sdk: Network;
let clients = 0;

beforeAll(async () => {
  network = await LocalNetwork.create(1);
  const [rpc = ""] = network.rpcUrls;
  const trustedProxies = [TRAEFIK_ADDRESS];
  network.node(0).editConfig("rpc", (own) => ({ ...own, ...LIMITS, trustedProxies }));
  network.startAll();
  const port = await freePort();
  faucetUrl = `http://127.0.0.1:${port}`;
  const flags = Object.entries({
    key: network.paths.accountKey("account-2"),
    port,
    "rpc-url": rpc,
    "connect-timeout": 120,
    "client-limit": 10,
    "trusted-proxy": TRAEFIK_ADDRESS,
  }).map(([name, value]) => `--${name}=${value}`);
  faucet = new LoggedProgram("proxied-faucet", process.execPath, [TIMED, "faucet", ...flags]);
  traefik = await startTraefik(new Progress(), { rpc, faucet: faucetUrl });
  await waitFor("the faucet listens", PATIENT.timeout, async () => ({
    done: await fetch(`${faucetUrl}/health`),
  }));
  sdk = await connect(traefik.url);
}, 420_000);

afterAll(async () => {
  await Promise.all([traefik?.[Symbol.asyncDispose](), faucet?.end("SIGKILL"), network?.remove()]);
});

function newClient(url = traefik.url): LoopbackClient {
  const client = new LoopbackClient(url, clients++);
  onTestFinished(() => client[Symbol.dispose]());
  return client;
}

const refusals = async (limit: string, scope: string): Promise<number> =>
  metricSum(await network.node(0).metrics(), "timecoin_rpc_refusals_total", { limit, scope });

/** Waits without end, each under another forged address. Resolves once all but the client's share are refused. */
async function waitGreedily(client: LoopbackClient, count: number): Promise<void> {
  const outcomes: string[] = [];
  for (let i = 0; i < count; i++) {
    client.headers = { "x-forwarded-for": `192.0.2.${i}, ${TRAEFIK_ADDRESS}` };
    void client.wait(LONG_MS).then((reply) => outcomes.push(outcomeOf(reply)));
  }
  const refused = count - LIMITS.maxPerAddress;
  await expect.poll(() => outcomes.length, PATIENT).toBeGreaterThanOrEqual(refused);
  expect(new Set(outcomes)).toEqual(new Set(["retry"]));
}

it("gives a greedy client its share whatever it claims to be, and serves the others", async () => {
  await waitGreedily(newClient(), 100);
  const metrics = await network.node(0).metrics();
  expect(metricSum(metrics, "timecoin_rpc_refusals_total")).toBe(100 - LIMITS.maxPerAddress);
  const other = newClient();
  for (const reply of [await other.wait(10), await other.call("uptime"), await other.send("/")])
    expect(outcomeOf(reply)).toBe("served");
  expect((await network.node(0).answer()).limitedPeer).toBeUndefined();
});

it("believes no header from another address, and names that address in /status", async () => {
  const direct = newClient(network.rpcUrls[0]);
  await waitGreedily(direct, 5);
  const { limitedPeer } = await network.node(0).answer();
  expect(limitedPeer).toEqual({ address: direct.address, forwards: true });
});

it("is healthy while it is full, and the SDK and time-cli pay once after their 429", async () => {
  const to = sdk.addressOf(generateKey());
  const key = network.paths.accountKey("account-1");
  const byCli = ["--rpc-url", traefik.url, "send", "--key", key, to, "2"];
  const payers = [
    () => sdk.send({ from: parseKey(network.payerKeyText), to, amount: "1" }),
    () => run(process.execPath, [TIME_CLI, ...byCli], { timeoutMs: 120_000 }),
  ];
  for (const pay of payers) {
    const holders: LoopbackClient[] = [];
    const probe = newClient();
    const fill = async (): Promise<string> => {
      holders.push(newClient());
      void holders.at(-1)?.wait(LONG_MS);
      return (await probe.call("uptime")).text;
    };
    await expect.poll(fill, { ...PATIENT, interval: 5 }).toContain("in progress at this node");
    expect((await probe.send("/health")).status).toBe(200);
    const before = await refusals("requests", "total");
    const paid = pay();
    await expect.poll(() => refusals("requests", "total"), PATIENT).toBeGreaterThan(before);
    for (const holder of holders) holder[Symbol.dispose]();
    await paid;
  }
  expect(await sdk.balance(to)).toBe("3");
});

it("carries subscriptions, and lets a greedy subscriber give way", async () => {
  const greedy = newClient();
  const first = await greedy.subscribe(1);
  for (let i = 1; i < LIMITS.maxSubscribers; i++) await greedy.subscribe(1);
  greedy.headers = { "x-forwarded-for": "192.0.2.1" };
  await expect(greedy.subscribe(1)).rejects.toThrow("429");
  const next = (await network.node(0).height()) + 1;
  const other = await newClient().subscribe(next);
  expect(await first.closed).toBe(1013);
  await expect.poll(() => other.heights[0], PATIENT).toBe(next);
});

it("limits each client of the faucet, counts that, and keeps the proxy's connections", async () => {
  const ask = (client: LoopbackClient) =>
    client.send("/faucet", { address: sdk.addressOf(generateKey()), amount: "6" });
  const greedy = newClient();
  expect((await ask(greedy)).status).toBe(200);
  greedy.headers = { "x-forwarded-for": "192.0.2.1" };
  const text = expect.stringContaining("one client gets at most 10 TIME");
  expect(await ask(greedy)).toEqual({ status: 429, hasRetryAfter: true, text });
  expect((await ask(newClient())).status).toBe(200);
  const metrics = await fetch(`${faucetUrl}/metrics`);
  expect(metrics.headers.get("keep-alive")).toBe("timeout=620");
  const labels = { limit: "coins", scope: "client" };
  expect(metricSum(await metrics.text(), "timecoin_faucet_refusals_total", labels)).toBe(1);
});
