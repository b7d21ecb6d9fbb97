// The first start of a validator, and the pods of earlier releases that carry one. test/model has random restores.

import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { isFirstStart } from "../../../../test/key-holder.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { restoreCopy } from "../../../../test/restored-copy.ts";
import { FIRST_START_ANNOTATION, NOT_BACKED_UP } from "../../../desired/labels.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";

const MEMBERS = ["val-0", "val-1", "val-2", "val-3"];
const PODS = MEMBERS.map((member) => `demo-${member}-0`);

let bench: OperatorBench;
/** Every version of a StatefulSet's pod template. */
let templates: Set<string>;

beforeEach(async () => {
  bench = await OperatorBench.start();
  templates = new Set();
  bench.fake.table.subscribe(({ kind, after }) => {
    if (kind.kind === "StatefulSet") templates.add(JSON.stringify(after.spec?.["template"]));
  });
  bench.applyNetwork();
});
afterEach(() => bench.close());

const grants = () =>
  bench.lines.filter((line) => Object.values(line).includes("granted the first start"));

it("is granted to each running validator, and changes no template", async () => {
  await bench.converge();
  expect(MEMBERS.filter((member) => isFirstStart(bench, member))).toEqual(MEMBERS);
  expect([grants().length, templates.size, bench.cluster.evicted]).toEqual([4, 4, []]);
  expect([...templates].join()).not.toContain("--init");
  expect(bench.condition("Ready").status).toBe("True");
  expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
});

it("goes to no second process", async () => {
  while (bench.names("StatefulSet").length < 4) {
    bench.cluster.turn();
    await bench.reconcile();
  }
  const annotations = { [FIRST_START_ANNOTATION]: "0".repeat(32) };
  const patch = { metadata: { annotations } };
  await bench.patchForeign("PersistentVolumeClaim", "demo-val-1-data", patch);
  await bench.converge();
  expect(MEMBERS.filter((member) => !isFirstStart(bench, member))).toEqual(["val-1"]);
});

it("is not granted after a restore without volumes", async () => {
  await bench.converge();
  for (const kind of ["PersistentVolumeClaim", "Secret", "ConfigMap", "StatefulSet"] as const)
    for (const name of bench.names(kind)) await restoreCopy(bench, kind, name);
  for (const name of PODS) {
    bench.remove("Pod", name);
    bench.cluster.lostStates.add(name);
  }
  const { uid = "" } = bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
  bench.reapplyNetwork();
  await bench.collect(uid);
  bench.restart();
  await bench.converge();
  expect(grants()).toHaveLength(4);
  expect(bench.condition("Quorate")).toMatchObject({ status: "False" });
  expect(bench.condition("Ready").message).toContain("the sign states of val-0, val-1");
});

describe("an object with --init, from before 0.2.0", () => {
  const withInit = (object: KubeObject) =>
    JSON.parse(
      JSON.stringify(object).replace('config.yaml"]', 'config.yaml","--init"]'),
    ) as KubeObject;
  const allPods = () => bench.fake.table.all(KINDS.Pod);

  beforeEach(() => bench.converge());

  it("is kept out of backups at once, and replaced without a halt", async () => {
    for (const name of PODS) bench.change("Pod", name, withInit);
    await bench.reconcile();
    for (const { metadata } of allPods()) expect(metadata.labels).toMatchObject(NOT_BACKED_UP);
    await bench.settle();
    expect([bench.cluster.evicted, bench.cluster.stalls]).toEqual([PODS, []]);
    expect(JSON.stringify(allPods())).not.toContain("--init");
  });

  it("is removed before it starts, also while its claim is missing", async () => {
    bench.remove("PersistentVolumeClaim", "demo-val-1-data");
    await restoreCopy(bench, "StatefulSet", "demo-val-1", withInit);
    await restoreCopy(bench, "Pod", "demo-val-1-0", withInit);
    for (let i = 0; i < 2; i++) await bench.reconcile();
    expect(JSON.stringify(bench.object("StatefulSet", "demo-val-1"))).not.toContain("--init");
    expect(bench.object("Pod", "demo-val-1-0")).toBeUndefined();
  });
});
