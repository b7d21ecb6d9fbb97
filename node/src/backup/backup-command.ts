// `timed backup create|ship|list|check|genesis|find-chain|restore|prune|mark|token`, for backups in an S3 bucket.

import { CodedError } from "@timecoin/protocol/types/errors";
import { printable } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import {
  BACKUP_ID,
  type BackupChecked,
  type BackupGenesis,
  type BackupList,
  type BackupSeries,
  BlockPosition,
  type ListedBackup,
  type Pruned,
  remarksOn,
  shownStateOf,
} from "@timecoin/sdk/node/backup";
import { type Command, InvalidArgumentError, Option } from "commander";
import { signStateWarning } from "../daemon/backup/chain-copy.ts";
import { addOldChainOptions, type OldChainOptions } from "../daemon/backup/old-chain.ts";
import { UndoneChanges } from "../daemon/backup/undone-changes.ts";
import { BEHIND_ACTION, whyBehind } from "./behind.ts";
import {
  addBucketOptions,
  type BucketFlags,
  firstConnectionOf,
  hexOf,
  openRepository,
} from "./bucket-options.ts";
import { addFindChainCommand } from "./chains.ts";
import { createBackup } from "./create.ts";
import { takeMark } from "./mark.ts";
import { missingHistoryWarning, withOldBlocks } from "./old-blocks.ts";
import { type Outcome, reporting } from "./reporting.ts";
import type { Repository } from "./repository.ts";
import {
  addLeftOutBlocks,
  type CheckOptions,
  checkInBucket,
  chooseEnd,
  recordLeftOut,
  restoreFromBucket,
} from "./restore.ts";
import { prune } from "./retention.ts";
import { addShipOptions, ship } from "./shipped/ship-command.ts";
import {
  collect,
  discardOption,
  keepOption,
  lowerPriority,
  MAX_KEEP,
  nodeUrlOf,
  noteOf,
  type SeriesFlags,
  seriesOf,
  type TokenFlags,
  tokenOf,
  usage,
} from "./source-options.ts";
import { addKeysCommands } from "./stored-keys-commands.ts";

export interface ChoiceFlags {
  readonly id?: string;
  readonly untilHeight?: number;
  readonly lastHash?: string;
  readonly signer?: readonly string[];
}

interface Flags extends BucketFlags, ChoiceFlags, TokenFlags, SeriesFlags, OldChainOptions {
  readonly from: string;
  readonly dataDir: string;
  readonly genesisFile?: string;
  readonly publicKey?: string;
  readonly retainBlocks?: number;
  readonly name: string;
  readonly holder: string;
  readonly backupsUntil?: string;
  readonly ignoreSeries?: readonly string[];
  readonly scope?: string;
  readonly continueAfter?: BlockPosition;
  readonly chainContinues?: boolean;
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
    "copy a running node's chain to the bucket, and verify the copy",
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
  const checking = add("check", "read and verify a whole backup, without changing anything", check);
  const printing = add(
    "genesis",
    "print the genesis in a backup, checked against its hash",
    genesis,
  );
  const restoring = addRestoreOptions(
    add("restore", "replace the chain of a stopped node with a verified backup", restore),
  );
  addOldChainOptions(restoring);
  addMarkOptions(
    add("mark", "record in the bucket that a one-time permission is used, and by whom", mark),
  );
  const pruning = add("prune", "delete old backups and leftovers", pruneOld).addOption(
    keepOption().makeOptionMandatory(),
  );
  for (const command of [creating, shipping, pruning])
    command
      .addOption(discardOption())
      .option("--series <name>", "the group of backups within which --keep counts and deletes");
  for (const command of [checking, printing, restoring]) addChoiceOptions(command);
  for (const command of [checking, restoring]) addTrustOptions(command);
  addKeysCommands(add);
  addFindChainCommand(backup);
  backup
    .command("token")
    .description("print the token with which `backup create` may read a node's chain")
    .requiredOption("--node-key-file <file>", "the node's node key")
    .action((flags: Flags) => void process.stdout.write(`${tokenOf(flags)}\n`));
}

