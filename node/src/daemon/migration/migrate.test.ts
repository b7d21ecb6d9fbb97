// The migration of data that the rules-0 build wrote (fixtures/README.md).

import { execFileSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { outPointText } from "@timecoin/protocol/ledger/utxo-view";
import { ejectedOf } from "@timecoin/protocol/ledger/validator-state";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { invariant, orThrow } from "@timecoin/protocol/types/errors";
import { type NodeConfig, NodeConfigSchema } from "@timecoin/runtime/daemon/config";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { lockDataDir } from "../../adapters/data-dir-lock.ts";
import { type LevelDatabase, openDatabase } from "../../adapters/level-store/reads.ts";
import {
  KEYS,
  NEWEST_FORMAT_VERSION,
  seal,
  UTXO_RANGE,
  unseal,
  VersionRecord,
} from "../../adapters/level-store/records.ts";
import { checkBackup, dropChain, restoreChain, saveChain } from "../backup/chain-copy.ts";
import { readGenesis } from "../genesis-file.ts";
import { initValidator } from "../keys/init-command.ts";
import { finished, type OpenChain, openChain } from "../open-chain.ts";
import { migrateBackup, migrateDataDir, nameGenesisFormat } from "./migrate.ts";

const FIXTURE = join(import.meta.dirname, "../../../../fixtures/0e70c893");
const facts = JSON.parse(readFileSync(join(FIXTURE, "devnet-facts.json"), "utf8")) as {
  readonly genesisHash: string;
  readonly blockHash: string;
};

let [folder, dataDir, chain, genesisFile] = ["", "", "", ""];
let config: NodeConfig;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "timecoin-migrate-test-"));
  const archive = ["-xzf", join(FIXTURE, "devnet.tar.gz"), "--no-same-owner"];
  execFileSync("tar", [...archive, "-C", folder, "node-1", "genesis.json"]);
  [dataDir, genesisFile] = [join(folder, "node-1/data"), join(folder, "genesis.json")];
  chain = join(dataDir, "chain");
  const keys = {
    nodeKeyFile: "unused",
    validatorKeyFile: join(folder, "node-1/validator-key.json"),
  };
  config = NodeConfigSchema.parse({ profile: "Devnet", dataDir, genesisFile, keys });
});
afterEach(() => rmSync(folder, { recursive: true }));

const migrate = () => migrateDataDir(dataDir, readGenesis(genesisFile));

/** The contents of every file in the data directory, except those whose names match. */
const filesBut = (omitted: RegExp): Record<string, string> =>
  Object.fromEntries(
    readdirSync(dataDir, { recursive: true, encoding: "utf8" })
      .filter((name) => !omitted.test(name) && statSync(join(dataDir, name)).isFile())
      .map((name) => [name, readFileSync(join(dataDir, name), "base64")]),
  );

async function withChain<T>(
  use: (opened: OpenChain) => T,
  changes: Partial<NodeConfig> = {},
): Promise<T> {
  const opened = await openChain({ ...config, ...changes });
  try {
    return use(opened);
  } finally {
    opened.wal.close();
    await finished((done) => opened.store.close(done));
  }
}

const lastHash = () => withChain(({ store }) => toHex(store.head()?.blockHash ?? new Uint8Array()));

async function edit(change: (db: LevelDatabase) => Promise<void>): Promise<void> {
  const db = await openDatabase(chain);
  await change(db);
  await db.close();
}

async function loseOutput(db: LevelDatabase): Promise<void> {
  for (const key of await db.keys({ ...UTXO_RANGE, limit: 1 }).all()) await db.del(key);
}

const setFormat = (version: number) => () =>
  edit((db) => db.put(KEYS.version, seal(KEYS.version, VersionRecord.serialize({ version }))));

