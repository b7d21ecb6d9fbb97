// The options that describe a devnet, for commander. `timed devnet`, `chaos run` and `chaos compare` all take them.
// Names and values are checked later (network-setup.ts), because the schemas take long to load.

import { isIPv4 } from "node:net";
import { millisecondsOption } from "@timecoin/runtime/duration-option";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, InvalidArgumentError, Option } from "commander";
import { corsOriginOption } from "../faucet/cors-option.ts";

/** Values by name, as the user has typed them. */
export type Assignments = Readonly<Record<string, string>>;

const LOG_LEVELS = ["debug", "info", "warn", "error"] as const;
export type DevnetLogLevel = (typeof LOG_LEVELS)[number];

export interface NetworkOptions {
  readonly validators: number;
  /** Exactly these ports from here up; the first free ones if absent. */
  readonly basePort?: number | undefined;
  /** The address of the RPC and operations ports, and of the faucet, during this run. Loopback if absent. */
  readonly host?: string | undefined;
  /** Keys of every node's configuration, during this run. */
  readonly settings?: Assignments | undefined;
  /** Parameters of a new genesis. */
  readonly parameters?: Assignments | undefined;
  /** The directory of a state that a new devnet inherits. */
  readonly state?: string | undefined;
  readonly logLevel?: DevnetLogLevel | undefined;
}

function addAssignment(text: string, before: Assignments = {}): Assignments {
  const [, name, value] = /^\s*([^=\s]+)\s*=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError("expected NAME=VALUE.");
  return { ...before, [name]: value.trim() };
}

export const assignmentOption = (flags: string, description: string): Option =>
  new Option(flags, `${description}; may be repeated`).argParser(addAssignment);

function parseHost(text: string): string {
  if (isIPv4(text)) return text;
  throw new InvalidArgumentError("expected an IPv4 address, such as 0.0.0.0.");
}

export const validatorsOption = (max: number): Option =>
  new Option("-n, --validators <count>", `number of validators, 1 to ${max}`)
    .argParser(wholeNumber(1, max))
    .default(4);

export const networkOptions = (maxValidators: number): readonly Option[] => [
  validatorsOption(maxValidators),
  new Option(
    "--base-port <port>",
    "first port of the range to use; defaults to a free range",
  ).argParser(wholeNumber(1, 64_000)),
  new Option(
    "--host <address>",
    "listen for clients on this address instead of loopback, such as 0.0.0.0 in a container",
  ).argParser(parseHost),
  assignmentOption("--set <key=value>", "a setting of every node, such as mempool.maxTxs=1000"),
  assignmentOption("--parameter <name=value>", "a parameter of the genesis, such as minFee=5000"),
  new Option(
    "--state <directory>",
    "inherit the coins and rules that `timed state create` has written",
  ),
  new Option("--block-interval <ms>", "time between empty blocks").argParser(
    millisecondsOption(1, 3_600_000),
  ),
  new Option(
    "--block-budget <ms>",
    "time for a block's transactions under load; more than 1000 gives larger blocks and later finality",
  ).argParser(millisecondsOption(1_000, 5_000)),
  new Option("--log-level <level>", "log level of the nodes").choices(LOG_LEVELS).default("info"),
  corsOriginOption("the nodes and the faucet"),
];

interface Given extends Omit<NetworkOptions, "settings" | "parameters"> {
  readonly set?: Assignments;
  readonly parameter?: Assignments;
  readonly blockInterval?: number;
  readonly blockBudget?: number;
  readonly corsOrigin?: readonly string[];
}

/** Three options are short forms of `--set` and `--parameter`. */
export function readNetworkOptions(command: Command): NetworkOptions {
  const { validators, basePort, host, state, logLevel, ...given } = command.opts<Given>();
  const { blockInterval, blockBudget, corsOrigin } = given;
  const settings = {
    ...(blockBudget !== undefined && { "consensus.blockBudgetMs": `${blockBudget}` }),
    ...(corsOrigin && { "rpc.corsOrigins": corsOrigin.join(",") }),
    ...given.set,
  };
  const parameters = {
    ...(blockInterval !== undefined && { emptyBlockIntervalMs: `${blockInterval}` }),
    ...given.parameter,
  };
  return { validators, basePort, host, state, logLevel, settings, parameters };
}

/** The flags that the user has typed, of the options with these attribute names. */
export const typedFlags = (command: Command, names: readonly string[]): readonly string[] =>
  command.options
    .filter((option) => names.includes(option.attributeName()))
    .filter((option) => command.getOptionValueSource(option.attributeName()) === "cli")
    .map((option) => option.long ?? option.flags);
