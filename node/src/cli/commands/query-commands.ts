// The commands that call one RPC method and print its result, one row each. A command is named like its method, with
// dashes, as in the original CLI.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { hasRepeatedName } from "@timecoin/protocol/types/repeated-name";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { millisecondsOption, secondsOption } from "@timecoin/runtime/duration-option";
import { printable } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { callAdmin } from "@timecoin/sdk/client/admin-client";
import { ask, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { type Command, InvalidArgumentError } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { addAdminOptions, adminRpcOf, adminTargetOf } from "./admin-options.ts";
import { clientOf, isJson, show } from "./command-tools.ts";

interface QueryRow {
  readonly command: string;
  readonly method: string;
  readonly description: string;
  /** <required> and [optional], by the names of the method's parameters, in their order. */
  readonly args: readonly string[];
  /** The equivalent admin route, used if a token is given: it is available even if RPC is not. */
  readonly adminPath?: string;
  /** The description of -v, which sets the parameter `verbose`. */
  readonly verbose?: string;
  /** Set if a call can need the admin token. Returns what to say if it is missing, or undefined if this call needs none. */
  readonly tokenAdvice?: (params: Params) => string | undefined;
  /** Turns the arguments into the method's parameters, if they differ. */
  readonly paramsOf?: (given: Params) => Params;
  /** The result for people, if aligned lines do not suit it. */
  readonly textOf?: (result: unknown) => string;
}

type Params = Readonly<Record<string, unknown>>;

const number = wholeNumber(0, Number.MAX_SAFE_INTEGER);
const HASH = /^[0-9a-f]{64}$/;

function hash(value: string): string {
  if (HASH.test(plainHex(value))) return plainHex(value);
  throw new InvalidArgumentError("expected 64 hex digits.");
}

/** A hash if it has 64 hex digits, otherwise a height. */
function heightOrHash(value: string): string | number {
  if (HASH.test(plainHex(value))) return plainHex(value);
  if (/^\d{1,15}$/.test(value.trim())) return Number(value);
  throw new InvalidArgumentError("expected a height, or a block hash of 64 hex digits.");
}

function json(text: string): unknown {
  const plain = plainJson(text);
  let value: unknown;
  try {
    value = JSON.parse(plain);
  } catch (cause) {
    throw new InvalidArgumentError(
      `expected JSON, in single quotes for the shell: ${reasonOf(cause)}.`,
    );
  }
  if (!hasRepeatedName(plain)) return value;
  throw new InvalidArgumentError(
    "an object has a name twice. To pay an address twice, give a list with one object for each output.",
  );
}

/** A CLI call may not wait as long as the node allows: `fetch` gives up after 300 s. */
const MAX_WAIT_SECONDS = 240;

/** Any other argument is a trimmed string. */
const PARSERS: Readonly<Record<string, (text: string, earlier: unknown) => unknown>> = {
  "<n>": number,
  "[blocks]": number,
  "[inputs]": number,
  "[outputs]": number,
  "<inputs>": json,
  "<outputs>": json,
  "[timeoutSeconds]": secondsOption(0, MAX_WAIT_SECONDS),
  "[limit|maxconf]": number,
  "[addresses...]": (text, earlier) => [earlier ?? [], text.trim()].flat(),
  "<rawtxs...>": (text, earlier) => [earlier ?? [], plainHex(text)].flat(),
  "<block>": heightOrHash,
  "<height>": number,
  "[limit]": number,
  "[timeoutMs]": millisecondsOption(0, Number.MAX_SAFE_INTEGER),
  "<txid>": hash,
  "[publicKey]": hash,
  "<hex>": plainHex,
  "[verbosity]": number,
};

const trimmed = (text: string): string => text.trim();

const row = (command: string, description: string, ...args: readonly string[]): QueryRow => ({
  command,
  method: command.replaceAll("-", ""),
  description,
  args,
});

const OWN_WALLET = "give an address, or --token-file for the node's own wallet";

/** `list-unspent ADDRESS [LIMIT]`, or the original's `list-unspent [MINCONF] [MAXCONF]` with addresses after them. */
function unspentParams(given: Params): Params {
  const { "address|minconf": first = "1", "limit|maxconf": second, addresses } = given;
  const hasAddresses = Array.isArray(addresses) && addresses.length > 0;
  if (/^\d+$/.test(String(first)))
    return {
      minconf: Number(first),
      maxconf: second,
      addresses: hasAddresses ? addresses : undefined,
    };
  if (hasAddresses)
    throw new CodedError(
      "CLI_USAGE",
      "several addresses go after minconf and maxconf: list-unspent 1 9999999 ADDRESS…",
    );
  return { address: first, limit: second ?? DEFAULT_LIMIT };
}

function mempoolParams({ verbose, limit }: Params): Params {
  if (verbose === undefined) return { limit: limit ?? DEFAULT_LIMIT };
  if (limit === undefined) return { verbose };
  throw new CodedError("CLI_USAGE", "--verbose lists all pending transactions, and takes no limit");
}

const QUERIES: readonly QueryRow[] = [
  row("get-blockchain-info", "the chain's identity and its newest block"),
  row("get-block-count", "height of the newest block"),
  row(
    "get-block",
    "a block by height or hash (verbosity 0: hex, 1: txids, 2: transactions)",
    "<block>",
    "[verbosity]",
  ),
  row("get-block-hash", "hash of the block at a height", "<height>"),
  row("get-best-block-hash", "hash of the newest block"),
  row("get-block-header", "a block without its transactions, by height or hash", "<block>"),
  {
    ...row("get-balance", "balance of an address, or of the node's wallet", "[address]"),
    tokenAdvice: ({ address }) => (address === undefined ? OWN_WALLET : undefined),
  },
  {
    ...row(
      "list-unspent",
      "unspent outputs of an address; or by confirmations, of several addresses or the node's wallet",
      "[address|minconf]",
      "[limit|maxconf]",
      "[addresses...]",
    ),
    paramsOf: unspentParams,
    tokenAdvice: ({ address, addresses }) =>
      (address ?? addresses) === undefined ? OWN_WALLET : undefined,
  },
  row("get-tx-out", "an unspent output; nothing if it is spent or unknown", "<txid>", "<n>"),
  row("get-tx-out-set-info", "number and sum of all unspent outputs"),
  row("validate-address", "check that an address is valid on this network", "<address>"),
  row("get-transaction", "a transaction, pending or final", "<txid>"),
  {
    ...row("get-raw-transaction", "a transaction as hex", "<txid>"),
    verbose: "show it as get-transaction does",
  },
  row(
    "get-payment",
    "whether the payment with an idempotency key is final or pending; needs no key",
    "<payer>",
    "<idempotencyKey>",
  ),
  row("get-transaction-finality", "whether a transaction is pending or final", "<txid>"),
  {
    ...row(
      "wait-transaction-finality",
      "like wait-for-transaction, for 4m at most and by default",
      "<txid>",
      "[timeoutSeconds]",
    ),
    paramsOf: (given) => ({ timeoutSeconds: MAX_WAIT_SECONDS, ...given }),
  },
  row(
    "create-raw-transaction",
    'an unsigned transaction as hex, from \'[{"txid":"…","vout":0}]\' and \'{"ADDRESS":"1.5"}\'. It adds no change',
    "<inputs>",
    "<outputs>",
  ),
  row("decode-raw-transaction", "what a transaction's hex holds", "<hex>"),
  row("test-mempool-accept", "whether the node would admit signed transactions", "<rawtxs...>"),
  row(
    "estimate-fee",
    "the fee of a transaction whose outputs, with the change, hold this total in TIME",
    "[total]",
    "[inputs]",
    "[outputs]",
  ),
  row(
    "send-raw-transaction",
    "submit a signed transaction; a maxfeerate of 0 accepts any fee",
    "<hex>",
    "[maxfeerate]",
  ),
  row(
    "wait-for-transaction",
    "wait until a transaction is final, for 2m at most",
    "<txid>",
    "[timeoutMs]",
  ),
  {
    ...row("get-raw-mempool", "ids of pending transactions", "[limit]"),
    verbose: "all of them, with size and fee",
    paramsOf: mempoolParams,
  },
  row("get-mempool-info", "size and rules of the mempool"),
  row("get-peer-info", "the node's peers"),
  {
    ...row("list-banned", "the active bans, with their start, end and reason"),
    adminPath: "/bans",
  },
  row("get-network-info", "the node's version, id and links"),
  row("get-consensus-info", "the consensus state and the validators"),
  row("get-validators", "the validators, pending joins and exits, and their limits", "[publicKey]"),
  row("masternode-list", "the validators, with the original node's field names"),
  row("masternode-status", "this node's entry of masternode-list"),
  row("get-attestation-stats", "how many validators signed the last blocks", "[blocks]"),
  {
    ...row(
      "get-heartbeat-history",
      "which of the last blocks a validator signed, by node id, validator key or reward address",
      "<address>",
      "[blocks]",
    ),
    paramsOf: ({ address, blocks }) => ({ address, limit: blocks }),
  },
  row("find-reference", "the addresses that were paid with a reference", "<reference>"),
  row("get-commit", "the commit certificate of the block at a height", "<height>"),
  row("get-light-block", "the light block at a height, which `time-cli verify` checks", "<height>"),
  row("get-bonds", "the validators' bonds, and when they are released", "[address]"),
  row("get-evidence", "evidence of double signing", "[publicKey]"),
  row("get-rules", "the active rules, a scheduled change and the open proposals"),
  row("uptime", "seconds since the node started"),
  {
    ...row("stop", "shut the node down; needs the admin token"),
    tokenAdvice: () => "stop needs the node's admin token: give --token-file",
  },
  {
    ...row("rpc-help", "the node's RPC methods, or the parameters of one", "[command]"),
    method: "help",
    textOf: (result) => `${String(result).split("\n").map(printable).join("\n")}\n`,
  },
  {
    ...row("rpc-discover", "the node's OpenRPC document"),
    method: "rpc.discover",
    textOf: (result) =>
      `${JSON.stringify(result, undefined, 2).split("\n").map(printable).join("\n")}\n`,
  },
];

/** These results are stale while the node is catching up. */
const OF_COINS: ReadonlySet<string> = new Set([
  "get-balance",
  "list-unspent",
  "get-tx-out",
  "get-tx-out-set-info",
]);
const ChainInfo = z.object({ blocks: z.int(), caughtUp: z.boolean() });

async function warnIfBehind(io: CliIo, command: Command, client: RpcClient): Promise<void> {
  const { blocks, caughtUp } = await ask(client, "getblockchaininfo", {}, ChainInfo);
  if (caughtUp) return;
  printNote(
    io,
    command,
    `${client.url} is still catching up at block ${blocks}: this result may be stale`,
  );
}

function printNote(io: CliIo, command: Command, note: string): void {
  io.err(isJson(command) ? `${JSON.stringify({ note })}\n` : `note: ${note}\n`);
}

/** The node's bounds for a method that takes a limit. */
const DEFAULT_LIMIT = 1_000;
const MAX_LIMIT = 10_000;

/** A list of at most `limit` items, and a note if it is cut. To know that, it asks for one more. */
async function cutList(
  client: RpcClient,
  method: string,
  params: Readonly<Record<string, unknown>>,
): Promise<{ readonly result: unknown; readonly note?: string }> {
  const limit = typeof params["limit"] === "number" ? params["limit"] : DEFAULT_LIMIT;
  const requested = limit >= 1 && limit < MAX_LIMIT ? limit + 1 : limit;
  const list = await client.call(method, { ...params, limit: requested });
  if (!Array.isArray(list) || list.length < requested) return { result: list };
  const more =
    limit < MAX_LIMIT
      ? `there are more. Give a limit of up to ${MAX_LIMIT} as the last argument`
      : "there may be more, but a node lists no more than that";
  return { result: list.slice(0, limit), note: `only the first ${limit} are shown; ${more}` };
}

/** The arguments that were given, by name, and -v. */
function givenTo(command: Command): Params {
  const entries = command.registeredArguments.map(
    (argument, position) => [argument.name(), command.processedArgs[position]] as const,
  );
  const { verbose } = command.opts<{ verbose?: true }>();
  const all = [...entries, ["verbose", verbose] as const];
  return Object.fromEntries(all.filter(([, value]) => value !== undefined));
}

async function query(io: CliIo, command: Command, row: QueryRow): Promise<void> {
  const { method, adminPath, args } = row;
  const given = givenTo(command);
  const params = row.paramsOf?.(given) ?? given;
  const target = adminTargetOf(command);
  if (adminPath !== undefined && target !== undefined) {
    show(io, command, await callAdmin(target, { method: "GET", path: adminPath }));
    return;
  }
  const advice = row.tokenAdvice?.(params);
  const client = advice === undefined ? clientOf(io, command) : adminRpcOf(command, advice);
  const isLimited = "limit" in params && args.some((name) => name.startsWith("[limit"));
  const { result, note } = isLimited
    ? await cutList(client, method, params)
    : { result: await client.call(method, params) };
  show(io, command, result, row.textOf?.(result));
  if (note !== undefined) printNote(io, command, note);
  if (OF_COINS.has(row.command)) await warnIfBehind(io, command, client);
}

/** Adds one command for each row. */
export function addQueryCommands(program: Command, io: CliIo): void {
  for (const one of QUERIES) {
    const command = program.command(one.command).description(one.description);
    if ((one.adminPath ?? one.tokenAdvice) !== undefined) addAdminOptions(command, io, false);
    if (one.verbose !== undefined) command.option("-v, --verbose", one.verbose);
    for (const argument of one.args) command.argument(argument, "", PARSERS[argument] ?? trimmed);
    command.action(() => query(io, command, one));
  }
}
