// The manifest and the lost keys of cluster.production, on the fake API server.

import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NextAction } from "@timecoin/operator/api/next-steps";
import { newAgeIdentity } from "@timecoin/operator/test/age-identity";
import { BackupBench, CREDENTIALS, type Spec } from "@timecoin/operator/test/backup-bench";
import { BenchKubectl } from "@timecoin/operator/test/bench-kubectl";
import { VAULT } from "@timecoin/operator/test/fake-signers";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { productionManifest } from "./manifest.ts";
import { commandFor, IDENTITY_FILE } from "./status-steps.ts";

it("finds the command for each lost key in the status, within three minutes", async () => {
  const { identity, recipient } = await newAgeIdentity();
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-production-"));
  writeFileSync(join(folder.path, IDENTITY_FILE), identity);
  const world = await BackupBench.start();
  onTestFinished(() => world.close());
  const { bench } = world;
  const follow = async (action: NextAction): Promise<string> => {
    for (let i = 0; i < 18 && commandFor(world.status(), action) === undefined; i++) {
      bench.elapse(10_000);
      world.skip(10_000);
      await world.turns(1);
    }
    const line = (commandFor(world.status(), action) ?? "")
      .replace("kubectl timecoin ", "")
      .replace(IDENTITY_FILE, join(folder.path, IDENTITY_FILE));
    return await new BenchKubectl(world).plugin(line, "yes");
  };
  const manifest = productionManifest({
    image: { repository: "timecoin/timed", tag: "1.4.0" },
    wallet: addressOf(new Uint8Array(32).fill(1), "mainnet"),
    recipient,
    validators: 4,
    archives: 1,
  });
  const { spec } = parse(manifest) as { spec: Spec };
  await world.createSecret(CREDENTIALS, "production-bucket");
  await bench.createForeign("StorageClass", {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "standard" },
  });
  bench.applyNetwork({ spec: { ...spec, validators: { replicas: 4, signer: { vault: VAULT } } } });
  await world.reach("Ready", "Ready");

  bench.remove("Secret", "demo-val-2-keys");
  bench.remove("Pod", "demo-val-2-0");
  expect(await follow("RestoreKeys")).toMatch(/^0 [^]*created Secret demo-val-2-keys/);
  bench.later(10_000);
  await world.reach("Ready", "Ready");

  const { vault } = bench.cluster.signers;
  vault.delete([...vault.keys()].find((name) => name.includes("val-3")) ?? "");
  const declared = await follow("DeclareKeyLost");
  expect(declared).toMatch(/^0 [^]*the key of val-3 is declared lost/);
  expect(declared).not.toContain("the bucket may still have");
});
