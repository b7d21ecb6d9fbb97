// spec.faucet on the fake API server, with the real ledger behind the treasury.

import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { readSection } from "@timecoin/protocol/test/manual";
import { orThrow } from "@timecoin/protocol/types/errors";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parse } from "yaml";
import { chainOf, sendFrom } from "../../../../test/joint-chain.ts";
import { NAMESPACE } from "../../../../test/kube-harness.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { parseNetwork } from "../../../api/network.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { JsonObject } from "../../../kube/types.ts";
import { objectIn } from "../../../observe/object-facts.ts";
import { runPlugin } from "../../../plugin/program.ts";

const HOUR_MS = 3_600_000;
const ELSEWHERE = "TIME04gY7gYtCKRruramdV5Bf2crktqyu65EpX";
const READY = { conditions: [{ type: "Ready", status: "True" }] };
const OBJECTS = ["Deployment", "Service", "NetworkPolicy"] as const;

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

const apply = (spec: Partial<NetworkSpecInput>) =>
  bench.applyNetwork({
    spec: { validators: { replicas: 1, allowNoFaultTolerance: true }, ...spec },
  });
const status = () => parseNetwork(bench.object("TimeCoinNetwork", "demo")).network?.status.faucet;
const template = () => objectIn(bench.object("Deployment", "demo-faucet")?.spec, "template");
const client = () => bench.cluster.chainOf("demo")?.client() ?? expect.unreachable();
const balance = async () =>
  ((await client().call("getbalance", { address: status()?.address })) as { amount: string })
    .amount;

/** The fake cluster has no controller of Deployments, and collects a pod that has no StatefulSet. */
function runPod(podStatus: JsonObject): void {
  const { metadata, spec } = template();
  if (spec === undefined) return;
  const object = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...(metadata as object), name: "demo-faucet-x", namespace: NAMESPACE },
    spec: spec as JsonObject,
    status: podStatus,
  };
  bench.fake.table.put({ kind: KINDS.Pod, object, ownership: new Map() });
}

async function beats(count: number, podStatus: JsonObject = READY): Promise<void> {
  for (let i = 0; i < count; i++) {
    bench.cluster.turn();
    runPod(podStatus);
    await bench.reconcile();
  }
}

async function start(
  spec: Partial<NetworkSpecInput>,
  podStatus: JsonObject = READY,
): Promise<void> {
  apply(spec);
  await bench.converge();
  await beats(3, podStatus);
}

/** Pays all that the faucet has to another address. */
async function drain(): Promise<void> {
  const file = atob(bench.object("Secret", "demo-faucet-key")?.data?.["faucet.json"] ?? "");
  const key = orThrow(loadSeed(file, "the key"));
  await sendFrom(chainOf(bench), key, { spending: { kind: "all", to: ELSEWHERE } });
}

/** Moves the last refill an hour back, in the form in which the record is stored. */
async function passAnHour(): Promise<void> {
  const { genesisHash, txid, atMs } = JSON.parse(readRecord());
  await writeRecord(JSON.stringify({ version: 1, genesisHash, atMs: atMs - HOUR_MS, txid }));
}

const readRecord = () =>
  bench.object("Secret", "demo-faucet-key")?.metadata.annotations?.["timecoin.dev/refill"] ?? "";
const writeRecord = (record: string) =>
  bench.patchForeign("Secret", "demo-faucet-key", {
    metadata: { annotations: { "timecoin.dev/refill": record } },
  });

async function plugin(...args: readonly string[]): Promise<string> {
  let text = "";
  const out = (more: string) => void (text += more);
  const refuse = () => Promise.reject(new Error("no pod responds"));
  const run = async ([, plural]: readonly string[]) =>
    JSON.stringify(
      plural === "timecoinnetworks" ? bench.object("TimeCoinNetwork", "demo") : { items: [] },
    );
  await runPlugin(
    { connect: () => ({ run, show: refuse, forward: refuse, proxy: refuse }), out, err: out },
    args,
  );
  return text;
}

