// `timed chain save|check|restore|drop|move|last-state`, for the chain of a stopped node. The operator runs them for a
// TimeCoinTask.

import { writeFileSync } from "node:fs";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { ChainSaved } from "@timecoin/sdk/node/backup";
import { type Command, Option } from "commander";
import { addPruneCommand } from "../disk/prune-command.ts";
import { readGenesis } from "../genesis-file.ts";
import {
  type ChainCopyOptions,
  checkBackup,
  describeChain,
  dropChain,
  restoreChain,
  saveChain,
  signStateWarning,
} from "./chain-copy.ts";
import { readLastState } from "./last-state.ts";
import { type MoveOptions, moveData } from "./move-data.ts";
import { addOldChainOptions } from "./old-chain.ts";
import { reportFileOption } from "./report-file.ts";
import { UndoneChanges } from "./undone-changes.ts";

/** The line to print. `report` replaces that line in the report file. */
type Outcome = string | { readonly text: string; readonly report: string };

const reporting =
  <Options>(action: (options: Options) => Promise<Outcome>) =>
  async (options: Options & { readonly reportFile?: string }): Promise<void> => {
    const outcome = await action(options);
    const { text, report } =
      typeof outcome === "string" ? { text: outcome, report: outcome } : outcome;
    process.stdout.write(`${text}\n`);
    if (options.reportFile !== undefined) writeFileSync(options.reportFile, `${report}\n`);
  };

const reportFormatOption = (): Option =>
  new Option(
    "--report-format <format>",
    "the format of the report file. Also read from TIMED_REPORT_FORMAT",
  )
    .choices(["text", "json"])
    .default("text")
    .env("TIMED_REPORT_FORMAT");

async function saveAndReport(
  options: ChainCopyOptions & { readonly reportFormat?: string },
): Promise<Outcome> {
  const saved = await saveChain(options);
  const text = `saved ${describeChain(saved)}`;
  const { height, blockHash } = saved.head;
  const result: ChainSaved = { firstHeight: saved.base, height, blockHash: toHex(blockHash) };
  return options.reportFormat === "json" ? { text, report: JSON.stringify(result) } : text;
}

async function restoreAndWarn(options: ChainCopyOptions): Promise<Outcome> {
  const undone = new UndoneChanges();
  const text = await restoreChain({ ...options, undone });
  process.stderr.write(signStateWarning(options) + undone.warning());
  return text;
}

/** Adds `chain`; errors are CodedErrors for the caller to print. */
export function addChainCommands(program: Command): void {
  const chain = program
    .command("chain")
    .description(
      "back up, replace or move the chain of a stopped node; its sign state is not changed",
    );
  const add = (name: string, description: string, action: typeof saveAndReport) =>
    chain
      .command(name)
      .description(description)
      .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
      .addOption(reportFileOption())
      .action(reporting(action));
  const save = add(
    "save",
    "copy the chain into a backup, and check the copy for damage",
    saveAndReport,
  ).addOption(reportFormatOption());
  const check = add(
    "check",
    "verify a backup against the genesis without changing anything",
    checkBackup,
  );
  const restore = add(
    "restore",
    "replace the chain with a verified copy of a backup",
    restoreAndWarn,
  );
  for (const command of [save, check, restore])
    command
      .requiredOption("--genesis-file <file>", "the network's genesis.json")
      .requiredOption("--backup <directory>", "the directory of one backup");
  for (const command of [check, restore])
    command.addOption(
      new Option(
        "--last-hash <hex>",
        "the hash of the backup's last block, from a source that you trust. Also read from TIMED_LAST_HASH",
      ).env("TIMED_LAST_HASH"),
    );
  restore.option(
    "--public-key <hex>",
    "the validator's public key. Pass it if the dataDir has no sign state; the validator then waits before it signs",
  );
  addOldChainOptions(restore);
  const drop = add("drop", "delete the chain, so that the node syncs it from its peers", dropChain);
  drop.option("--keep-old", "set the old chain aside as chain.before-restore-N");
  addMove(chain);
  addLastState(chain);
  addPruneCommand(chain);
}

function addMove(chain: Command): void {
  chain
    .command("move")
    .description("move the data directory, with its sign state, to another disk")
    .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
    .requiredOption("--to <directory>", "the new dataDir: missing or empty")
    .addOption(reportFileOption())
    .action(reporting((options: MoveOptions) => moveData(options)));
}

interface LastStateOptions extends Pick<ChainCopyOptions, "dataDir" | "genesisFile"> {
  readonly workDir: string;
  readonly reportFile: string;
}

function addLastState(chain: Command): void {
  chain
    .command("last-state")
    .description(
      "for the operator: verify the chain without writing to the dataDir, and print its last state as JSON",
    )
    .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
    .requiredOption("--genesis-file <file>", "the network's genesis.json")
    .requiredOption("--work-dir <directory>", "an existing directory for temporary files")
    .addOption(
      reportFileOption(
        "gets the last block and the number of owners. Nothing is printed without a block, or for more than 4,096 owners",
      ).makeOptionMandatory(),
    )
    .action(async (options: LastStateOptions) => {
      const { report, output } = await readLastState(readGenesis(options.genesisFile), options);
      writeFileSync(options.reportFile, `${JSON.stringify(report)}\n`);
      if (output !== undefined) process.stdout.write(`${JSON.stringify(output)}\n`);
    });
}
