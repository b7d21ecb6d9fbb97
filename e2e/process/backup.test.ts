// `timed chain` on the data of a real validator. A backup holds no sign state, and a restore keeps the existing one.

import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { systemDisk } from "@timecoin/node/adapters/disk";
import { openLevelStore } from "@timecoin/node/adapters/level-store/open";
import { openDatabase, readBlock } from "@timecoin/node/adapters/level-store/reads";
import {
  BALANCE_RANGE,
  HeightRecord,
  KEYS,
  LocationRecord,
  seal,
  unseal,
} from "@timecoin/node/adapters/level-store/records";
import { put } from "@timecoin/node/adapters/level-store/writes";
import { readSignState, signStatePath } from "@timecoin/node/adapters/signer/sign-state-file";
import { finished } from "@timecoin/node/daemon/open-chain";
import { encodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { ChainSaved } from "@timecoin/sdk/node/backup";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { LocalNetwork, TIMED } from "../harness/processes/local-network.ts";

const WAIT_MS = 60_000;

let network: LocalNetwork;
let data = "";
let backup = "";

beforeAll(async () => {
  network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 200 });
  data = join(network.paths.nodeDirectory("node-4"), "data");
  backup = join(network.directory, "backup");
  network.startAll();
  await network.node(3).waitForHeight(5, WAIT_MS);
});
afterAll(() => network.remove());

function chain(command: string, directory?: string, ...more: readonly string[]) {
  const copy = ["--genesis-file", network.paths.genesis, "--backup", directory ?? ""];
  const args = [TIMED, "chain", command, "-d", data, ...(directory === undefined ? [] : copy)];
  const { stdout, stderr } = spawnSync(process.execPath, [...args, ...more], { encoding: "utf8" });
  return stdout + stderr;
}

const besideChain = (folder: string) =>
  readdirSync(folder).filter((name) => name.startsWith("chain."));
const signState = () => readFileSync(join(data, "sign-state"), "utf8");

/** Starts the validator, waits until it signs a new block, and stops it. */
async function signsAgain(): Promise<void> {
  const node = network.node(3);
  const before = (await network.node(0).answer()).height;
  node.start();
  await node.waitForSignature(before, WAIT_MS);
  await node.end("SIGTERM");
}

it("saves the chain of a node that is down, without its sign state, and never over another backup", async () => {
  expect(chain("save", backup)).toContain("DATA_DIR_LOCKED");
  await network.node(3).end("SIGTERM");
  const saved = chain("save", backup);
  expect(saved).toMatch(/^saved blocks 1 to \d+/);
  expect(readdirSync(backup).toSorted()).toEqual(["backup.json", "chain", "genesis.json"]);
  const report = join(network.directory, "report.json");
  expect(chain("save", backup, "--report-file", report, "--report-format", "json")).toBe(saved);
  const { firstHeight, height, blockHash } = ChainSaved.parse(
    JSON.parse(readFileSync(report, "utf8")),
  );
  expect(saved).toContain(`blocks ${firstHeight} to ${height}; the last has the hash ${blockHash}`);
  await signsAgain();
  expect(chain("save", backup)).toContain("holds another backup");
});

it("moves a validator, which signs on at once, and no longer starts in its old directory", async () => {
  const [state, transfer] = [signState(), `${data}-transfer`];
  expect(chain("move", undefined, "--to", transfer)).toMatch(/^moved/);
  const config = join(network.paths.nodeDirectory("node-4"), "config.yaml");
  const start = spawnSync(process.execPath, [TIMED, "run", "--config", config], {
    timeout: WAIT_MS,
  });
  expect(`${start.stdout.toString()}${start.stderr.toString()}`).toContain("DATA_DIR_MOVED");
  rmSync(data, { recursive: true });
  spawnSync(process.execPath, [TIMED, "chain", "move", "-d", transfer, "--to", data]);
  expect(signState()).toBe(state);
  await signsAgain();
});

it("keeps the chain if the backup is missing or damaged", () => {
  const before = readdirSync(join(data, "chain"));
  const damaged = `${backup}-damaged`;
  for (const command of ["restore", "check"])
    expect(chain(command, damaged)).toMatch(/BACKUP_REFUSED: .* holds no backup/);
  cpSync(backup, damaged, { recursive: true });
  for (const name of readdirSync(join(damaged, "chain")).filter((each) => each.endsWith(".ldb")))
    truncateSync(join(damaged, "chain", name), 100);
  expect(chain("restore", damaged)).toMatch(/^error /);
  expect(chain("check", damaged)).toMatch(/^error /);
  expect(readdirSync(join(data, "chain"))).toEqual(before);
  expect(besideChain(data)).toEqual([]);
});

it("refuses a backup that has lost a block, and leaves no copy of it", async () => {
  const holed = `${backup}-holed`;
  cpSync(backup, holed, { recursive: true });
  const db = await openDatabase(join(holed, "chain"));
  await db.batch([{ type: "del", key: KEYS.block(2) }], { sync: true });
  await db.close();
  for (const command of ["restore", "check", "save"])
    expect(chain(command, holed)).toContain("1 blocks are lost");
  expect([besideChain(data), besideChain(holed)]).toEqual([[], []]);
});

