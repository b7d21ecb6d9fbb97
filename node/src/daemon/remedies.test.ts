// The manual's remedies for a node that exits (docs/incidents/node-problems.md), and the advice of the error codes of
// the store and of signing. One validator of four gets each problem in turn. After the remedy it must sign, restart,
// which makes LevelDB write a table, and sign again.

import { randomBytes } from "node:crypto";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ERRORS } from "@timecoin/protocol/types/errors";
import { ClassicLevel } from "classic-level";
import { Command } from "commander";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { alterState, destroyBlock, shiftFormat } from "../../test/alter-state.ts";
import { type TestDaemon, writeDaemons } from "../../test/daemon-network.ts";
import { close, initialise } from "../../test/store-commits.ts";
import { lockDataDir } from "../adapters/data-dir-lock.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import { devnetPaths } from "../devnet/devnet-plan.ts";
import type { PortClaim } from "../devnet/devnet-ports.ts";
import { addRunCommands } from "./run-command.ts";

const WAIT = { timeout: 60_000, interval: 50 };
const SETTINGS = {
  TIMECOIN_CONSENSUS_DOUBLE_SIGN_CHECK_HEIGHT: "2",
  TIMECOIN_VERIFY_THREADS: "0",
  TIMECOIN_STORE_RESERVE_BYTES: "0",
};

let root = "";
let daemons: readonly TestDaemon[] = [];
let claim: PortClaim;
let node: TestDaemon;
let witness: TestDaemon;

async function startNetwork(): Promise<void> {
  root = mkdtempSync(join(tmpdir(), "timecoin-remedies-"));
  ({ daemons, claim } = await writeDaemons(root, 4));
  [node, witness] = daemons as [TestDaemon, TestDaemon];
  await startAll();
  await signs();
}

async function removeNetwork(): Promise<void> {
  await stopAll();
  claim.release();
  rmSync(root, { recursive: true });
}

beforeAll(startNetwork, WAIT.timeout);
afterAll(removeNetwork);

const path = (...names: readonly string[]): string => join(node.dataDir, ...names);
const remove = (...names: readonly string[]): void => rmSync(path(...names), { recursive: true });
const tables = (): readonly string[] =>
  readdirSync(path("chain")).filter((name) => name.endsWith(".ldb"));
const height = async (): Promise<number> => (await witness.status()).height;
const start = (settings = {}): Promise<void> => node.start({ ...SETTINGS, ...settings });
const startAll = (settings = {}): Promise<unknown> =>
  Promise.all(daemons.map((daemon) => daemon.start({ ...SETTINGS, ...settings })));
const stopAll = (): Promise<unknown> => Promise.all(daemons.map((daemon) => daemon.stop()));
const reaches = (wanted: number): Promise<unknown> =>
  vi.waitUntil(async () => (await height()) >= wanted, WAIT);

async function timed(...args: readonly string[]): Promise<void> {
  const program = new Command().exitOverride();
  addRunCommands(program);
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await program.parseAsync([...args], { from: "user" }).finally(() => output.mockRestore());
}

/** Waits until the node has signed a new block. Fails if it exits instead. */
async function signs(): Promise<void> {
  const above = (await height()) + 1;
  await vi.waitFor(async () => {
    if (node.exitCode !== undefined) return;
    const { self } = await node.status();
    expect(self.lastSignedHeight, self.notSigning ?? "").toBeGreaterThan(above);
  }, WAIT);
  expect(node.exitCode, node.log).toBeUndefined();
}

/** The node signs, restarts, which makes LevelDB write a table, and signs again. */
async function signsAcrossRestart(): Promise<void> {
  await signs();
  const before = tables();
  await start();
  await signs();
  expect(tables()).not.toEqual(before);
}

