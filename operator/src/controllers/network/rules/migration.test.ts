// A network as the operator of the rules-0 build made it on its fake API server: four validators and a full node.

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { textIn } from "../../../observe/object-facts.ts";

interface Stored {
  readonly object: KubeObject;
  readonly ownership: Readonly<Record<string, readonly string[]>>;
}

const FILE = new URL("../../../../test/objects-of-rules-0.json.gz", import.meta.url);
const STORED = JSON.parse(gunzipSync(readFileSync(FILE)).toString()) as readonly Stored[];
const GENESIS = STORED.find(({ object }) => object.metadata.name === "demo-genesis")?.object;
const HASH = GENESIS?.metadata.annotations?.["timecoin.dev/genesis-hash"];
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.cluster.newestRules.set("1.4.0", 0).set("rules-1", 0);
  for (const { object, ownership } of STORED) {
    const owned = Object.entries(ownership).map(([who, paths]) => [who, new Set(paths)] as const);
    const kind = KINDS[object.kind as keyof typeof KINDS];
    // The fake cluster gives out the same addresses again.
    const status = { ...object.status, podIP: `1${textIn(object.status, "podIP")}` };
    const stored = object.kind === "Pod" ? { ...object, status } : object;
    bench.fake.table.put({ kind, object: stored, ownership: new Map(owned) });
  }
});
afterEach(() => bench.close());

async function runImage(tag: string): Promise<void> {
  const image = { repository: "registry.example/timed", tag };
  bench.applyNetwork({ spec: { image, fullNodes: [{ name: "rpc", replicas: 1 }] } });
  await bench.settle();
  await bench.converge();
}

const templates = () => bench.fake.table.all(KINDS.StatefulSet).map(({ spec }) => spec);
const status = () => bench.object("TimeCoinNetwork", "demo")?.status;

it("is left alone until its image can migrate it, and then keeps its chain", async () => {
  const before = templates();
  for (const tag of ["1.4.0", "rules-1"]) {
    await runImage(tag);
    expect(bench.condition("Progressing")).toMatchObject({ reason: "ImageTooOld" });
    expect(bench.condition("Quorate").status).toBe("True");
    expect([templates(), bench.cluster.evicted]).toEqual([before, []]);
  }

  await runImage("2.0.0");
  expect(bench.condition("Ready").status).toBe("True");
  expect([bench.cluster.evicted.length, bench.cluster.stalls]).toEqual([5, []]);
  expect(status()).toMatchObject({ chain: { genesisHash: HASH }, rules: { version: 0 } });
  expect(bench.object("ConfigMap", "demo-genesis")?.data).toEqual(GENESIS?.data);
  expect(bench.names("Pod")).toHaveLength(5);
  for (const { metadata, spec } of bench.fake.table.all(KINDS.Pod)) {
    const config = metadata.annotations?.["timecoin.dev/config"];
    expect(config).toContain(`genesisHash: ${HASH}\nstore:\n  migrate: true`);
    expect(JSON.stringify(spec)).not.toContain("--init");
  }

  await runImage("1.4.0");
  expect(bench.condition("Progressing").reason).toBe("PreparationFailed");
  expect(bench.cluster.evicted).toHaveLength(5);
});
