// `time-cli wallet …`: makes and keeps an encrypted wallet file (docs/guides/applications/wallet.md). The recovery phrase is printed
// only by `show-phrase`, and by `create` on a terminal.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { generatePhrase, keysOfPhrase } from "@timecoin/sdk/phrase";
import { formatWallet, MAX_ADDRESSES, newSeal } from "@timecoin/sdk/wallet-file";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import {
  addPassphraseOption,
  type PassphraseOptions,
  passphraseFileOf,
  readNewPassphrase,
  readPhrase,
  refuseSharedInput,
} from "../secrets.ts";
import { balanceOf, chainAt, type Search, searchUsed } from "../used-addresses.ts";
import {
  changeWallet,
  readKeyring,
  refuseExisting,
  unlockWallet,
  writeNewWallet,
} from "../wallet-store.ts";
import { clientOf, show, warn } from "./command-tools.ts";

/** What a restore takes if it has no node to ask. */
const ADDRESSES_WITHOUT_NODE = 20;
const addressCount = wholeNumber(1, MAX_ADDRESSES);

interface Options extends PassphraseOptions {
  readonly mainnet?: true;
  readonly verify?: true;
  readonly count?: number;
  readonly gap?: number;
  readonly phraseFile?: string;
  readonly newPassphraseFile?: string;
}

interface Call {
  readonly io: CliIo;
  readonly file: string;
  readonly options: Options;
  readonly command: Command;
}

const networkIn = ({ mainnet }: Options): AddressNetwork => (mainnet ? "mainnet" : "testnet");

function firstKeys(phrase: string, count: number): readonly KeyPair[] {
  const keyAt = keysOfPhrase(phrase);
  return Array.from({ length: count }, (_, index) => keyAt(index));
}

interface Extent {
  readonly count: number;
  /** On which network to show the addresses. */
  readonly network: AddressNetwork;
  /** How many addresses a node was asked about. */
  readonly searched?: number;
}

async function writeNew(call: Call, phrase: string, { count, network, searched }: Extent) {
  const { io, file, options, command } = call;
  const source = { option: "--passphrase-file", file: passphraseFileOf(io, options) };
  const seal = newSeal(await readNewPassphrase(io, source));
  const keys = firstKeys(phrase, count);
  await writeNewWallet(io, file, formatWallet({ phrase, keys }, seal));
  const [address] = keys.map(({ publicKey }) => addressOf(publicKey, network));
  show(io, command, { file, address, addresses: count, ...(searched && { searched }) });
}

async function create(call: Call): Promise<void> {
  const { io, file, options, command } = call;
  refuseExisting(file);
  const phrase = generatePhrase();
  await writeNew(call, phrase, { count: 1, network: networkIn(options) });
  if (io.askHidden === undefined) {
    const message = `write down the recovery phrase, which time-cli wallet show-phrase prints. Without it, a lost file or passphrase loses the coins`;
    return warn(io, command, message);
  }
  const words = phrase.split(" ").map((word, at) => `${String(at + 1).padStart(4)}. ${word}\n`);
  io.err(`\nWrite down this recovery phrase. Whoever has it has the coins.\n\n${words.join("")}`);
}

/** What a search has not seen, and what no node can know. */
function limitsOfSearch({ used, searched, hasHistory }: Search): readonly string[] {
  const skip = "skip them with wallet new-address --count";
  return [
    searched < MAX_ADDRESSES &&
      `the search stopped after ${searched} of ${MAX_ADDRESSES} addresses, the last ${searched - used} of them unused. Later ones may have coins: restore without --gap to search all`,
    used === 0 &&
      `none of the first ${searched} addresses is used on this network. Check the phrase and --rpc-url`,
    !hasHistory &&
      `the node has no full history, so an address that was emptied may look unused. Restore from a node that has it, or ${skip}`,
    used > 0 &&
      used < MAX_ADDRESSES &&
      `no address after the first ${used} is known to be used. If you gave out later ones that were never paid, new-address shows them again: ${skip}`,
  ].filter((each) => each !== false);
}

async function extentOf({ io, options, command }: Call, phrase: string): Promise<Extent> {
  const { count, gap = MAX_ADDRESSES } = options;
  if (count !== undefined) return { count, network: networkIn(options) };
  const client = clientOf(io, command);
  const chain = await chainAt(client).catch((error: unknown) => {
    if (error instanceof CodedError && error.code === "RPC_UNREACHABLE") return undefined;
    throw error;
  });
  if (chain?.caughtUp !== true) {
    const state = chain === undefined ? "does not respond" : "is still catching up";
    const first = command.getOptionValueSource("gap") === "default" ? ADDRESSES_WITHOUT_NODE : gap;
    const message = `${client.url} ${state}, so the first ${first} addresses are restored. Later ones may have coins, and new-address may show one that is used: restore again with a node that has caught up`;
    warn(io, command, message);
    return { count: first, network: chain?.network ?? networkIn(options) };
  }
  const keyAt = keysOfPhrase(phrase);
  const addressAt = (index: number): string => addressOf(keyAt(index).publicKey, chain.network);
  const search = await searchUsed(client, addressAt, gap);
  for (const limit of limitsOfSearch(search)) warn(io, command, limit);
  return { count: Math.max(search.used, 1), network: chain.network, searched: search.searched };
}