/** Overwrites a part of a table that no read reaches, and leaves the next start a compaction of that table. */
async function damageTable(): Promise<void> {
  const encodings = { keyEncoding: "view", valueEncoding: "view" } as const;
  const database = new ClassicLevel<Uint8Array, Uint8Array>(path("chain"), encodings);
  const values = Array.from({ length: 40 }, () => randomBytes(1_024));
  // With the lowest key, each new table overlaps the older ones.
  const write = async (i: number): Promise<void> => {
    for (const first of [0, 0xfe])
      await database.put(Uint8Array.of(first, i), values[i] ?? Buffer.of());
  };
  for (const i of values.keys()) await write(i);
  await database.compactRange(Uint8Array.of(0), Uint8Array.of(0xff));
  await database.close();
  for (const table of tables()) {
    const bytes = readFileSync(path("chain", table));
    const at = bytes.lastIndexOf(values[20] ?? "");
    if (at >= 0) writeFileSync(path("chain", table), bytes.fill(0xff, at, at + 9_000));
  }
  // Each opening turns the last write into a table, and the fourth table begins the compaction.
  for (let count = 0; count < 4; count++) {
    await database.open();
    await write(0);
    await database.close();
  }
}

/** Replaces the sign state by a copy from before the last signatures. The newest one is kept beside it. */
async function restoreOldSignState(): Promise<void> {
  const old = readFileSync(path("sign-state"));
  await start();
  await signs();
  await node.stop();
  moveSignStateAway();
  writeFileSync(path("sign-state"), old);
}

const moveSignStateAway = (): void => renameSync(path("sign-state"), join(root, "sign-state"));
const putSignStateBack = (): void => renameSync(join(root, "sign-state"), path("sign-state"));
const dropChain = (): Promise<void> => timed("chain", "drop", "--keep-old", "-d", node.dataDir);
const clearHalt = (): Promise<void> => timed("halt", "clear", "-d", node.dataDir);
/** The stopped node may have signed a height that the witness has not committed yet. */
const aboveSigned = async (): Promise<string> => `${(await height()) + 2}`;
const override = async (): Promise<void> =>
  timed("init", "-c", node.configFile, "--signed-up-to", await aboveSigned());
const floor = async (): Promise<object> => ({
  TIMECOIN_KEYS_SIGN_ABOVE_HEIGHT: await aboveSigned(),
});
/** The chain is too short for a snapshot, and the node would wait for one. */
const trusting = (block: string): object => ({
  TIMECOIN_SYNC_TRUST: block,
  TIMECOIN_SYNC_START_FROM: "Genesis",
});

interface Case {
  readonly code: keyof typeof ERRORS;
  readonly problem: string;
  /** The words of the code's advice that `remedy` follows. */
  readonly advice: string;
  /** Acts on the stopped node. */
  readonly harm: () => unknown;
  /** Of the starts that fail. */
  readonly settings?: object;
  /** The codes of the starts that fail, in order. By default, `code` once. If there are none, `code` is logged. */
  readonly exits?: readonly string[];
  /** Acts on the stopped node, and may return settings for its next start. */
  readonly remedy?: () => unknown;
}

let release = (): Promise<void> => Promise.resolve();

