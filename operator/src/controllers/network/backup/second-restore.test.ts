// A network is lost again before it has finished a backup of the chain that it was restored to.

import { expect, it, onTestFinished } from "vitest";
import { BackupBench, HOUR_MS, HOURLY } from "../../../../test/backup-bench.ts";
import { type RestoreSpec, STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";

it("does not bring back the blocks that the first restore gave up", async () => {
  const world = await BackupBench.start();
  onTestFinished(() => world.close());
  const { bench, bucket } = world;
  await world.createSecret();
  const backup = { ...HOURLY, continuous: {} };
  bench.applyNetwork({ spec: { backup } });
  await world.until(() => (bucket.shipped.timelines[0]?.objects.length ?? 0) > 1);
  const { backup: early } = bucket.stored.at(-1) ?? expect.unreachable();
  const { height } = bucket.shipped.intactEndOf(early);
  world.skip(HOUR_MS);
  await world.until(() => (bucket.stored.at(-1)?.backup.height ?? 0) > height);
  const { backup: late } = bucket.stored.at(-1) ?? expect.unreachable();
  const [keys, expectedGenesisHash] = [world.savedKeys(), world.status().chain?.genesisHash];

  bucket.slow.add("create");
  bucket.failing.set("ship", "BUCKET_UNREACHABLE");
  const restored = async (fields: Partial<RestoreSpec>) => {
    world.skip(60_000);
    const restore = { requestedAt: rfc3339(Date.now()), statement: STATEMENT, ...fields } as const;
    await world.applyInNewCluster(keys, { backup, expectedGenesisHash, restore });
    for (const pod of bench.cluster.behind.keys()) bench.cluster.behind.set(pod, height);
    await world.until(() => world.status().restore?.state === "Restored");
    return world.status().restore?.backup;
  };
  const giveUpBlocksUntil = rfc3339(Date.parse(bucket.shipped.intactEndOf(late).blockTime));
  const first = await restored({ backupId: early.id, untilHeight: height, giveUpBlocksUntil });
  expect([first?.height, await restored({})]).toEqual([height, first]);
});
