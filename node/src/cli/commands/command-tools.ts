// Shared by the commands of time-cli: output, the RPC client, and argument parsers.

import { parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { formatForPeople, printable } from "@timecoin/runtime/pure/print";
import { refuseCredentials } from "@timecoin/sdk/refuse-credentials";
import type { BusyRetry } from "@timecoin/sdk/retry-busy";
import { createRpcClient, type RpcClient } from "@timecoin/sdk/rpc-client";
import { type Command, InvalidArgumentError } from "commander";
import type { CliIo, GlobalOptions } from "../cli-io.ts";

/** RPC timeout; longer than the 15 s of one waiting call. */
const CALL_TIMEOUT_MS = 30_000;

/** The options that every command inherits. */
const globalsOf = (command: Command): GlobalOptions => command.optsWithGlobals<GlobalOptions>();

export const isJson = (command: Command): boolean => globalsOf(command).json;

/** Prints a result: as JSON for programs, or as `text` (or aligned lines) for people. */
export function show(io: CliIo, command: Command, result: unknown, text?: string): void {
  const { json } = globalsOf(command);
  io.out(json ? `${JSON.stringify(result)}\n` : (text ?? formatForPeople(result)));
}

/** @throws CodedError CLI_USAGE if the URL is not a valid RPC URL. */
export function checkRpcUrl(url: string, option: string): void {
  refuseCredentials(url, option);
  if (URL.canParse(url) && /^https?:/.test(url)) return;
  throw new CodedError("CLI_USAGE", `${option}: ${url} is not an http:// or https:// URL`);
}

/** A client of the node that the options name. */
export function clientOf(io: CliIo, command: Command, busy?: BusyRetry): RpcClient {
  const { rpcUrl } = globalsOf(command);
  checkRpcUrl(rpcUrl, "--rpc-url");
  return createRpcClient(rpcUrl, { fetch: io.fetch, timeoutMs: CALL_TIMEOUT_MS, busy });
}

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
