// The pruned backup of store format 7 (fixtures/README.md): today's code reads all of it.

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { verifyCertificate } from "@timecoin/protocol/crypto/certificate";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { validatorSetOf } from "@timecoin/protocol/genesis";
import { invariant } from "@timecoin/protocol/types/errors";
import { ClassicLevel } from "classic-level";
import { Command } from "commander";
import { expect, it, onTestFinished, vi } from "vitest";
import { lockDataDir } from "../../adapters/data-dir-lock.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { CERTIFICATE_SLOTS } from "../../adapters/level-store/records.ts";
import { readGenesis } from "../genesis-file.ts";
import { finished, historyDirectory } from "../open-chain.ts";
import { DISK_USAGE_FILE, UsageFile } from "./disk-watch.ts";
import { pruneStopped } from "./free-space.ts";
import { addPruneCommand } from "./prune-command.ts";

const ARCHIVE = join(import.meta.dirname, "../../../../fixtures/pruned-backup.tar.gz");

it("has a certified header for every height, and whole blocks from its base on", async () => {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-stored-pruned-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync("tar", ["-xzf", ARCHIVE, "-C", folder]);
  const { genesis, genesisHash } = readGenesis(join(folder, "genesis.json")).choose(undefined);
  const directory = join(folder, "chain");
  const store = await openLevelStore({ directory, audit: "full", refusesDamage: true });
  const context = { genesisHash, validators: validatorSetOf(genesis), verify };
  const top = store.head()?.height ?? 0;
  expect(top - store.base()).toBeGreaterThan(CERTIFICATE_SLOTS);
  expect([store.headerBase(), store.base() > 40]).toEqual([1, true]);
  let parentHash = genesisHash;
  for (let height = 1; height <= top; height++) {
    const found = store.header(height);
    invariant(found !== undefined, `the backup has header ${height}`);
    const { header, certificate } = found;
    expect([header.parentHash, certificate.blockHash]).toEqual([parentHash, blockHashOf(header)]);
    expect(verifyCertificate(certificate, context).ok).toBe(true);
    expect(store.block(height) !== undefined).toBe(height >= store.base());
    parentHash = certificate.blockHash;
  }
  await finished((done) => store.close(done));
  const usage = UsageFile.parse(JSON.parse(readFileSync(join(folder, DISK_USAGE_FILE), "utf8")));
  expect(usage.samples).not.toEqual([]);
});

it("loses its history only to a prune with its own genesis", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "timecoin-stored-pruned-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  execFileSync("tar", ["-xzf", ARCHIVE, "-C", dataDir]);
  const history = new ClassicLevel(historyDirectory(dataDir));
  await history.put("key", "value");
  await history.close();
  const [own, other] = [join(dataDir, "genesis.json"), join(dataDir, "other.json")];
  writeFileSync(other, readFileSync(own, "utf8").replace(/"minBlockMs": *\d+/, '"minBlockMs": 7'));
  const retention = { retainBlocks: 1_000, keepHeaders: true };
  const prune = (file: string) =>
    pruneStopped({ dataDir, readings: readGenesis(file), retention, dropHistory: true });
  await expect(prune(other)).rejects.toMatchObject({ code: "STORE_GENESIS_MISMATCH" });
  expect(existsSync(history.location)).toBe(true);
  await prune(own);
  expect(existsSync(history.location)).toBe(false);
});

it("is pruned by `timed chain prune` only up to the archived height", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "timecoin-stored-pruned-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  execFileSync("tar", ["-xzf", ARCHIVE, "-C", dataDir]);
  rmSync(join(dataDir, "backup.json"));
  await (await lockDataDir(dataDir)).release();
  const store = await openLevelStore({ directory: join(dataDir, "chain") });
  const archived = store.base() + 5;
  await finished((done) => store.close(done));
  writeFileSync(join(dataDir, "archived-height"), `${archived}\n`);
  const chain = new Command().exitOverride();
  addPruneCommand(chain);
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => output.mockRestore());
  const files = ["-d", dataDir, "--genesis-file", join(dataDir, "genesis.json")];
  await chain.parseAsync(["prune", ...files, "--retain-blocks=16"], { from: "user" });
  expect(output.mock.lastCall?.[0]).toMatch(
    new RegExp(`^kept blocks ${archived + 1} to .*no archived-height beside it`, "s"),
  );
});
