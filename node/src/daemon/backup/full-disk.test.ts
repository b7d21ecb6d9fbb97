// The commands that write a copy of a chain, when the disk of that copy is full.

import { execFileSync } from "node:child_process";
import fs, { rmSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { lockDataDir } from "../../adapters/data-dir-lock.ts";
import { createState } from "../../backup/state/create-state.ts";
import { restoreChain, saveChain } from "./chain-copy.ts";

const FIXTURE = join(import.meta.dirname, "../../../../fixtures/rules-2-backup.tar.gz");
const signal = new AbortController().signal;

function failBelow(directory: string): void {
  const { copyFileSync, writeFileSync } = fs;
  const check = (path: unknown): void => {
    if (String(path).startsWith(directory))
      throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
  };
  vi.spyOn(fs, "copyFileSync").mockImplementation((from, to) => {
    check(to);
    copyFileSync(from, to);
  });
  vi.spyOn(fs, "writeFileSync").mockImplementation((path, ...rest) => {
    check(path);
    writeFileSync(path, ...rest);
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
}

type Paths = Readonly<Record<"source" | "full" | "free" | "genesisFile", string>>;

it.each<[string, (paths: Paths) => Promise<unknown>]>([
  ["--backup", (at) => saveChain({ ...at, dataDir: at.source, backup: at.full })],
  ["timed chain drop", (at) => restoreChain({ ...at, dataDir: at.full, backup: at.source })],
  ["--out", (at) => createState({ backup: at.source }, { out: at.full, workDir: at.free, signal })],
  [
    "--work-dir",
    (at) => createState({ backup: at.source }, { out: at.free, workDir: at.full, signal }),
  ],
])("names the full directory, and advises %s", async (remedy, command) => {
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "timecoin-full-disk-")));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [source = "", full = "", free = ""] = ["source", "full", "free"].map((name) =>
    join(root, name),
  );
  for (const directory of [source, full, free]) fs.mkdirSync(directory);
  execFileSync("tar", ["-xzf", FIXTURE, "-C", source]);
  // The backup also serves as a data directory.
  rmSync(join(source, "backup.json"));
  await (await lockDataDir(source)).release();
  failBelow(full);
  const genesisFile = join(source, "genesis.json");
  await expect(command({ source, full, free, genesisFile })).rejects.toMatchObject({
    code: "STORE_DISK_FULL",
    message: expect.stringContaining(`the disk of ${full}`),
    action: expect.stringContaining(remedy),
  });
});
