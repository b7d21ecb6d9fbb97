// `timed backup create|list|check|genesis|restore|prune|mark|token`, for backups in an S3 bucket.

import { getPriority, setPriority } from "node:os";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { printable } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import {
  BACKUP_ID,
  BACKUP_SERIES,
  type BackupChecked,
  type BackupGenesis,
  type BackupList,
  backupToken,
  type ListedBackup,
  MAX_NOTE_BYTES,
  type Pruned,
} from "@timecoin/sdk/node/backup";
import { type Command, Option } from "commander";
import { originOf } from "../adapters/http/endpoint-flags.ts";
import { readSeedFile } from "../adapters/signer/seed-file.ts";
import { signStateWarning } from "../daemon/backup/chain-copy.ts";
import { addBucketOptions, type BucketFlags, hexOf, openRepository } from "./bucket-options.ts";
import { createBackup } from "./create.ts";
import { backupOf } from "./layout.ts";
import { takeMark } from "./mark.ts";
import { type Outcome, reporting } from "./reporting.ts";
import type { Repository } from "./repository.ts";
import { type CheckOptions, checkInBucket, restoreFromBucket } from "./restore.ts";
import { prune } from "./retention.ts";

const MAX_KEEP = 10_000;
/** The nice value of work that may share a machine with a validator. */
const LOW_PRIORITY = 10;
/** A last block that is this old gets a warning. */
const STALE_MS = 3_600_000;

interface Flags extends BucketFlags {
  readonly from: string;
  readonly tokenFile?: string;
  readonly nodeKeyFile?: string;
  readonly noteFile?: string;
  readonly keep?: number;
  readonly series?: string;
  readonly id?: string;
  readonly lastHash?: string;
  readonly signer?: readonly string[];
  readonly dataDir: string;
  readonly genesisFile?: string;
  readonly publicKey?: string;
  readonly keepOld?: boolean;
  readonly retainBlocks?: number;
  readonly singleCertificate?: boolean;
  readonly name: string;
  readonly holder: string;
  readonly backupsUntil?: string;
  readonly ignoreSeries?: readonly string[];
  readonly scope?: string;
}

type Action = (repository: Repository, flags: Flags, signal: AbortSignal) => Promise<Outcome>;

/** Adds `backup`; errors are CodedErrors for the caller to print. */
export function addBackupCommands(program: Command): void {
  const backup = program
    .command("backup")
    .description("back up a running node to an S3 bucket, and restore from it");
  const add = (name: string, description: string, action: Action): Command =>
    addBucketOptions(backup.command(name).description(description)).action((flags: Flags) =>
      reporting(flags, (signal) => action(openRepository(flags, signal), flags, signal)),
    );
  const keep = () =>
    new Option(
      "--keep <count>",
      "delete all but this many verified backups of the series, and its leftovers",
    ).argParser(wholeNumber(1, MAX_KEEP));
  const creating = add(
    "create",
    "copy a running node's chain to the bucket, and verify the copy",
    create,
  )
    .requiredOption("--from <url>", "the node's operations port, such as http://127.0.0.1:24103")
    .option("--node-key-file <file>", "the node's node key, from which the token is derived")
    .option("--token-file <file>", "the node's backup token. Also read from TIMED_BACKUP_TOKEN")
    .option("--note-file <file>", "a text of up to 32 KiB to store with the backup; never a key")
    .addOption(keep());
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
  addMarkOptions(
    add("mark", "record in the bucket that a one-time permission is used, and by whom", mark),
  );
  const pruning = add("prune", "delete old backups and leftovers", pruneOld).addOption(
    keep().makeOptionMandatory(),
  );
  for (const command of [creating, pruning])
    command.option(
      "--series <name>",
      "the group of backups within which --keep counts and deletes",
    );
  for (const command of [checking, printing, restoring])
    command.option("--id <id>", "the backup (default: the newest verified one)");
  for (const command of [checking, restoring]) addTrustOptions(command);
  backup
    .command("token")
    .description("print the token with which `backup create` may read a node's chain")
    .requiredOption("--node-key-file <file>", "the node's node key")
    .action((flags: Flags) => void process.stdout.write(`${tokenOf(flags)}\n`));
}

const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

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
    .option("--scope <name>", "let the permission be used once in each scope, such as a network");

