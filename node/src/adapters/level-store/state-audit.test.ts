// A large state is read while the store is already in use. Here every state counts as large.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ledgerWorld, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeEach, expect, it } from "vitest";
import { close, commit, initialise, nextCommit } from "../../../test/store-commits.ts";
import type { LevelStore } from "./level-store.ts";
import { openLevelStore } from "./open.ts";
import { KEYS } from "./records.ts";

let directory = "";
const reopen = (): Promise<LevelStore> => openLevelStore({ directory, maxReadFirst: 0 });
const [output] = ledgerWorld().utxos as [Utxo, ...Utxo[]];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-state-"));
  const store = await openLevelStore({ directory });
  await initialise(store);
  await close(store);
});
afterEach(() => rmSync(directory, { recursive: true }));

async function lose(key: Uint8Array): Promise<void> {
  const db = new ClassicLevel<Uint8Array, Uint8Array>(directory, { keyEncoding: "view" });
  await db.open();
  await db.del(key);
  await db.close();
}

/** Writes blocks until one fails, and gives the failure. */
async function firstFailure(store: LevelStore): Promise<unknown> {
  for (let i = 0; i < 1_000; i++) {
    const failure = await commit(store, nextCommit(store)).catch((error: unknown) => error);
    if (failure !== undefined) return failure;
  }
  return "none";
}

it("does not disturb blocks that are written meanwhile", async () => {
  const store = await reopen();
  for (let i = 0; i < 30; i++) await commit(store, nextCommit(store));
  await close(store);
  expect((await reopen()).damage).toBeUndefined();
});

it("with a lost output ends in a failed write, and refuses the next start", async () => {
  await lose(KEYS.utxo(output.outPoint));
  const store = await reopen();
  expect(await firstFailure(store)).toMatchObject({ code: "STORE_CORRUPT" });
  await close(store);
  await expect(reopen()).rejects.toMatchObject({ code: "STORE_CORRUPT" });
});

it("with a lost balance ends in a failed write, and is whole after the next start", async () => {
  const { address } = walletOf(1);
  const before = await reopen();
  const balance = before.balanceOf(address);
  await close(before);
  await lose(KEYS.balance(address));
  const store = await reopen();
  expect(await firstFailure(store)).toMatchObject({ code: "STORE_CORRUPT" });
  await close(store);
  const again = await reopen();
  expect(again.damage).toContain("rebuilt");
  expect(again.balanceOf(address)).toBe(balance);
  await close(again);
});

it("reports nothing if the store is closed before the audit ends", async () => {
  await lose(KEYS.utxo(output.outPoint));
  await close(await reopen());
  const store = await reopen();
  await close(store);
});