it("refuses a backup with a forged signature, or whose last block is not the given one", async () => {
  const forged = `${backup}-forged`;
  cpSync(backup, forged, { recursive: true });
  const [db, key] = [await openDatabase(join(forged, "chain")), KEYS.block(2)];
  const { block, certificate } = readBlock(db, 2) as CertifiedBlock;
  const signatures = certificate.signatures.toReversed();
  const value = seal(
    key,
    encodeCertifiedBlock({ block, certificate: { ...certificate, signatures } }),
  );
  await db.batch([{ type: "put", key, value }], { sync: true });
  await db.close();
  const before = readdirSync(join(data, "chain"));
  for (const command of ["restore", "check"])
    expect(chain(command, forged)).toContain("error BACKUP_UNPROVEN: block 2: ");
  expect(chain("restore", backup, "--last-hash", "ab".repeat(32))).toContain("BACKUP_UNPROVEN");
  vi.stubEnv("TIMED_LAST_HASH", "cd".repeat(32));
  const printed = chain("check", backup);
  vi.unstubAllEnvs();
  expect(printed).toContain(", not cdcd");
  expect([readdirSync(join(data, "chain")), besideChain(data)]).toEqual([before, []]);
});

it("rebuilds the indexes of a backup, because no signature covers them", async () => {
  const forged = `${backup}-indexed`;
  cpSync(backup, forged, { recursive: true });
  const db = await openDatabase(join(forged, "chain"));
  const [id, thief] = [new Uint8Array(32).fill(7), new Uint8Array(20).fill(7)];
  const [[key, value] = [id, id]] = await db.iterator({ ...BALANCE_RANGE, limit: 1 }).all();
  const stolen = seal(KEYS.balance(thief), unseal(key, value));
  await db.batch([
    put(KEYS.tx(id), LocationRecord, { height: 2, index: 0 }),
    put(KEYS.hash(id), HeightRecord, { height: 2 }),
    { type: "del", key },
    { type: "put", key: KEYS.balance(thief), value: stolen },
  ]);
  await db.close();
  // The node has later blocks, which would be set aside.
  vi.stubEnv("TIMED_DELETE_OLD", "true");
  const printed = chain("restore", forged);
  vi.unstubAllEnvs();
  expect(printed).toContain("restored blocks");
  const store = await openLevelStore({ directory: join(data, "chain") });
  const found = [store.transaction(id), store.heightOf(id), store.balanceOf(thief)];
  const robbed = store.balanceOf(key.subarray(1));
  await finished((done) => store.close(done));
  expect(found).toEqual([undefined, undefined, 0n]);
  expect(robbed).toBeGreaterThan(0n);
  expect(besideChain(data)).toEqual([]);
});

it("drops a pending trusted block only with --last-hash", () => {
  writeFileSync(join(data, "pending-trust.json"), "");
  const [hash = ""] = /[0-9a-f]{64}/.exec(chain("restore", backup)) ?? [];
  expect(readdirSync(data)).toContain("pending-trust.json");
  expect(chain("restore", backup, "--last-hash", hash)).toContain("restored blocks");
  expect(readdirSync(data)).not.toContain("pending-trust.json");
});

it("checks a backup, and changes nothing", () => {
  const files = () => [backup, data].map((each) => readdirSync(join(each, "chain")));
  const before = files();
  expect(chain("check", backup)).toMatch(/^checked blocks 1 to/);
  expect([files(), besideChain(data)]).toEqual([before, []]);
});

it("restores after an attempt that was interrupted while it deleted the old chain", () => {
  cpSync(join(data, "chain"), join(data, "chain.replaced"), { recursive: true });
  expect(chain("restore", backup)).toContain("restored blocks");
});

it("sets the old chain aside with --keep-old, and never over an older one", () => {
  const before = readdirSync(join(data, "chain"));
  expect(chain("drop", undefined, "--keep-old")).toContain("chain.before-restore-1");
  expect(chain("restore", backup, "--keep-old")).toContain("chain.before-restore-2");
  expect(readdirSync(join(data, "chain.before-restore-1"))).toEqual(before);
});

it.each([
  ["restore", "restored blocks 1 to"],
  ["drop", "dropped the chain"],
])("after %s the validator has its sign state, and signs", async (command, text) => {
  const before = signState();
  expect(chain(command, command === "restore" ? backup : undefined)).toContain(text);
  expect(signState()).toBe(before);
  await signsAgain();
  expect((await network.node(0).answer()).validators.ejected).toEqual([]);
});

it("restores into an empty directory, after which the validator waits and then signs", async () => {
  network.node(3).start();
  const publicKey = await waitFor("node-4 responds", WAIT_MS, async () => {
    const key = (await network.node(3).status())?.self.publicKey;
    return typeof key === "string" ? { done: key } : { waiting: "no status" };
  });
  await network.node(3).end("SIGTERM");
  const before = signState();
  expect(chain("restore", backup, "--public-key", publicKey)).toContain("restored blocks");
  expect(signState()).toBe(before);
  for (const name of readdirSync(data)) rmSync(join(data, name), { recursive: true });
  expect(chain("restore", backup)).toMatch(
    /^restored blocks .*\nwarning: .* --public-key is missing/,
  );
  expect(chain("restore", backup, "--public-key", publicKey)).toMatch(/^restored blocks .*\n$/);
  expect(readSignState(signStatePath(data), systemDisk)?.last).toBe("unknown");
  await signsAgain();
  expect((await network.node(0).answer()).validators.ejected).toEqual([]);
});
