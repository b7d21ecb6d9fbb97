import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { podFactsOf } from "../../../observe/object-facts.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
  await bench.converge();
  bench.cluster.brokenTags.add("missing");
  bench.cluster.crashingTags.add("crashing");
});
afterEach(() => bench.close());

async function upgradeTo(tag: string, upgrade = {}): Promise<void> {
  const image = { repository: "registry.example/timed", tag };
  bench.applyNetwork({ spec: { image, upgrade: { canary: 0, ...upgrade } } });
  await bench.settle();
}

const checks = () => bench.names("Pod").filter((name) => name.includes("-check-"));
const status = () => bench.object("TimeCoinNetwork", "demo")?.status;

it("checks an image on every worker, without keys or data, and removes the checks after a fix", async () => {
  await upgradeTo("missing");
  expect(bench.cluster.evicted).toEqual([]);
  expect(bench.condition("Progressing").message).toContain("ImagePullBackOff (not found)");
  expect(status()).toMatchObject({ validators: { updated: 0 } });
  const specs = checks().map((name) => bench.object("Pod", name)?.spec);
  expect(new Set(specs.map((spec) => spec?.["nodeName"])).size).toBe(4);
  expect(JSON.stringify(specs)).not.toMatch(/secret|persistentVolumeClaim/);
  expect(await bench.reconcile()).toBe(0);
  await upgradeTo("1.4.1");
  expect(status()).toMatchObject({ version: { current: "1.4.1" } });
  expect(checks()).toEqual([]);
});

it("rolls a crashing image back, says so, and a new operator leaves it at that", async () => {
  await upgradeTo("crashing");
  bench.restart();
  await bench.converge();
  expect(bench.cluster.evicted).toEqual(["demo-val-0-0", "demo-val-0-0"]);
  expect(status()).toMatchObject({ version: { current: "1.4.0", target: "crashing" } });
  expect(bench.events).toContainEqual(
    expect.objectContaining({ type: "Warning", reason: "RolledBack" }),
  );
});

describe("an image of one validator", () => {
  const imageOf = (tag: string) => ({ repository: "registry.example/timed", tag });
  const specWith = (own: string, tag = "1.4.0") => ({
    image: imageOf(tag),
    upgrade: { canary: 0 },
    validators: {
      replicas: 4,
      members: [{ name: "val-0", image: `registry.example/timed:${own}` }],
    },
  });

  async function give(own: string, tag?: string): Promise<void> {
    bench.applyNetwork({ spec: specWith(own, tag) });
    await bench.settle();
    await bench.converge();
  }

  const tags = () =>
    [0, 1, 2, 3].map(
      (i) => /timed:([\w.]+)/.exec(JSON.stringify(bench.object("Pod", `demo-val-${i}-0`)))?.[1],
    );

  it("is checked first, reaches nobody else, and outlasts an upgrade", async () => {
    await give("missing");
    expect([bench.cluster.evicted, checks().length]).toEqual([[], 1]);
    expect(bench.condition("Progressing").message).toContain("val-0 does not get");
    await give("debug");
    expect([bench.cluster.evicted, checks()]).toEqual([["demo-val-0-0"], []]);
    await give("debug", "1.4.1");
    expect(tags()).toEqual(["debug", "1.4.1", "1.4.1", "1.4.1"]);
    expect(status()).toMatchObject({ validators: { updated: 4 } });
    await upgradeTo("1.4.1");
    expect(tags()[0]).toBe("1.4.1");
  });

  it.each([
    ["is not ready", () => bench.cluster.halt("demo-val-0-0", 1)],
    ["is deleted", () => bench.remove("Pod", "demo-val-0-0")],
    [
      "is deleted with its StatefulSet",
      () => {
        bench.remove("StatefulSet", "demo-val-0");
        bench.remove("Pod", "demo-val-0-0");
      },
    ],
  ])("that has failed is not written when the pod %s", async (_, injectFault) => {
    await give("missing");
    injectFault();
    await bench.reconcile();
    await bench.converge();
    expect(JSON.stringify(bench.object("StatefulSet", "demo-val-0"))).not.toContain(":missing");
    expect(tags()[0]).toBe("1.4.0");
    expect(status()).toMatchObject({ validators: { updated: 3 } });
    await give("debug");
    expect([tags()[0], checks()]).toEqual(["debug", []]);
  });

  it("that has failed leaves the one before in place, and holds up no other change", async () => {
    await give("debug");
    bench.applyNetwork({ spec: { ...specWith("missing"), logLevel: "debug" } });
    await bench.settle();
    await bench.converge();
    expect(bench.cluster.evicted.filter((name) => name === "demo-val-0-0")).toHaveLength(2);
    expect(tags()[0]).toBe("debug");
  });

  it("for each validator lets an upgrade end without a canary", async () => {
    const members = [0, 1, 2, 3].map((i) => ({
      name: `val-${i}`,
      image: "registry.example/timed:1.4.0",
    }));
    bench.applyNetwork({ spec: { image: imageOf("1.4.1"), validators: { replicas: 4, members } } });
    await bench.settle("demo", 20);
    expect(status()?.["upgrade"]).toEqual({ stable: "registry.example/timed:1.4.1" });
  });

  it("is checked also if the validator has its permit already", async () => {
    bench.applyNetwork({ spec: { logLevel: "debug" } });
    for (let i = 0; i < 9 && !JSON.stringify(status()).includes("podUID"); i++)
      await bench.reconcile();
    expect(status()).toMatchObject({ disruptions: [{ member: "val-0" }] });
    await give("missing");
    expect(bench.cluster.evicted).toEqual([]);
  });
});

