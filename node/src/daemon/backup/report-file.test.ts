import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { expect, it } from "vitest";
import { addBackupCommands } from "../../backup/backup-command.ts";
import { addChainCommands } from "./chain-command.ts";
import { reportFileOption } from "./report-file.ts";

const KEY = JSON.stringify({ type: "timecoin/ed25519", seed: "00".repeat(32) }, null, 2);

it.each(["chain save", "chain prune", "chain move", "chain last-state", "backup list"])(
  "`timed %s` refuses a key file as its report file",
  async (command) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-report-"));
    const file = join(folder.path, "key.json");
    writeFileSync(file, KEY);
    const program = new Command().exitOverride();
    addChainCommands(program);
    addBackupCommands(program);
    const args = [...command.split(" "), "--report-file", file];
    await expect(program.parseAsync(args, { from: "user" })).rejects.toMatchObject({
      code: "CLI_FILE_EXISTS",
    });
    expect(readFileSync(file, "utf8")).toBe(KEY);
  },
);

it.each(["", '{"backups":[]}\n', '{"type":"timecoin/state/1"}\n'])(
  "accepts a file with the earlier report %j",
  (report) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-report-"));
    const file = join(folder.path, "report.json");
    writeFileSync(file, report);
    expect(reportFileOption().parseArg?.(file, "")).toBe(file);
  },
);
