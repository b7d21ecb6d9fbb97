// Both controllers on the fake API server. The tests play the Job controller and the runner.
import { randomBytes, randomUUID } from "node:crypto";
import { gunzipSync } from "node:zlib";
import {
  Assignment,
  type RunnerAnswer,
  type RunResult,
} from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ExperimentBench, RUNNING } from "../../../test/experiment-bench.ts";
import { VAULT } from "../../../test/fake-signers.ts";
import { configMap } from "../../../test/kube-harness.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { NetworkStatusSchema } from "../../api/network-status.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject } from "../../kube/types.ts";

const stepsOf = (fault: object, length = "5s") => [
  { name: "hit", for: length, faults: [{ target: { count: 1 }, ...fault }] },
];
const KILLING: RunnerAnswer = { ...RUNNING, down: [{ member: "val-1", action: "Kill" }] };
const PASSED: RunResult = {
  verdict: "Passed",
  reasons: [],
  checks: [],
  injected: "AllBit",
  files: { "junit.xml": "<testsuite/>", "report.json": "{}" },
};

let bench: OperatorBench;
let chaos: ExperimentBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  chaos = new ExperimentBench(bench);
});
afterEach(() => bench.close());

function applyNetwork(spec: Partial<NetworkSpecInput> = {}): void {
  const genesis = { create: { faultInjection: true } };
  bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", genesis }, ...spec } });
}

const applyChaos = (name: string, spec: JsonObject = {}) =>
  chaos.put("TimeCoinChaos", name, {
    spec: { steps: stepsOf({ process: { action: "Kill" } }), ...spec },
  });

const statusOf = () => chaos.statusOf("a");
const reasonOf = (type: string, name = "a") => chaos.conditionOf(name, type)?.reason;
const networkStatus = () =>
  NetworkStatusSchema.parse(bench.object("TimeCoinNetwork", "demo")?.status);
async function beats(count = 5): Promise<void> {
  for (let i = 0; i < count; i++) {
    for (const name of bench.names("TimeCoinChaos")) await chaos.reconcile(name);
    await bench.reconcile();
    bench.cluster.turn();
  }
}

async function untilJob(spec: Partial<NetworkSpecInput> = {}): Promise<void> {
  applyNetwork(spec);
  await bench.settle();
  applyChaos("a");
  await beats();
}

async function untilRunning(): Promise<void> {
  await untilJob();
  await startRunner();
}

async function startRunner(): Promise<void> {
  chaos.startRunner("a");
  await beats(1);
  expect(reasonOf("Complete")).toBe("Running");
}

it("gives the runner the members' settings and hardware, without names of workers or variables", async () => {
  bench.cluster.schedule = () => "ip-10-0-0-7";
  const labels = { "node.kubernetes.io/instance-type": "m7g.large" };
  const status = {
    capacity: { cpu: "2", memory: "8Gi" },
    nodeInfo: { operatingSystem: "linux", architecture: "arm64" },
  };
  const metadata = { name: "ip-10-0-0-7", uid: randomUUID(), labels };
  const object = { apiVersion: "v1", kind: "Node", metadata, status };
  bench.fake.table.put({ kind: KINDS.Node, object, ownership: new Map() });
  const env = [{ name: "API_TOKEN", value: "private" }];
  await untilJob({ template: { settings: { mempool: { maxTxs: 7_000 } }, env } });
  const assignment =
    chaos.runnerTemplate("a").metadata.annotations?.["timecoin.dev/assignment"] ?? "";
  expect(Assignment.parse(JSON.parse(assignment)).setup).toMatchObject({
    settings: { "val.settings.mempool.maxTxs": 7_000, "val.resources.limits.memory": "512Mi" },
    workers: [
      {
        model: "m7g.large",
        cores: 2,
        memoryBytes: 2 ** 33,
        platform: "linux/arm64",
        members: ["val-0", "val-1", "val-2", "val-3"],
      },
    ],
  });
  expect(assignment).not.toMatch(/ip-10|private/);
});

