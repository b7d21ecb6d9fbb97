// Groups of validators on the fake API server, with the real ledger behind the fake nodes.

import { afterEach, beforeEach, expect, it } from "vitest";
import { networkOf } from "../../../../test/facts-fixture.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { validatorsOf } from "../../shared/validators.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

const TWO = [
  { name: "eu", region: "eu-1" },
  { name: "us", region: "us-1" },
];

async function settled(more: Partial<NetworkSpecInput["validators"]>): Promise<void> {
  bench.applyNetwork({ spec: { validators: { replicas: 4, ...more } } });
  await bench.settle();
  await bench.converge();
}

/** Each pod's number and group. */
const places = () =>
  bench.names("Pod").map((name) => {
    const group = bench.object("Pod", name)?.metadata.labels?.["timecoin.dev/group"] ?? "val";
    return `${name.split("-")[2]} ${group}`;
  });

it("gives groups to a living network by joins and leaves, and restarts nobody", async () => {
  await settled({});
  bench.cluster.stalls.length = 0;
  await settled({ groups: [{ name: "val" }, { name: "us", region: "us-1" }] });
  expect(places()).toEqual(["0 val", "1 val", "4 us", "5 us"]);
  expect(bench.object("TimeCoinNetwork", "demo")?.status?.["groups"]).toMatchObject([
    { name: "val", desired: 2, ready: 2 },
    { name: "us", desired: 2, ready: 2 },
  ]);
  await settled({ groups: [{ name: "val" }, { name: "us", region: "us-1", weight: 0 }] });
  await settled({});
  expect(places()).toEqual(["0 val", "1 val", "6 val", "7 val"]);
  expect(bench.cluster.evicted).toEqual([3, 2, 5, 4].map((number) => `demo-val-${number}-0`));
  expect(bench.cluster.chainOf("demo")?.voters).toHaveLength(4);
  expect(bench.cluster.stalls).toEqual([]);
});

it("replaces the validator that is to leave within its group", async () => {
  await settled({ groups: TWO });
  await settled({ groups: TWO, members: [{ name: "val-1", state: "Leave" }] });
  expect(places().toSorted()).toEqual(["0 eu", "2 eu", "3 us", "4 us"]);
  expect(bench.cluster.evicted).toEqual(["demo-val-1-0"]);
});

it("keeps a fenced validator stopped while it leaves", async () => {
  await settled({ replicas: 7 });
  await settled({ replicas: 7, members: [{ name: "val-2", state: "Stop" }] });
  await settled({ replicas: 7, members: [{ name: "val-2", state: "Leave" }] });
  // The pod that ran, and the one that never started.
  expect(bench.cluster.evicted).toEqual(["demo-val-2-0", "demo-val-2-0"]);
  expect(places().toSorted().join()).toBe([0, 1, 3, 4, 5, 6, 7].map((i) => `${i} val`).join());
});

it("leaves the claims their groups while the genesis is lost", async () => {
  await settled({ groups: TWO.slice(0, 1) });
  await settled({ groups: TWO });
  bench.remove("ConfigMap", "demo-genesis");
  bench.restart();
  await bench.converge();
  const { labels } = bench.object("PersistentVolumeClaim", "demo-val-1-data")?.metadata ?? {};
  expect(labels?.["timecoin.dev/group"]).toBe("eu");
});

it("gives the tier of its group to a validator of the genesis, and to one that joins", async () => {
  const groups = [{ name: "a" }, { name: "b", tier: "Gold" as const }];
  await settled({ groups });
  await settled({ replicas: 6, groups });
  await settled({
    replicas: 7,
    groups: [...groups.map((each) => ({ ...each, weight: 3 })), { name: "c", tier: "Silver" }],
  });
  const list = await bench.cluster.chainOf("demo")?.client().call("getvalidators", {});
  const tiers = (list as { members: { tier: string }[] }).members.map(({ tier }) => tier);
  expect(tiers.toSorted().join()).toBe("Bronze,Bronze,Bronze,Gold,Gold,Gold,Silver");
});

it("writes nothing of a validator whose group was taken out too early", async () => {
  await settled({ groups: [{ name: "eu", template: { storage: { size: "1Gi" } } }] });
  const objects = () => [
    bench.object("PersistentVolumeClaim", "demo-val-0-data"),
    bench.object("StatefulSet", "demo-val-0"),
  ];
  const before = objects();
  await settled({});
  expect(bench.condition("Accepted").message).toContain("group eu is missing");
  expect(objects()).toEqual(before);
});

it("finds the groups again by the claims if the roster is lost", async () => {
  await settled({ groups: TWO });
  const annotations = { "timecoin.dev/validators": null };
  await bench.patchForeign("ConfigMap", "demo-genesis", { metadata: { annotations } });
  bench.restart();
  await settled({ groups: TWO });
  expect(places().toSorted()).toEqual(["0 eu", "1 us", "2 eu", "3 us"]);
  expect(bench.cluster.evicted).toEqual([]);
});

it("gives the regions of the groups to latency and experiments", async () => {
  await settled({ groups: TWO });
  const network = networkOf({ spec: { validators: { replicas: 4, groups: TWO } } });
  let regions: unknown;
  await bench.reconcileWith(
    ({ reflectors }) =>
      async () => {
        regions = validatorsOf(reflectors, network).map(({ region }) => region);
        return {};
      },
    "demo",
  );
  expect(regions).toEqual(["eu-1", "us-1", "eu-1", "us-1"]);
});
