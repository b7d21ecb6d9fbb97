// `time-cli log-level`: shows or sets the log level of one node, or of the nodes of a devnet, through the admin API.
// A devnet's directory has the address and the token of each node. A node that fails does not stop the others.

import { existsSync } from "node:fs";
import { CodedError } from "@timecoin/protocol/types/errors";
import { LOG_LEVELS, type LogLevel } from "@timecoin/protocol/types/log-level";
import {
  FOR_NEEDS_LEVEL,
  levelArgument,
  levelDurationOption,
} from "@timecoin/runtime/level-options";
import { type AdminCall, callAdmin } from "@timecoin/sdk/client/admin-client";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import type { Command } from "commander";
import { adminUrlOf, devnetPaths, type NodePlan } from "../../devnet/devnet-plan.ts";
import type { CliIo } from "../cli-io.ts";
import { addAdminOptions, adminTargetOf } from "./admin-options.ts";
import { show } from "./command-tools.ts";

interface LevelOptions {
  /** In milliseconds. */
  readonly for?: number;
  readonly devnet?: string;
  readonly node?: string;
}

const NO_TARGET =
  "required option '--token-file <file>' not specified. For a devnet, pass --devnet DIR instead: `timed devnet` prints the whole command";
/** Options that name one node. Their variables are ignored with --devnet. */
const OF_ONE_NODE = ["adminUrl", "tokenFile", "nodeId"];

function callOf(level: LogLevel | undefined, durationMs: number | undefined): AdminCall {
  const path = "/log-level";
  if (level !== undefined) return { method: "PUT", path, body: { level, durationMs } };
  if (durationMs !== undefined) throw new CodedError("CLI_USAGE", FOR_NEEDS_LEVEL);
  return { method: "GET", path };
}

async function nodesOf(directory: string, only: string | undefined): Promise<readonly NodePlan[]> {
  const paths = devnetPaths(directory);
  // Loaded lazily: it brings the code that writes a devnet.
  const { readDevnet } = await import("../../devnet/devnet-files.ts");
  const plan = existsSync(paths.plan) ? readDevnet(directory) : undefined;
  if (plan === undefined)
    throw new CodedError("CLI_FILE", `${directory} holds no devnet: it has no devnet.json`);
  const nodes = plan.nodes.filter(({ name }) => only === undefined || name === only.toLowerCase());
  if (nodes.length === 0) {
    const names = plan.nodes.map(({ name }) => name).join(", ");
    throw new CodedError("CLI_USAGE", `the devnet has no node ${only}, only ${names}`);
  }
  if (!plan.nodes.some(({ name }) => existsSync(paths.adminToken(name)))) {
    const reason = `the nodes in ${directory} have no admin token, because an older version made this devnet. Make a new one`;
    throw new CodedError("CLI_FILE", reason);
  }
  return nodes;
}

interface Outcome {
  readonly node: string;
  readonly state?: object;
  readonly failure?: CodedError | RemoteError;
}

async function callNode(directory: string, node: NodePlan, call: AdminCall): Promise<Outcome> {
  const tokenFile = devnetPaths(directory).adminToken(node.name);
  try {
    const state = await callAdmin({ url: adminUrlOf(node), tokenFile, nodeId: undefined }, call);
    return { node: node.name, state: state as object };
  } catch (failure) {
    if (!(failure instanceof CodedError || failure instanceof RemoteError)) throw failure;
    return { node: node.name, failure };
  }
}

async function onDevnet(io: CliIo, command: Command, directory: string, call: AdminCall) {
  if (OF_ONE_NODE.some((name) => command.getOptionValueSource(name) === "cli")) {
    const reason = "--devnet takes the place of --admin-url, --token-file and --node-id";
    throw new CodedError("CLI_USAGE", reason);
  }
  const nodes = await nodesOf(directory, command.opts<LevelOptions>().node);
  const outcomes = await Promise.all(nodes.map((node) => callNode(directory, node, call)));
  const rows = outcomes.map(({ node, state, failure }) =>
    failure === undefined ? { node, ...state } : { node, error: failure.message },
  );
  show(io, command, rows);
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  const first = failed[0]?.failure;
  if (first === undefined) return;
  // A node that did not respond may still have received the change.
  const what = call.method === "PUT" ? "change was not confirmed" : "level was not read";
  const message = `the ${what} on ${failed.map(({ node }) => node).join(", ")}`;
  const action = `Read the log in each such node's directory. If the devnet is not running, \`timed devnet --dir ${directory}\` starts it.`;
  throw new RemoteError(first.code, message, action);
}

export function addLogLevelCommand(program: Command, io: CliIo): void {
  const command = program
    .command("log-level")
    .description("show or set the log level")
    .argument("[level]", LOG_LEVELS.join(", "), levelArgument);
  addAdminOptions(command, io, false)
    .addOption(levelDurationOption())
    .option("--devnet <directory>", "all nodes of this devnet; needs no --token-file")
    .option("--node <name>", "only this node of the devnet, such as node-2")
    .action(async (level: LogLevel | undefined, options: LevelOptions) => {
      const call = callOf(level, options.for);
      if (options.devnet !== undefined) return await onDevnet(io, command, options.devnet, call);
      if (options.node !== undefined) throw new CodedError("CLI_USAGE", "--node needs --devnet");
      const target = adminTargetOf(command);
      if (target === undefined) throw new CodedError("CLI_USAGE", NO_TARGET);
      return show(io, command, await callAdmin(target, call));
    });
}
