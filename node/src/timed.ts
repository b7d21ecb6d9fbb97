#!/usr/bin/env node
// The entry of the daemon: `timed run`, `init`, `config`, `halt`, `chain`, `backup`, `state`, `migrate`, `devnet`, `faucet`, `signer`. Prints what
// was refused as code, reason and next step; everything else is in daemon/, devnet/ and faucet/. What a command does not
// need is not loaded: most of the time until a devnet's first block is spent loading code.

import { enableCompileCache } from "node:module";
import { fileURLToPath } from "node:url";
import { CodedError, ERRORS } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import { callersDirectory } from "@timecoin/runtime/callers-directory";
import { DAEMON_EXITS, exitFor } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { obeySigtermAsFirstProcess } from "@timecoin/runtime/first-process";
import { manualHelp } from "@timecoin/runtime/manual-help";
import { onOutputLost } from "@timecoin/runtime/standard-output";
import { Command, CommanderError } from "commander";
import { namingFullDisk } from "./adapters/disk-full.ts";
import { buildVersion } from "./daemon/build-version.ts";
import { writeTerminationMessage } from "./daemon/termination-message.ts";
import { compileCacheDirectory } from "./devnet/compile-cache.ts";

const COMMANDS = [
  "run",
  "init",
  "config",
  "halt",
  "chain",
  "backup",
  "state",
  "migrate",
  "devnet",
  "devnet-nodes",
  "faucet",
  "signer",
  "help",
];

const program = new Command("timed")
  .description("TimeCoin node: a Byzantine-fault-tolerant blockchain daemon")
  .version(buildVersion(process.env))
  .addHelpText("after", manualHelp)
  .exitOverride();

/** `run` is what timed does without a command, so every other word would count as an argument of it. */
function refuseUnknownCommand(first: string | undefined): void {
  if (first === undefined || first.startsWith("-") || COMMANDS.includes(first)) return;
  const near = closest(first, COMMANDS);
  const hint = near === undefined ? "" : `; did you mean ${near}?`;
  throw new CodedError("CLI_USAGE", `there is no command ${JSON.stringify(first)}${hint}`);
}

const addFaucet = async (): Promise<void> =>
  (await import("./faucet/faucet-command.ts")).addFaucetCommand(program);

const addBackup = async (): Promise<void> =>
  (await import("./backup/backup-command.ts")).addBackupCommands(program);

const addState = async (): Promise<void> =>
  (await import("./backup/state/state-command.ts")).addStateCommands(program);

const addSigner = async (): Promise<void> =>
  (await import("./signer/signer-command.ts")).addSignerCommand(program);

async function addCommands(first: string | undefined): Promise<void> {
  if (first === "signer") return await addSigner();
  if (first === "faucet") return await addFaucet();
  if (first === "backup") return await addBackup();
  if (first === "state") return await addState();
  if (first === "devnet-nodes")
    return (await import("./devnet/shared-host.ts")).addSharedHostCommand(program);
  if (first === "migrate")
    return (await import("./daemon/migration/migrate-command.ts")).addMigrateCommand(program);
  if (first === "devnet") enableCompileCache(compileCacheDirectory(process.env));
  else (await import("./daemon/run-command.ts")).addRunCommands(program);
  if (first === "run") return;
  const { addDevnetCommand } = await import("./devnet/devnet-command.ts");
  addDevnetCommand(program, fileURLToPath(import.meta.url));
  if (first === "devnet") return;
  await addFaucet();
  // Only the help lists these.
  if (!["help", "--help", "-h"].includes(first ?? "")) return;
  await addBackup();
  await addState();
  await addSigner();
}

/** Prints what went wrong and gives the exit code. Commander has printed its own complaint. */
function report(error: unknown): number {
  const refused = DAEMON_EXITS.refused.number;
  if (error instanceof CommanderError) {
    if (error.exitCode === 0) return 0;
    process.stderr.write(`next: ${ERRORS.CLI_USAGE.action}\n`);
    return DAEMON_EXITS.usage.number;
  }
  if (error instanceof CodedError) {
    const { replacedCode } = error.details;
    const replaced = replacedCode === undefined ? "" : ` (in place of ${replacedCode})`;
    process.stderr.write(
      `error ${error.code}: ${error.message}${replaced}\nnext: ${error.action}\n`,
    );
    // The pod of a task or of a check reports its whole output instead.
    if (["run", "faucet", "signer"].includes(process.argv[2] ?? ""))
      writeTerminationMessage(error.code);
    return exitFor(error.code, refused);
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(`error NODE_FATAL: ${text}\n`);
  return refused;
}

obeySigtermAsFirstProcess();
const directory = callersDirectory(process.env);
if (directory !== undefined) process.chdir(directory);
// A node that runs logs through its own stream, and goes on where nobody reads it.
if (!["run", "devnet", "devnet-nodes", "faucet", "signer"].includes(process.argv[2] ?? "")) {
  onOutputLost((reason) => {
    process.exit(report(new CodedError("CLI_FILE", reason)));
  });
}
try {
  refuseUnknownCommand(process.argv[2]);
  await addCommands(process.argv[2]);
  await program.parseAsync();
} catch (error) {
  const exitCode = report(namingFullDisk(error));
  // Help and version end by themselves: their text may still be on its way.
  if (exitCode !== 0) process.exit(exitCode);
}
