// Restores that skip the old blocks or end at a time, and the shipping that follows them.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { LiveChain, shipAll } from "../../test/live-chain.ts";
import { memoryBucket } from "../../test/memory-bucket.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { serveChain, serveGrowing } from "../../test/served-chain.ts";
import { historyDirectory } from "../daemon/open-chain.ts";
import { HistoryDatabase } from "../history/history-database.ts";
import { HistoryIndex } from "../history/history-index.ts";
import { createBackup } from "./create.ts";
import { readGivenUp } from "./given-up.ts";
import { loadOldBlocks } from "./load.ts";
import { loggedBlockOf } from "./log/range.ts";
import { takeMark } from "./mark.ts";
import { Repository } from "./repository.ts";
import { checkInBucket, recordLeftOut, restoreFromBucket } from "./restore.ts";
import { choosePoint } from "./restore-point.ts";
import { sendOldBlocks } from "./source.ts";

/** Backups at `first` and ten blocks later, and five more shipped blocks. */
async function start(first: number) {
  const chain = new LiveChain();
  onTestFinished(() => chain[Symbol.asyncDispose]());
  const [node, repository] = [await chain.start(first), chain.repository()];
  const options = { ...node, series: "first", ...(first > 100 && { rangeBytes: 10_000 }) };
  const shipper = chain.shipper(node, options);
  for (const blocks of [5, 5, 5]) {
    if (node.height() !== first + 5) await createBackup(repository, options);
    await node.grow(blocks);
    await shipAll(shipper);
  }
  const end = async (choice = {}) => (await checkInBucket(repository, choice)).backup;
  return { chain, node, repository, end };
}

it("starts from the snapshot, lists the recent payments, and takes the old blocks while it runs", async () => {
  const { chain, node, repository } = await start(130);
  const old = chain
    .keys("/merged/")
    .slice(0, 2)
    .map((key) => [key, chain.objects.get(key)] as const);
  for (const [key] of old) chain.objects.delete(key);
  const restored = await chain.restore({ skipOldBlocks: true });
  const { store, dataDir, provenBy } = restored;
  expect([store.base(), store.head(), provenBy]).toEqual([40, node.store.head(), "Genesis"]);
  const { backup, lowestRead } = await checkInBucket(repository, { skipOldBlocks: true });
  expect(lowestRead).toBe(store.base());
  expect(backup.firstHeight).toBe(
    Number(/-(\d{12})-\d{12}-/.exec(chain.keys("/merged/")[0] ?? "")?.[1]),
  );

  const ignore = (): void => {};
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const directory = historyDirectory(dataDir);
  const history = new HistoryIndex({
    ...chain.reading,
    directory,
    store,
    log,
    metrics: new RecordedMetrics(),
  });
  store.onCommitted((blocks) => history.committed(blocks));
  try {
    await expect.poll(() => history.range).toEqual({ from: 141, to: 145 });
    const [first] = await Promise.all([
      loadOldBlocks(repository, { nodes: [restored] }),
      restored.grow(5),
    ]);
    expect(first).toMatchObject({
      firstHeight: backup.firstHeight,
      missing: { code: "BACKUP_BLOCKS_LOST" },
    });
    for (const [key, bytes] of old) chain.objects.set(key, bytes ?? expect.unreachable());
    // The chain is halted from here on.
    const loaded = await loadOldBlocks(repository, { nodes: [restored, node] });
    expect([loaded.firstHeight, store.base()]).toEqual([1, 1]);
    for (let height = 1; height < 145; height++)
      expect(store.block(height)).toEqual(node.store.block(height));
    await expect.poll(() => history.range).toEqual({ from: 0, to: 150 });
  } finally {
    await history.close();
  }
});

it("replaces a history only if the restored chain lacks its last block", async () => {
  const { repository } = await start(130);
  using dataDir = mkdtempDisposableSync(join(tmpdir(), "timecoin-restore-"));
  const rangeAfter = async (options: object) => {
    const restoring = { dataDir: dataDir.path, skipOldBlocks: true, deleteOld: true, ...options };
    await restoreFromBucket(repository, restoring);
    const db = await HistoryDatabase.open(historyDirectory(dataDir.path), false);
    const checkpoint = await db.readCheckpoint().finally(() => db.close());
    return [checkpoint?.from, checkpoint?.head.height];
  };
  expect(await rangeAfter({})).toEqual([141, 145]);
  expect(await rangeAfter({ untilHeight: 143 })).toEqual([141, 143]);
  expect(await rangeAfter({})).toEqual([141, 143]);
});