const addRestoreOptions = (command: Command): Command =>
  command
    .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
    .option("--genesis-file <file>", "write the genesis to this file, or check it if it exists")
    .option(
      "--public-key <hex>",
      "the validator's public key. Pass it if the dataDir has no sign state; the validator then waits before it signs",
    )
    .option("--keep-old", "set the old chain aside as chain.before-restore-N")
    .option(
      "--retain-blocks <count>",
      "store only this many of the newest blocks; pass the node's store.retainBlocks",
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .option(
      "--single-certificate",
      "store one certificate for a block. By default, the database gets the format of the one that was backed up",
    )
    .option(
      "--no-single-certificate",
      "store two, so that releases before 0.2.0 can open the database",
    );

function addTrustOptions(command: Command): void {
  const lastHash = new Option(
    "--last-hash <hex>",
    "the hash of the backup's last block, from a source that you trust. Also read from TIMED_LAST_HASH",
  );
  command
    .addOption(lastHash.env("TIMED_LAST_HASH"))
    .option(
      "--signer <node-id>",
      "a node whose signature proves a backup without old blocks; can be repeated",
      collect,
    );
}

const usage = (reason: string): CodedError => new CodedError("CLI_USAGE", reason);

function tokenOf({ nodeKeyFile, tokenFile }: Flags): string {
  if (nodeKeyFile !== undefined && tokenFile !== undefined)
    throw usage("pass either --node-key-file or --token-file");
  if (nodeKeyFile !== undefined) return backupToken(readSeedFile(nodeKeyFile).seed);
  const saved = tokenFile === undefined ? process.env["TIMED_BACKUP_TOKEN"] : readText(tokenFile);
  const token = saved?.trim().toLowerCase() ?? "";
  // Any other text could be a key, which must not be sent.
  if (/^[0-9a-f]{64}$/.test(token)) return token;
  const reason = `${tokenFile ?? "TIMED_BACKUP_TOKEN"} holds no backup token`;
  throw new CodedError("BACKUP_SOURCE_DENIED", reason);
}

function seriesOf({ series }: Flags): string | undefined {
  const name = series?.trim().toLowerCase();
  if (name === undefined || BACKUP_SERIES.test(name)) return name;
  throw usage("--series must be at most 63 letters, digits and hyphens");
}

function noteOf({ noteFile }: Flags): string | undefined {
  const note = noteFile === undefined ? undefined : readText(noteFile);
  if (note === undefined) return undefined;
  if (Buffer.byteLength(note) > MAX_NOTE_BYTES)
    throw usage(`${noteFile} has more than ${MAX_NOTE_BYTES} bytes`);
  if (/timecoin\/(ed25519|wallet|sign-state)|PRIVATE KEY-----/.test(note))
    throw usage(
      `${noteFile} holds a key, a wallet or a sign state, which must not go into a bucket`,
    );
  return note;
}

function choiceOf({ id: typed, lastHash = "", signer = [] }: Flags): CheckOptions {
  const id = typed?.trim().replace(/\/$/, "");
  if (id !== undefined && !BACKUP_ID.test(id))
    throw usage("--id must be an id as `timed backup list` prints it");
  return {
    id,
    lastHash: lastHash === "" ? undefined : hexOf("--last-hash", lastHash, 32),
    signers: signer.map((each) => hexOf("--signer", each, 20)),
  };
}

const PROOFS = {
  Genesis: "",
  LastHash: "; only --last-hash proves it",
  Signer: "; only the signature of the node SIGNER proves it",
} as const;

const describe = (verb: string, { backup, provenBy }: BackupChecked): string =>
  `${verb} ${backup.id}: blocks ${backup.firstHeight} to ${backup.height}; the last has the hash ${backup.blockHash}${PROOFS[provenBy].replace("SIGNER", backup.signer)}\n`;

const describePruned = (pruned: Pruned | undefined): Pick<Outcome, "text" | "failure"> => ({
  text: pruned === undefined ? "" : `kept ${pruned.kept}, deleted ${pruned.deleted}\n`,
  failure: pruned?.failure && new CodedError("BACKUP_DELETE_FAILED", pruned.failure.message),
});

function lowerPriority(): void {
  if (getPriority() < LOW_PRIORITY) setPriority(LOW_PRIORITY);
}

async function create(repository: Repository, flags: Flags, signal: AbortSignal): Promise<Outcome> {
  const from = originOf(flags.from);
  if (from === undefined)
    throw usage("--from must be http://HOST:PORT, without a path or a password");
  const options = { token: tokenOf(flags), series: seriesOf(flags), note: noteOf(flags) };
  lowerPriority();
  const result = await createBackup(repository, { ...options, from, keep: flags.keep, signal });
  const { blockTime, createdAt } = result.backup;
  if (Date.parse(createdAt) - Date.parse(blockTime) > STALE_MS && flags.json !== true)
    process.stderr.write(
      `warning: the last block is from ${blockTime}. The node is behind, or the chain is halted.\n`,
    );
  const { text, failure } = describePruned(result.pruned);
  return { result, text: `${describe("verified", result)}${text}`, failure };
}

async function pruneOld(repository: Repository, flags: Flags): Promise<Outcome> {
  const result = await prune(repository, { keep: flags.keep ?? MAX_KEEP, series: seriesOf(flags) });
  return { result, ...describePruned(result) };
}

function lineOf({ id, state, firstHeight, height, sizeBytes, problem }: ListedBackup): string {
  const blocks = `blocks ${firstHeight ?? "?"} to ${height}`;
  const line = `${id}  ${state.padEnd(11)}  ${blocks}  ${(sizeBytes / 2 ** 20).toFixed(1)} MiB\n`;
  return problem === undefined ? line : `${line}  ${printable(problem.message)}\n`;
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
  const { id } = choiceOf(flags);
  const folders = await repository.folders();
  const chosen = repository.choose(folders, id);
  const { manifest } = await repository.open(chosen);
  const { text } = await repository.genesis(manifest.id);
  const report = { backup: backupOf(manifest), newestBlockTime: (folders[0] ?? chosen).blockTime };
  const note = manifest.note === undefined ? {} : { note: manifest.note };
  const series = await repository.series(folders);
  const result: BackupGenesis = { ...report, genesis: text, ...note, series };
  return { result, report, text };
}

async function restore(repository: Repository, flags: Flags): Promise<Outcome> {
  const { dataDir, genesisFile, keepOld, retainBlocks, singleCertificate } = flags;
  const publicKey =
    flags.publicKey === undefined ? undefined : hexOf("--public-key", flags.publicKey, 32);
  const place = { dataDir, genesisFile, keepOld, publicKey, retainBlocks, singleCertificate };
  const result = await restoreFromBucket(repository, { ...choiceOf(flags), ...place });
  process.stderr.write(signStateWarning(flags));
  const aside = result.oldChain === undefined ? "" : `the old chain is in ${result.oldChain}\n`;
  return { result, text: `${describe("restored", result)}${aside}` };
}

async function mark(repository: Repository, flags: Flags): Promise<Outcome> {
  const { name, holder } = flags;
  await takeMark(repository, flags);
  return { result: { name, holder }, text: `${holder} has the mark ${name}\n` };
}