const STORE_CASES: readonly Case[] = [
  {
    code: "STORE_CORRUPT",
    problem: "a failed compaction",
    advice: "Start the node again",
    harm: damageTable,
  },
  {
    code: "STORE_CORRUPT",
    problem: "a failed compaction, and a chain that is then deleted by hand",
    advice: "syncs from its peers",
    harm: damageTable,
    remedy: () => remove("chain"),
  },
  {
    code: "STORE_CORRUPT",
    problem: "a lost newest block",
    advice: "timed chain drop --keep-old",
    async harm() {
      await start({ TIMECOIN_CONSENSUS_STOP_HEIGHT: "1" });
      const last = (await node.status()).height;
      await node.stop();
      await destroyBlock(path("chain"), last);
    },
    exits: ["STORE_CORRUPT", "STORE_CORRUPT"],
    remedy: dropChain,
  },
  {
    code: "STORE_CORRUPT",
    problem: "a lost CURRENT file",
    advice: "timed chain drop --keep-old",
    harm: () => remove("chain", "CURRENT"),
    exits: ["STORE_CORRUPT", "STORE_CORRUPT"],
    remedy: dropChain,
  },
  {
    code: "STORE_IO",
    problem: "a link to a disk that is not mounted",
    advice: "Check that the directory exists",
    harm() {
      renameSync(path("chain"), join(root, "unmounted"));
      symlinkSync(join(root, "disk", "chain"), path("chain"));
    },
    remedy() {
      mkdirSync(join(root, "disk"));
      renameSync(join(root, "unmounted"), join(root, "disk", "chain"));
    },
  },
  {
    code: "STORE_LOCKED",
    problem: "another user of the database",
    advice: "Stop the process",
    async harm() {
      const store = await openLevelStore({ directory: path("chain") });
      release = () => close(store);
    },
    remedy: () => release(),
  },
  {
    code: "STORE_GENESIS_MISMATCH",
    problem: "a copy of another chain",
    advice: "an empty directory",
    async harm() {
      await dropChain();
      const store = await openLevelStore({ directory: path("chain") });
      await initialise(store);
      await close(store);
    },
    remedy: () => remove(),
  },
  {
    code: "STATE_DIVERGED",
    problem: "an altered state",
    advice: "timed halt clear",
    harm: () => alterState(path("chain")),
    exits: ["STATE_DIVERGED", "NODE_HALTED"],
    remedy: clearHalt,
  },
  {
    code: "NODE_HALTED",
    problem: "a halt marker that cannot be read",
    advice: "timed halt clear",
    harm: () => writeFileSync(path("halted.json"), "{"),
    remedy: clearHalt,
  },
  {
    code: "TRUST_MISMATCH",
    problem: "a wrong trusted block",
    advice: "restart with the right --trust",
    harm: dropChain,
    settings: trusting(`1:${"ab".repeat(32)}`),
    async remedy() {
      const { height: trusted, blockHash } = await witness.status();
      return trusting(`${trusted}:${blockHash}`);
    },
  },
  {
    code: "DATA_DIR_LOCKED",
    problem: "another user of the directory",
    advice: "Stop that process",
    async harm() {
      const lock = await lockDataDir(node.dataDir);
      release = () => lock.release();
    },
    remedy: () => release(),
  },
  {
    code: "DATA_DIR_LOCK_DAMAGED",
    problem: "a damaged lock",
    advice: "remove its `lock` folder",
    harm: () => writeFileSync(path("lock", "CURRENT"), "x"),
    remedy: () => remove("lock"),
  },
  {
    code: "DATA_DIR_MOVED",
    problem: "a start in the old directory",
    advice: "Repeat that command",
    harm: () => timed("chain", "move", "-d", node.dataDir, "--to", join(root, "moved")),
    async remedy() {
      await timed("chain", "move", "-d", node.dataDir, "--to", join(root, "moved"));
      remove();
      renameSync(join(root, "moved"), node.dataDir);
    },
  },
];

const SIGNING_CASES: readonly Case[] = [
  {
    code: "WAL_CORRUPT",
    problem: "a damaged log",
    advice: "Nothing urgent",
    harm: () => writeFileSync(path("wal"), "damaged"),
    exits: [],
  },
  {
    code: "WAL_IO",
    problem: "a log that cannot be read",
    advice: "then restart",
    harm() {
      renameSync(path("wal"), join(root, "wal"));
      mkdirSync(path("wal"));
    },
    remedy() {
      remove("wal");
      renameSync(join(root, "wal"), path("wal"));
    },
  },
  {
    code: "SIGN_DISK",
    problem: "a sign state that cannot be written",
    advice: "then restart",
    harm: () => mkdirSync(path("sign-state.new")),
    remedy: () => remove("sign-state.new"),
  },
  ...[
    { advice: "put it back", remedy: putSignStateBack },
    { advice: "keys.signAboveHeight", remedy: floor },
    { advice: "an empty data directory", remedy: () => remove() },
  ].map(
    (row): Case => ({
      code: "SIGN_STATE_OLD",
      problem: "an old copy",
      harm: restoreOldSignState,
      ...row,
    }),
  ),
  ...[
    { advice: "put it back", remedy: putSignStateBack },
    { advice: "timed init --signed-up-to", remedy: override },
    { advice: "an empty data directory", remedy: () => remove() },
  ].map(
    (row): Case => ({
      code: "SIGN_STATE_MISSING",
      problem: "no sign state",
      harm: moveSignStateAway,
      ...row,
    }),
  ),
  {
    code: "SIGN_STATE_DAMAGED",
    problem: "a damaged sign state",
    advice: "move it away and set keys.signAboveHeight",
    harm: () => writeFileSync(path("sign-state"), "damaged"),
    remedy() {
      moveSignStateAway();
      return floor();
    },
  },
  ...[{ advice: "do nothing" }, { advice: "timed init --signed-up-to H", remedy: override }].map(
    (row): Case => ({
      code: "SIGN_STATE_UNKNOWN",
      problem: "a lost disk",
      harm: () => remove(),
      exits: [],
      ...row,
    }),
  ),
];

