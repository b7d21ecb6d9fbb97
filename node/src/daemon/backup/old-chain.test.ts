// Both restores replace a chain through swapChain().

import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ledgerWorld, payAll } from "@timecoin/protocol/test/ledger-fixtures";
import { expect, it, onTestFinished } from "vitest";
import { close, commit, initialise, nextCommit } from "../../../test/store-commits.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { restoringName } from "../../adapters/level-store/restored-database.ts";
import { finished } from "../open-chain.ts";
import { swapChain } from "./chain-copy.ts";
import type { OldChainOptions } from "./old-chain.ts";

interface Chain {
  readonly height: number;
  readonly base?: number;
  readonly isOtherBranch?: true;
  /** The name of a file that is overwritten. */
  readonly damaged?: string;
}

async function write(directory: string, { height, base = 1, isOtherBranch, damaged }: Chain) {
  const store = await openLevelStore({ directory });
  await initialise(store);
  const payments = isOtherBranch ? [payAll(ledgerWorld().utxos.slice(0, 1), 1)] : [];
  for (let i = 0; i < height; i++) await commit(store, nextCommit(store, i === 0 ? payments : []));
  while (store.base() < base) await finished((done) => store.prune(base, done));
  await close(store);
  if (damaged !== undefined) writeFileSync(join(directory, damaged), "damaged");
}

async function heightIn(directory: string): Promise<number | undefined> {
  const store = await openLevelStore({ directory });
  const height = store.head()?.height;
  await close(store);
  return height;
}

/** The restored chain has the blocks 2 to 4. */
async function restoreOver(old: Chain, options: OldChainOptions = {}) {
  const dataDir = mkdtempSync(join(tmpdir(), "timecoin-old-chain-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  await write(join(dataDir, "chain"), old);
  await write(join(dataDir, "backup"), { base: 2, height: 4 });
  const { aside } = await swapChain({ dataDir, ...options }, async (target) =>
    cpSync(join(dataDir, "backup"), restoringName(target), { recursive: true }),
  );
  expect(await heightIn(join(dataDir, "chain"))).toBe(4);
  return { aside, kept: readdirSync(dataDir).filter((name) => name.startsWith("chain.")) };
}

it.each<[string, Chain, OldChainOptions?]>([
  ["has a later block", { base: 2, height: 5 }],
  ["has an earlier block", { height: 4 }],
  ["is of another branch", { base: 2, height: 3, isOtherBranch: true }],
  ["is to be kept", { base: 2, height: 4 }, { keepOld: true }],
])("sets a chain aside that %s", async (_, old, options = {}) => {
  const { aside = "", kept } = await restoreOver(old, options);
  expect([kept, await heightIn(aside)]).toEqual([["chain.before-restore-1"], old.height]);
});

it("sets a chain aside that cannot be read", async () => {
  const { kept } = await restoreOver({ base: 2, height: 3, damaged: "CURRENT" });
  expect(kept).toEqual(["chain.before-restore-1"]);
});

it.each<[string, Chain, OldChainOptions?]>([
  ["has no block", { height: 0 }],
  ["is a part of the backup", { base: 2, height: 3 }],
  ["equals the backup", { base: 2, height: 4 }],
  ["is to be deleted", { height: 5 }, { deleteOld: true }],
])("deletes a chain that %s", async (_, old, options = {}) => {
  expect(await restoreOver(old, options)).toEqual({ aside: undefined, kept: [] });
});