async function restore(call: Call): Promise<void> {
  const { io, file, options } = call;
  refuseExisting(file);
  refuseSharedInput(io, options.phraseFile, passphraseFileOf(io, options));
  const phrase = await readPhrase(io, options.phraseFile);
  await writeNew(call, phrase, await extentOf(call, phrase));
}

async function addresses({ io, file, options, command }: Call): Promise<void> {
  const keyring = readKeyring(file);
  if (options.verify) await keyring.unlock(io, options);
  const all = keyring.publicKeys.map((publicKey) => addressOf(publicKey, networkIn(options)));
  show(io, command, all);
}

async function newAddress({ io, file, options, command }: Call): Promise<void> {
  const unlocked = await unlockWallet(io, file, options);
  let added: readonly KeyPair[] = [];
  await changeWallet(io, unlocked, ({ phrase, keys: before }) => {
    const count = before.length + (options.count ?? 1);
    if (count > MAX_ADDRESSES) {
      const reason = `a wallet has at most ${MAX_ADDRESSES} addresses, and ${file} has ${before.length}`;
      throw new CodedError("CLI_USAGE", reason);
    }
    const keys = firstKeys(phrase, count);
    added = keys.slice(before.length);
    return formatWallet({ phrase, keys }, unlocked.seal);
  });
  show(
    io,
    command,
    added.map(({ publicKey }) => addressOf(publicKey, networkIn(options))),
  );
}

async function balance({ io, file, command }: Call): Promise<void> {
  const { publicKeys } = readKeyring(file);
  const client = clientOf(io, command);
  const { network, caughtUp } = await chainAt(client);
  if (!caughtUp)
    warn(io, command, `${client.url} is still catching up, so this may be out of date`);
  const rows: { readonly address: string; readonly amount: string }[] = [];
  let total = 0n;
  for (const publicKey of publicKeys) {
    const address = addressOf(publicKey, network);
    const satoshi = await balanceOf(client, address);
    rows.push({ address, amount: formatTime(satoshi) });
    total += satoshi;
  }
  show(io, command, { amount: formatTime(total), satoshi: total.toString(), addresses: rows });
}

async function changePassphrase({ io, file, options, command }: Call): Promise<void> {
  refuseSharedInput(io, options.newPassphraseFile, passphraseFileOf(io, options));
  const unlocked = await unlockWallet(io, file, options);
  const source = { option: "--new-passphrase-file", file: options.newPassphraseFile };
  const seal = newSeal(await readNewPassphrase(io, source));
  await changeWallet(io, unlocked, (wallet) => formatWallet(wallet, seal));
  const text = "The passphrase is changed. Copies of the file still open with the old one.\n";
  show(io, command, { file, changed: true }, text);
}

async function showPhrase({ io, file, options, command }: Call): Promise<void> {
  const { phrase } = await unlockWallet(io, file, options);
  show(io, command, { phrase }, `${phrase}\n`);
}

export function addWalletCommands(program: Command, io: CliIo): void {
  const wallet = program
    .command("wallet")
    .description("an encrypted file with a recovery phrase and several addresses");
  const add = (name: string, description: string, run: (call: Call) => Promise<void>): Command =>
    wallet
      .command(`${name} <file>`)
      .description(description)
      // Commander's own error would print them.
      .allowExcessArguments()
      .action((file: string, options: Options, command: Command) => {
        if (command.args.length === 1 && file.split(" ").length < 12)
          return run({ io, file, options, command });
        const reason = `wallet ${name} takes one file name. A phrase or passphrase is never an argument`;
        throw new CodedError("CLI_USAGE", reason);
      });
  const withAddresses = (command: Command): Command =>
    addPassphraseOption(command).option("--mainnet", "show addresses for mainnet");
  withAddresses(
    add("create", "write a new wallet with mode 0600; never overwrites a file", create),
  );
  withAddresses(
    add("restore", "write a wallet from a recovery phrase, with its used addresses", restore),
  )
    .option(
      "--phrase-file <file>",
      "file with the phrase, or - for standard input. A terminal asks for it otherwise",
    )
    .option(
      "--gap <addresses>",
      "stop the search after this many unused addresses in a row. The default searches all",
      addressCount,
      MAX_ADDRESSES,
    )
    .option("--count <addresses>", "restore this many addresses, and ask no node", addressCount);
  withAddresses(add("addresses", "list the addresses of a wallet or key file", addresses)).option(
    "--verify",
    "check them against the phrase, which needs the passphrase",
  );
  withAddresses(add("new-address", "add an address, and show it", newAddress)).option(
    "--count <addresses>",
    "add this many",
    addressCount,
  );
  add("balance", "the final coins of a wallet or key file, in total and by address", balance);
  addPassphraseOption(
    add("change-passphrase", "encrypt the file with another passphrase", changePassphrase),
  ).option("--new-passphrase-file <file>", "file with the new passphrase, or - for standard input");
  addPassphraseOption(add("show-phrase", "print the recovery phrase", showPhrase));
}
