// `chaos run` with the user's application: a real process, whose URLs lead through a server that forwards ports as the
// API server does. The members are one small RPC server; e2e/process/chaos.test.ts pays on real nodes.
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { RunResult } from "@timecoin/chaos/plan/runner-protocol";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { WebSocketServer } from "ws";
import { ExperimentKubectl, passedResult } from "../../test/experiment-kubectl.ts";
import { OperatorBench } from "../../test/operator-bench.ts";
import { KINDS } from "../kube/kinds.ts";
import { withMemberPorts } from "./member-ports.ts";

const HASH = "ab".repeat(32);
const RESULTS: Readonly<Record<string, unknown>> = {
  getblockchaininfo: { profile: "Testnet", genesisHash: HASH, blocks: 9, caughtUp: true },
  getmempoolinfo: { minFeeSatoshi: "1000", feePermille: 1, dustSatoshi: "1000" },
  listunspent: [{ txid: HASH, vout: 0, satoshi: String(10n ** 16n), spentByPending: false }],
  sendrawtransaction: HASH,
  waitfortransaction: { txid: HASH },
};
const respondTo = ({ id, method }: { id: number; method: string }) => ({
  jsonrpc: "2.0",
  id,
  result: RESULTS[method],
});
const member = createServer((request, response) => {
  if (request.method === "GET") return void response.end("a member");
  void json(request).then((body) => {
    const calls = body as Parameters<typeof respondTo>[0];
    response.end(JSON.stringify(Array.isArray(calls) ? calls.map(respondTo) : respondTo(calls)));
  });
});

const folder = mkdtempSync(join(tmpdir(), "timecoin-application-test-"));
const [socketPath, out] = [join(folder, "proxy"), join(folder, "report")];
const proxy = createServer();
const forwards = new WebSocketServer({ server: proxy, verifyClient: () => hasPods });
let hasPods: boolean;
let bench: OperatorBench;
let kubectl: ExperimentKubectl;
let passed: RunResult;

const memberPort = () => (member.address() as AddressInfo).port;

beforeAll(async () => {
  bench = await OperatorBench.start();
  const chain = {
    id: "qa-1",
    profile: "Testnet",
    genesis: { create: { faultInjection: true } },
  } as const;
  bench.applyNetwork({ spec: { chain } });
  await bench.converge();
  passed = await passedResult();
  forwards.on("connection", (socket, { url = "" }) => {
    if (!/\/chain\/pods\/demo-val-\d-0\/portforward\?ports=24101$/.test(url)) return socket.close();
    for (const channel of [0, 1]) socket.send(Buffer.of(channel, 0x25, 0x5e));
    const pod = connect(memberPort(), "127.0.0.1");
    socket.on("message", (message: Buffer) => pod.write(message.subarray(1)));
    socket.on("close", () => pod.destroy());
    pod.on("data", (data: Buffer) => socket.send(Buffer.concat([Buffer.of(0), data])));
    pod.on("error", () => socket.close());
  });
  await once(proxy.listen(socketPath), "listening");
  await once(member.listen(0, "127.0.0.1"), "listening");
});
afterAll(async () => {
  proxy.close();
  member.close().closeAllConnections();
  rmSync(folder, { recursive: true });
  await bench.close();
});
beforeEach(() => {
  hasPods = true;
  if (bench.fake.table.all(KINDS.TimeCoinChaos).length > 0)
    bench.remove("TimeCoinChaos", "leader-crash");
  kubectl = new ExperimentKubectl(bench);
  kubectl.proxy = (work) => work(socketPath);
  kubectl.experiment = (chaos) => kubectl.finish(chaos, passed);
});

const chaosRun = (...words: readonly string[]) =>
  kubectl.plugin("chaos", "run", "e2e/scenarios/leader-crash.yaml", "--out", out, ...words);

const failing = `
  const { TIME_RPC_URLS, TIME_GENESIS_HASH, TIME_FAULTS_OVER_FILE } = process.env;
  while (!fs.existsSync(TIME_FAULTS_OVER_FILE)) await timers.promises.setTimeout(20);
  for (const url of TIME_RPC_URLS.split(",")) console.log(await (await fetch(url)).text(), TIME_GENESIS_HASH);
  process.exitCode = 7;`;