it("with signers, kills only the node, and brings it back", async () => {
  await untilJob({ validators: { replicas: 4, signer: { vault: VAULT } } });
  await startRunner();
  const signerUid = () => bench.object("Pod", "demo-val-1-signer-0")?.metadata.uid;
  const before = signerUid();
  chaos.answer = KILLING;
  await beats();
  expect(chaos.request?.withoutReplica).toEqual(["val-1"]);
  expect(bench.names("Pod")).not.toContain("demo-val-1-0");
  chaos.answer = { ...RUNNING, result: PASSED };
  await beats();
  await bench.settle();
  expect([statusOf().verdict, bench.condition("Ready").reason]).toEqual(["Passed", "Ready"]);
  expect([bench.cluster.evicted, signerUid()]).toEqual([["demo-val-1-0"], before]);
});

describe("an experiment that runs", () => {
  beforeEach(untilRunning);

  it("holds a member down, and ends with the runner's verdict and report, also under a new operator", async () => {
    expect(chaos.request?.withoutReplica).toEqual([]);
    chaos.answer = KILLING;
    await beats();
    expect(chaos.request?.withoutReplica).toEqual(["val-1"]);
    expect(bench.cluster.evicted).toEqual(["demo-val-1-0"]);
    expect(bench.names("Pod")).not.toContain("demo-val-1-0");
    bench.restart();
    chaos.answer = { ...RUNNING, result: PASSED };
    await beats();
    expect(statusOf()).toMatchObject({ verdict: "Passed", reportRef: { configMap: "a-report" } });
    const packed = bench.object("ConfigMap", "a-report")?.["binaryData"] as Record<string, string>;
    expect(String(gunzipSync(Buffer.from(packed["report.json.gz"] ?? "", "base64")))).toBe("{}");
    expect(bench.names("Pod")).toContain("demo-val-1-0");
    expect([networkStatus().experiment, chaos.request?.order]).toEqual([undefined, "Exit"]);
    const reported = bench.events.filter(({ action }) => action === "RunExperiment");
    expect(reported.map(({ reason }) => reason)).toEqual(["Started", "Passed"]);
  });

  it("leaves a foreign ConfigMap alone, and a file out that is too large", async () => {
    await bench.createForeign("ConfigMap", configMap("a-report", { data: { mine: "yes" } }));
    const files = { ...PASSED.files, "chart.svg": randomBytes(500_000).toString("hex") };
    chaos.answer = { ...RUNNING, result: { ...PASSED, files } };
    await beats(1);
    expect(bench.object("ConfigMap", "a-report")?.data).toEqual({ mine: "yes" });
    const report = bench.object("ConfigMap", statusOf().reportRef?.configMap ?? "");
    expect(Object.keys(report?.data ?? {}).toSorted()).toEqual(["chart.svg.omitted", "junit.xml"]);
  });

  it("gives its runner no token of the API server, and one Secret", () => {
    const { spec } = chaos.runnerTemplate("a");
    expect(spec?.["automountServiceAccountToken"]).toBe(false);
    expect(JSON.stringify(spec).match(/"secret":\{.*?\}/g)).toEqual([
      '"secret":{"name":"demo-chaos"}',
    ]);
  });

  const abort = () =>
    bench.change("TimeCoinChaos", "a", (object) => ({
      ...object,
      spec: { ...object.spec, abort: true },
    }));
  const expire = () =>
    bench.change("TimeCoinNetwork", "demo", (network) => {
      const experiment = { ...networkStatus().experiment, deadline: rfc3339(0) };
      return { ...network, status: { ...network.status, experiment } };
    });

  it("takes a member's replica before it evicts the next one", async () => {
    chaos.answer = { ...RUNNING, down: [...KILLING.down, { member: "val-2", action: "Kill" }] };
    bench.lines.length = 0;
    await beats();
    // Each has two lines: its eviction, and its StatefulSet.
    const acts = bench.lines.flatMap(({ member }) => member ?? []);
    expect(acts).toEqual(["val-1", "val-1", "val-2", "val-2"]);
  });

  it("deletes no pod while the budget cannot be written", async () => {
    bench.forbid("apply", /poddisruptionbudgets/);
    chaos.answer = KILLING;
    await beats();
    expect([bench.cluster.evicted, bench.condition("Accepted").reason]).toEqual([[], "Refused"]);
  });

  it("reports its runner of an abort", async () => {
    expect(chaos.request?.order).toBe("Run");
    abort();
    await beats(1);
    expect(chaos.request?.order).toBe("Abort");
  });

  it.each([
    ["its runner is deleted", "RunnerFailed", () => bench.remove("Pod", "runner")],
    [
      "its runner dies",
      "RunnerFailed",
      () => bench.change("Pod", "runner", (pod) => ({ ...pod, status: { phase: "Failed" } })),
    ],
    ["its runner hangs until the deadline", "PermitLost", expire],
    ["its runner hangs and it is aborted", "Aborted", abort],
    [
      "the network gets a spec that is refused",
      "PermitLost",
      () => {
        bench.fake.admission = (object) =>
          object.spec?.["priorityClassName"] === "urgent" ? "no PriorityClass urgent" : undefined;
        applyNetwork({ template: { scheduling: { priorityClassName: "urgent" } } });
      },
    ],
    [
      "it is aborted beside a claim that may not grow",
      "Aborted",
      () => {
        bench.forbid("apply", /persistentvolumeclaims/);
        applyNetwork({ template: { storage: { size: "20Gi" } } });
        abort();
      },
    ],
    ["the network is paused", "PermitLost", () => applyNetwork({ paused: true })],
    [
      "a member is fenced",
      "PermitLost",
      () =>
        applyNetwork({ validators: { replicas: 4, members: [{ name: "val-2", state: "Stop" }] } }),
    ],
    [
      "the latency changes",
      "PermitLost",
      () => applyNetwork({ latency: { preset: "aws-13", regions: [{ name: "London" }] } }),
    ],
    ["the owner forbids it", "PermitLost", () => applyNetwork({ chaos: { policy: "Forbidden" } })],
  ])("is Inconclusive and frees everything if %s", async (_, reason, happen) => {
    chaos.answer = KILLING;
    await beats(3);
    chaos.answer = undefined;
    happen();
    await beats();
    expect([statusOf().verdict, reasonOf("Complete")]).toEqual(["Inconclusive", reason]);
    expect(networkStatus().experiment).toBeUndefined();
    expect(bench.names("Pod")).toContain("demo-val-1-0");
    expect(bench.names("Job")).toHaveLength(reason === "RunnerFailed" ? 1 : 0);
  });

  it.each([
    [
      "whose data would go with it",
      () => bench.markDeleted("PersistentVolumeClaim", "demo-val-1-data"),
    ],
    ["that would come back with another spec", () => applyNetwork({ logLevel: "debug" })],
  ])("deletes no pod %s", async (_, happen) => {
    happen();
    chaos.answer = KILLING;
    await beats(2);
    expect([bench.cluster.evicted, reasonOf("Complete")]).toEqual([[], "PermitLost"]);
  });

  it("keeps rollouts, scaling and drains waiting", async () => {
    applyNetwork({ logLevel: "debug", validators: { replicas: 5 } });
    await beats();
    expect(bench.cluster.evicted).toEqual([]);
    expect(bench.names("StatefulSet")).toHaveLength(4);
    expect(bench.condition("DisruptionBlocked").reason).toBe("ExperimentRunning");
    expect(bench.object("PodDisruptionBudget", "demo-validators")?.spec?.["minAvailable"]).toBe(4);
  });

  it("ends if the network is suspended, and brings no member back", async () => {
    chaos.answer = KILLING;
    await beats(3);
    applyNetwork({ suspend: true });
    await beats();
    expect([reasonOf("Complete"), bench.names("Pod")]).toEqual(["PermitLost", ["runner"]]);
  });

  it("ends if the ttl of its network is over", async () => {
    applyNetwork({ ttl: "1m" });
    bench.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      metadata: { ...network.metadata, creationTimestamp: rfc3339(0) },
    }));
    await beats(3);
    expect([reasonOf("Complete"), bench.names("Job")]).toEqual(["PermitLost", []]);
  });

  it("keeps a new image from a member that it kills, and begins no upgrade before its verdict", async () => {
    const before = networkStatus().upgrade;
    applyNetwork({ image: { repository: "registry.example/timed", tag: "2.0.0" } });
    chaos.answer = KILLING;
    await beats(8);
    chaos.answer = RUNNING;
    await beats();
    expect([reasonOf("Complete"), bench.cluster.evicted]).toEqual(["Running", ["demo-val-1-0"]]);
    expect(JSON.stringify(bench.object("Pod", "demo-val-1-0"))).toContain("timed:1.4.0");
    expect(networkStatus().upgrade).toEqual(before);
    chaos.answer = { ...RUNNING, result: PASSED };
    await beats(8);
    expect(networkStatus().upgrade).not.toEqual(before);
    expect(JSON.stringify(chaos.runnerTemplate("a"))).toContain("timed:1.4.0");
  });

  it("keeps the next one waiting until it is gone", async () => {
    applyChaos("b");
    await beats();
    expect([reasonOf("Complete", "b"), bench.names("Job").length]).toEqual(["Waiting", 1]);
    bench.remove("TimeCoinChaos", "a");
    await beats();
    expect(reasonOf("Complete", "b")).toBe("Starting");
  });
});