it("gives the head that today's ledger computes from the old blocks, and changes only the database", async () => {
  const others = filesBut(/^(lock|chain\/)/);
  expect(await migrate()).toMatchObject({ format: 2 });
  expect(await migrate()).toMatchObject({ format: 9 });
  expect(filesBut(/^(lock|chain\/)/)).toEqual(others);
  await withChain(({ store, genesis, genesisHash }) => {
    const first = genesisState(genesis, genesisHash);
    const unspent = new Map(first.utxos.map((utxo) => [outPointText(utxo.outPoint), utxo]));
    const view = { utxo: (outPoint: OutPoint) => unspent.get(outPointText(outPoint)) };
    const rules = { params: ledgerParamsOf(genesis, genesisHash), verify };
    let { head } = first;
    for (let next = store.block(1); next !== undefined; next = store.block(head.height + 1)) {
      const applied = orThrow(applyBlock({ view, head, block: next.block }, rules));
      for (const { outPoint } of applied.spent) unspent.delete(outPointText(outPoint));
      for (const utxo of applied.created) unspent.set(outPointText(utxo.outPoint), utxo);
      ({ head } = applied);
    }
    expect(toHex(head.blockHash)).toBe(facts.blockHash);
    expect(store.head()).toEqual(head);
    expect(ejectedOf(head.validatorState)).toHaveLength(1);
    for (const utxo of unspent.values()) expect(store.utxo(utxo.outPoint)).toEqual(utxo);
  });
});

it("is named by every command that opens the old database", async () => {
  const others = filesBut(/^(lock|chain\/)/);
  const options = { dataDir, genesisFile, backup: join(folder, "backup") };
  for (const command of [
    () => openChain(config),
    () => initValidator(config, undefined),
    () => saveChain(options),
  ])
    await expect(command()).rejects.toThrow(/data\/chain: format 2.*`timed migrate`/);
  expect(filesBut(/^(lock|chain\/)/)).toEqual(others);
  expect(await migrate()).toMatchObject({ format: 2 });
});

it.each([
  ["a halted node", "NODE_HALTED", () => writeFileSync(join(dataDir, "halted.json"), "{}")],
  [
    "another genesis",
    "STORE_GENESIS_MISMATCH",
    () => writeFileSync(genesisFile, readFileSync(genesisFile, "utf8").replace('"546"', '"547"')),
  ],
  ["format 3", "STORE_VERSION", setFormat(3)],
  ["format 4", "STORE_VERSION", setFormat(4)],
  ["a later format", "STORE_VERSION", setFormat(NEWEST_FORMAT_VERSION + 1)],
  ["a lost block", "STORE_CORRUPT", () => edit((db) => db.del(KEYS.block(7)))],
  ["a lost output", "STORE_CORRUPT", () => edit(loseOutput)],
  [
    "a state that its root does not cover",
    "STORE_CORRUPT",
    () =>
      edit((db) => {
        const record = db.getSync(KEYS.head);
        invariant(record !== undefined, "the fixture has a head");
        const payload = unseal(KEYS.head, record);
        return db.put(
          KEYS.head,
          seal(KEYS.head, payload.with(payload.length - 8, (payload.at(-8) ?? 0) ^ 1)),
        );
      }),
  ],
])("refuses %s, and changes no byte", async (_, code, prepare) => {
  await Promise.resolve(prepare());
  const before = filesBut(/^lock/);
  await expect(migrate()).rejects.toMatchObject({ code });
  expect(filesBut(/^lock/)).toEqual(before);
});

it("refuses a node that runs", async () => {
  const lock = await lockDataDir(dataDir);
  await expect(migrate()).rejects.toMatchObject({ code: "DATA_DIR_LOCKED" });
  await lock.release();
});

