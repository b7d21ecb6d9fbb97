// The buckets in each format (fixtures/README.md), and what today's commands add to a bucket of an earlier release.

import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { expect, it } from "vitest";
import { shipAll } from "../../test/live-chain.ts";
import { memoryBucket } from "../../test/memory-bucket.ts";
import { type ServedChain, serveChain } from "../../test/served-chain.ts";
import { close } from "../../test/store-commits.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import { chainDirectory, finished } from "../daemon/open-chain.ts";
import { createBackup } from "./create.ts";
import { Repository } from "./repository.ts";
import { checkInBucket, restoreFromBucket } from "./restore.ts";
import { Shipper } from "./shipped/shipper.ts";

const { signal } = new AbortController();
const newFolder = () => mkdtempDisposableSync(join(tmpdir(), "timecoin-formats-"));

function storedBucket(name: string, { genesisHash }: ServedChain) {
  using folder = newFolder();
  const archive = join(import.meta.dirname, `../../../fixtures/${name}.tar.gz`);
  execFileSync("tar", ["-xzf", archive, "-C", folder.path]);
  const paths = readdirSync(folder.path, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((file) => join(file.parentPath, file.name));
  const objects = new Map(paths.map((path) => [relative(folder.path, path), readFileSync(path)]));
  return { objects, repository: new Repository(memoryBucket(objects), "", genesisHash) };
}

it.each([
  ["bucket-backup-1", 2],
  ["bucket-backup-2", 3],
  ["bucket-backup-4", 3],
  ["shipped-blocks-1", 2],
])("restores the whole chain from %s", async (name, rules) => {
  await using chain = await serveChain(`fixtures/rules-${rules}-backup.tar.gz`);
  using dataDir = newFolder();
  const { repository } = storedBucket(name, chain);
  const restored = await restoreFromBucket(repository, { dataDir: dataDir.path });
  expect(restored).toMatchObject({ backup: { series: "stored" }, provenBy: "Genesis" });
  const options = { audit: "full", refusesDamage: true } as const;
  const store = await openLevelStore({ directory: chainDirectory(dataDir.path), ...options });
  const found = [store.head(), store.base(), store.utxoCount()];
  await close(store);
  expect(found).toEqual([chain.store.head(), 1, chain.store.utxoCount()]);
});

it("ends among the shipped blocks of an earlier release, and ships on after them", async () => {
  await using chain = await serveChain("fixtures/rules-2-backup.tar.gz");
  const { objects, repository } = storedBucket("shipped-blocks-1", chain);
  const toTimeMs = chain.store.block(4)?.block.header.timestampMs;
  expect((await checkInBucket(repository, { toTimeMs })).backup.height).toBe(4);
  objects.delete(
    [...objects.keys()]
      .filter((key) => /shipped.*gz$/.test(key))
      .toSorted()
      .at(-1) ?? "",
  );
  const quiet = { note: () => undefined, log: () => undefined, intervalMs: 0 };
  const shipper = new Shipper({ ...quiet, repository, sources: [chain], signal, series: "stored" });
  await shipAll(shipper);
  const { backup } = await checkInBucket(repository, {});
  expect(backup).toMatchObject({ height: chain.store.head()?.height, fullHeight: 2 });
});

it("keeps and restores an earlier backup with block 1, until the log has that block", async () => {
  await using archive = await serveChain("fixtures/rules-2-backup.tar.gz");
  await using pruned = await serveChain("fixtures/rules-2-backup.tar.gz");
  while (pruned.store.base() < 6) await finished((done) => pruned.store.prune(6, done));
  const { objects, repository } = storedBucket("shipped-blocks-1", archive);
  const old = [...objects.keys()];
  const options = { signal, series: "stored", keep: 1 };
  expect((await createBackup(repository, { ...pruned, ...options })).backup.firstHeight).toBe(6);
  expect((await checkInBucket(repository, {})).backup).toMatchObject({
    firstHeight: 1,
    fullHeight: 2,
  });
  await createBackup(repository, { ...archive, ...options });
  await createBackup(repository, { ...archive, ...options });
  expect((await checkInBucket(repository, {})).backup.firstHeight).toBe(1);
  expect(old.filter((key) => objects.has(key))).toEqual([]);
});
