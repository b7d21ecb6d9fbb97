// `time-cli wallet …`: makes and keeps an encrypted wallet file (docs/guides/applications/wallet.md). The recovery phrase is printed
// only by `show-phrase`, and by `create` on a terminal.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { generatePhrase, keysOfPhrase } from "@timecoin/sdk/keys/phrase";
import { formatWallet, MAX_ADDRESSES, newSeal } from "@timecoin/sdk/keys/wallet-file";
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
import {
  chainAt,
  findLastUsed,
  getBalance,
  requireHistory,
  SEARCH_GAP,
  type Search,
  searchUsed,
} from "../used-addresses.ts";
import {
  changeWallet,
  readKeyring,
  refuseExisting,
  unlockWallet,
  writeNewWallet,
} from "../wallet-store.ts";
import { clientOf, show, warn } from "./command-tools.ts";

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

/** The keys with the indexes from `start` up to, but not including, `end`. */
function deriveKeys(phrase: string, start: number, end: number): readonly KeyPair[] {
  const keyAt = keysOfPhrase(phrase);
  return Array.from({ length: end - start }, (_, at) => keyAt(start + at));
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
  const keys = deriveKeys(phrase, 0, count);
  await writeNewWallet(io, file, formatWallet({ phrase, keys }, seal));
  const [address] = keys.slice(0, 1).map(({ publicKey }) => addressOf(publicKey, network));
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

/** What no node can know. */
const limitOfSearch = ({ used, searched }: Search): string =>
  used === 0
    ? `none of the first ${searched} addresses is used on this network. Check the phrase and --rpc-url`
    : `the ${searched - used} addresses after the first ${used} look unused. If you gave some of them out, new-address shows them again: skip them with wallet new-address --count`;

/** @throws CodedError unless the node can show which addresses are used, or the options say how far to go. */
async function extentOf({ io, options, command }: Call, phrase: string): Promise<Extent> {
  const { count, gap = SEARCH_GAP } = options;
  if (count !== undefined) return { count, network: networkIn(options) };
  const client = clientOf(io, command);
  const action =
    "Restore with a node that has caught up, or name the number of addresses with --count.";
  const chain = await chainAt(client).catch((cause: unknown) => {
    if (!(cause instanceof CodedError) || cause.code !== "RPC_UNREACHABLE") throw cause;
    throw new CodedError(cause.code, cause.message, { cause, action });
  });
  const { network, caughtUp } = chain;
  if (!caughtUp)
    throw new CodedError("HISTORY_INCOMPLETE", `${client.url} is still catching up`, { action });
  const keyAt = keysOfPhrase(phrase);
  const addressAt = (index: number): string => addressOf(keyAt(index).publicKey, network);
  const search = await searchUsed(client, addressAt, { gap, most: MAX_ADDRESSES });
  if (search.used > MAX_ADDRESSES)
    throw new CodedError(
      "CLI_USAGE",
      `the address with index ${search.used - 1} is used, and a wallet has at most ${MAX_ADDRESSES}. Restore those with --count ${MAX_ADDRESSES}, and derive later keys with the SDK`,
    );
  if (command.getOptionValueSource("gap") === "default") requireHistory(client, chain, search);
  warn(io, command, limitOfSearch(search));
  return { count: Math.max(search.used, 1), network, searched: search.searched };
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

/** How many addresses the wallet may have, so that a restore reaches each of them. */
async function reachOfRestore({ io, command }: Call, keys: readonly KeyPair[]): Promise<number> {
  const client = clientOf(io, command);
  const { network } = await chainAt(client);
  const all = keys.map(({ publicKey }) => addressOf(publicKey, network));
  return (await findLastUsed(client, all)) + 1 + SEARCH_GAP;
}

async function newAddress(call: Call): Promise<void> {
  const { io, file, options, command } = call;
  const { count: more = 1 } = options;
  const unlocked = await unlockWallet(io, file, options);
  const isSmall = unlocked.keys.length + more <= SEARCH_GAP;
  const reach = isSmall ? SEARCH_GAP : await reachOfRestore(call, unlocked.keys);
  let added: readonly KeyPair[] = [];
  await changeWallet(io, unlocked, ({ phrase, keys }) => {
    const count = keys.length + more;
    if (count > MAX_ADDRESSES) {
      const reason = `a wallet has at most ${MAX_ADDRESSES} addresses, and ${file} has ${keys.length}`;
      throw new CodedError("CLI_USAGE", reason);
    }
    if (count > reach) {
      const reason = `${file} would end in more than ${SEARCH_GAP} unused addresses, and a restore would miss the last ones. Use its newest addresses first`;
      throw new CodedError("CLI_USAGE", reason);
    }
    added = deriveKeys(phrase, keys.length, count);
    return formatWallet({ phrase, keys: [...keys, ...added] }, unlocked.seal);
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
  const rows: { readonly address: string; readonly amount: string; readonly height?: number }[] =
    [];
  let total = 0n;
  for (const publicKey of publicKeys) {
    const address = addressOf(publicKey, network);
    const { satoshi, height } = await getBalance(client, address);
    rows.push({ address, amount: formatTime(satoshi), ...(height !== undefined && { height }) });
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
      "stop the search after this many unused addresses in a row. A node without the full history needs it",
      addressCount,
      SEARCH_GAP,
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
  add(
    "balance",
    "the final coins of a wallet or key file, in total, and by address with the height of each balance",
    balance,
  );
  addPassphraseOption(
    add("change-passphrase", "encrypt the file with another passphrase", changePassphrase),
  ).option("--new-passphrase-file <file>", "file with the new passphrase, or - for standard input");
  addPassphraseOption(add("show-phrase", "print the recovery phrase", showPhrase));
}
