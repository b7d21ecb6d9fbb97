// Cordoned workers on the fake API server. val-0 and val-1 begin on worker `old`, and each other pod on one of its own.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { endsWithoutCrash, settled } from "../../../../test/crash-trials.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { JsonObject } from "../../../kube/types.ts";

const ON_OLD = ["demo-val-0-0", "demo-val-1-0"];
const only = (key: string, value: string) => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }],
    },
  },
});
const LOCAL = only("disks.example/node", "old");
const ZONAL = only("topology.kubernetes.io/zone", "a");
const REPLACE = { disruption: { onDrain: "Replace" } } as const;

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

const worker = () => bench.fake.table.row(KINDS.Node, undefined, "old");
const isOpen = () => worker()?.object.spec?.["unschedulable"] === false;
const deleteWorker = () => bench.fake.table.remove(worker() ?? expect.unreachable());

function put(kind: "Node" | "PersistentVolume", name: string, spec: JsonObject): void {
  const object = { apiVersion: "v1", kind, metadata: { name, uid: name }, spec };
  bench.fake.table.put({ kind: KINDS[kind], object, ownership: new Map() });
}

const cordon = () => put("Node", "old", { unschedulable: true });

function uncordon(): void {
  put("Node", "old", { unschedulable: false });
  for (const name of ON_OLD)
    if (bench.object("Pod", name)?.spec?.["nodeName"] === "") bench.remove("Pod", name);
}

function bind(member: string, volume: JsonObject): void {
  put("PersistentVolume", member, volume);
  bench.change("PersistentVolumeClaim", `demo-${member}-data`, (claim) => ({
    ...claim,
    spec: { ...claim.spec, volumeName: member },
  }));
}

async function start(
  volume: JsonObject,
  spec: Partial<NetworkSpecInput> = REPLACE,
  onOld = ON_OLD,
) {
  put("Node", "old", { unschedulable: false });
  bench.cluster.schedule = (pod) => {
    if (!onOld.includes(pod)) return pod;
    if (isOpen()) return "old";
    return volume === ZONAL ? pod : "";
  };
  bench.applyNetwork({ spec });
  await bench.converge();
  for (const pod of onOld) bind(pod.slice("demo-".length, -2), volume);
  bench.cluster.stalls.length = 0;
}

/** The pods that the budget lets a drain take. */
function evictable(): readonly string[] {
  const { spec } = bench.object("PodDisruptionBudget", "demo-validators") ?? expect.unreachable();
  const { minAvailable, selector } = spec as {
    minAvailable: number;
    selector: { matchExpressions?: readonly { values: readonly string[] }[] };
  };
  const outside = (selector.matchExpressions?.[0]?.values ?? []).map((name) => `demo-${name}-0`);
  const inside = bench.names("Pod").filter((name) => !outside.includes(name));
  const ready = inside.filter((name) => bench.object("Pod", name)?.status?.["podIP"]);
  return ready.length > minAvailable ? [...outside, ...inside] : outside;
}

/** One beat, in which `kubectl drain` takes a pod if the budget lets it. */
async function drainOnce(): Promise<void> {
  const isOnOld = (name: string) => bench.object("Pod", name)?.spec?.["nodeName"] === "old";
  const taken = evictable().find(isOnOld);
  if (taken !== undefined) bench.remove("Pod", taken);
  bench.cluster.turn();
  await bench.reconcile();
}

async function drain(beats: number): Promise<void> {
  cordon();
  for (let i = 0; i < beats; i++) await drainOnce();
}

const chain = () => bench.cluster.chainOf("demo") ?? expect.unreachable();
const numbers = () => bench.names("StatefulSet").map((name) => Number(name.split("-").at(-1)));

describe("Wait", () => {
  it("does nothing for a cordon, and says why a drain waits", async () => {
    await start(LOCAL, {});
    cordon();
    expect(await bench.reconcile()).toBe(0);
    await drain(5);
    expect(bench.cluster.evicted).toEqual(["demo-val-0-0"]);
    expect(bench.condition("DisruptionBlocked")).toMatchObject({
      reason: "DrainWaits",
      message: expect.stringContaining("evict val-1 while val-0 finds no node (no node fits)"),
    });
    expect(bench.fake.seen.filter(({ url }) => url.includes("persistentvolumes/"))).toEqual([]);
    uncordon();
    await settled(bench);
    expect([bench.condition("DisruptionBlocked").status, numbers()]).toEqual([
      "False",
      [0, 1, 2, 3],
    ]);
  });
});

