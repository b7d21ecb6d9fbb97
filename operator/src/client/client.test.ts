// The client through @kubernetes/client-node, on what the operator writes to the fake API server.

import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { CustomObjectsApi, KubeConfig } from "@kubernetes/client-node";
import { readSection } from "@timecoin/protocol/test/manual";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { OperatorBench } from "../../test/operator-bench.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import { readNetwork, waitForNetwork } from "./client.ts";

const DEMO = { namespace: "chain", name: "demo" };
const NOTHING = { serving: false, caughtUp: false, ready: false };
const config = new KubeConfig();
const api = () => config.makeApiClient(CustomObjectsApi);
const state = () => readNetwork(api(), DEMO);
const wait = (timeoutMs: number) => waitForNetwork(api(), DEMO, { until: "ready", timeoutMs });
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  const server = bench.fake.endpoint.server.origin;
  config.loadFromClusterAndUser({ name: "fake", server, skipTLSVerify: true }, { name: "user" });
  bench.applyNetwork();
  await bench.converge();
});
afterEach(() => bench.close());

const change = (part: "metadata" | "status", fields: object) =>
  bench.change("TimeCoinNetwork", "demo", (old) => ({
    ...old,
    [part]: { ...old[part], ...fields },
  }));

it("only reads", async () => {
  bench.fake.seen.length = 0;
  expect(await state()).toMatchObject({ serving: true, caughtUp: true, ready: true, stale: false });
  expect(bench.fake.seen.map(({ method }) => method)).toEqual(["GET", "GET"]);
});

it.each([
  ["an old heartbeat", "status", { observedAt: rfc3339(Date.now() - 151_000) }],
  ["a heartbeat far ahead", "status", { observedAt: "2999-01-01T00:00:00Z" }],
  ["no heartbeat", "status", { observedAt: undefined }],
  ["a newer spec", "metadata", { generation: 2 }],
  ["a deletion", "metadata", { deletionTimestamp: rfc3339(0) }],
] as const)("reports a stale state after %s", async (_what, part, fields) => {
  change(part, fields);
  expect(bench.condition("Ready").status).toBe("True");
  expect(await state()).toMatchObject({ ...NOTHING, stale: true });
});

it.each([
  ["All", true],
  ["FullNodes", false],
] as const)(
  "is not caught up while a full node starts; served by %s",
  async (servedBy, serving) => {
    bench.applyNetwork({
      spec: { fullNodes: [{ name: "rpc", replicas: 1 }], expose: { rpc: { servedBy } } },
    });
    await bench.reconcile();
    await bench.reconcile();
    expect(await state()).toMatchObject({ serving, caughtUp: false, stale: false });
    await bench.converge();
    expect(await state()).toMatchObject({ serving: true, caughtUp: true });
  },
);

it("is ready and not caught up while a member is replaced", async () => {
  bench.remove("Pod", "demo-val-1-0");
  await bench.reconcile();
  expect(await state()).toMatchObject({ serving: true, caughtUp: false, ready: true });
});

it("is serving but not ready if the chain is halted", async () => {
  change("status", { conditions: [{ type: "Ready", status: "False", reason: "NoRecentCommit" }] });
  expect(await state()).toMatchObject({ serving: true, ready: false });
});

it.each([
  [0, false, false],
  [2, true, false],
  [4, true, true],
])(
  "uses the group's count of %i while no member has a status",
  async (ready, serving, caughtUp) => {
    for (const name of bench.names("TimeCoinNode"))
      bench.change("TimeCoinNode", name, (node) => ({ ...node, status: {} }));
    change("status", { groups: [{ name: "val", role: "Validator", desired: 4, ready }] });
    expect(await state()).toMatchObject({ serving, caughtUp });
  },
);

it("counts validators in their groups", async () => {
  const groups = [{ name: "east" }, { name: "west" }];
  bench.applyNetwork({ name: "wide", spec: { validators: { replicas: 4, groups } } });
  await bench.converge("wide");
  const wide = await readNetwork(api(), { ...DEMO, name: "wide" });
  expect(wide).toMatchObject({ serving: true, caughtUp: true });
});

it("counts no member of an earlier network of that name", async () => {
  change("metadata", { uid: "another" });
  expect(await state()).toMatchObject({ serving: false, caughtUp: false });
});

it("keeps waiting after a failed read, but not past its timeout", async () => {
  bench.fake.faults.inject(
    { verb: "get", times: 2 },
    { type: "status", status: 503, reason: "ServiceUnavailable" },
  );
  await expect(state()).rejects.toMatchObject({ code: "CLIENT_READ" });
  expect(await wait(60_000)).toMatchObject({ ready: true });
  bench.fake.faults.inject({ verb: "get" }, { type: "hang" });
  await expect(wait(50)).rejects.toMatchObject({ code: "CLIENT_TIMEOUT" });
});

it("runs the example of its guide from the package, in another project, with types", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "timecoin-client-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const env = { ...process.env, KUBECONFIG: join(cwd, "kubeconfig") };
  const run = async (program: string, ...args: string[]) =>
    (await promisify(execFile)(program, args, { cwd, env })).stdout.trim();
  const [, example = ""] =
    /```ts\n(.*?)```/s.exec(
      readSection("docs/guides/testing/ci.md#wait-for-a-network-from-a-program"),
    ) ?? [];
  writeFileSync(join(cwd, "example.ts"), example);
  writeFileSync(join(cwd, "package.json"), '{"type":"module"}');
  writeFileSync(env.KUBECONFIG, config.exportConfig());
  const packed = await run(
    process.execPath,
    resolve("tools/packaging/pack.ts"),
    "client",
    "--out",
    cwd,
  );
  await run("npm", "install", "--offline", "--no-audit", "--prefix", cwd, packed);
  symlinkSync(resolve("node_modules/@kubernetes"), join(cwd, "node_modules/@kubernetes"));
  expect(await run(process.execPath, "example.ts")).toBe(
    "http://demo-rpc.chain.svc:24101\nblocks are decided",
  );
  const tsc = [
    resolve("node_modules/.bin/tsc"),
    "--noEmit",
    "--strict",
    "--module",
    "nodenext",
  ] as const;
  await run(...tsc, "node_modules/@timecoin/client/client.d.ts");
  await run(...tsc, "--skipLibCheck", "example.ts");
});