it("gives a node no block of another branch, and no block after a gap", async () => {
  const { chain, node } = await start(5);
  const [restored, other] = [await chain.restore({ retainBlocks: 3 }), await chain.start(20)];
  const blockOf = ({ store }: typeof node, height: number) =>
    loggedBlockOf(store.encodedBlock(height) ?? expect.unreachable(), undefined);
  for (const block of [blockOf(other, 17), blockOf(node, 16)])
    await expect(sendOldBlocks(restored, [block])).rejects.toMatchObject({
      code: "BACKUP_LOAD_REFUSED",
    });
  await expect(sendOldBlocks({ ...restored, token: "ab".repeat(32) }, [])).rejects.toMatchObject({
    code: "BACKUP_SOURCE_DENIED",
  });
  expect(await sendOldBlocks(restored, [blockOf(node, 18), blockOf(node, 17)])).toMatchObject({
    firstHeight: 17,
  });
});

it("ends at the last block that is not after a time, and chooses the backup", async () => {
  const { node, end } = await start(5);
  for (let height = 5; height <= 20; height++)
    for (const laterMs of [0, 1_999]) {
      const backup = await end({ toTimeMs: node.timeAt(height) + laterMs });
      expect([backup.height, backup.fullHeight ?? height]).toEqual([height, height < 15 ? 5 : 15]);
    }
  for (const toTimeMs of [0, node.timeAt(5) - 1])
    await expect(end({ toTimeMs })).rejects.toMatchObject({
      code: "BACKUP_NOT_FOUND",
      message: expect.stringContaining("ends with block 5"),
    });
});

it("names the payments that it gives up, and does not end early at a lost range", async () => {
  const { chain, node, repository, end } = await start(5);
  const givenUp = async () =>
    await readGivenUp(
      await choosePoint(repository, { toTimeMs: node.timeAt(8) }),
      chain.reading.genesis,
    );
  expect(await givenUp()).toMatchObject({
    until: { height: 20 },
    paymentCount: 12,
    payments: Array.from({ length: 12 }, (_, i) => ({ height: 9 + i, outputCount: 1 })),
  });
  chain.objects.delete(chain.keys("-000000000011-")[0] ?? "");
  expect(await givenUp()).toMatchObject({ paymentCount: 7, isIncomplete: true });
  await expect(end({ toTimeMs: node.timeAt(13) })).rejects.toThrow("blocks 11 to 15 are missing");
});

it.each(["the operator", "a standalone node"])(
  "ships at once after a restore by %s, and never returns to the given-up blocks",
  async (by) => {
    const { chain, node, repository, end } = await start(5);
    const restored = await chain.restore({ toTimeMs: node.timeAt(8) });
    const { backup } = restored;
    const mark = {
      name: "a",
      holder: "b",
      backupsUntil: "9999-01-01T00:00:00Z",
      continueAfter: backup,
    };
    await (by === "the operator" ? takeMark(repository, mark) : recordLeftOut(repository, backup));
    const series = by === "the operator" ? "second" : "first";
    const shipper = chain.shipper(restored, { series, intervalMs: 60_000 });
    await restored.grow(2);
    await shipAll(shipper);
    expect(shipper.status()).toMatchObject({ shipped: { height: 10 }, fullBackup: undefined });
    for (const choice of [{}, { id: backup.id }, { untilHeight: 10 }, { toTimeMs: Date.now() * 2 }])
      expect((await end(choice)).blockHash).toBe(restored.hashAt(10));
    expect((await end({ toTimeMs: node.timeAt(19) })).height).toBe(8);
    await expect(end({ untilHeight: 12 })).rejects.toMatchObject({ code: "BACKUP_NOT_FOUND" });

    await restored.grow(20);
    await createBackup(repository, { ...restored, series, rangeBytes: 5_000 });
    expect((await end({ untilHeight: 15 })).blockHash).toBe(restored.hashAt(15));
    const id = (await repository.folders()).find(({ height }) => height === 15)?.id;
    await expect(end({ id })).rejects.toMatchObject({ code: "BACKUP_LEFT_OUT" });
    expect((await end({ lastHash: node.hashAt(20) })).height).toBe(20);
  },
);

it.each(["fixtures/11f3838a/devnet.tar.gz", "fixtures/rules-3-backup.tar.gz"])(
  "proves each snapshot of %s from the genesis, without its old blocks",
  async (fixture) => {
    await using whole = await serveChain(fixture);
    await using node = await serveGrowing(whole);
    const objects = new Map<string, Buffer>();
    const repository = new Repository(memoryBucket(objects), "", whole.genesisHash);
    const sets = new Set<string>();
    for (let height = 1; height <= (whole.store.head()?.height ?? 0); height++) {
      const { header } = whole.store.block(height)?.block ?? expect.unreachable();
      const isNew = !sets.has(String(header.nextValidatorsHash));
      sets.add(String(header.nextValidatorsHash));
      // A backup ends with the last block of each set, and a few lie in between.
      if (!isNew && height % 17 > 0 && height < (whole.store.head()?.height ?? 0)) continue;
      await node.growTo(height);
      await createBackup(repository, { ...node, signal: new AbortController().signal, keep: 1 });
    }
    expect(sets.size).toBeGreaterThan(1);
    for (const key of objects.keys()) if (key.includes("/log/")) objects.delete(key);
    expect((await checkInBucket(repository, { skipOldBlocks: true })).provenBy).toBe("Genesis");
  },
);
