// The options that select a node's admin API and its token.

import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { type AdminCall, type AdminTarget, callAdmin } from "@timecoin/sdk/client/admin-client";
import { type RpcClient, resultOf } from "@timecoin/sdk/client/rpc-client";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { show } from "./command-tools.ts";

const DEFAULT_ADMIN_URL = "https://127.0.0.1:24104";
const TOKEN_FILE = "the node's admin.tokenFile (or TIME_ADMIN_TOKEN_FILE)";

interface AdminOptions {
  readonly adminUrl: string;
  readonly tokenFile?: string;
  readonly nodeId?: string;
}

/** Without `isNeeded`, the token is optional. */
export function addAdminOptions(command: Command, { env }: CliIo, isNeeded: boolean): Command {
  const tokenFile = env.TIME_ADMIN_TOKEN_FILE || undefined;
  command
    .option(
      "--admin-url <url>",
      "the node's admin API (or TIME_ADMIN_URL)",
      env.TIME_ADMIN_URL?.trim() || DEFAULT_ADMIN_URL,
    )
    .option(
      "--node-id <id>",
      "expected node id (or TIME_NODE_ID); required for a remote node",
      env.TIME_NODE_ID?.trim() || undefined,
    );
  return isNeeded && tokenFile === undefined
    ? command.requiredOption("--token-file <file>", TOKEN_FILE)
    : command.option("--token-file <file>", TOKEN_FILE, tokenFile);
}

/** The admin API to call; undefined if no token was given. */
export function adminTargetOf(command: Command): AdminTarget | undefined {
  const { adminUrl, tokenFile, nodeId } = command.opts<AdminOptions>();
  return tokenFile === undefined ? undefined : { url: adminUrl, tokenFile, nodeId };
}

/** A client of the RPC behind the admin token. @throws CodedError CLI_USAGE with `advice` if no token was given. */
export function adminRpcOf(command: Command, advice: string): RpcClient {
  const target = adminTargetOf(command);
  if (target === undefined) throw new CodedError("CLI_USAGE", advice);
  return {
    url: target.url,
    async call(method, params) {
      const body = { jsonrpc: "2.0", id: 1, method, params };
      const response = await callAdmin(target, { method: "POST", path: "/rpc", body });
      return resultOf(JSON.stringify(response), target.url);
    },
  };
}

/** A command of the admin API; `calls` builds the request from its arguments and options. */
export function addAdminCommand(
  program: Command,
  io: CliIo,
  [usage, description]: readonly [string, string],
  calls: (command: Command) => AdminCall,
): Command {
  const command = addAdminOptions(program.command(usage).description(description), io, true);
  return command.action(async () => {
    const target = adminTargetOf(command);
    invariant(target !== undefined, "the token file is required");
    show(io, command, await callAdmin(target, calls(command)));
  });
}
