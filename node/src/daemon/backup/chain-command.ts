// `timed chain save|check|restore|drop|allocations`: the blocks and the state of a node that is down. The operator runs
// the first four for a TimeCoinTask.

import { writeFileSync } from "node:fs";
import { type Command, Option } from "commander";
import {
  type ChainCopyOptions,
  checkBackup,
  dropChain,
  restoreChain,
  saveChain,
  signStateWarning,
} from "./chain-copy.ts";
import { lastAllocations } from "./last-state.ts";

/** Adds `chain`; errors are CodedErrors for the caller to print. */
export function addChainCommands(program: Command): void {
  const chain = program
    .command("chain")
    .description(
      "back up or replace the chain of a node that is down; its sign state stays as it is",
    );
  const add = (name: string, description: string, act: typeof saveChain) =>
    chain
      .command(name)
      .description(description)
      .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
      .option("--report-file <file>", "write the result there, too")
      .action(async (options: ChainCopyOptions & { readonly reportFile?: string }) => {
        const text = `${await act(options)}\n`;
        process.stdout.write(text);
        if (options.reportFile !== undefined) writeFileSync(options.reportFile, text);
      });
  const save = add(
    "save",
    "copy the chain into a backup, and look for damage in the copy",
    saveChain,
  );
  const check = add(
    "check",
    "verify a backup against the genesis, and change nothing",
    checkBackup,
  );
  const restore = add("restore", "replace the chain by a verified copy of a backup", restoreChain);
  restore.hook("postAction", () => {
    process.stderr.write(signStateWarning(restore.opts<ChainCopyOptions>()));
  });
  const allocations = add(
    "allocations",
    "print who owns what after the last block, for the genesis of a new chain",
    lastAllocations,
  );
  for (const command of [save, check, restore, allocations])
    command.requiredOption("--genesis-file <file>", "the network's genesis.json");
  for (const command of [save, check, restore])
    command.requiredOption("--backup <directory>", "the directory of one backup");
  for (const command of [check, restore])
    command.addOption(
      new Option(
        "--last-hash <hex>",
        "the hash of the backup's last block, from a source that you trust. Also from TIMED_LAST_HASH",
      ).env("TIMED_LAST_HASH"),
    );
  restore.option(
    "--public-key <hex>",
    "the validator's public key. Give it where the dataDir has no sign state. The validator then waits before it signs",
  );
  const drop = add("drop", "delete the chain, so that the node takes it from its peers", dropChain);
  for (const command of [restore, drop])
    command.option("--keep-old", "set the old chain aside as chain.before-restore-N");
}