const addCreateOptions = (command: Command): Command =>
  command
    .requiredOption("--from <url>", "the node's operations port, such as http://127.0.0.1:24103")
    .option("--node-key-file <file>", "the node's node key, from which the token is derived")
    .option("--token-file <file>", "the node's backup token. Also read from TIMED_BACKUP_TOKEN")
    .option("--note-file <file>", "a text of up to 32 KiB to store with the backup; never a key")
    .addOption(keepOption());

export const addChoiceOptions = (command: Command): Command =>
  command
    .option(
      "--id <id>",
      "the full backup (default: the newest verified one, or an older one that reaches as far and has block 1)",
    )
    .option(
      "--until-height <height>",
      "leave out the shipped blocks above this height",
      wholeNumber(1, Number.MAX_SAFE_INTEGER),
    );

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

const addRestoreOptions = (command: Command): Command =>
  command
    .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
    .option("--genesis-file <file>", "write the genesis to this file, or check it if it exists")
    .option(
      "--public-key <hex>",
      "the validator's public key. Pass it if the dataDir has no sign state; the validator then waits before it signs",
    )
    .addOption(
      new Option(
        "--chain-continues",
        "other nodes have the later blocks, so do not record in the bucket that the restore left them out. Also set by TIMED_CHAIN_CONTINUES",
      ).env("TIMED_CHAIN_CONTINUES"),
    )
    .option(
      "--retain-blocks <count>",
      "store only this many of the newest blocks; pass the node's store.retainBlocks",
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    );

export function addTrustOptions(command: Command): void {
  const lastHash = new Option(
    "--last-hash <hex>",
    "the hash of the last block to restore, from a source that you trust. Also read from TIMED_LAST_HASH",
  );
  command
    .addOption(lastHash.env("TIMED_LAST_HASH"))
    .option(
      "--signer <node-id>",
      "a node whose signature proves a backup without old blocks; can be repeated",
      collect,
    );
}

export function choiceOf({
  id: typed,
  untilHeight,
  lastHash = "",
  signer = [],
}: ChoiceFlags): CheckOptions {
  const id = typed?.trim().replace(/\/$/, "");
  if (id !== undefined && !BACKUP_ID.test(id))
    throw usage("--id must be an id as `timed backup list` prints it");
  return {
    id,
    untilHeight,
    lastHash: lastHash === "" ? undefined : hexOf("--last-hash", lastHash, 32),
    signers: signer.map((each) => hexOf("--signer", each, 20)),
  };
}

const PROOFS = {
  Genesis: "",
  LastHash: "; only --last-hash proves it",
  Signer: "; only the signature of the node SIGNER proves it",
} as const;

function describe(verb: string, { backup, provenBy, leftOut, abandoned }: BackupChecked): string {
  const { id, firstHeight, height, fullHeight } = backup;
  const what = fullHeight === undefined ? id : `${id} and ${height - fullHeight} shipped blocks`;
  const line = `${verb} ${what}: blocks ${firstHeight} to ${height}; the last has the hash ${backup.blockHash}${PROOFS[provenBy].replace("SIGNER", backup.signer)}\n`;
  if (abandoned !== undefined)
    return `${line}an earlier restore gave up the shipped blocks ${height + 1} to ${abandoned.height}\n`;
  if (leftOut === undefined) return line;
  return `${line}left out the shipped blocks ${height + 1} to ${leftOut.height}\n`;
}

const describePruned = (pruned: Pruned | undefined): Pick<Outcome, "text" | "failure"> => ({
  text: pruned === undefined ? "" : `kept ${pruned.kept}, deleted ${pruned.deleted}\n`,
  failure: pruned?.failure && new CodedError("BACKUP_DELETE_FAILED", pruned.failure.message),
});

async function create(repository: Repository, flags: Flags, signal: AbortSignal): Promise<Outcome> {
  const from = nodeUrlOf(flags.from);
  const options = { token: tokenOf(flags), series: seriesOf(flags), note: noteOf(flags) };
  lowerPriority();
  const source = { from, signal, firstConnection: firstConnectionOf(flags) };
  const { keep, discardOldBlocks } = flags;
  const result = await createBackup(repository, { ...options, ...source, keep, discardOldBlocks });
  const { text, failure } = describePruned(result.pruned);
  const { backup } = result;
  // A timer would otherwise store the same old blocks every day, and report success.
  const behind = await whyBehind({ ...options, ...source }, backup, Date.parse(backup.createdAt));
  const reason = `the backup is verified, but may lack the newest blocks: ${behind}`;
  const doubt =
    behind === undefined
      ? undefined
      : new CodedError("BACKUP_SOURCE_FAILED", reason, { action: BEHIND_ACTION });
  return { result, text: `${describe("verified", result)}${text}`, failure: failure ?? doubt };
}

