// A bucket that has backups of an archive and of a pruned node.

import { afterAll, expect, it } from "vitest";
import { memoryBucket } from "../../test/memory-bucket.ts";
import { serveChain, serveGrowing } from "../../test/served-chain.ts";
import { finished } from "../daemon/open-chain.ts";
import { createBackup } from "./create.ts";
import { missingHistoryWarning, withOldBlocks } from "./old-blocks.ts";
import { Repository } from "./repository.ts";
import { checkInBucket } from "./restore.ts";
import { Shipper } from "./shipped/shipper.ts";

const signal = new AbortController().signal;
const whole = await serveChain("fixtures/rules-2-backup.tar.gz");
afterAll(() => whole[Symbol.asyncDispose]());
const signers = [whole.nodeId];

/** The archive's backup ends at 2, and it has shipped up to 9. The pruned node's backup has the blocks 6 and 7. */
async function fillBucket(prunedSeries?: string) {
  await using archive = await serveGrowing(whole);
  await using node = await serveGrowing(whole);
  const objects = new Map<string, Buffer>();
  const repository = new Repository(memoryBucket(objects), "", whole.genesisHash);
  const quiet = { note: () => undefined, log: () => undefined };
  const shipper = new Shipper({ ...quiet, repository, sources: [archive], signal, intervalMs: 0 });
  for (const height of [2, 4, 9]) {
    await archive.growTo(height);
    await shipper.step();
    await shipper.fullBackupEnded();
  }
  await node.growTo(7);
  while (node.store.base() < 6) await finished((done) => node.store.prune(6, done));
  const options = { ...node, signal, keep: 1, series: prunedSeries };
  const { backup: pruned } = await createBackup(repository, options);
  const reached = async (choice = {}) => {
    const { backup } = await checkInBucket(repository, { signers, ...choice });
    return [backup.firstHeight, backup.height];
  };
  const firstShipped = [...objects.keys()].find((key) => /shipped.*\.gz$/.test(key)) ?? "";
  return { repository, objects, pruned, reached, firstShipped };
}

it.each([undefined, "pruned"])("keeps and restores the old blocks: series %s", async (series) => {
  const { pruned, reached } = await fillBucket(series);
  expect(await reached()).toEqual([1, 9]);
  expect(await reached({ untilHeight: 7 })).toEqual([1, 7]);
  expect((await reached({ id: pruned.id }))[0]).toBe(6);
  expect((await reached({ retainBlocks: 2 }))[0]).toBe(6);
});

it("names the complete backup in the summary, from which the operator chooses", async () => {
  const { repository } = await fillBucket();
  const folders = await repository.folders();
  const summaries = (await repository.series(folders, [])).map((summary) =>
    withOldBlocks(repository, folders, [], summary),
  );
  const id = folders[1]?.id;
  expect(await Promise.all(summaries)).toMatchObject([
    { newestVerifiedId: id, backup: { id, firstHeight: 1 } },
  ]);
});

it("makes a shipper's full backup from the node that has block 1", async () => {
  await using pruned = await serveGrowing(whole);
  await using archive = await serveGrowing(whole);
  const sources = [pruned, archive];
  for (const node of sources) await node.growTo(7);
  while (pruned.store.base() < 6) await finished((done) => pruned.store.prune(6, done));
  const repository = new Repository(memoryBucket(new Map()), "", whole.genesisHash);
  const quiet = { note: () => undefined, log: () => undefined };
  const shipper = new Shipper({ ...quiet, repository, sources, signal, intervalMs: 0 });
  await shipper.step();
  await shipper.fullBackupEnded();
  expect(shipper.status().fullBackup).toMatchObject({ firstHeight: 1, height: 7 });
});

it("warns of a restore without block 1, unless the node prunes", () => {
  expect(missingHistoryWarning({ firstHeight: 6 }, {})).toContain("no blocks below 6");
  expect(missingHistoryWarning({ firstHeight: 6 }, { retainBlocks: 2 })).toBe("");
  expect(missingHistoryWarning({ firstHeight: 1 }, {})).toBe("");
});

it("gives up no new block for the old ones", async () => {
  const { objects, pruned, reached, firstShipped } = await fillBucket();
  objects.set(firstShipped, Buffer.from("damaged"));
  await expect(reached()).rejects.toMatchObject({
    code: "BACKUP_DAMAGED",
    action: expect.stringContaining(`below 6, pass --id ${pruned.id}`),
  });
  objects.delete(firstShipped);
  expect(await reached()).toEqual([6, 9]);
});