describe.each([
  ["in the data directory", false],
  ["behind a link", true],
])("killed between its renames, with the database %s", (_, isLinked) => {
  let real = "";
  beforeEach(() => {
    real = isLinked ? join(folder, "disk") : chain;
    renameSync(chain, `${real}.format-2`);
    mkdirSync(`${real}.migrating`);
    if (isLinked) symlinkSync("../../disk", chain);
  });

  it("lets nothing start an empty chain, and succeeds the next time", async () => {
    await expect(openChain(config)).rejects.toThrow("interrupted");
    await expect(dropChain({ dataDir, genesisFile, backup: "" })).rejects.toThrow("interrupted");
    await migrate();
    expect(await lastHash()).toBe(facts.blockHash);
    expect(lstatSync(chain).isSymbolicLink()).toBe(isLinked);
    expect([".format-2", ".migrating"].filter((end) => existsSync(real + end))).toEqual([]);
  });

  it("keeps the original if an earlier release has created a database since", async () => {
    await (await openDatabase(real)).close();
    await expect(migrate()).rejects.toThrow("an earlier release has since created");
    rmSync(real, { recursive: true });
    await migrate();
    expect(await lastHash()).toBe(facts.blockHash);
  });
});

it.each([
  ["during the copy", false, [".migrating-scratch", ".migrating"]],
  ["after its renames", true, [".format-2"]],
  ["while it deletes the original", true, [".migrating-scratch"]],
])("killed %s, ends with one whole database the next time", async (_, isSwapped, leftovers) => {
  const original = join(folder, "original");
  cpSync(chain, original, { recursive: true });
  if (isSwapped) await migrate();
  for (const end of leftovers) cpSync(original, chain + end, { recursive: true });
  await migrate();
  expect(await lastHash()).toBe(facts.blockHash);
  expect(readdirSync(dataDir).filter((name) => name.startsWith("chain"))).toEqual(["chain"]);
});

it("makes a copy of the old database a backup that is proven and restored", async () => {
  const backup = join(folder, "backup");
  cpSync(chain, join(backup, "chain"), { recursive: true });
  const options = { dataDir, genesisFile, backup };
  await expect(checkBackup(options)).rejects.toThrow(/backup\/chain: format 2.*`timed migrate`/);
  expect(await migrateBackup(backup, readGenesis(genesisFile))).toMatchObject({ format: 2 });
  expect(await migrateBackup(backup, readGenesis(genesisFile))).toMatchObject({ format: 9 });
  expect(await restoreChain(options)).toContain(facts.blockHash);
  expect(await lastHash()).toBe(facts.blockHash);
});

describe("a genesis file without a type", () => {
  const opened = (changes?: Partial<NodeConfig>) =>
    withChain(({ genesisHash, doubt }) => ({ hash: toHex(genesisHash), doubt }), changes);
  const original = { hash: facts.genesisHash, doubt: undefined };

  it("has the hash of the sign state if the chain is lost", async () => {
    rmSync(chain, { recursive: true });
    expect(await opened()).toEqual(original);
  });

  it("has format 1 on an empty disk, with a warning, unless genesisHash has the other hash", async () => {
    const usual = await opened({ dataDir: join(folder, "empty") });
    expect(usual.hash).not.toBe(facts.genesisHash);
    expect(usual.doubt).toContain(facts.genesisHash);
    const pinned = { dataDir: join(folder, "pinned"), genesisHash: facts.genesisHash };
    expect(await opened(pinned)).toEqual(original);
    await expect(opened({ ...pinned, genesisHash: usual.hash })).rejects.toThrow(
      "made for genesis",
    );
    await expect(opened({ genesisHash: "0".repeat(64) })).rejects.toThrow("but genesisHash is");
  });

  it("gets its type and keeps its mode, unless it is read-only or a link", async () => {
    const outcome = { found: await migrate(), mayWrite: true };
    const name = (path: string) => nameGenesisFormat(path, readGenesis(path), outcome);
    symlinkSync(genesisFile, join(folder, "link"));
    expect(name(join(folder, "link"))).toContain(`--genesis-hash ${facts.genesisHash}`);
    chmodSync(genesisFile, 0o444);
    expect(name(genesisFile)).toContain("is unchanged");
    chmodSync(genesisFile, 0o640);
    expect(name(genesisFile)).toContain("added");
    expect(name(genesisFile)).toBeUndefined();
    expect(statSync(genesisFile).mode & 0o777).toBe(0o640);
    expect(await opened({ dataDir: join(folder, "empty") })).toEqual(original);
  });
});
