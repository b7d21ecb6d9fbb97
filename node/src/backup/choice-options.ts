// The flags that choose a backup and the last block of a restore, and those that prove it.

import { wholeNumber } from "@timecoin/runtime/whole-number";
import { BACKUP_ID } from "@timecoin/sdk/node/backup";
import { type Command, InvalidArgumentError, Option } from "commander";
import * as z from "zod";
import { hexOf } from "./bucket-options.ts";
import type { CheckOptions } from "./restore.ts";
import { collect, usage } from "./source-options.ts";

export interface ChoiceFlags {
  readonly id?: string;
  readonly untilHeight?: number;
  readonly toTime?: number;
  readonly lastHash?: string;
  readonly signer?: readonly string[];
}

/** A time without a zone would depend on the machine. */
function timeIn(typed: string): number {
  const text = typed.trim().toUpperCase().replace(" ", "T");
  if (z.iso.datetime({ offset: true }).safeParse(text).success) return Date.parse(text);
  throw new InvalidArgumentError(
    "expected a time with seconds and a zone, such as 2027-03-01T10:00:00Z.",
  );
}

export const addChoiceOptions = (command: Command): Command =>
  command
    .option("--id <id>", "the backup to begin with (default: the newest verified one that fits)")
    .option(
      "--until-height <height>",
      "end with the block of this height",
      wholeNumber(1, Number.MAX_SAFE_INTEGER),
    )
    .addOption(
      new Option(
        "--to-time <time>",
        "end with the last block that is not later, such as 2027-03-01T10:00:00Z",
      )
        .argParser(timeIn)
        .conflicts("untilHeight"),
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

export function choiceOf(flags: ChoiceFlags): CheckOptions {
  const { untilHeight, toTime, lastHash = "", signer = [] } = flags;
  const id = flags.id?.trim().replace(/\/$/, "");
  if (id !== undefined && !BACKUP_ID.test(id))
    throw usage("--id must be an id as `timed backup list` prints it");
  return {
    id,
    untilHeight,
    toTimeMs: toTime,
    lastHash: lastHash === "" ? undefined : hexOf("--last-hash", lastHash, 32),
    signers: signer.map((each) => hexOf("--signer", each, 20)),
  };
}
