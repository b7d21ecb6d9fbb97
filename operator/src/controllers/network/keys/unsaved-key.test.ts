import { expect, it, onTestFinished } from "vitest";
import { BackupBench, HOUR_MS, HOURLY } from "../../../../test/backup-bench.ts";
import { chainOf } from "../../../../test/joint-chain.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";

it("restores with three of four keys, takes backups, and replaces the fourth validator", async () => {
  const world = await BackupBench.start();
  onTestFinished(() => world.close());
  const { bench } = world;
  const nextBackup = async (): Promise<void> => {
    const before = world.status().backup?.last?.id;
    world.skip(HOUR_MS);
    await world.until(() => world.status().backup?.last?.id !== before);
  };
  await world.createSecret();
  bench.applyNetwork({ spec: { backup: HOURLY } });
  await bench.converge();
  await nextBackup();
  const keys = world.savedKeys().filter(({ metadata }) => metadata.name !== "demo-val-3-keys");
  const spec = {
    backup: HOURLY,
    expectedGenesisHash: world.status().chain?.genesisHash,
    restore: { requestedAt: rfc3339(Date.now()), statement: STATEMENT } as const,
  };
  await world.applyInNewCluster(keys, spec);
  await world.until(() => world.status().restore?.state === "Restored");
  await world.until(() => world.status().task === undefined);
  await world.turns(1);
  expect(world.nextActions()).toEqual(["RestoreKeys", "DeclareKeyLost"]);
  await nextBackup();

  const validators = { replicas: 4, members: [{ name: "val-3", keyLost: true }] };
  bench.applyNetwork({ spec: { ...spec, validators } });
  await world.reach("Scaling", "Progressing");
  await nextBackup();
  await world.reach("Complete", "Progressing");
  expect([bench.condition("Ready").status, chainOf(bench).voters.length]).toEqual(["True", 4]);
});
