// The chain commands on directories that a user has mixed up.

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { lockDataDir } from "../../adapters/data-dir-lock.ts";
import {
  type ChainCopyOptions,
  checkBackup,
  dropChain,
  restoreChain,
  saveChain,
} from "./chain-copy.ts";

const FIXTURE = join(import.meta.dirname, "../../../../fixtures/rules-3-backup.tar.gz");

let root = "";
const path = (name: string): string => join(root, name);
const files = (): readonly string[] =>
  readdirSync(root, { recursive: true, encoding: "utf8" }).toSorted();
const options = (dataDir: string, backup = "backup"): ChainCopyOptions => ({
  dataDir: path(dataDir),
  backup: path(backup),
  genesisFile: path("backup/genesis.json"),
});

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "timecoin-chain-copy-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  execFileSync("tar", ["-xzf", FIXTURE, "-C", root]);
});

it.each([dropChain, restoreChain, checkBackup])(
  "%o refuses a backup as the data directory",
  async (command) => {
    // As after `timed migrate`.
    await (await lockDataDir(path("two-certificates"))).release();
    const before = files();
    await expect(command(options("two-certificates"))).rejects.toMatchObject({
      code: "DATA_DIR_MISSING",
      message: expect.stringContaining("is a backup"),
    });
    expect(files()).toEqual(before);
  },
);

it("drops nothing and creates nothing where no node has run", async () => {
  mkdirSync(path("empty"));
  mkdirSync(path("other/chain"), { recursive: true });
  writeFileSync(path("other/chain/notes.txt"), "mine");
  const before = files();
  for (const name of ["empty", "missing"])
    expect(await dropChain(options(name))).toMatch(/has no chain/);
  await expect(dropChain(options("other"))).rejects.toMatchObject({ code: "DATA_DIR_MISSING" });
  expect(files()).toEqual(before);
});

it("refuses to drop in the folder above a data directory", async () => {
  await restoreChain(options("data"));
  await expect(dropChain(options("."))).rejects.toMatchObject({ code: "DATA_DIR_MISSING" });
});

it("sets a chain aside once if the drop is repeated", async () => {
  await restoreChain(options("data"));
  const drop = (): Promise<string> => dropChain({ ...options("data"), keepOld: true });
  expect(await drop()).toMatch(/^dropped the chain/);
  expect(await drop()).toMatch(/has no chain/);
  const chains = readdirSync(path("data")).filter((name) => name.startsWith("chain"));
  expect(chains.toSorted()).toEqual(["chain", "chain.before-restore-1"]);
});

it("saves no backup that would be deleted with the chain", async () => {
  await restoreChain(options("data"));
  symlinkSync(path("data/chain"), path("link"));
  for (const backup of ["data", "data/chain", "data/chain/new/backup", "link/backup"])
    await expect(saveChain(options("data", backup)), backup).rejects.toMatchObject({
      code: "BACKUP_REFUSED",
    });
  expect(await saveChain(options("data", "data/chain-backup"))).toMatchObject({ base: 1 });
});
