// The flags of the commands that write backups: the node, its token, the series and the note.

import { getPriority, setPriority } from "node:os";
import { CodedError } from "@timecoin/protocol/types/errors";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { readSecretFile, readText } from "@timecoin/runtime/local-files";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { BACKUP_SERIES, backupToken, MAX_NOTE_BYTES } from "@timecoin/sdk/node/backup";
import { type Command, Option } from "commander";
import { originOf } from "../adapters/http/endpoint-flags.ts";
import { readSeedFile } from "../adapters/signer/seed-file.ts";
import type { Retention } from "./retention.ts";

const MAX_KEEP = 10_000;
const MAX_KEEP_SECONDS = 3_660 * 86_400;
/** The nice value of work that may share a machine with a validator. */
const LOW_PRIORITY = 10;

export interface TokenFlags {
  readonly tokenFile?: string | undefined;
  readonly nodeKeyFile?: string | undefined;
}

export interface SeriesFlags {
  readonly noteFile?: string;
  readonly keep?: number;
  readonly keepFor?: number;
  readonly discardOldBlocks?: boolean;
  readonly series?: string;
}

export const collect = (value: string, earlier: readonly string[] = []): string[] => [
  ...earlier,
  value,
];

export const addRetentionOptions = (command: Command): Command =>
  command
    .option(
      "--keep <count>",
      "delete all but this many verified backups of the series, and its leftovers",
      wholeNumber(1, MAX_KEEP),
    )
    .option(
      "--keep-for <duration>",
      "keep the backups that a restore to any time in this period needs, such as 720h, and delete the others unless --keep keeps them",
      secondsOption(1, MAX_KEEP_SECONDS),
    )
    .addOption(
      new Option(
        "--discard-old-blocks",
        "also delete the blocks that the node has pruned. Also set by TIMED_DISCARD_OLD_BLOCKS",
      ).env("TIMED_DISCARD_OLD_BLOCKS"),
    )
    .option("--series <name>", "the group of backups within which old ones are deleted");

export const retentionOf = (flags: SeriesFlags): Retention => ({
  series: seriesOf(flags),
  keep: flags.keep,
  keepForMs: flags.keepFor === undefined ? undefined : msOfSeconds(flags.keepFor),
  discardOldBlocks: flags.discardOldBlocks,
});

export interface NodesFlags {
  readonly tokenFile?: readonly string[];
  readonly nodeKeyFile?: readonly string[];
}

/** For a command that takes several nodes, each with the option `flag`. */
export const addTokenOptions = (command: Command, flag: string): Command =>
  command
    .option("--node-key-file <file>", `the node key of each ${flag}, in the same order`, collect)
    .option(
      "--token-file <file>",
      `the backup token of each ${flag}, in the same order. One token is also read from TIMED_BACKUP_TOKEN`,
      collect,
    );

export function nodesOf(
  flag: string,
  urls: readonly string[],
  { tokenFile, nodeKeyFile }: NodesFlags,
) {
  if (((tokenFile ?? nodeKeyFile)?.length ?? 1) !== urls.length)
    throw usage(`pass one --token-file or one --node-key-file for each ${flag}`);
  return urls.map((url, index) => ({
    from: nodeUrlOf(url, flag),
    token: tokenOf({ tokenFile: tokenFile?.[index], nodeKeyFile: nodeKeyFile?.[index] }),
  }));
}

export const usage = (reason: string): CodedError => new CodedError("CLI_USAGE", reason);

export function tokenOf({ nodeKeyFile, tokenFile }: TokenFlags): string {
  if (nodeKeyFile !== undefined && tokenFile !== undefined)
    throw usage("pass either --node-key-file or --token-file");
  if (nodeKeyFile !== undefined) return backupToken(readSeedFile(nodeKeyFile).seed);
  const saved =
    tokenFile === undefined
      ? process.env["TIMED_BACKUP_TOKEN"]
      : readSecretFile(tokenFile, "--token-file");
  const token = saved?.trim().toLowerCase() ?? "";
  // Any other text could be a key, which must not be sent.
  if (/^[0-9a-f]{64}$/.test(token)) return token;
  const reason = `${tokenFile ?? "TIMED_BACKUP_TOKEN"} holds no backup token`;
  throw new CodedError("BACKUP_SOURCE_DENIED", reason);
}

export function seriesOf({ series }: SeriesFlags): string | undefined {
  const name = series?.trim().toLowerCase();
  if (name === undefined || BACKUP_SERIES.test(name)) return name;
  throw usage("--series must be at most 63 letters, digits and hyphens");
}

export function noteOf({ noteFile }: SeriesFlags): string | undefined {
  const note = noteFile === undefined ? undefined : readText(noteFile);
  if (note === undefined) return undefined;
  if (Buffer.byteLength(note) > MAX_NOTE_BYTES)
    throw usage(`${noteFile} has more than ${MAX_NOTE_BYTES} bytes`);
  if (/timecoin\/(ed25519|wallet|sign-state)|PRIVATE KEY-----|AGE-SECRET-KEY-/i.test(note))
    throw usage(
      `${noteFile} holds a key, a wallet or a sign state, which must not go into a bucket`,
    );
  return note;
}

export function nodeUrlOf(typed: string, flag = "--from"): URL {
  const url = originOf(typed);
  if (url !== undefined) return url;
  throw usage(`${flag} must be http://HOST:PORT, without a path or a password`);
}

export function lowerPriority(): void {
  if (getPriority() < LOW_PRIORITY) setPriority(LOW_PRIORITY);
}
