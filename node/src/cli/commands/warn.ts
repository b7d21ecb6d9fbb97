// Warnings of commands that go on: on standard error, so that standard output stays the result.

import { printable } from "@timecoin/runtime/pure/print";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { isJson } from "./command-tools.ts";

export function warn(io: CliIo, command: Command, message: string): void {
  const line = isJson(command)
    ? JSON.stringify({ warning: { message } })
    : `warning: ${printable(message)}`;
  io.err(`${line}\n`);
}

/** For a validator that is about to get the address of its own key as its owner. */
export const OWNER_IS_VALIDATOR_KEY =
  "its rewards, and its bond if it has one, will go to the address of this validator key, also after a change of the key. Name an address whose key is not on the node with --owner";
