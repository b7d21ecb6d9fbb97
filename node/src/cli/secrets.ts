// Gets passphrases and recovery phrases: from a file, from standard input, or by a hidden prompt. Never from an
// argument, which other users and the shell's history would see. No error quotes a secret, nor the name of its file,
// because a user may have put the secret in its place.

import { CodedError } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readSecretFile, unreadableSecret } from "@timecoin/runtime/local-files";
import { printable } from "@timecoin/runtime/pure/print";
import { plainPhrase } from "@timecoin/sdk/keys/phrase";
import type { Command } from "commander";
import type { CliIo } from "./cli-io.ts";

const MAX_SECRET_BYTES = 4_096;
const MIN_PASSPHRASE_CHARACTERS = 8;

export interface PassphraseOptions {
  readonly passphraseFile?: string | undefined;
}

export const addPassphraseOption = (command: Command): Command =>
  command.option(
    "--passphrase-file <file>",
    "file with the wallet's passphrase, or - for standard input (or TIME_PASSPHRASE_FILE). A terminal asks for it otherwise",
  );

export const passphraseFileOf = (io: CliIo, options: PassphraseOptions): string | undefined =>
  options.passphraseFile ?? (io.env.TIME_PASSPHRASE_FILE || undefined);

/** Standard input holds one secret. */
export function refuseSharedInput(io: CliIo, ...files: readonly (string | undefined)[]): void {
  if (io.askHidden === undefined && files.filter((file) => file === "-").length > 1)
    throw new CodedError("CLI_USAGE", "only one secret can come from standard input");
}

interface Source {
  readonly option: string;
  readonly file: string | undefined;
}

/** Undefined if the terminal has to ask. */
async function given(io: CliIo, { option, file = "" }: Source): Promise<string | undefined> {
  if (file !== "" && file !== "-") return readSecretFile(file, option, MAX_SECRET_BYTES);
  if (file === "" || io.readInput === undefined) return undefined;
  try {
    return decodeText(await io.readInput(MAX_SECRET_BYTES));
  } catch (cause) {
    throw unreadableSecret(option, cause);
  }
}

function promptOf({ askHidden }: CliIo, { option }: Source): NonNullable<CliIo["askHidden"]> {
  if (askHidden !== undefined) return askHidden;
  const reason = `there is no terminal to ask on: give ${option} FILE, or ${option} - for standard input`;
  throw new CodedError("CLI_USAGE", reason);
}

/** Editors and shells add spaces and line ends, so none count at either end. */
function oneLine(text: string, { option }: Source): string {
  const line = text.trim();
  if (/[\r\n]/.test(line))
    throw new CodedError("CLI_USAGE", `${option}: a passphrase is one line, and this has several`);
  // Any bytes that are not UTF-8 would be one and the same passphrase.
  if (line.includes("\ufffd"))
    throw new CodedError("CLI_USAGE", `${option}: the text is neither UTF-8 nor UTF-16`);
  return line;
}

export async function readPassphrase(
  io: CliIo,
  wallet: string,
  options: PassphraseOptions,
): Promise<string> {
  const source = { option: "--passphrase-file", file: passphraseFileOf(io, options) };
  const prompt = `Passphrase of ${printable(wallet)}: `;
  return oneLine((await given(io, source)) ?? (await promptOf(io, source)(prompt, "line")), source);
}

/** A terminal asks twice. */
export async function readNewPassphrase(io: CliIo, source: Source): Promise<string> {
  const saved = await given(io, source);
  const ask = (prompt: string): Promise<string> => promptOf(io, source)(prompt, "line");
  const passphrase = oneLine(saved ?? (await ask("New passphrase: ")), source);
  if (passphrase.length < MIN_PASSPHRASE_CHARACTERS) {
    const reason = `a passphrase has at least ${MIN_PASSPHRASE_CHARACTERS} characters`;
    throw new CodedError("CLI_USAGE", reason);
  }
  if (saved === undefined && (await ask("Repeat it: ")).trim() !== passphrase)
    throw new CodedError("CLI_USAGE", "the two passphrases differ");
  return passphrase;
}

/** A pasted phrase may have several lines, and those that are not read would reach the shell. */
export async function readPhrase(io: CliIo, file: string | undefined): Promise<string> {
  const source = { option: "--phrase-file", file };
  const prompt = "Recovery phrase (hidden; end it with an empty line): ";
  return plainPhrase(
    (await given(io, source)) ?? (await promptOf(io, source)(prompt, "emptyLine")),
  );
}
