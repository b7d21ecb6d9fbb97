// The commands that ask one RPC method and show its answer: one row each. Names are those of the
// original CLI: the method's words with dashes.

import { type Command, InvalidArgumentError } from "commander";
import * as z from "zod";
import { wholeNumber } from "../../config/whole-number.ts";
import { callAdmin } from "../admin-client.ts";
import type { CliIo } from "../cli-io.ts";
import { ask, type RpcClient } from "../rpc-client.ts";
import { addAdminOptions, adminTargetOf } from "./admin-options.ts";
import { clientOf, isJson, show } from "./command-tools.ts";

interface QueryRow {
  readonly command: string;
  readonly method: string;
  readonly description: string;
  /** <required> and [optional], by the names of the method's parameters, in their order. */
  readonly args: readonly string[];
  /** The same in the admin API, which is asked where its token is given: it is open where RPC may not be. */
  readonly adminPath?: string;
}

const number = wholeNumber(0, Number.MAX_SAFE_INTEGER);
/** A hash where it has 64 digits, else a height. */
function heightOrHash(value: string): string | number {
  if (/^[0-9a-f]{64}$/i.test(value)) return value.toLowerCase();
  if (/^\d{1,15}$/.test(value)) return Number(value);
  throw new InvalidArgumentError("expected a height, or a block hash of 64 hex digits.");
}

/** How an argument is read; any other one is a text. */
const PARSERS: Readonly<Record<string, (text: string) => string | number>> = {
  "<block>": heightOrHash,
  "<height>": number,
  "[limit]": number,
  "[timeoutMs]": number,
  "[verbosity]": number,
};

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
  row("validate-address", "whether a text is an address of this network", "<address>"),
  row("get-transaction", "a transaction, pending or final", "<txid>"),
  row("send-raw-transaction", "submit a signed transaction", "<hex>"),
  row("wait-for-transaction", "wait until a transaction is final", "<txid>", "[timeoutMs]"),
  row("get-raw-mempool", "ids of pending transactions", "[limit]"),
  row("get-mempool-info", "size and rules of the mempool"),
  row("get-peer-info", "the node's peers"),
  {
    ...row("list-banned", "who is refused, since when, until when and why"),
    adminPath: "/bans",
  },
  row("get-network-info", "the node's version, id and links"),
  row("get-consensus-info", "where consensus stands, and who votes"),
  row("get-validators", "who votes, joins or leaves, and the rules for that", "[publicKey]"),
  row("get-commit", "who signed the block at a height, with the signatures", "<height>"),
  row("get-light-block", "what `time-cli verify` checks of the block at a height", "<height>"),
  row("get-bonds", "what validators have locked, and when it comes back", "[address]"),
  row("get-evidence", "who was convicted of signing twice, with the proof", "[publicKey]"),
  row("uptime", "seconds since the node started"),
];

/** What a node says of coins is old where it still fetches blocks. */
const OF_COINS: ReadonlySet<string> = new Set(["get-balance", "list-unspent"]);
const ChainInfo = z.object({ blocks: z.int(), caughtUp: z.boolean() });

async function sayWhereBehind(io: CliIo, command: Command, client: RpcClient): Promise<void> {
  const { blocks, caughtUp } = await ask(client, "getblockchaininfo", {}, ChainInfo);
  if (caughtUp) return;
  const note = `${client.url} has blocks up to ${blocks} only so far: this is old`;
  io.err(isJson(command) ? `${JSON.stringify({ note })}\n` : `note: ${note}\n`);
}

/** Adds one command for each row. */
export function addQueryCommands(program: Command, io: CliIo): void {
  for (const { command: name, method, description, args, adminPath } of QUERIES) {
    const command = program.command(name).description(description);
    if (adminPath !== undefined) addAdminOptions(command, io, false);
    for (const argument of args) command.argument(argument, "", PARSERS[argument] ?? String);
    command.action(async () => {
      const entries = command.registeredArguments.map(
        (argument, place) => [argument.name(), command.processedArgs[place]] as const,
      );
      const params = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
      const target = adminTargetOf(command);
      if (adminPath !== undefined && target !== undefined) {
        show(io, command, await callAdmin(target, { method: "GET", path: adminPath }));
        return;
      }
      const client = clientOf(io, command);
      show(io, command, await client.call(method, params));
      if (OF_COINS.has(name)) await sayWhereBehind(io, command, client);
    });
  }
}
