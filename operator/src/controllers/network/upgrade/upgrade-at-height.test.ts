// An upgrade at a height on the fake API server. After every beat, each pod is held against the height of the chain.

import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { podFactsOf } from "../../../observe/object-facts.ts";

let bench: OperatorBench;

const fullNodes = [{ name: "rpc", replicas: 1 }];

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork({ spec: { fullNodes } });
  await bench.converge();
  bench.cluster.crashingTags.add("crashing");
});
afterEach(() => bench.close());

const height = () => bench.cluster.chainOf("demo")?.head.height ?? 0;
const members = () =>
  bench
    .names("Pod")
    .filter((name) => !name.includes("-check-"))
    .flatMap((name) => bench.object("Pod", name) ?? [])
    .map(podFactsOf);
const tags = () => [...new Set(members().map(({ image }) => image.split(":")[1]))];

/** Until the operator rests; the reason. `between` runs before each reconcile. */
async function upgrade(tag: string, atHeight: number, between = () => {}): Promise<string> {
  const image = { repository: "registry.example/timed", tag };
  bench.applyNetwork({ spec: { fullNodes, image, upgrade: { atHeight } } });
  for (let i = 0; i < 300; i++) {
    bench.cluster.turn();
    between();
    await bench.reconcile();
    const { status, reason, observedGeneration } = bench.condition("Progressing");
    const { generation } = bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
    if (status === "False" && observedGeneration === generation) return reason;
  }
  throw new Error(`still busy: ${bench.condition("Progressing").message}`);
}

it.each([
  ["one operator", 1_000],
  ["a new operator every few reconciles", 4],
])("runs the old image up to the height and the new one above, with %s", async (_, life) => {
  const last = height() + 90;
  let reconciles = 0;
  const reason = await upgrade("2.0.0", last, () => {
    if (++reconciles % life === 0) bench.restart();
    if (height() < last) expect(tags()).toEqual(["1.4.0"]);
    const old = members().filter(({ image }) => image.endsWith("1.4.0"));
    if (height() >= last) expect(old.filter(({ stopHeight }) => stopHeight !== last)).toEqual([]);
  });
  expect([reason, tags()]).toEqual(["Complete", ["2.0.0"]]);
  expect(height()).toBeGreaterThan(last);
  await bench.converge();
  expect(bench.cluster.evicted).toHaveLength(10);
  expect(await upgrade("2.0.1", last)).toBe("HeightPassed");
  expect(bench.cluster.evicted).toHaveLength(10);
});

it("leaves a member that is behind the old image, and gives nobody another one meanwhile", async () => {
  const last = height() + 90;
  const laggard = "demo-rpc-0-0";
  const run = async (tag: string, reconciles: number) => {
    const image = { repository: "registry.example/timed", tag };
    bench.applyNetwork({ spec: { fullNodes, image, upgrade: { atHeight: last } } });
    for (let i = 0; i < reconciles; i++) {
      bench.cluster.turn();
      if (height() === last - 1)
        bench.change("Pod", laggard, (pod) => ({
          ...pod,
          status: { ...pod.status, conditions: [] },
        }));
      await bench.reconcile();
    }
    expect(members().filter((pod) => !pod.image.endsWith("2.0.0"))).toMatchObject([
      { name: laggard, image: "registry.example/timed:1.4.0", stopHeight: last },
    ]);
    return bench.condition("Progressing").reason;
  };
  bench.cluster.behind.set(laggard, last - 5);
  expect(await run("2.0.0", 125)).toBe("Switching");
  expect(height()).toBeGreaterThan(last);
  expect([await run("1.4.0", 15), await run("2.0.1", 15)]).toEqual([
    "ImageWithheld",
    "ImageWithheld",
  ]);
  bench.cluster.behind.clear();
  expect([await upgrade("2.0.0", last), tags()]).toEqual(["Complete", ["2.0.0"]]);
});

it("takes a full node that has stopped at the height out of its budget", async () => {
  const budgets = new Set<string>();
  await upgrade("2.0.0", height() + 60, () => {
    budgets.add(JSON.stringify(bench.object("PodDisruptionBudget", "demo-full-nodes")?.spec));
  });
  expect([...budgets].map((spec) => spec.includes('"rpc-0"'))).toEqual([false, true]);
});

it("starts nobody if the network is applied again, and nothing shows the height", async () => {
  const image = { repository: "registry.example/timed", tag: "2.0.0" };
  const { uid = "" } = bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
  bench.remove("TimeCoinNetwork", "demo");
  await bench.collect(uid);
  bench.applyNetwork({ spec: { fullNodes, image, upgrade: { atHeight: 5_000 } } });
  await bench.converge();
  expect([bench.condition("Ready").reason, tags()]).toEqual(["ImageWithheld", []]);
  bench.applyNetwork({ spec: { fullNodes } });
  await bench.converge();
  expect([bench.condition("Ready").reason, tags()]).toEqual(["Ready", ["1.4.0"]]);
});

it("goes on with the old image if the height comes too soon", async () => {
  const last = height() + 18;
  expect(await upgrade("2.0.0", last)).toBe("HeightPassed");
  expect(members().some(({ stopHeight }) => stopHeight === last)).toBe(true);
  await bench.converge();
  expect(members().filter(({ stopHeight }) => stopHeight !== undefined)).toEqual([]);
  expect(tags()).toEqual(["1.4.0"]);
  expect(height()).toBeGreaterThan(last);
});

it.each(["2.0.1", "1.4.0"])("gets out of an image that crashes with %s", async (tag) => {
  const last = height() + 60;
  expect(await upgrade("crashing", last)).toBe("Degraded");
  await bench.converge();
  expect(height()).toBe(last);
  expect(await upgrade(tag, last)).toBe("Complete");
  await bench.converge();
  expect(tags()).toEqual([tag]);
  expect(height()).toBeGreaterThan(last);
});

it("gets out of an image that runs and decides nothing, by a corrected one and a suspension", async () => {
  const last = height() + 60;
  const apply = async (tag: string, suspend = false) => {
    const image = { repository: "registry.example/timed", tag };
    bench.applyNetwork({ spec: { fullNodes, image, suspend, upgrade: { atHeight: last } } });
    for (let i = 0; i < 90; i++) {
      bench.cluster.lostStates.clear();
      if (tags().includes("silent"))
        for (const { name } of members()) bench.cluster.lostStates.add(name);
      bench.cluster.turn();
      await bench.reconcile();
    }
  };
  await apply("silent");
  expect([height(), tags()]).toEqual([last, ["silent"]]);
  await apply("2.0.1");
  expect([height(), tags()]).toEqual([last, ["silent"]]);
  await apply("2.0.1", true);
  await apply("2.0.1");
  expect([bench.condition("Progressing").reason, tags()]).toEqual(["Complete", ["2.0.1"]]);
  expect(height()).toBeGreaterThan(last);
});
