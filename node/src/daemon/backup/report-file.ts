// The option --report-file. A job that runs again replaces its last report, but a mistaken path must not replace a key.

import { statSync } from "node:fs";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { Option } from "commander";

/** Keys, wallets, sign states and manifests name their format. So does the report of `timed state create`. */
const OWN_FORMAT = /"type"\s*:\s*"timecoin\/(?!state\/)/;

function replaceablePath(path: string): string {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  if (isFile && OWN_FORMAT.test(readText(path)))
    throw new CodedError("CLI_FILE_EXISTS", `${path} holds a key or other data, not a report`);
  return path;
}

/** Parsing the option throws CLI_FILE_EXISTS, so the command fails before it has changed anything. */
export const reportFileOption = (description = "also write the result to this file"): Option =>
  new Option("--report-file <file>", description).argParser(replaceablePath);
