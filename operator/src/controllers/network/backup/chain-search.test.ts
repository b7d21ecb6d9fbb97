// A GitOps tool applies a network without a pinned genesis to an empty namespace.

import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, HOURLY, type Spec } from "../../../../test/backup-bench.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { BEGIN_AGAIN_ANNOTATION } from "../../../api/network.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import type { KubeObject } from "../../../kube/types.ts";

let world: BackupBench;
let keys: readonly KubeObject[];
let lostHash: string | undefined;

beforeEach(async () => {
  world = await BackupBench.start();
  await world.createSecret();
  world.bench.applyNetwork({ spec: { backup: HOURLY } });
  await world.reach("Verified");
  [keys, lostHash] = [world.savedKeys(), world.status().chain?.genesisHash];
});
afterEach(() => world.close());

/** The credentials are lost with the namespace, and come back first unless `hasSecret` is false. */
async function syncAfterLoss(spec: Spec = {}, hasSecret = true): Promise<void> {
  await world.applyInNewCluster([], { backup: HOURLY, ...spec });
  if (hasSecret) await world.createSecret();
}

function expectNothingCreated(): void {
  const { bench } = world;
  const secrets = bench.names("Secret").filter((name) => name !== "s3");
  const claims = bench.names("PersistentVolumeClaim");
  expect([secrets, claims, world.status().chain]).toEqual([[], [], undefined]);
  expect(bench.condition("Stalled").status).toBe("True");
}

const untilNewChain = () =>
  world.until(() => ![undefined, lostHash].includes(world.status().chain?.genesisHash));

it("waits for a chain that the bucket has, and then restores it", async () => {
  await syncAfterLoss();
  await world.reach("GenesisMismatch", "Accepted");
  await world.turns(3);
  expect(world.state("Accepted")).toContain(`of chain ${lostHash}, which has the id demo-1`);
  expect(world.nextActions()).toEqual(["RestoreKeys", "RequestRestore", "BeginAgain"]);
  expectNothingCreated();
  for (const key of keys.filter(({ metadata }) => metadata.name !== "s3"))
    await world.restoreKey(key);
  const restore = { requestedAt: rfc3339(Date.now()), statement: STATEMENT } as const;
  world.bench.applyNetwork({ spec: { backup: HOURLY, expectedGenesisHash: lostHash, restore } });
  await world.until(() => world.status().chain?.genesisHash === lostHash);
});

it("begins a new chain beside it on request", async () => {
  await syncAfterLoss();
  await world.reach("GenesisMismatch", "Accepted");
  world.bench.change("TimeCoinNetwork", "demo", ({ metadata, ...network }) => ({
    ...network,
    metadata: { ...metadata, annotations: { [BEGIN_AGAIN_ANNOTATION]: metadata.uid ?? "" } },
  }));
  await untilNewChain();
});

it("waits while the bucket cannot be read, and tries again", async () => {
  await syncAfterLoss({}, false);
  await world.reach("BucketUnchecked", "Stalled");
  expect(world.nextActions()).toEqual(["RepairBucket", "BeginAgain"]);
  world.bucket.failing.set("find-chain", "BUCKET_DENIED");
  await world.createSecret();
  await world.until(() => world.state("Stalled").includes("BUCKET_DENIED"));
  for (let i = 0; i < 4; i++) {
    world.skip(20_000);
    await world.turns(1);
    expectNothingCreated();
  }
  world.bucket.failing.clear();
  await world.reach("GenesisMismatch", "Accepted");
});

it.each<[string, Spec, boolean]>([
  ["with another id", { chain: { id: "demo-2", profile: "Testnet" } }, false],
  ["with an image that cannot search", {}, true],
])("begins a chain %s, and removes its pod", async (_, spec, hasOldImage) => {
  world.bucket.hasOldImage = hasOldImage;
  await syncAfterLoss(spec);
  await untilNewChain();
  await world.turns(1);
  expect(world.bench.names("Pod").join()).not.toContain("find-chain");
});