describe("Replace", () => {
  it.each([
    ["karpenter.sh/disrupted", ON_OLD],
    ["ToBeDeletedByClusterAutoscaler", ON_OLD],
    ["DeletionCandidateOfClusterAutoscaler", []],
  ])("takes the taint %s for a drain of %j", async (key, moved) => {
    await start(ZONAL);
    put("Node", "old", { taints: [{ key, effect: "NoSchedule" }] });
    for (let i = 0; i < 20; i++) await drainOnce();
    expect(bench.cluster.evicted.toSorted()).toEqual(moved);
    expect(bench.cluster.stalls).toEqual([]);
  });

  it("moves validators whose volumes can follow, one at a time, past a closed budget", async () => {
    await start(ZONAL);
    expect(evictable()).toEqual([]);
    cordon();
    for (let i = 0; i < 20; i++) {
      const before = bench.cluster.evicted.length;
      bench.cluster.turn();
      await bench.reconcile();
      expect(evictable()).toEqual(bench.cluster.evicted.slice(before));
    }
    expect(bench.cluster.evicted).toEqual(ON_OLD);
    expect([chain().requests, bench.cluster.stalls]).toEqual([[], []]);
    expect(bench.condition("Progressing").message).toBe("all members run the current spec");
  });

  it("replaces validators on local disks if the chain admits by vote", async () => {
    await start(LOCAL, { ...REPLACE, rules: { version: 3, admitByVote: true } });
    await drain(80);
    expect([numbers(), chain().voters.length, bench.cluster.stalls]).toEqual([[2, 3, 4, 5], 4, []]);
  });

  it("moves nobody whom the chain needs", async () => {
    await start(ZONAL);
    bench.cluster.halt("demo-val-3-0");
    await drain(8);
    expect(bench.cluster.evicted).toEqual([]);
  });

  it("moves a validator while a new image cannot be pulled", async () => {
    await start(ZONAL);
    bench.cluster.brokenTags.add("missing");
    const image = { repository: "registry.example/timed", tag: "missing" };
    bench.applyNetwork({ spec: { ...REPLACE, image } });
    await drain(20);
    expect(bench.cluster.evicted).toEqual(ON_OLD);
  });

  it.each([
    ["a local disk", LOCAL],
    ["a host path", { hostPath: { path: "/data" } }],
  ])("replaces validators on %s, and four sign all the time", async (_, volume) => {
    await start(volume);
    // A rollout must not stop them either: they would not come back.
    bench.applyNetwork({ spec: { ...REPLACE, logLevel: "debug" } });
    await drain(1);
    expect(bench.condition("Progressing").message).toContain("val-0 is replaced");
    for (let i = 0; i < 70; i++) await drainOnce();
    expect([numbers(), chain().voters.length]).toEqual([[2, 3, 4, 5], 4]);
    expect(bench.cluster.stalls).toEqual([]);
    expect(bench.names("Secret")).toContain("demo-val-0-keys");
    expect(bench.names("PersistentVolumeClaim")).toContain("demo-val-0-data");
    expect(bench.condition("Progressing").reason).toBe("Complete");
  });

  it("ends the same wherever the operator dies", async () => {
    await start(LOCAL);
    cordon();
    await bench.reconcile();
    for (let isDone = false; !isDone; bench.restart()) {
      bench.crashAt = bench.writes + 1;
      isDone = await endsWithoutCrash(settled(bench));
    }
    expect([numbers(), chain().requests.length]).toEqual([[2, 3, 4, 5], 6]);
    expect(bench.cluster.stalls).toEqual([]);
  });

  it.each([1, 2, 4, 6, 7, 8, 9, 10, 11, 12, 14])(
    "ends with four validators if the worker is uncordoned after %i beats",
    async (beats) => {
      await start(LOCAL);
      await drain(beats);
      uncordon();
      await settled(bench);
      expect([numbers().length, chain().voters.length]).toEqual([4, 4]);
      expect([bench.condition("Ready").status, bench.cluster.stalls]).toEqual(["True", []]);
    },
  );

  it("says that four validators cannot replace one that has lost its pod", async () => {
    await start(LOCAL);
    bench.remove("Pod", "demo-val-0-0");
    await drain(15);
    expect(bench.condition("DisruptionBlocked").message).toContain("val-0 has lost its pod");
    expect(bench.cluster.stalls).toEqual([]);
  });

  it.each([
    ["val-0", "Uncordon worker old, so that val-0 can get a new pod"],
    ["val-3", "Fix val-3"],
  ])("says that four validators replace nobody while %s signs nothing", async (name, next) => {
    await start(LOCAL, REPLACE, [FIRST]);
    bench.cluster.lostStates.add(`demo-${name}-0`);
    cordon();
    await bench.turns(15);
    const why = `${name} signs nothing, and without its vote val-0 cannot be replaced. ${next}`;
    expect(bench.condition("DisruptionBlocked")).toMatchObject({
      reason: "DrainWaits",
      message: expect.stringContaining(why),
    });
  });

  it("leaves a validator that would come back to the cordoned worker, and says so", async () => {
    const scheduling = { tolerations: [{ operator: "Exists" as const }] };
    await start(LOCAL, { ...REPLACE, template: { scheduling } });
    await drain(5);
    expect([numbers(), bench.cluster.evicted]).toEqual([[0, 1, 2, 3], []]);
    expect(bench.condition("DisruptionBlocked").message).toContain("tolerates the cordon");
  });
});