it("fails a run that the network passed, in every report", async () => {
  const { code, out: text, err } = await chaosRun("--json", "--", process.execPath, "-e", failing);
  const output = Array.from({ length: 4 }, () => `a member ${HASH}`);
  const reasons = ["Application: exit code 7, allowed exit code 0"];
  const verdict = { outcome: "Failed", reasons, application: { output } };
  expect(code, err).toBe(1);
  expect(JSON.parse(text)).toMatchObject(verdict);
  const read = (name: string) => readFileSync(join(out, name), "utf8");
  expect(JSON.parse(read("report.json"))).toMatchObject(verdict);
  expect(read("junit.xml")).toContain('failures="1"');
  expect(read("report.html")).toMatch(/trial: Failed.*--replace --command-timeout 1m -- /s);
  // Nothing of the command reaches the cluster.
  expect(JSON.stringify(kubectl.created)).not.toContain("TIME_RPC_URLS");
});

const printsChainId = `
  console.log(JSON.parse(fs.readFileSync(process.env.TIME_GENESIS_FILE, "utf8")).chainId);
  while (!fs.existsSync(process.env.TIME_FAULTS_OVER_FILE)) await timers.promises.setTimeout(20);`;

it("gives the application the genesis, and repeats --allow-early-exit", async () => {
  const words = ["--json", "--allow-early-exit", "--", process.execPath, "-e", printsChainId];
  const { code, out: text, err } = await chaosRun(...words);
  expect(code, err).toBe(0);
  expect(JSON.parse(text).application).toMatchObject({ output: ["qa-1"], allowsEarlyExit: true });
  expect(readFileSync(join(out, "report.html"), "utf8")).toContain("1m --allow-early-exit -- ");
});

it("saves no report that it cannot add the check to", async () => {
  const files = { "junit.xml": "<passed/>", "report.json.omitted": "too large" };
  kubectl.experiment = (chaos) => kubectl.finish(chaos, { ...passed, files });
  const { code, out: text } = await chaosRun("--", "false");
  expect([code, text]).toEqual([1, expect.stringContaining("report: none, because")]);
  expect(readdirSync(out)).toEqual([]);
});

it.each([
  [["--", "no-such-program"], 2, "CHAOS_COMMAND"],
  [["true"], 2, "put -- before its command"],
  [["--base-port", "TAKEN", "--", "true"], 5, "PORT_IN_USE"],
])("creates nothing for %j", async (words, code, message) => {
  const result = await chaosRun(...words.map((word) => word.replace("TAKEN", `${memberPort()}`)));
  expect(result).toMatchObject({ code, err: expect.stringContaining(message) });
  expect(kubectl.writes).toEqual([]);
});

it("names the permissions that are missing", async () => {
  kubectl.forbidden.add("get secrets").add("create pods");
  const { code, err } = await chaosRun("--", "true");
  expect([code, kubectl.writes]).toEqual([2, []]);
  expect(err).toContain("you may not: get secrets demo-chaos, create pods/portforward");
});

it.each(["proxy", "port-forward"])(
  "keeps a URL while its pod is replaced, through %s",
  async (way) => {
    const pods = [{ namespace: "chain", pod: "demo-val-0-0", port: 24101 }];
    const refuse = () => Promise.reject(new Error("there is no such pod"));
    const ports = {
      run: refuse,
      show: refuse,
      proxy: <T>(work: (path: string | undefined) => Promise<T>) =>
        work(way === "proxy" ? socketPath : undefined),
      forward: <T>(_pod: string, _port: number, work: (url: string) => Promise<T>) =>
        hasPods && way !== "proxy" ? work(`http://127.0.0.1:${memberPort()}`) : refuse(),
    };
    const read = (url: string) =>
      fetch(url).then(
        (response) => response.text(),
        () => "closed",
      );
    const url = await withMemberPorts(
      { kubectl: ports, pods, basePort: undefined },
      async ([first = ""]) => {
        expect(await read(first)).toBe("a member");
        hasPods = false;
        for (const socket of forwards.clients) socket.terminate();
        member.closeAllConnections();
        expect([await read(first), await read(first)]).toEqual(["closed", "closed"]);
        hasPods = true;
        expect(await read(first)).toBe("a member");
        return first;
      },
    );
    expect(await read(url)).toBe("closed");
  },
);