/** Changes the format version in the header of the write-ahead log, or changes it back. */
function flipWalVersion(): void {
  const bytes = readFileSync(path("wal"));
  bytes.writeUInt8(bytes.readUInt8(7) ^ 0x40, 7);
  writeFileSync(path("wal"), bytes);
}

// With the version changed back, this release stands for the one that wrote the file. It needs the file unchanged.
const FORMAT_CASES: readonly Case[] = [
  {
    code: "STORE_VERSION",
    problem: "a database of a later release",
    advice: "run the build that wrote it",
    harm: () => shiftFormat(path("chain"), 100),
    remedy: () => shiftFormat(path("chain"), -100),
  },
  {
    code: "WAL_VERSION",
    problem: "a log of a later release",
    advice: "Run the release that wrote it",
    harm: flipWalVersion,
    remedy: flipWalVersion,
  },
  {
    code: "FORMAT_VERSION",
    problem: "saved addresses of a later release",
    advice: "Removing peers.json",
    harm: () => writeFileSync(path("peers.json"), '{"type":"timecoin/peers/99"}'),
    remedy: () => remove("peers.json"),
  },
];

const CASES = [...STORE_CASES, ...SIGNING_CASES, ...FORMAT_CASES];

it.each(CASES)("$code after $problem: $advice", { timeout: 3 * WAIT.timeout }, async (row) => {
  const { code, exits = [code], settings, remedy } = row;
  expect(ERRORS[code].action).toContain(row.advice);
  await node.stop();
  await row.harm();
  for (const exit of exits) {
    await start(settings);
    await vi.waitUntil(() => node.exitCode, WAIT);
    expect(node.exitCode).toBe(exit);
  }
  if (exits.length === 0) {
    await start();
    expect(node.log).toContain(code);
  }
  await node.stop();
  await start((await remedy?.()) ?? {});
  await signsAcrossRestart();
});

it("refuses a backup as its data directory, and leaves it as it is", async () => {
  const backup = join(root, "mistaken");
  const genesis = ["--genesis-file", devnetPaths(root).genesis];
  await node.stop();
  await timed("chain", "save", "-d", node.dataDir, "--backup", backup, ...genesis);
  const files = (): readonly string[] => readdirSync(backup, { recursive: true, encoding: "utf8" });
  const before = files();
  await start({ TIMECOIN_DATA_DIR: backup });
  expect(node.exitCode).toBe("DATA_DIR_MISSING");
  await expect(timed("init", "-c", node.configFile, "--data-dir", backup)).rejects.toMatchObject({
    code: "DATA_DIR_MISSING",
    action: expect.stringContaining("timed chain restore"),
  });
  expect(files()).toEqual(before);
  await start();
  await signs();
});

