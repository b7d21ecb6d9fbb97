// A restore that ends before a withdrawal. The stored chain admits a validator by vote, and its owner withdraws it.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { memoryBucket } from "../../test/memory-bucket.ts";
import { serveChain, serveGrowing } from "../../test/served-chain.ts";
import { UndoneChanges } from "../daemon/backup/undone-changes.ts";
import { readGivenUp } from "./given-up.ts";
import { Repository } from "./repository.ts";
import { restoreFromBucket } from "./restore.ts";
import { choosePoint } from "./restore-point.ts";
import { Shipper } from "./shipped/shipper.ts";

const whole = await serveChain("fixtures/rules-3-backup.tar.gz");
afterAll(() => whole[Symbol.asyncDispose]());
const lastHeight = whole.store.head()?.height ?? 0;

/** A full backup of block 1, an object with block 2, and an object with the other blocks. */
async function fillBucket() {
  await using node = await serveGrowing(whole);
  const objects = new Map<string, Buffer>();
  const repository = new Repository(memoryBucket(objects), "", whole.genesisHash);
  const quiet = { note: () => undefined, log: () => undefined };
  const { signal } = new AbortController();
  const shipper = new Shipper({ ...quiet, repository, sources: [node], signal, intervalMs: 0 });
  for (const height of [1, 2, lastHeight]) {
    await node.growTo(height);
    await shipper.step();
    await shipper.fullBackupEnded();
  }
  return { repository, objects };
}

async function warnOfLeftOut(repository: Repository, untilHeight: number): Promise<string> {
  const point = await choosePoint(repository, { untilHeight });
  const undone = new UndoneChanges();
  await readGivenUp(point, (await repository.genesis(point.manifest.id)).genesis, undone);
  return undone.warning();
}

const withdrawalHeightIn = (warning: string): number =>
  Number(/block (\d+): withdrawal of node [0-9a-f]{40}\n/.exec(warning)?.[1]);

it("names the changes in the shipped blocks that it leaves out, also after a damaged object", async () => {
  const { repository, objects } = await fillBucket();
  const warning = await warnOfLeftOut(repository, 1);
  expect(warning).toMatch(/to admit node.*registration of key.*withdrawal.*to remove node/s);
  const height = withdrawalHeightIn(warning);
  expect(await warnOfLeftOut(repository, height)).not.toContain("withdrawal");
  expect(await warnOfLeftOut(repository, lastHeight)).toBe("");

  const firstShipped = [...objects.keys()].find((key) => key.includes("-000000000002-"));
  objects.set(firstShipped ?? expect.unreachable(), Buffer.from("damaged"));
  expect(withdrawalHeightIn(await warnOfLeftOut(repository, 1))).toBe(height);
});

it("names the changes in the chain that it sets aside", async () => {
  const { repository } = await fillBucket();
  const dataDir = mkdtempSync(join(tmpdir(), "timecoin-undone-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const untilHeight = withdrawalHeightIn(await warnOfLeftOut(repository, 1)) - 1;
  await restoreFromBucket(repository, { dataDir });
  const undone = new UndoneChanges();
  await restoreFromBucket(repository, { dataDir, untilHeight, undone });
  expect(withdrawalHeightIn(undone.warning())).toBe(untilHeight + 1);
  expect(undone.warning()).toBe(await warnOfLeftOut(repository, untilHeight));
});
