// The commands that call one RPC method and print its result, one row each. A command is named like its method, with
// dashes, as in the original CLI.

import { plainHex } from "@timecoin/protocol/types/user-text";
import { millisecondsOption } from "@timecoin/runtime/duration-option";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { callAdmin } from "@timecoin/sdk/admin-client";
import { ask, type RpcClient } from "@timecoin/sdk/rpc-client";
import { type Command, InvalidArgumentError } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { addAdminOptions, adminTargetOf } from "./admin-options.ts";
import { clientOf, isJson, show } from "./command-tools.ts";

interface QueryRow {
  readonly command: string;
  readonly method: string;
  readonly description: string;
  /** <required> and [optional], by the names of the method's parameters, in their order. */
  readonly args: readonly string[];
  /** The equivalent admin route, used if a token is given: it is available even if RPC is not. */
  readonly adminPath?: string;
}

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

/** Any other argument is a trimmed string. */
const PARSERS: Readonly<Record<string, (text: string) => string | number>> = {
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

export const QUERIES: readonly QueryRow[] = [
  row("get-blockchain-info", "the chain's identity and its newest block"),
  row("get-block-count", "height of the newest block"),
  row(
    "get-block",
    "a block by height or hash (verbosity 0: hex, 1: txids, 2: transactions)",
    "<block>",
    "[verbosity]",
  ),
  row("get-block-hash", "hash of the block at a height", "<height>"),
  row("get-balance", "balance of an address", "<address>"),
  row("list-unspent", "unspent outputs of an address", "<address>", "[limit]"),
  row("validate-address", "check that an address is valid on this network", "<address>"),
  row("get-transaction", "a transaction, pending or final", "<txid>"),
  row("send-raw-transaction", "submit a signed transaction", "<hex>"),
  row(
    "wait-for-transaction",
    "wait until a transaction is final, for 2m at most",
    "<txid>",
    "[timeoutMs]",
  ),
  row("get-raw-mempool", "ids of pending transactions", "[limit]"),
  row("get-mempool-info", "size and rules of the mempool"),
  row("get-peer-info", "the node's peers"),
  {
    ...row("list-banned", "the active bans, with their start, end and reason"),
    adminPath: "/bans",
  },
  row("get-network-info", "the node's version, id and links"),
  row("get-consensus-info", "the consensus state and the validators"),
  row("get-validators", "the validators, pending joins and exits, and their limits", "[publicKey]"),
  row("get-commit", "the commit certificate of the block at a height", "<height>"),
  row("get-light-block", "the light block at a height, which `time-cli verify` checks", "<height>"),
  row("get-bonds", "the validators' bonds, and when they are released", "[address]"),
  row("get-evidence", "evidence of double signing", "[publicKey]"),
  row("get-rules", "the active rules, a scheduled change and the open proposals"),
  row("uptime", "seconds since the node started"),
];

/** These results are stale while the node is catching up. */
const OF_COINS: ReadonlySet<string> = new Set(["get-balance", "list-unspent"]);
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

/** Adds one command for each row. */
export function addQueryCommands(program: Command, io: CliIo): void {
  for (const { command: name, method, description, args, adminPath } of QUERIES) {
    const command = program.command(name).description(description);
    if (adminPath !== undefined) addAdminOptions(command, io, false);
    for (const argument of args) command.argument(argument, "", PARSERS[argument] ?? trimmed);
    command.action(async () => {
      const entries = command.registeredArguments.map(
        (argument, position) => [argument.name(), command.processedArgs[position]] as const,
      );
      const params = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
      const target = adminTargetOf(command);
      if (adminPath !== undefined && target !== undefined) {
        show(io, command, await callAdmin(target, { method: "GET", path: adminPath }));
        return;
      }
      const client = clientOf(io, command);
      const { result, note } = args.includes("[limit]")
        ? await cutList(client, method, params)
        : { result: await client.call(method, params) };
      show(io, command, result);
      if (note !== undefined) printNote(io, command, note);
      if (OF_COINS.has(name)) await warnIfBehind(io, command, client);
    });
  }
}