it("continues a chain whose last blocks no node has", { timeout: 3 * WAIT.timeout }, async () => {
  const guide = "docs/guides/standalone/bucket.md#if-every-node-was-lost";
  const backup = ["--backup", join(root, "backup"), "--genesis-file", devnetPaths(root).genesis];
  const restore = async (daemon: TestDaemon, ...flags: readonly string[]): Promise<void> =>
    timed("chain", "restore", "-d", daemon.dataDir, ...backup, ...flags);
  const statuses = await Promise.all(daemons.map((daemon) => daemon.status()));
  await witness.stop();
  await timed("chain", "save", "-d", witness.dataDir, ...backup);
  await witness.start(SETTINGS);
  for (let count = 0; count < 2; count++) await signs();
  await stopAll();
  for (const daemon of daemons) await restore(daemon);
  await startAll();
  await vi.waitFor(
    async () => expect((await node.status()).self.notSigning).toContain(guide),
    WAIT,
  );
  const last = `${await height()}`;
  const init = ({ configFile }: TestDaemon): Promise<void> =>
    timed("init", "-c", configFile, "--signed-up-to", last);
  await stopAll();
  await expect(init(node)).rejects.toMatchObject({
    code: "SIGN_STATE_KEPT",
    action: expect.stringContaining(guide),
  });

  for (const [index, daemon] of daemons.entries()) {
    renameSync(daemon.dataDir, `${daemon.dataDir}.old`);
    await restore(daemon, "--public-key", statuses[index]?.self.publicKey ?? "");
    await init(daemon);
  }
  await startAll();
  await signs();
});

it("CHAIN_FORKED after a node returns with other blocks", {
  timeout: 3 * WAIT.timeout,
}, async () => {
  expect(ERRORS.CHAIN_FORKED.action).toMatch(/timed halt clear.*timed chain drop --keep-old/);
  await removeNetwork();
  await startNetwork();
  const abandoned = await height();
  await stopAll();
  // The same keys begin the chain again.
  renameSync(path("chain"), join(root, "abandoned"));
  for (const { dataDir, configFile } of daemons) {
    rmSync(dataDir, { recursive: true });
    await timed("init", "-c", configFile);
  }
  await startAll();
  await reaches(abandoned + 5);
  await node.stop();
  remove("chain");
  renameSync(join(root, "abandoned"), path("chain"));
  await start();
  await vi.waitUntil(() => daemons.some(({ exitCode }) => exitCode === "CHAIN_FORKED"), WAIT);

  await stopAll();
  for (const { dataDir } of daemons) await timed("halt", "clear", "-d", dataDir);
  await dropChain();
  await startAll();
  await signsAcrossRestart();
});

it("SYNC_PRUNED after its peers are pruned offline", { timeout: 3 * WAIT.timeout }, async () => {
  expect(ERRORS.SYNC_PRUNED.action).toMatch(/--trust.*timed chain drop/);
  await removeNetwork();
  await startNetwork();
  await node.stop();
  await reaches((await height()) + 20);
  await stopAll();
  for (const peer of daemons.slice(1)) {
    const files = ["-d", peer.dataDir, "--genesis-file", devnetPaths(root).genesis];
    await timed("chain", "prune", ...files, "--retain-blocks=16");
  }
  await startAll({ TIMECOIN_STORE_SNAPSHOT_EVERY_BLOCKS: "10" });
  await vi.waitUntil(() => node.log.includes("SYNC_PRUNED"), WAIT);

  await node.stop();
  await timed("chain", "drop", "-d", node.dataDir);
  await reaches((await height()) + 2);
  const { height: trusted, blockHash } = await witness.status();
  await start({ TIMECOIN_SYNC_TRUST: `${trusted}:${blockHash}` });
  await signsAcrossRestart();
  expect((await node.status()).store?.baseHeight).toBeGreaterThan(1);
});

/** Codes whose problem needs another network, release or disk, with the test that follows their advice. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  CHAIN_FORKED: "node/src/daemon/remedies.test.ts",
  RULES_UNSUPPORTED: "e2e/bench/chain/upgrade-processes.ts",
  TRUST_OLD: "node/src/daemon/sync/trust-guard.test.ts",
  WAL_DISK_FULL: "e2e/image/full-disk.test.ts",
};

it("has a case for each exit that the manual lists", () => {
  const page = join(import.meta.dirname, "../../../docs/incidents/node-problems.md");
  const [, section = ""] = readFileSync(page, "utf8").split("## A node exits");
  const listed = [...section.matchAll(/^\| `([A-Z_]+)`/gm)].map(([, code = ""]) => code);
  const untested = listed.filter((code) => CASES.every((row) => row.code !== code));
  expect(untested.toSorted()).toEqual(Object.keys(ELSEWHERE));
});