async function pruneOld(repository: Repository, flags: Flags): Promise<Outcome> {
  const { keep = MAX_KEEP, discardOldBlocks } = flags;
  const result = await prune(repository, { keep, discardOldBlocks, series: seriesOf(flags) });
  return { result, ...describePruned(result) };
}

function lineOf(backup: ListedBackup): string {
  const { id, firstHeight, height, sizeBytes } = backup;
  const blocks = `blocks ${firstHeight ?? "?"} to ${height}`;
  const line = `${id}  ${shownStateOf(backup).padEnd(11)}  ${blocks}  ${(sizeBytes / 2 ** 20).toFixed(1)} MiB`;
  return `${[line, ...remarksOn(backup).map(printable)].join("\n  ")}\n`;
}

async function list(repository: Repository): Promise<Outcome> {
  const result: BackupList = { backups: await repository.list() };
  const none = `${repository.bucket.nameOf(repository.prefix)} has no backup\n`;
  return { result, text: result.backups.map(lineOf).join("") || none };
}

async function check(repository: Repository, flags: Flags): Promise<Outcome> {
  lowerPriority();
  const result = await checkInBucket(repository, choiceOf(flags));
  return { result, text: describe("checked", result) };
}

async function genesis(repository: Repository, flags: Flags): Promise<Outcome> {
  const folders = await repository.folders();
  const { manifest, point, cuts, earlierEnd, needsLastHash } = await chooseEnd(
    repository,
    folders,
    choiceOf(flags),
  );
  const { text } = await repository.genesis(manifest.id);
  const { backup, note } = point;
  const series: BackupSeries[] = [];
  for (const summary of await repository.series(folders, cuts))
    series.push(await withOldBlocks(repository, folders, cuts, summary));
  const report = { backup, newestBlockTime: series[0]?.newestBlockTime ?? backup.blockTime };
  const result: BackupGenesis = {
    ...report,
    genesis: text,
    note,
    series,
    earlierEnd,
    ...(needsLastHash && { needsLastHash }),
  };
  return { result, report, text };
}

async function restore(repository: Repository, flags: Flags): Promise<Outcome> {
  const publicKey =
    flags.publicKey === undefined ? undefined : hexOf("--public-key", flags.publicKey, 32);
  const choice = choiceOf(flags);
  const undone = flags.chainContinues === true ? undefined : new UndoneChanges();
  const result = await restoreFromBucket(repository, { ...flags, ...choice, publicKey, undone });
  process.stderr.write(signStateWarning(flags) + missingHistoryWarning(result.backup, flags));
  const isNamed = (flags.id ?? flags.untilHeight ?? choice.lastHash) !== undefined;
  if (isNamed && flags.chainContinues !== true)
    await recordLeftOut(repository, result.backup).catch((error: unknown) => {
      // The chain is restored, and credentials that only read are enough for that.
      if (!(error instanceof CodedError)) throw error;
      process.stderr.write(
        `warning: the bucket has no record of where this restore ended, so the next one may bring back later blocks: ${printable(error.message)}\n`,
      );
    });
  if (undone !== undefined) {
    const unread = isNamed ? await addLeftOutBlocks(repository, result.backup, undone) : "";
    process.stderr.write(undone.warning() + unread);
  }
  const aside = result.oldChain === undefined ? "" : `the old chain is in ${result.oldChain}\n`;
  return { result, text: `${describe("restored", result)}${aside}` };
}

async function mark(repository: Repository, flags: Flags): Promise<Outcome> {
  const { name, holder } = flags;
  await takeMark(repository, flags);
  return { result: { name, holder }, text: `${holder} has the mark ${name}\n` };
}