describe("what the check pods resolve", () => {
  const REPOSITORY = "registry.example/timed";
  const [ONE, OTHER] = [`sha256:${"1".repeat(64)}`, `sha256:${"2".repeat(64)}`];
  const images = () => [
    ...new Set(
      bench.names("Pod").flatMap((name) => {
        const pod = bench.object("Pod", name);
        return pod === undefined || name.includes("-check-") ? [] : [podFactsOf(pod).image];
      }),
    ),
  ];

  it("is what the members run: after a rollback, and after the loss of the status", async () => {
    bench.cluster.imageIdOn = () => `docker-pullable://${REPOSITORY}@${ONE}`;
    await upgradeTo("1.4.1");
    expect(images()).toEqual([`${REPOSITORY}:1.4.1@${ONE}`]);
    expect(bench.cluster.evicted).toHaveLength(4);
    bench.cluster.imageIdOn = () => `${REPOSITORY}@${OTHER}`;
    await upgradeTo("crashing");
    await upgradeTo("1.4.1");
    expect(status()?.["pinnedImages"]).toEqual(images());
    bench.change("TimeCoinNetwork", "demo", (network) => ({ ...network, status: {} }));
    bench.restart();
    await bench.converge();
    expect(images()).toEqual([`${REPOSITORY}:1.4.1@${ONE}`]);
    expect(bench.cluster.evicted).toHaveLength(6);
  });

  it("keeps its tag if the spec names that digest beside another", async () => {
    bench.cluster.imageIdOn = () => `${REPOSITORY}@${ONE}`;
    await upgradeTo("1.4.1");
    await upgradeTo(`9.9.9@${ONE}`);
    expect(bench.condition("Progressing").reason).toBe("DigestUnchanged");
    expect([images(), bench.cluster.evicted.length]).toEqual([[`${REPOSITORY}:1.4.1@${ONE}`], 4]);
  });

  describe("stays pinned", () => {
    const PIN = `${REPOSITORY}:1.4.1@${ONE}`;
    const apply = (tag: string, more: object = {}) =>
      bench.applyNetwork({ spec: { image: { repository: REPOSITORY, tag }, ...more } });

    async function loseStatus(): Promise<void> {
      bench.change("TimeCoinNetwork", "demo", (network) => ({ ...network, status: {} }));
      bench.restart();
      for (let i = 0; i < 3; i++) await bench.reconcile();
    }

    beforeEach(async () => {
      bench.cluster.imageIdOn = () => `${REPOSITORY}@${ONE}`;
      await upgradeTo("1.4.1");
      bench.cluster.imageIdOn = () => `${REPOSITORY}@${OTHER}`;
    });

    it("if the status is lost during an upgrade at a height", async () => {
      apply("2.0.0", { upgrade: { atHeight: 5_000 } });
      await bench.converge();
      await loseStatus();
      expect(status()).toMatchObject({ upgrade: { stable: `${REPOSITORY}:1.4.1` } });
      expect(status()?.["pinnedImages"]).toContain(PIN);
    });

    it("if the status is lost during a suspension", async () => {
      apply("1.4.1", { suspend: true });
      await bench.converge();
      expect(images()).toEqual([]);
      await loseStatus();
      apply("1.4.1");
      await bench.converge();
      expect(images()).toEqual([PIN]);
    });

    it("while members run it and no upgrade names it", async () => {
      apply("2.0.0", { paused: true });
      await loseStatus();
      expect(status()).not.toHaveProperty("upgrade");
      apply("1.4.1");
      await bench.converge();
      expect([images(), bench.cluster.evicted.length]).toEqual([[PIN], 4]);
    });
  });

  it("is what they run after an upgrade at a height", async () => {
    bench.cluster.imageIdOn = () => `${REPOSITORY}@${ONE}`;
    await upgradeTo("2.0.0", { atHeight: 60 });
    expect(bench.condition("Progressing").reason).toBe("Complete");
    expect(images()).toEqual([`${REPOSITORY}:2.0.0@${ONE}`]);
  });

  it.each([ONE, `docker.io/library/import-2026-12-26@${ONE}`])(
    "is not pinned if nobody could pull it: %s",
    async (imageID) => {
      bench.cluster.imageIdOn = (worker) =>
        worker === "node-2" ? imageID : `${REPOSITORY}@${ONE}`;
      await upgradeTo("1.4.1");
      expect(images()).toEqual([`${REPOSITORY}:1.4.1`]);
    },
  );

  it.each([`${REPOSITORY}@`, ""])("stops nobody if two workers differ: %ssha256", async (name) => {
    bench.cluster.imageIdOn = (worker) => `${name}${worker === "node-2" ? OTHER : ONE}`;
    await upgradeTo("1.4.1");
    expect(bench.condition("Progressing").reason).toBe("PreparationFailed");
    expect(bench.condition("Progressing").message).toContain(`${OTHER} on node-2`);
    expect(bench.cluster.evicted).toEqual([]);
  });
});
