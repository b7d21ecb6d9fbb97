// Corrupts the bytes of a closed or running store. The store must either open and be repairable, or
// refuse with STORE_CORRUPT. It must never return data that was not written.

import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { blockHashOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { ledgerWorld, outputOf, payAll, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import type { ChainHead, StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import { ClassicLevel } from "classic-level";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { close, commit, initialise, nextCommit, utxosOf } from "../../../test/store-commits.ts";
import { type LevelStore } from "./level-store.ts";
import { preventMerges } from "./merge-trial.ts";
import { openLevelStore } from "./open.ts";
import { damagedName, markName, rebuildingName } from "./rebuild.ts";
import { addressRange, KEYS } from "./records.ts";
import { emptyDatabase, finishSwap, restoringName, swapInRestored } from "./restored-database.ts";

const BLOCKS = 90;
const REOPENED_EVERY = 20;
const WALLETS = 5;

/** What an undamaged store of the same blocks returns at a height. */
interface Moment {
  readonly head: ChainHead;
  readonly balances: readonly bigint[];
}

let base = "";
let sound = "";
const blocks: CertifiedBlock[] = [];
const moments = new Map<number, Moment>();

const storedOf = (certified: CertifiedBlock): StoredBlock => ({
  certified,
  blockHash: blockHashOf(certified.block.header),
  txids: certified.block.transactions.map(({ body }) => txidOf(body)),
});
const restore = (store: LevelStore, block: StoredBlock): Promise<void> =>
  new Promise((resolve, reject) => {
    store.restore(block, (error) => (error === undefined ? resolve() : reject(error)));
  });
const balancesOf = (store: LevelStore): bigint[] =>
  Array.from({ length: WALLETS }, (_, i) => store.balanceOf(walletOf(i).address));
const headOf = (store: LevelStore): ChainHead => {
  const head = store.head();
  invariant(head !== undefined, "the store has a head");
  return head;
};

beforeAll(async () => {
  base = mkdtempSync(join(tmpdir(), "timecoin-damage-"));
  sound = join(base, "sound");
  let store = await openLevelStore({ directory: sound });
  await initialise(store);
  let coin = ledgerWorld().utxos[0] as Utxo;
  for (let height = 1; height <= BLOCKS; height++) {
    const tx = payAll([coin], height % WALLETS);
    const isPaid = height % 2 === 1;
    await commit(store, nextCommit(store, isPaid ? [tx] : []));
    if (isPaid) coin = outputOf(tx, 0, height);
    // Each start moves what the log holds into a table.
    if (height % REOPENED_EVERY === 0) {
      await close(store);
      store = await openLevelStore({ directory: sound });
    }
    blocks.push(store.block(height) as CertifiedBlock);
    moments.set(height, { head: headOf(store), balances: balancesOf(store) });
  }
  await close(store);
}, 30_000);

afterAll(() => rmSync(base, { recursive: true, force: true }));

/** A copy of the sound store, and whatever an earlier test left beside it is gone. */
function fresh(): string {
  const directory = join(base, "copy");
  for (const name of [directory, damagedName(directory)])
    rmSync(name, { recursive: true, force: true });
  cpSync(sound, directory, { recursive: true });
  return directory;
}

type Raw = ClassicLevel<Uint8Array, Uint8Array>;

async function tampered(change: (db: Raw) => Promise<unknown>): Promise<string> {
  const directory = fresh();
  const db: Raw = new ClassicLevel(directory, { keyEncoding: "view", valueEncoding: "view" });
  await db.open();
  await change(db);
  await db.close();
  return directory;
}

async function flipRecord(db: Raw, key: Uint8Array): Promise<void> {
  const value = Uint8Array.from((await db.get(key)) ?? []);
  value[value.length - 1] = (value.at(-1) ?? 0) ^ 0x10;
  await db.put(key, value);
}

describe("LevelStore with a block that is lost", () => {
  it.each<[string, (db: Raw) => Promise<unknown>]>([
    ["missing", (db) => db.del(KEYS.block(30))],
    ["damaged", (db) => flipRecord(db, KEYS.block(30))],
  ])("reports it at startup, treats it as missing, and restores it: %s", async (_, change) => {
    const directory = await tampered(change);
    const store = await openLevelStore({ directory });
    expect(store.damage).toContain("1 blocks are lost, the highest of height 30");
    expect([...store.holes()]).toEqual([30]);
    expect(store.block(30)).toBeUndefined();
    expect(store.block(31)).toEqual(blocks[30]);
    await restore(store, storedOf(blocks[29] as CertifiedBlock));
    expect([...store.holes()]).toEqual([]);
    expect(store.block(30)).toEqual(blocks[29]);
    await commit(store, nextCommit(store));
    await close(store);
    const again = await openLevelStore({ directory, audit: "full" });
    expect([again.damage, again.head()?.height]).toEqual([undefined, BLOCKS + 1]);
    await close(again);
  });

  it("detects a block's missing index entries, and rewrites them", async () => {
    const wanted = storedOf(blocks[40] as CertifiedBlock);
    const [txid] = wanted.txids as [Uint8Array];
    const directory = await tampered(async (db) => {
      await flipRecord(db, KEYS.hash(wanted.blockHash));
      await db.del(KEYS.tx(txid));
    });
    const store = await openLevelStore({ directory });
    expect(store.heightOf(wanted.blockHash)).toBeUndefined();
    const found = store.audit(41);
    expect(found).toEqual(wanted);
    await restore(store, found as StoredBlock);
    expect(store.heightOf(wanted.blockHash)).toBe(41);
    expect(store.transaction(txid)).toEqual({ height: 41, index: 0 });
    expect([store.audit(41), store.audit(40)]).toEqual([undefined, undefined]);
    await close(store);
  });
});

describe("LevelStore with damaged lists", () => {
  it.each<[string, (db: Raw) => Promise<unknown>]>([
    ["a balance is damaged", (db) => flipRecord(db, KEYS.balance(walletOf(4).address))],
    ["a balance is missing", (db) => db.del(KEYS.balance(walletOf(4).address))],
    ["a list is damaged", async (db) => flipRecord(db, await firstListed(db))],
    ["a list lacks an output", async (db) => db.del(await firstListed(db))],
  ])("makes them again from the outputs: %s", async (_, change) => {
    const store = await openLevelStore({ directory: await tampered(change) });
    expect(store.damage).toContain("balances or lists by address are damaged");
    expect(balancesOf(store)).toEqual(moments.get(BLOCKS)?.balances);
    const listed = await utxosOf(store, walletOf(4).address);
    expect(listed.reduce((sum, { value }) => sum + value, 0n)).toBe(
      store.balanceOf(walletOf(4).address),
    );
    await close(store);
  });
});

async function firstListed(db: Raw): Promise<Uint8Array> {
  const [key] = await db.keys({ ...addressRange(walletOf(4).address), limit: 1 }).all();
  invariant(key !== undefined, "the wallet has an output");
  return key;
}

/** Commits a block in each of two runs, so that LevelDB writes a table. Returns the damage that each start found. */
async function commitAndRestart(directory: string): Promise<(string | undefined)[]> {
  const found: (string | undefined)[] = [];
  for (let run = 0; run < 2; run++) {
    const store = await openLevelStore({ directory });
    if (store.head() === undefined) await initialise(store);
    await commit(store, nextCommit(store));
    await close(store);
    found.push(store.damage);
  }
  return found;
}

describe("LevelStore that is rebuilt", () => {
  it("leaves a marker for the next start if a write reveals damage", async () => {
    const directory = fresh();
    const store = await openLevelStore({ directory });
    const change = nextCommit(store);
    const ghost = { ...(ledgerWorld().utxos[6] as Utxo), outPoint: { txid: ZERO_HASH, index: 5 } };
    await expect(commit(store, { ...change, spent: [ghost] })).rejects.toThrow(/is missing/);
    await close(store);
    const again = await openLevelStore({ directory });
    expect(again.damage).toContain("it could not be written to because of damage; rebuilt");
    await commit(again, change);
    await close(again);
    const third = await openLevelStore({ directory });
    expect(third.damage).toBeUndefined();
    await close(third);
  });

  const removals = {
    deleted: (directory: string) => rmSync(directory, { recursive: true }),
    dropped: (directory: string) => {
      finishSwap(directory);
      emptyDatabase(directory);
    },
    restored: (directory: string) => {
      finishSwap(directory);
      cpSync(sound, restoringName(directory), { recursive: true });
      swapInRestored(directory);
    },
  };
  const oldMarkName = (directory: string): string => `${directory}.rebuild`;

  describe.each([
    ["inside", markName],
    ["beside it, as 0.3.0 wrote it", oldMarkName],
  ])("with a marker %s", (_, nameOf) => {
    it.each(Object.entries(removals))("has a sound successor if it is %s", async (_, remove) => {
      const directory = fresh();
      writeFileSync(nameOf(directory), "");
      remove(directory);
      expect(await commitAndRestart(directory)).toEqual([undefined, undefined]);
    });

    it("is rebuilt once, even after an attempt that blocked its compactions", async () => {
      const directory = fresh();
      writeFileSync(nameOf(directory), "");
      await preventMerges(directory);
      expect(await commitAndRestart(directory)).toEqual([
        expect.stringContaining("rebuilt"),
        undefined,
      ]);
    });

    it("begins again if it has no chain", async () => {
      const directory = fresh();
      emptyDatabase(directory);
      await close(await openLevelStore({ directory }));
      writeFileSync(nameOf(directory), "");
      expect(await commitAndRestart(directory)).toEqual([undefined, undefined]);
    });
  });

  it("keeps the blocks that 0.3.0 wrote while a stale marker blocked its compactions", async () => {
    const directory = fresh();
    emptyDatabase(directory);
    const store = await openLevelStore({ directory });
    await initialise(store);
    await commit(store, nextCommit(store));
    await close(store);
    writeFileSync(oldMarkName(directory), "");
    for (let number = 1; number <= 100; number++)
      mkdirSync(join(directory, `${String(number).padStart(6, "0")}.ldb`));
    await commitAndRestart(directory);
    const again = await openLevelStore({ directory });
    expect([again.damage, headOf(again).height]).toEqual([undefined, 3]);
    await close(again);
  });

  it("recovers from a crash between the two renames, and from an unfinished copy", async () => {
    const directory = await tampered((db) => db.del(KEYS.block(30)));
    cpSync(join(sound), rebuildingName(directory), { recursive: true });
    const store = await openLevelStore({ directory });
    expect([...store.holes()]).toEqual([30]);
    expect(existsSync(rebuildingName(directory))).toBe(false);
    await close(store);
    // The old one has made way, the new one has not come yet.
    cpSync(directory, rebuildingName(directory), { recursive: true });
    rmSync(directory, { recursive: true });
    const again = await openLevelStore({ directory });
    expect(headOf(again)).toEqual(moments.get(BLOCKS)?.head);
    await close(again);
  });
});

/** Changes bytes somewhere in the store's files, except LevelDB's LOG. */
function flipBytes(directory: string, where: number, mask: readonly number[]): string {
  const files = readdirSync(directory)
    .filter((name) => !name.startsWith("LO"))
    .map((name) => ({ name, size: statSync(join(directory, name)).size }));
  let at = Math.floor(where * files.reduce((sum, { size }) => sum + size, 0));
  const file = files.find(({ size }) => {
    if (at < size) return true;
    at -= size;
    return false;
  });
  invariant(file !== undefined, "the place lies within the files");
  const handle = openSync(join(directory, file.name), "r+");
  const bytes = Buffer.alloc(mask.length);
  const count = readSync(handle, bytes, 0, bytes.length, at);
  for (let i = 0; i < count; i++) bytes[i] = (bytes[i] ?? 0) ^ (mask[i] ?? 0);
  writeSync(handle, bytes, 0, count, at);
  closeSync(handle);
  return file.name;
}

const codeOf = (error: unknown): string => {
  if (!(error instanceof CodedError)) throw error;
  return error.code;
};

/** Every value that the store gives out is one that was written; what it lost is put back. */
async function checkAndRepair(store: LevelStore): Promise<void> {
  const head = headOf(store);
  const moment = moments.get(head.height);
  expect(head).toEqual(moment?.head);
  for (let height = head.height; height >= 1; height--) {
    const wanted = blocks[height - 1] as CertifiedBlock;
    const unindexed = store.audit(height);
    if (unindexed !== undefined) await restore(store, unindexed);
    else if (store.block(height) === undefined) await restore(store, storedOf(wanted));
    expect(store.block(height)).toEqual(wanted);
    expect(store.heightOf(blockHashOf(wanted.block.header))).toBe(height);
  }
  expect(balancesOf(store)).toEqual(moment?.balances);
}

/** Commits and restarts until LevelDB has compacted; returns the error if a start refuses. */
async function goOn(directory: string, opened: LevelStore): Promise<string> {
  let store = opened;
  let ending = "went on";
  for (let i = 0; i < 3; i++) {
    try {
      await commit(store, nextCommit(store));
    } catch (error) {
      // Only once: the next start has rebuilt everything.
      expect([ending, codeOf(error)]).toEqual(["went on", "STORE_CORRUPT"]);
      ending = "went on after a failed write";
    }
    await close(store);
    try {
      store = await openLevelStore({ directory });
    } catch (error) {
      return codeOf(error);
    }
  }
  for (let height = headOf(store).height; height >= 1; height--) {
    const found = store.block(height);
    if (height <= BLOCKS && found !== undefined) expect(found).toEqual(blocks[height - 1]);
  }
  await close(store);
  return ending;
}

const damages = fc.record({
  where: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }),
  mask: fc.array(fc.integer({ min: 1, max: 255 }), { minLength: 1, maxLength: 4 }),
  running: fc.boolean(),
});

describe("LevelStore with bytes changed anywhere", () => {
  it("is repaired or refuses, and never returns data that was not written", {
    timeout: 120_000,
  }, async () => {
    const endings = new Set<string>();
    await fc.assert(
      fc.property(damages, async ({ where, mask, running }) => {
        const directory = fresh();
        let store: LevelStore | undefined;
        try {
          if (running) store = await openLevelStore({ directory });
          flipBytes(directory, where, mask);
          store ??= await openLevelStore({ directory });
        } catch (error) {
          endings.add(codeOf(error));
          return;
        }
        try {
          await checkAndRepair(store);
        } catch (error) {
          endings.add(codeOf(error));
          await close(store);
          return;
        }
        endings.add(await goOn(directory, store));
      }),
      { numRuns: 60 },
    );
    const allowed = ["went on", "went on after a failed write", "STORE_CORRUPT"];
    expect([...endings].filter((ending) => !allowed.includes(ending))).toEqual([]);
    expect(endings).toContain("went on");
    expect(endings).toContain("STORE_CORRUPT");
  });
});