it("runs beside untouched members, with its own key only, and rests", async () => {
  await start({ faucet: undefined });
  const before = bench.object("StatefulSet", "demo-val-0");
  expect(await plugin("fund", "demo", ELSEWHERE, "1")).toContain(`-p '{"spec": {"faucet": {}}}'`);
  await start({ faucet: {}, history: { enabled: true }, expose: { rpc: { corsOrigins: [] } } });
  expect(bench.object("StatefulSet", "demo-val-0")).toEqual(before);
  const url = "http://demo-faucet.chain.svc:24105";
  expect(status()).toMatchObject({ ready: true, reason: "Ready", url, balance: "10000" });
  expect(template()["spec"]).toMatchObject({
    automountServiceAccountToken: false,
    securityContext: { runAsNonRoot: true },
    volumes: [{ secret: { secretName: "demo-faucet-key" } }],
  });
  // The members' Services select by this label.
  expect(objectIn(objectIn(template(), "metadata"), "labels")).not.toHaveProperty([
    "timecoin.dev/network",
  ]);
  bench.later(10_000);
  expect(await bench.reconcile()).toBe(0);
  expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
});

it("refills once in a period, whatever happens to the field, and keeps the reserve", async () => {
  const faucet = { totalLimit: "40000" };
  await start({ faucet });
  const { address } = status() ?? {};
  await drain();
  apply({});
  await bench.converge();
  expect(
    [status(), ...OBJECTS.map((kind) => bench.object(kind, "demo-faucet"))].filter(Boolean),
  ).toEqual([]);
  bench.restart();
  await start({ faucet });
  expect(status()).toMatchObject({ ready: false, reason: "RefillLimit", address });
  await passAnHour();
  await beats(3);
  expect([status()?.ready, await balance()]).toEqual([true, "40000"]);
  await drain();
  await passAnHour();
  await beats(3);
  expect([status()?.reason, await balance()]).toEqual(["TreasuryEmpty", "0"]);
  expect(bench.condition("Ready").status).toBe("True");
});

it("signs an expired refill again, and pays it once even if its old record returns", async () => {
  await start({ faucet: {} }, {});
  await beats(1);
  const [chain, first] = [chainOf(bench), readRecord()];
  chain.dropPending();
  chain.grow(undefined, Math.max(Date.now(), chain.head.timestampMs) + HOUR_MS);
  expect([JSON.parse(first).hex, await balance()]).toEqual([expect.any(String), "0"]);
  await beats(3);
  expect(await balance()).toBe("10000");
  await drain();
  await writeRecord(first);
  await beats(3);
  expect([status()?.reason, await balance()]).toEqual(["RefillLimit", "0"]);
});

it.each([
  [1, 4],
  [2, 4],
  [3, 4],
  [1, 3],
])(
  "pays once if the operator dies at write %i of a refill, under rules %i",
  async (writes, version) => {
    await start({ faucet: {}, rules: { version } }, {});
    bench.crashAt = bench.writes + writes;
    await beats(3).catch(() => undefined);
    expect(bench.writes).toBeGreaterThanOrEqual(bench.crashAt);
    bench.crashAt = undefined;
    bench.restart();
    await beats(5);
    expect([status()?.ready, await balance()]).toEqual([true, "10000"]);
  },
);

it("reports a crash, a refusal and a lost treasury, and the network stays Ready", async () => {
  const state = { waiting: { reason: "CrashLoopBackOff" } };
  const crashed = {
    containerStatuses: [{ name: "timed", state, lastState: { terminated: { exitCode: 1 } } }],
  };
  await start({ faucet: {} }, crashed);
  expect([status()?.reason, await balance()]).toEqual(["PodFailing", "0"]);
  expect(await plugin("fund", "demo", ELSEWHERE)).toMatch(
    /PLUGIN_FAUCET_NOT_READY.*see kubectl logs/,
  );
  bench.remove("Secret", "demo-treasury");
  await beats(2);
  expect(status()?.reason).toBe("TreasuryMissing");
  bench.forbid("apply", /deployments/);
  await start({ faucet: { amount: "1" } });
  expect(status()).toMatchObject({ ready: false, reason: "Refused" });
  expect([bench.condition("Ready").status, bench.condition("Accepted").status]).toEqual([
    "True",
    "True",
  ]);
});

