// The command line of `timed migrate`.

import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { type Command, Option } from "commander";
import { readGenesis } from "../genesis-file.ts";
import { describeMigration, migrateBackup, migrateDataDir, nameGenesisFormat } from "./migrate.ts";

export interface MigrateOptions {
  readonly dataDir?: string;
  readonly backup?: string;
  readonly genesisFile?: string;
  readonly keepGenesisFile: boolean;
}

/** Adds `migrate`; errors are CodedErrors for the caller to print. */
export function addMigrateCommand(program: Command): void {
  program
    .command("migrate")
    .description("bring the data directory of a stopped node, or a backup, up to date")
    .addOption(new Option("-d, --data-dir <directory>", "the node's dataDir").conflicts("backup"))
    .option("--backup <directory>", "the directory of one backup")
    .option("--genesis-file <file>", "the network's genesis.json; for a backup, its own by default")
    .option(
      "--keep-genesis-file",
      "do not write the format's name into the genesis file, which nodes that have only rules version 0 would then refuse",
      false,
    )
    .action(async (options: MigrateOptions) => {
      process.stdout.write(`${await migrate(options)}\n`);
    });
}

/** Returns what the command prints. */
export async function migrate({
  dataDir,
  backup,
  keepGenesisFile,
  ...given
}: MigrateOptions): Promise<string> {
  const folder = dataDir ?? backup;
  const genesisFile = given.genesisFile ?? (backup && join(backup, "genesis.json"));
  if (!folder || !genesisFile)
    throw new CodedError("CLI_USAGE", "give --data-dir and --genesis-file, or --backup");
  const readings = readGenesis(genesisFile);
  const found = await (backup === undefined ? migrateDataDir : migrateBackup)(folder, readings);
  const named = nameGenesisFormat(genesisFile, readings, { found, mayWrite: !keepGenesisFile });
  return [describeMigration(folder, found), ...(named === undefined ? [] : [named])].join("\n");
}
