// What a new Mainnet needs before its first start, and what spec.backup does by default.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { newAgeIdentity } from "../../../../test/age-identity.ts";
import { BackupBench, BUCKET, type Spec } from "../../../../test/backup-bench.ts";
import { BenchKubectl } from "../../../../test/bench-kubectl.ts";
import { saveFirstKeys } from "../../../../test/saved-keys.ts";
import { SAVED_ANNOTATION } from "../../../desired/labels.ts";

const { recipient } = await newAgeIdentity();

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
});
afterEach(() => world.close());

const apply = (spec: Spec = {}): void =>
  world.bench.applyNetwork({ spec: { chain: { id: "main-1", profile: "Mainnet" }, ...spec } });

it("creates nothing without a backup, and starts no member before the keys are saved", async () => {
  const { bench } = world;
  apply();
  await world.turns(3);
  expect(world.state("Stalled")).toMatch(/^InvalidSpec: .*spec\.backup.*spec\.allowNoBackup/);
  expect(bench.names("Secret")).toEqual([]);

  for (const suspend of [true, false]) {
    apply({ allowNoBackup: true, suspend, fullNodes: [{ name: "rpc", replicas: 1 }] });
    await world.turns(10);
  }
  expect(world.state("Ready")).toMatch(/^KeysNotSaved: .*demo-val-0-keys.*save-keys demo --file/);
  expect([world.nextActions(), bench.names("StatefulSet")]).toEqual([["SaveKeys"], []]);
  expect(world.status().doing).toBe("KeysNotSaved");

  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-mainnet-"));
  const save = `save-keys demo --file=${join(folder.path, "keys.json")}`;
  expect(await new BenchKubectl(world).plugin(save)).toMatch(/^0 [^]*genesis hash/);
  bench.later(6_000);
  await world.reach("Ready", "Ready");
});

it("starts by itself once the bucket has the keys, and is then backed up and shipped", async () => {
  const { bench, bucket } = world;
  await world.createSecret();
  bucket.failing.set("store-keys", "BUCKET_DENIED");
  apply({ backup: { bucket: BUCKET, keys: { recipients: [recipient] } } });
  await world.reach("KeysNotSaved", "Stalled");
  expect(world.state("Stalled")).toContain("BUCKET_DENIED");
  expect([world.nextActions()[0], bench.names("StatefulSet")]).toEqual(["RepairBucket", []]);

  bucket.failing.clear();
  world.skip(30_000);
  await world.until(() => {
    if (bucket.keys.files.length === 0) expect(bench.names("StatefulSet")).toEqual([]);
    return world.state("Ready").startsWith("Ready:");
  });
  await world.reach("Verified");
  expect(world.state()).toContain("Blocks are shipped up to");
  expect(world.status().backup?.nextRunAt).toBe("2027-03-02T02:00:00Z");
});

it("holds nothing up once the chain has started, even without any workload", async () => {
  const { bench } = world;
  apply({ allowNoBackup: true });
  await saveFirstKeys(bench);
  await bench.converge();
  for (const name of bench.names("Secret"))
    bench.change("Secret", name, ({ metadata, ...secret }) => {
      const { [SAVED_ANNOTATION]: _saved, ...annotations } = metadata.annotations ?? {};
      return { ...secret, metadata: { ...metadata, annotations } };
    });
  apply();
  for (const kind of ["StatefulSet", "Pod"] as const)
    for (const name of bench.names(kind)) bench.remove(kind, name);
  bench.restart();
  await bench.converge();
  expect(["Ready", "KeysSaved"].map((type) => bench.condition(type).reason)).toEqual([
    "Ready",
    "NeverSaved",
  ]);
});