it("repairs drift unless paused, stops with the network, and outlives it as a key", async () => {
  await start({ faucet: {} });
  const replicas = () => bench.object("Deployment", "demo-faucet")?.spec?.["replicas"];
  apply({ faucet: {}, paused: true });
  await bench.patchForeign("Deployment", "demo-faucet", { spec: { replicas: 3 } });
  bench.remove("Service", "demo-faucet");
  await beats(1);
  expect(replicas()).toBe(3);
  await start({ faucet: {} });
  expect([replicas(), bench.object("Service", "demo-faucet")?.kind]).toEqual([1, "Service"]);
  await start({ faucet: {}, suspend: true });
  expect([replicas(), status()?.reason]).toEqual([0, "Suspended"]);
  const owners = (kind: keyof typeof KINDS, name: string) =>
    bench.object(kind, name)?.metadata.ownerReferences?.length;
  expect(OBJECTS.map((kind) => owners(kind, "demo-faucet"))).toEqual([1, 1, 1]);
  expect(owners("Secret", "demo-faucet-key")).toBeUndefined();
});

it("reports a damaged key, and replaces only one that was deleted", async () => {
  await start({ faucet: {} });
  const [before, pod] = [status()?.address, template()];
  bench.change("Secret", "demo-faucet-key", (secret) => ({ ...secret, data: {} }));
  await beats(1);
  expect(status()).toMatchObject({
    reason: "Refused",
    message: expect.stringContaining("has no faucet.json"),
  });
  bench.remove("Secret", "demo-faucet-key");
  await start({ faucet: {} });
  expect(template()).not.toEqual(pod);
  expect([status()?.address === before, await balance()]).toEqual([false, "10000"]);
  const warnings = bench.events.filter(({ type }) => type === "Warning");
  expect(warnings).toMatchObject([{ note: expect.stringContaining(`${before} was deleted`) }]);
});

it("takes the spec of the guide, and allows egress only where it is restricted", async () => {
  const [, yaml = ""] =
    /```yaml\n(.*?)```/s.exec(readSection("docs/guides/applications/faucet.md#in-a-cluster")) ?? [];
  const { spec } = parse(yaml) as { readonly spec: NetworkSpecInput };
  await start(spec);
  expect(JSON.stringify(template())).toMatch(
    /--max-amount=500.*--client-limit=1000.*--cors-origin=https:\/\/shop.example.*--trusted-proxy=10.244/,
  );
  const policy = () => bench.object("NetworkPolicy", "demo-faucet")?.spec;
  const from = [{ podSelector: {} }, ...(spec.faucet?.from ?? [])];
  expect(policy()).toMatchObject({ policyTypes: ["Ingress"], ingress: [{ from }] });
  await start({ ...spec, platform: { egress: "Always" } });
  expect(policy()).toHaveProperty("egress.0.ports.0.port", 24101);
});

it("creates nothing for a Mainnet, or for an impossible origin", async () => {
  const mainnet = { chain: { id: "main-1", profile: "Mainnet" }, allowNoBackup: true } as const;
  await start({ faucet: {}, ...mainnet });
  expect(status()).toMatchObject({
    reason: "Refused",
    message: expect.stringContaining("Mainnet"),
  });
  expect([bench.names("Deployment"), bench.object("Secret", "demo-faucet-key")]).toEqual([
    [],
    undefined,
  ]);
  const expose = { rpc: { corsOrigins: ["http://shop:99999"] } };
  await start({ expose, ...mainnet });
  expect(bench.condition("Accepted").message).toContain("spec.expose.rpc.corsOrigins[0]");
  expect(bench.cluster.evicted.filter((pod) => pod.startsWith("demo-val"))).toEqual([]);
});
