// Shared by the commands of time-cli: output, the RPC client, and argument parsers.

import { parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { formatForPeople, printable } from "@timecoin/runtime/pure/print";
import { Endpoint } from "@timecoin/sdk/client/endpoint";
import { shownUrl } from "@timecoin/sdk/client/http-request";
import { createNetworkClient, type NetworkGuard } from "@timecoin/sdk/client/network-client";
import { refuseCredentials } from "@timecoin/sdk/client/refuse-credentials";
import type { BusyRetry } from "@timecoin/sdk/client/retry-busy";
import { createRpcClient, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { CliIo, GlobalOptions } from "../cli-io.ts";
import { inWords } from "../in-words.ts";
import { rpcHeadersOf } from "../rpc-headers.ts";

/** RPC timeout; longer than the 15 s of one waiting call. */
const CALL_TIMEOUT_MS = 30_000;

/** The options that every command inherits. */
const globalsOf = (command: Command): GlobalOptions => command.optsWithGlobals<GlobalOptions>();

export const isJson = (command: Command): boolean => globalsOf(command).json;

/** Prints a result: as JSON for programs, or as `text` (or aligned lines) for people. */
export function show(io: CliIo, command: Command, result: unknown, text?: string): void {
  const { json } = globalsOf(command);
  io.out(json ? `${JSON.stringify(result)}\n` : (text ?? formatForPeople(inWords(result))));
}

/**
 * A server that gets no credentials but those in its URL, so its redirects are followed.
 * @throws CodedError CLI_USAGE if the URL is not valid.
 */
export function plainEndpoint(io: CliIo, url: string, option: string, batch = true): Endpoint {
  refuseCredentials(url, option);
  if (!URL.canParse(url) || !/^https?:/.test(url))
    throw new CodedError(
      "CLI_USAGE",
      `${option}: ${shownUrl(url)} is not an http:// or https:// URL`,
    );
  return new Endpoint(url, {
    fetch: (target, request) => io.fetch(target, { ...request, redirect: "follow" }),
    batch,
  });
}

/** A pipe can be read only once, and a command may make several clients. */
const HEADERS = new WeakMap<Command, ReturnType<typeof rpcHeadersOf>>();

/** One of the user's nodes, with the headers for its proxy. Default: that of --rpc-url. */
export function endpointOf(
  io: CliIo,
  command: Command,
  url = globalsOf(command).rpcUrl,
  option = "--rpc-url",
): Endpoint {
  const { batch } = globalsOf(command);
  const plain = plainEndpoint(io, url, option, batch);
  if (!HEADERS.has(command))
    HEADERS.set(command, rpcHeadersOf(io, globalsOf(command).rpcHeadersFile));
  const headers = HEADERS.get(command);
  return headers === undefined ? plain : new Endpoint(url, { headers, fetch: io.fetch, batch });
}

/**
 * A client of the node that the options name.
 * @param guard refuses results of another network, and of a node that lags.
 */
export function clientOf(
  io: CliIo,
  command: Command,
  busy?: BusyRetry,
  guard?: NetworkGuard,
): RpcClient {
  const [endpoint, options] = [endpointOf(io, command), { timeoutMs: CALL_TIMEOUT_MS, busy }];
  return guard === undefined
    ? createRpcClient(endpoint, options)
    : createNetworkClient(endpoint, guard, options);
}

/** The help shows a default, and one from the environment may hold a key. */
export const urlOption = (flags: string, description: string, url: string): Option =>
  new Option(flags, description).default(url, JSON.stringify(shownUrl(url)));

/** Parses an option that may be repeated. */
export const collect = (value: string, list: readonly string[]): readonly string[] => [
  ...list,
  value,
];

/** One of `words`, as an option or argument. */
export const oneOf =
  <T extends string>(words: readonly T[]) =>
  (text: string): T => {
    const found = words.find((word) => word === text);
    if (found !== undefined) return found;
    throw new InvalidArgumentError(`expected ${words.join(" or ")}.`);
  };

/** An amount in TIME, as satoshi. */
export const amountOf = (text: string): Satoshi =>
  orThrow(parseTime(text), `amount ${JSON.stringify(text)} `);

/** Warnings go to standard error, so that standard output holds only the result. */
export function warn(io: CliIo, command: Command, message: string): void {
  const line = isJson(command)
    ? JSON.stringify({ warning: { message } })
    : `warning: ${printable(message)}`;
  io.err(`${line}\n`);
}

/** For a validator that is about to get the address of its own key as its owner. */
export const OWNER_IS_VALIDATOR_KEY =
  "its rewards, and its bond if it has one, will go to the address of this validator key. Name an address whose key is not on the node with --owner";
