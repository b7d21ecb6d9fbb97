// What backups and shipping leave in the log, and what they do about its faults.

import { expect, it, onTestFinished, vi } from "vitest";
import { LiveChain, type LiveNode, shipAll } from "../../../test/live-chain.ts";
import { denied } from "../../../test/memory-bucket.ts";
import { readContents } from "../contents.ts";
import { type CreateOptions, createBackup } from "../create.ts";
import { listBackups } from "../listing.ts";
import { checkInBucket } from "../restore.ts";
import { choosePoint, noteAt } from "../restore-point.ts";

const DAY_MS = 86_400_000;
/** A range then holds about six blocks. */
const rangeBytes = 5_000;

async function start(blocks: number) {
  const chain = new LiveChain();
  onTestFinished(() => chain[Symbol.asyncDispose]());
  const node = await chain.start(blocks);
  const create = (options: Partial<CreateOptions> = {}, repository = chain.repository()) =>
    createBackup(repository, { ...node, rangeBytes, ...options });
  const reached = async (options = {}) => {
    const { backup } = await checkInBucket(chain.repository(), options);
    return [backup.firstHeight, backup.height];
  };
  /** The height of each block in each range. */
  const heights = (text = "/log/") =>
    chain
      .keys(text)
      .map((key) => /\d{14}-(\d{12})-(\d{12})/.exec(key)?.slice(1).map(Number) ?? [])
      .flatMap(([first = 0, last = 0]) =>
        Array.from({ length: last - first + 1 }, (_, i) => first + i),
      )
      .toSorted((a, b) => a - b);
  return { chain, node, create, reached, heights };
}

const upTo = (last: number) => Array.from({ length: last }, (_, i) => i + 1);

async function shipEach(node: LiveNode, shipper: Parameters<typeof shipAll>[0], blocks: number) {
  for (let i = 0; i < blocks; i++) {
    await node.grow(1);
    await shipAll(shipper);
  }
}

function passDays(days: number): void {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + days * DAY_MS });
  onTestFinished(() => void vi.useRealTimers());
}

it("holds each block once, and a later backup touches no old range", async () => {
  const { chain, node, create, heights, reached } = await start(40);
  await create();
  const [old, touched] = [chain.keys("/merged/"), [] as string[]];
  await node.grow(3);
  await create(
    { keep: 1 },
    chain.repository((_, key) => void touched.push(key)),
  );
  expect(old.length).toBeGreaterThan(4);
  expect(old.slice(0, -1).filter((key) => touched.includes(key))).toEqual([]);
  expect([heights(), await reached()]).toEqual([upTo(43), [1, 43]]);
});

it("merges shipped ranges with their notes, also while a restore reads them", async () => {
  const { chain, node, heights } = await start(1);
  const shipper = chain.shipper(node, { rangeBytes, note: () => `${node.height()}` });
  await shipEach(node, shipper, 20);
  const [, , third = ""] = chain.keys("/small/");
  let merging: Promise<void> | undefined;
  const racing = chain.repository(async (method, key) => {
    if (method === "GET" && key === third) await (merging ??= shipper.upkeep());
  });
  expect((await checkInBucket(racing, {})).backup.height).toBe(21);
  expect([chain.objects.has(third), heights()]).toEqual([false, upTo(21)]);
  expect(chain.keys("/small/").length).toBeLessThan(6);
  for (const untilHeight of [2, 7, 21])
    expect(await noteAt(await choosePoint(racing, { untilHeight }))).toBe(`${untilHeight}`);
});

it("lists few of the small ranges that a store does not delete", async () => {
  const { chain, node } = await start(1);
  const repository = chain.repository((method, key) => {
    if (method === "DELETE") throw denied(key);
  });
  const shipper = chain.shipper(node, { rangeBytes, repository });
  await shipEach(node, shipper, 30);
  await shipper.upkeep();
  const { log } = await readContents(repository);
  expect(chain.keys("/small/")).toHaveLength(30);
  expect(log.ranges.filter(({ folder }) => folder.kind === "small").length).toBeLessThan(6);
  expect(shipper.status().failure).toBeUndefined();
});

