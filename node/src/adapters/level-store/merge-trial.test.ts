// The keys of a table are out of order: LevelDB ends any process that merges it.

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Height } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { close, commit, initialise, nextCommit } from "../../../test/store-commits.ts";
import { endedWithinMerge, mergeEndsProcess } from "./merge-trial.ts";
import { openLevelStore } from "./open.ts";
import { KEYS } from "./records.ts";

const BLOCKS_OF_A_LIFE = 40;
/** LevelDB merges tables when it finds four. Each start but the first makes one, and disorder() two. */
const LIVES = 2;

let directory = "";
beforeEach(async () => {
  directory = join(mkdtempSync(join(tmpdir(), "timecoin-merge-")), "chain");
  for (let life = 1; life <= LIVES; life++) {
    const store = await openLevelStore({ directory });
    if (life === 1) await initialise(store);
    for (let i = 0; i < BLOCKS_OF_A_LIFE; i++) await commit(store, nextCommit(store));
    await close(store);
  }
});
afterEach(() => rmSync(join(directory, ".."), { recursive: true }));

/** Keys are stored without what they share with the one before, but for every 16th. */
const KEYS_TOGETHER = 16;

/** In a table that begins with block `height`, the first keys become greater than those that follow them. */
async function disorder(height: Height): Promise<void> {
  const options = { keyEncoding: "view", valueEncoding: "view", compression: false } as const;
  const db = new ClassicLevel<Uint8Array, Uint8Array>(directory, options);
  const keys = Array.from({ length: KEYS_TOGETHER + 1 }, (_, i) => KEYS.block(height + i));
  const values = await db.getMany(keys);
  const writeAgain = () =>
    db.batch(keys.map((key, i) => ({ type: "put", key, value: values[i] ?? new Uint8Array() })));
  await writeAgain();
  await db.close();
  await db.open(options);
  await writeAgain();
  await db.close();
  const name = readdirSync(directory).findLast((file) => file.endsWith(".ldb"));
  const path = join(directory, name ?? "");
  const bytes = readFileSync(path);
  const at = bytes.indexOf(keys[0] ?? "");
  invariant(at >= 0, "the newest table has the key");
  bytes[at + 1] = 0x7f;
  writeFileSync(path, bytes);
}

describe("a database whose merge ends the process", () => {
  it("is rebuilt at the next start, and continues", async () => {
    await disorder(50);
    // The process that was running then.
    expect(await mergeEndsProcess(directory)).toBe(true);
    expect(endedWithinMerge(directory)).toBe(true);
    const store = await openLevelStore({ directory });
    expect(store.damage).toContain("it could not be written to because of damage");
    expect(store.damage).toContain("rebuilt");
    expect(store.head()?.height).toBe(LIVES * BLOCKS_OF_A_LIFE);
    // Older tables have the blocks, too.
    expect(store.holes().size).toBe(0);
    await commit(store, nextCommit(store));
    await close(store);
    const again = await openLevelStore({ directory });
    expect(again.head()?.height).toBe(LIVES * BLOCKS_OF_A_LIFE + 1);
    await close(again);
    expect(await mergeEndsProcess(directory)).toBe(false);
  });
});

it("a sound database whose last process was ended within a merge is left as it is", async () => {
  writeFileSync(join(directory, "LOG"), "1 Compacting 4@0 + 1@1 files\n");
  expect(endedWithinMerge(directory)).toBe(true);
  const store = await openLevelStore({ directory });
  expect(store.damage).toBeUndefined();
  expect(store.head()?.height).toBe(LIVES * BLOCKS_OF_A_LIFE);
  await close(store);
  expect(endedWithinMerge(directory)).toBe(false);
});
