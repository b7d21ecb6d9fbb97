// A network whose members still run a release before the previous one when the operator is upgraded.

import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { KINDS } from "../../../kube/kinds.ts";

type Spec = Partial<NetworkSpecInput>;

const repository = "registry.example/timed";
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.cluster.versions.set("previous", "0.3.0").set("current", "0.4.0");
});
afterEach(() => bench.close());

async function apply(tag: string, spec: Spec = {}): Promise<void> {
  bench.applyNetwork({ spec: { image: { repository, tag }, upgrade: { canary: 0 }, ...spec } });
  await bench.settle();
  await bench.converge();
}

/** An earlier operator has started the network, so the image `old` shows its release only to the new one. */
async function inherit(tag: string, spec: Spec = {}): Promise<void> {
  await apply(tag, spec);
  bench.cluster.versions.set("old", "0.2.0");
  bench.restart();
  await bench.converge();
}

const ownObjects = () =>
  [KINDS.StatefulSet, KINDS.Pod, KINDS.Secret, KINDS.PersistentVolumeClaim]
    .flatMap((kind) => bench.fake.table.all(kind))
    .map(({ metadata, spec, data }) => ({ uid: metadata.uid, spec, data }));

it("keeps its pods, keys and validators whatever else the spec asks for, and names the step", async () => {
  await inherit("old");
  const before = ownObjects();
  await apply("old", { logLevel: "debug", validators: { replicas: 5 } });
  expect(ownObjects()).toEqual(before);
  expect(bench.cluster.chainOf("demo")?.requests).toEqual([]);
  expect(bench.condition("Quorate").status).toBe("True");
  for (const type of ["Accepted", "Ready"])
    expect(bench.condition(type)).toMatchObject({ status: "False", reason: "ImageTooOld" });
  expect(bench.condition("Stalled").message).toMatch(/release 0\.2\.0.*spec\.image to 0\.3\.0/);
  expect(bench.object("TimeCoinNetwork", "demo")?.status).toMatchObject({
    nextSteps: [{ action: "ChangeImage" }],
  });
});

it("is upgraded without a halt once the spec names the previous release", async () => {
  await inherit("old");
  await apply("previous");
  expect(bench.condition("Ready").status).toBe("True");
  expect([bench.cluster.evicted.length, bench.cluster.stalls]).toEqual([4, []]);
});

it("can be suspended, and resumed with the newest release", async () => {
  await inherit("old");
  await apply("old", { suspend: true });
  expect(bench.names("Pod")).toEqual([]);
  const upgrade = { promoted: `${repository}:current` };
  await apply("current", { suspend: true, upgrade });
  await apply("current", { upgrade });
  expect(bench.condition("Ready").status).toBe("True");
  expect(JSON.stringify(ownObjects())).not.toContain("timed:old");
});

it("names a validator whose own image is too old, and replaces it once that entry is gone", async () => {
  const members = [{ name: "val-2", image: `${repository}:old` }];
  await inherit("previous", { validators: { replicas: 4, members } });
  expect(bench.condition("Accepted").message).toContain("the image of val-2 to 0.3.0");
  await apply("previous");
  expect([bench.condition("Ready").status, bench.cluster.evicted]).toEqual([
    "True",
    ["demo-val-2-0"],
  ]);
});

it("does not believe one member that reports an older release than others with its image", async () => {
  bench.cluster.versions.set("demo-val-0-0", "0.1.0");
  await apply("current");
  expect(bench.condition("Ready").status).toBe("True");
});