it("uploads a missing range at once, and a damaged one within 30 days", async () => {
  const { chain, create, reached, heights } = await start(30);
  await create();
  const [, missing = "", , damaged = ""] = chain.keys("/merged/");
  chain.objects.delete(missing);
  chain.objects.set(damaged, Buffer.from("damaged"));
  expect((await listBackups(chain.repository()))[0]?.problem?.message).toMatch(
    /^blocks \d+ to \d+ are missing/,
  );
  await create();
  await expect(reached()).rejects.toMatchObject({
    code: "BACKUP_DAMAGED",
    action: expect.stringContaining("--skip-old-blocks"),
  });
  expect(await reached({ skipOldBlocks: true })).toEqual([26, 30]);
  const reads: string[] = [];
  for (let day = 0; day < 30; day++) {
    passDays(1);
    await create(
      { keep: 1 },
      chain.repository((method, key) => void (method === "GET" && reads.push(key))),
    );
  }
  expect([await reached(), heights()]).toEqual([[1, 30], upTo(30)]);
  const [first] = chain.keys("/merged/");
  expect(reads.filter((key) => key === first)).toHaveLength(1);
});

it.each(["missing", "damaged"])(
  "reports a %s range that the node has pruned, until it is given up",
  async (fault) => {
    const { chain, node, create } = await start(30);
    await create();
    await node.pruneTo(25);
    const [, key = ""] = chain.keys("/merged/");
    if (fault === "missing") chain.objects.delete(key);
    else chain.objects.set(key, Buffer.from("damaged"));
    passDays(30);
    for (let i = 0; i < 2; i++) {
      const { backup, missing } = await create({ keep: 1 });
      expect(missing?.code).toBe("BACKUP_BLOCKS_LOST");
      expect(backup.firstHeight).toBeGreaterThan(1);
      expect((await checkInBucket(chain.repository(), {})).missing?.code).toBe(missing?.code);
    }
    expect((await listBackups(chain.repository())).map(({ firstHeight }) => firstHeight)).toContain(
      1,
    );
    await node.grow(1);
    expect((await create({ discardOldBlocks: true })).missing).toBeUndefined();
    expect((await checkInBucket(chain.repository(), {})).missing).toBeUndefined();
  },
);

it("reports blocks that were pruned before their upload, until the gap is closed", async () => {
  const { chain, node, create } = await start(20);
  await node.pruneTo(5);
  await create();
  await node.grow(20);
  await create({ series: "archive" }, chain.repository());
  const later = [...chain.objects].filter(([key]) => key.includes("archive"));
  for (const [key] of later) chain.objects.delete(key);
  for (const base of [30, 45]) {
    await node.grow(10);
    await node.pruneTo(base);
    expect((await create()).missing?.message).toMatch("blocks 21 to 29 are missing");
    expect((await checkInBucket(chain.repository(), {})).missing?.code).toBe("BACKUP_BLOCKS_LOST");
  }
  for (const [key, bytes] of later) chain.objects.set(key, bytes);
  await node.grow(1);
  const { backup, missing } = await create();
  expect([backup.firstHeight, missing]).toEqual([5, undefined]);
});

it("completes a pruned node's backup from the log, and an incomplete log from an archive", async () => {
  const { chain, node, create, reached } = await start(20);
  await create({ series: "other" });
  const archive = await chain.restore();
  await node.pruneTo(15);
  expect((await create()).backup.firstHeight).toBe(1);
  chain.objects.clear();
  const { backup, missing } = await create();
  expect([backup.firstHeight, missing]).toEqual([15, undefined]);
  await create(archive);
  expect(await reached({ id: backup.id })).toEqual([1, 20]);
});

it("uploads its own copy of the blocks of a series that the store refuses", async () => {
  const { chain, create, heights } = await start(20);
  await create({ series: "partner" });
  const own = chain.repository((method, key) => {
    if (method === "GET" && key.includes("partner/")) throw denied(key);
  });
  const { backup } = await create({ series: "own" }, own);
  expect(heights("/log/own/")).toEqual(upTo(20));
  expect((await checkInBucket(own, { id: backup.id })).backup.firstHeight).toBe(1);
});

it("deletes old blocks only if they are given up, and no backup of any series needs them", async () => {
  const { node, create, heights, reached, chain } = await start(15);
  const { id } = (await create({ series: "own", keep: 1 })).backup;
  const { backup: partner } = await create({ series: "partner" });
  await node.grow(30);
  await create({ series: "own", keep: 1 });
  await node.pruneTo(40);
  await create({ series: "own", keep: 1 });
  expect([heights(), chain.keys(id)]).toEqual([upTo(45), []]);
  await create({ series: "own", keep: 1, discardOldBlocks: true });
  expect(heights()).not.toContain(30);
  expect(await reached({ id: partner.id })).toEqual([1, 15]);
  expect((await reached())[0]).toBeLessThanOrEqual(40);
});
