// `timed backup`, for backups in an S3 bucket: the list of its commands, and those that write or list backups.

import { CodedError } from "@timecoin/protocol/types/errors";
import { printable } from "@timecoin/runtime/pure/print";
import {
  type BackupList,
  BlockPosition,
  type ListedBackup,
  type Pruned,
  remarksOn,
  shownStateOf,
} from "@timecoin/sdk/node/backup";
import { type Command, InvalidArgumentError, Option } from "commander";
import { BEHIND_ACTION, whyBehind } from "./behind.ts";
import {
  addBucketOptions,
  type BucketFlags,
  firstConnectionOf,
  openRepository,
} from "./bucket-options.ts";
import { addFindChainCommand } from "./chains.ts";
import { createBackup } from "./create.ts";
import { listBackups } from "./listing.ts";
import { takeMark } from "./mark.ts";
import { type Outcome, reporting } from "./reporting.ts";
import type { Repository } from "./repository.ts";
import { addRestoreCommands, describe, lossIn } from "./restore-commands.ts";
import { prune } from "./retention.ts";
import { addShipOptions, ship } from "./shipped/ship-command.ts";
import {
  addRetentionOptions,
  collect,
  lowerPriority,
  nodeUrlOf,
  noteOf,
  retentionOf,
  type SeriesFlags,
  type TokenFlags,
  tokenOf,
  usage,
} from "./source-options.ts";
import { addKeysCommands } from "./stored-keys-commands.ts";

interface Flags extends BucketFlags, TokenFlags, SeriesFlags {
  readonly from: string;
  readonly name: string;
  readonly holder: string;
  readonly backupsUntil?: string;
  readonly ignoreSeries?: readonly string[];
  readonly scope?: string;
  readonly continueAfter?: BlockPosition;
}

type Action<F> = (repository: Repository, flags: F, signal: AbortSignal) => Promise<Outcome>;

/** Adds `backup`; errors are CodedErrors for the caller to print. */
export function addBackupCommands(program: Command): void {
  const backup = program
    .command("backup")
    .description("back up a running node to an S3 bucket, and restore from it");
  const add = <F extends BucketFlags>(
    name: string,
    description: string,
    action: Action<F>,
  ): Command =>
    addBucketOptions(backup.command(name).description(description)).action((flags: F) =>
      reporting(flags, (signal) => action(openRepository(flags, signal), flags, signal)),
    );
  const creating = add(
    "create",
    "store a running node's state and its new blocks in the bucket, and verify them",
    create,
  );
  addCreateOptions(creating);
  const shipping = addShipOptions(
    add(
      "ship",
      "copy a running node's new blocks to the bucket every few seconds, until stopped",
      ship,
    ),
  );
  add("list", "list the backups of a chain, the newest first", list);
  addRestoreCommands(add);
  addMarkOptions(
    add("mark", "record in the bucket that a one-time permission is used, and by whom", mark),
  );
  const pruning = add("prune", "delete old backups and leftovers", pruneOld);
  for (const command of [creating, shipping, pruning]) addRetentionOptions(command);
  addKeysCommands(add);
  addFindChainCommand(backup);
  backup
    .command("token")
    .description(
      "print the token with which a backup may read a node's chain, and `load` may add old blocks",
    )
    .requiredOption("--node-key-file <file>", "the node's node key")
    .action((flags: Flags) => void process.stdout.write(`${tokenOf(flags)}\n`));
}

const addCreateOptions = (command: Command): Command =>
  command
    .requiredOption("--from <url>", "the node's operations port, such as http://127.0.0.1:24103")
    .option("--node-key-file <file>", "the node's node key, from which the token is derived")
    .option("--token-file <file>", "the node's backup token. Also read from TIMED_BACKUP_TOKEN")
    .option("--note-file <file>", "a text of up to 32 KiB to store with the backup; never a key");

const addMarkOptions = (command: Command): Command =>
  command
    .requiredOption("--name <name>", "the permission")
    .requiredOption("--holder <name>", "who uses it. The command fails for every other holder")
    .option("--backups-until <time>", "make no mark if a backup has a block after this time")
    .option(
      "--ignore-series <name>",
      "a series that --backups-until skips; can be repeated",
      collect,
    )
    .option("--scope <name>", "let the permission be used once in each scope, such as a network")
    .addOption(
      new Option(
        "--continue-after <height,time>",
        "also record that the blocks after this one are given up. Also read from TIMED_CONTINUE_AFTER",
      )
        .env("TIMED_CONTINUE_AFTER")
        .argParser(positionIn),
    );

function positionIn(typed: string): BlockPosition {
  const [height, blockTime] = typed.split(",").map((part) => part.trim());
  const position = BlockPosition.safeParse({ height: Number(height), blockTime }).data;
  if (position !== undefined) return position;
  throw new InvalidArgumentError("expected a height and a time, such as 22,2027-03-01T10:00:00Z.");
}

const describePruned = (pruned: Pruned | undefined): Pick<Outcome, "text" | "failure"> => ({
  text: pruned === undefined ? "" : `kept ${pruned.kept}, deleted ${pruned.deleted}\n`,
  failure: pruned?.failure && new CodedError("BACKUP_DELETE_FAILED", pruned.failure.message),
});

async function create(repository: Repository, flags: Flags, signal: AbortSignal): Promise<Outcome> {
  const from = nodeUrlOf(flags.from);
  const options = { token: tokenOf(flags), ...retentionOf(flags), note: noteOf(flags) };
  lowerPriority();
  const source = { from, signal, firstConnection: firstConnectionOf(flags) };
  const result = await createBackup(repository, { ...options, ...source });
  const { text, failure } = describePruned(result.pruned);
  const { backup } = result;
  // A timer would otherwise store the same old blocks every day, and report success.
  const behind = await whyBehind({ ...options, ...source }, backup, Date.parse(backup.createdAt));
  const reason = `the backup is verified, but may lack the newest blocks: ${behind}`;
  const doubt =
    behind === undefined
      ? undefined
      : new CodedError("BACKUP_SOURCE_FAILED", reason, { action: BEHIND_ACTION });
  return {
    result,
    text: `${describe("verified", result)}${text}`,
    failure: lossIn(result) ?? failure ?? doubt,
  };
}

async function pruneOld(repository: Repository, flags: Flags): Promise<Outcome> {
  if ((flags.keep ?? flags.keepFor) === undefined) throw usage("pass --keep or --keep-for");
  const result = await prune(repository, retentionOf(flags));
  return { result, ...describePruned(result) };
}

function lineOf(backup: ListedBackup): string {
  const { id, firstHeight, height, sizeBytes } = backup;
  const blocks = `blocks ${firstHeight ?? "?"} to ${height}`;
  const line = `${id}  ${shownStateOf(backup).padEnd(11)}  ${blocks}  ${(sizeBytes / 2 ** 20).toFixed(1)} MiB`;
  return `${[line, ...remarksOn(backup).map(printable)].join("\n  ")}\n`;
}

async function list(repository: Repository): Promise<Outcome> {
  const result: BackupList = { backups: await listBackups(repository) };
  const none = `${repository.bucket.nameOf(repository.prefix)} has no backup\n`;
  return { result, text: result.backups.map(lineOf).join("") || none };
}

async function mark(repository: Repository, flags: Flags): Promise<Outcome> {
  const { name, holder } = flags;
  await takeMark(repository, flags);
  return { result: { name, holder }, text: `${holder} has the mark ${name}\n` };
}
