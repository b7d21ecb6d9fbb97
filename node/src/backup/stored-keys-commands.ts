// `timed backup store-keys|fetch-keys`.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { readUpTo } from "@timecoin/runtime/bounded-read";
import { KEYS_FILE_NAME, MAX_KEYS_FILE_BYTES } from "@timecoin/runtime/daemon/stored-keys";
import { type Command, Option } from "commander";
import type { BucketFlags } from "./bucket-options.ts";
import type { Outcome } from "./reporting.ts";
import type { Repository } from "./repository.ts";
import { type SeriesFlags, seriesOf, usage } from "./source-options.ts";
import { fetchKeys, storeKeys } from "./stored-keys.ts";

interface Flags extends BucketFlags, SeriesFlags {
  readonly file: string;
  readonly after?: string;
  readonly replaces?: readonly string[];
}

type Add = (
  name: string,
  description: string,
  action: (repository: Repository, flags: Flags) => Promise<Outcome>,
) => Command;

export function addKeysCommands(add: Add): void {
  add("store-keys", "add a file of keys that age has encrypted, and read it back", store)
    .requiredOption("--file <file>", "the encrypted file, of up to 1 MiB")
    .requiredOption("--series <name>", "the folder below keys/, which names the file's writer")
    .addOption(
      new Option("--replaces <names...>", "then delete these earlier files, whose keys it has").env(
        "TIMED_REPLACES",
      ),
    );
  add(
    "fetch-keys",
    "list the encrypted files of keys; with --json, print their content too",
    fetchAll,
  ).option("--after <name>", "continue after this file");
}

function bytesOf(path: string): Buffer {
  try {
    return readUpTo(path, MAX_KEYS_FILE_BYTES);
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
}

function nameIn(flag: string, typed: string): string {
  const name = typed.trim();
  if (KEYS_FILE_NAME.test(name)) return name;
  throw usage(`${flag} must be a name as \`timed backup fetch-keys\` prints it`);
}

async function store(repository: Repository, flags: Flags): Promise<Outcome> {
  const replaces = (flags.replaces ?? []).map((each) => nameIn("--replaces", each));
  const upload = { series: seriesOf(flags) ?? "", nowMs: Date.now(), replaces };
  const result = await storeKeys(repository, bytesOf(flags.file), upload);
  const { name, deletionFailure } = result;
  const warning = deletionFailure
    ? `warning: an earlier file is not deleted: ${deletionFailure}\n`
    : "";
  return { result, text: `stored ${name}\n${warning}` };
}

async function fetchAll(repository: Repository, flags: Flags): Promise<Outcome> {
  const after = flags.after === undefined ? undefined : nameIn("--after", flags.after);
  const result = await fetchKeys(repository, after);
  const { files, next } = result;
  const names = files.map(({ name }) => `${name}\n`).join("") || "no keys are stored\n";
  const more = next === undefined ? "" : `more files follow with --after ${next}\n`;
  return { result, report: { count: files.length, next }, text: `${names}${more}` };
}