const FIRST = "demo-val-0-0";

/** Only val-0 is on the worker. It ends when val-4 has joined, before anybody is asked to leave. */
async function untilFiveVote(): Promise<void> {
  await start(LOCAL, REPLACE, [FIRST]);
  cordon();
  for (let i = 0; i < 40 && chain().voters.length < 5; i++) {
    await bench.reconcile();
    bench.cluster.turn();
  }
  expect([chain().voters.length, chain().requests.length]).toEqual([5, 2]);
}

describe("a worker whose Node is deleted", () => {
  it.each(["is still there", "is gone"])("loses its validator, whose pod %s", async (pod) => {
    await untilFiveVote();
    deleteWorker();
    if (pod === "is gone") bench.remove("Pod", FIRST);
    await bench.turns(1);
    expect(bench.condition("Progressing").message).toContain("old is deleted, and val-0 is repl");
    await settled(bench);
    expect([numbers(), bench.cluster.stalls]).toEqual([[1, 2, 3, 4], []]);
  });

  it.each([
    ["a zone without workers", ZONAL],
    ["a worker of another name that has the label", LOCAL],
  ])("is not mistaken for %s", async (_, volume) => {
    await start(volume, REPLACE, [FIRST]);
    deleteWorker();
    const metadata = { name: "old.example", uid: "1", labels: { "disks.example/node": "old" } };
    const object = { apiVersion: "v1", kind: "Node", metadata };
    bench.fake.table.put({ kind: KINDS.Node, object, ownership: new Map() });
    bench.cluster.schedule = () => "";
    bench.remove("Pod", FIRST);
    await bench.turns(5);
    expect(numbers()).toEqual([0, 1, 2, 3]);
  });
});

describe("if cordons cannot be read", () => {
  it("Wait goes on, and says so", async () => {
    bench.forbid("list", /\/nodes$/);
    bench.restart();
    await start(LOCAL, {});
    expect(bench.condition("Progressing").message).toContain("cordons are unknown");
    expect(["Ready", "DisruptionBlocked"].map((type) => bench.condition(type).status)).toEqual([
      "True",
      "False",
    ]);
  });

  it.each([
    ["list", /\/nodes$/],
    ["get", /\/persistentvolumes\//],
  ] as const)("Replace keeps the newcomer, and says so: no %s of %s", async (verb, path) => {
    await untilFiveVote();
    bench.forbid(verb, path);
    bench.restart();
    await bench.turns(8);
    expect(chain().requests).toHaveLength(2);
    expect(bench.condition("DisruptionBlocked").message).toContain("cordons are unknown");
  });
});

describe("a newcomer that finds no node", () => {
  async function getStuck(spec: Partial<NetworkSpecInput> = REPLACE): Promise<void> {
    await start(LOCAL, spec, [FIRST]);
    bench.cluster.schedule = (pod) => (pod === FIRST || pod === "demo-val-4-0" ? "" : pod);
    await drain(6);
  }

  const image = (tag: string) => ({ repository: "registry.example/timed", tag });

  it("is not replaced if its volume is on the cordoned worker", async () => {
    await getStuck();
    bind("val-4", LOCAL);
    await bench.turns(8);
    expect(numbers()).toEqual([0, 1, 2, 3, 4]);
    expect(bench.condition("DisruptionBlocked")).toMatchObject({
      reason: "DrainWaits",
      message: expect.stringContaining("val-4 cannot start, because its volume is there"),
    });
  });

  it("holds up no upgrade, and the validator that keeps its pod is named", async () => {
    await getStuck();
    bench.applyNetwork({ spec: { ...REPLACE, image: image("1.4.1"), upgrade: { canary: 0 } } });
    await bench.turns(45);
    expect(bench.object("TimeCoinNetwork", "demo")?.status?.["upgrade"]).toEqual({
      stable: "registry.example/timed:1.4.1",
    });
    expect(bench.cluster.evicted).not.toContain(FIRST);
    expect(bench.condition("Progressing").message).toContain("val-4 is not ready yet");
    expect(bench.condition("DisruptionBlocked")).toMatchObject({
      reason: "DrainWaits",
      message: expect.stringContaining("val-0 does not run the current spec"),
    });
  });

  it("holds up no rollback", async () => {
    await getStuck();
    bench.cluster.crashingTags.add("crashing");
    const spec = { ...REPLACE, image: image("crashing"), upgrade: { canary: 0 } };
    bench.applyNetwork({ spec: { ...spec, logLevel: "debug" } });
    await bench.turns(55);
    expect(bench.condition("Ready")).toMatchObject({
      reason: "RolledBack",
      message: expect.stringContaining("All members but val-0 run"),
    });
  });
});