describe("an experiment", () => {
  it("begins only after a rollout", async () => {
    applyNetwork();
    await bench.settle();
    applyNetwork({ logLevel: "debug" });
    applyChaos("a");
    for (let i = 0; i < 100 && networkStatus().experiment === undefined; i++) await beats(1);
    expect([networkStatus().experiment?.name, bench.cluster.evicted.length]).toEqual(["a", 4]);
  });

  it("waits for a validator that is away, until its deadline", async () => {
    applyNetwork();
    await bench.settle();
    bench.cluster.halt("demo-val-2-0");
    applyChaos("a");
    await beats();
    chaos.nowMs = Date.now() + 16 * 60_000;
    await beats(1);
    expect([reasonOf("Complete"), bench.names("Job")]).toEqual(["DeadlineExceeded", []]);
  });

  it("gives up a runner that never starts", async () => {
    await untilJob();
    chaos.nowMs = Date.now() + 4 * 60_000;
    await beats(2);
    expect([reasonOf("Complete"), networkStatus().experiment, bench.names("Job")]).toEqual([
      "RunnerFailed",
      undefined,
      [],
    ]);
  });

  it.each([
    ["NoFaultInjection", { chain: { id: "demo-1", profile: "Testnet" } }, {}],
    ["SharedChain", { consortium: { party: "north" } }, {}],
    [
      "SharedChain",
      { consortium: { party: "north" }, chain: { id: "demo-1", profile: "Testnet" } },
      {},
    ],
    ["PolicyForbids", { chaos: { policy: "Forbidden" } }, {}],
    ["PolicyForbids", {}, { allowQuorumLoss: true }],
    ["PolicyForbids", {}, { steps: stepsOf({ byzantine: { behaviour: "DoubleVote" } }) }],
    ["PolicyForbids", {}, { steps: stepsOf({ disk: { action: "Wipe" } }) }],
    ["PolicyForbids", {}, { steps: stepsOf({ disk: { action: "Damage" } }) }],
    ["Valid", { chaos: { policy: "AllowQuorumLoss" } }, { allowQuorumLoss: true }],
    ["InvalidExperiment", {}, { deadline: "1s" }],
    ["Valid", { validators: { replicas: 4, signer: {} } }, {}],
    [
      "InvalidExperiment",
      { validators: { replicas: 4, signer: {} } },
      { steps: stepsOf({ byzantine: { behaviour: "Silent" } }) },
    ],
    ["InvalidExperiment", {}, { steps: stepsOf({ process: { action: "Pause" } }, "1m") }],
  ] as const)("is %s on a network with %j where it says %j", async (reason, network, spec) => {
    applyNetwork(network);
    applyChaos("a", spec);
    await beats(1);
    expect([reasonOf("Accepted"), reasonOf("Complete")]).toEqual([
      reason,
      reason === "Valid" ? "Waiting" : "Refused",
    ]);
  });
});
