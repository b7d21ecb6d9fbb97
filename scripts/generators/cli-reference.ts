// docs/reference/cli.md and kubectl-timecoin.md: the commands of each program, from its command tree.

import { addDevnetCommand } from "@timecoin/node/devnet/devnet-command";
import { addBackupCommands } from "@timecoin/node/internal/backup/backup-command";
import { addStateCommands } from "@timecoin/node/internal/backup/state/state-command";
import { createProgram, DEFAULT_RPC_URL } from "@timecoin/node/internal/cli/program";
import { addRunCommands } from "@timecoin/node/internal/daemon/run-command";
import { addFaucetCommand } from "@timecoin/node/internal/faucet/faucet-command";
import { addSignerCommand } from "@timecoin/node/internal/signer/signer-command";
import { createClusterAccess } from "@timecoin/operator/internal/plugin/kubectl";
import { createPlugin } from "@timecoin/operator/internal/plugin/program";
import { EXIT_CODES } from "@timecoin/sdk/node/cli-exit-codes";
import { DAEMON_EXITS } from "@timecoin/sdk/node/daemon-exit-codes";
import { Command, type Option } from "commander";
import { code, pageHead, table } from "./markdown.ts";

const GENESIS = `## Typed values

An option or argument in seconds or milliseconds also takes a [duration](config.md#durations), such as \`1m30s\`. Whitespace around an address or a hash is ignored, and a hash may be in upper case or start with \`0x\`. If a list is truncated at its limit, a note is printed on standard error.

## Making a network by hand

Each member creates its keys and its entry, and sends only the entry, so whoever creates the network needs no private key. The proofs in an entry are valid only for this chain id. They cover neither owner nor tier, so each member checks the result with \`time-cli genesis inspect genesis.json --member FILE\`. Parties that do not trust each other [found a chain together](../guides/consortium/consortium-founding.md).

\`\`\`sh
time-cli keys generate validator-key.json
time-cli keys generate node-key.json
time-cli genesis member --name eu-1 --chain-id demo-1 --owner TIME0… \\
  --validator-key validator-key.json --node-key node-key.json --out eu-1.json
time-cli genesis create --from genesis.yaml --out genesis.json
\`\`\`

\`\`\`yaml
# genesis.yaml; member paths are relative to this file
chainId: demo-1
profile: Testnet
members: [eu-1.json, eu-2.json, us-1.json, us-2.json]
parameters:
  emptyBlockIntervalMs: 5s   # or 5000
  admissionKey: vote         # the default; or a public key, or anyone
allocations:
- {address: TIME0…, amount: "1000000"}
\`\`\`

A source with \`nonce\` and \`timeMs\` always gives the same genesis. Except on a Devnet, a source with a \`nonce\` or with rules version 1 or 2 must name its \`admissionKey\`.
`;

const BY_HAND = `## Running a validator by hand

Start from the example [node.yaml](../examples/node.yaml), and add \`keys.validatorKeyFile\`.

\`\`\`sh
timed init --config node.yaml   # once, when key and data directory are new
timed run --config node.yaml    # from then on, at every start
\`\`\`

\`timed init\` records that the key has signed nothing under this genesis. Run it in the step that creates the key, and never at each start. A full node does not need it. [The signing rules](signing.md) explain why, and what to do if a validator started without it.
`;

/** I/O that does nothing, since the command tree is only read. */
const NO_IO = {
  env: {},
  out: () => undefined,
  err: () => undefined,
  handedOver: () => undefined,
  fetch: globalThis.fetch,
  randomBytes: (sizeBytes: number) => new Uint8Array(sizeBytes),
  nowMs: () => 0,
  monotonicMs: () => 0,
  pause: () => Promise.resolve(),
  timedEntry: "",
};

const INTRO = `\`time-cli\` creates keys and genesis files, sends payments, and queries a node. Private keys never leave the process, and key files are written with mode 0600. The coin values that a node reports are verified before the coins are spent. \`send --genesis FILE\` also pins the network.

The node's URL is \`-r, --rpc-url\`, or \`TIME_RPC_URL\`, or ${DEFAULT_RPC_URL}. For a node behind a login, see [proxies](../guides/applications/proxies.md#time-cli). With \`--json\`, a result is one line of JSON on standard output, and an error is \`{"error": {"code", "message", "action"}}\` on standard error. That stream also has warnings and progress, each as one line of JSON before any error.
`;

const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;

function usageOf(command: Command): string {
  const args = command.registeredArguments.map((argument) =>
    argument.required ? `<${argument.name()}>` : `[${argument.name()}]`,
  );
  return [pathOf(command), ...args].join(" ");
}

const leavesOf = (command: Command): readonly Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);

function optionTable(options: readonly Option[]): string {
  const rows = options.map(({ flags, description, defaultValue, mandatory }) => [
    code(flags),
    description,
    mandatory ? "**required**" : defaultOf(defaultValue as unknown),
  ]);
  return rows.length === 0 ? "" : `\n${table(["option", "meaning", "default"], rows)}\n`;
}

function section(command: Command, options = command.options, note = ""): string {
  const alias = command.alias() === undefined ? "" : ` Also \`${command.alias()}\`.`;
  return `### ${usageOf(command)}\n\n${command.description()}.${alias}${note}\n${optionTable(options)}`;
}

const defaultOf = (value: unknown): string =>
  value === undefined || value === false || (Array.isArray(value) && value.length === 0)
    ? ""
    : code(JSON.stringify(value));

/** These take each configuration key as an option, which config.md lists. */
const CONFIGURED = ["run", "init", "config"];
const OWN_OPTIONS = ["--config", "--init", "--signed-up-to"];

/** The daemon's own commands; node/src/timed.ts adds the same. */
function timedSections(): readonly string[] {
  const timed = new Command("timed");
  addRunCommands(timed);
  addBackupCommands(timed);
  addStateCommands(timed);
  addDevnetCommand(timed, "timed");
  addFaucetCommand(timed);
  addSignerCommand(timed);
  return leavesOf(timed).map((command) =>
    CONFIGURED.includes(command.name())
      ? section(
          command,
          command.options.filter(({ long = "" }) => OWN_OPTIONS.includes(long)),
        )
      : section(command),
  );
}

/** The options that `command` has in addition to `shared`, or undefined if it lacks one of those. */
function optionsBeyond(command: Command, shared: readonly Option[]): readonly Option[] | undefined {
  const own = command.options.filter(({ long }) => !shared.some((option) => option.long === long));
  return own.length === command.options.length - shared.length ? own : undefined;
}

/** Queries and admin commands are table rows, and options that many commands share are listed once. */
function cliSections(program: Command): readonly string[] {
  const commands = leavesOf(program);
  const optionsOf = (name: string) => commands.find((one) => one.name() === name)?.options ?? [];
  const [payment, admin] = [optionsOf("send"), optionsOf("reload")];
  const queries = commands.filter((one) => one.parent === program && one.options.length === 0);
  const admins = commands.filter((one) => optionsBeyond(one, admin) !== undefined);
  const others = commands.filter((one) => !queries.includes(one) && !admins.includes(one));
  const rowOf = (command: Command): string[] => {
    const own = (optionsBeyond(command, admin) ?? []).map(
      ({ flags, description, defaultValue }) => {
        const fallback = defaultOf(defaultValue as unknown);
        return `. ${code(flags)}: ${description}${fallback === "" ? "" : ` (default ${fallback})`}`;
      },
    );
    return [code(usageOf(command)), [command.description(), ...own].join("")];
  };
  return [
    "## Commands\n",
    ...others.map((command) => {
      const own = command.name() === "send" ? undefined : optionsBeyond(command, payment);
      return section(
        command,
        own,
        own === undefined ? "" : " It also takes the options of `send`.",
      );
    }),
    `## RPC commands\n\n${table(["command", "meaning"], queries.map(rowOf))}\n`,
    "## Admin commands\n",
    `These call the [admin API](admin.md). \`list-banned\` also works without the token, as do \`get-balance\` and \`list-unspent\` with an address, and \`log-level --devnet\` finds the tokens itself.\n${optionTable(admin)}`,
    `${table(["command", "meaning"], admins.map(rowOf))}\n`,
  ];
}

export function cliReference(): string {
  const rowsOf = (codes: typeof EXIT_CODES | typeof DAEMON_EXITS) =>
    Object.values(codes).map(({ number, meaning }) => [String(number), meaning]);
  return [
    pageHead("time-cli", "node/src/cli/program.ts", INTRO),
    ...cliSections(createProgram(NO_IO, "")),
    "## Commands of timed\n",
    "`run`, `init` and `config` also take each key of the [configuration](config.md) as an option.\n",
    ...timedSections(),
    GENESIS,
    BY_HAND,
    `## Exit codes\n\n${table(["code", "meaning"], rowsOf(EXIT_CODES))}\n`,
    `## Exit codes of timed\n\n${table(["code", "meaning"], rowsOf(DAEMON_EXITS))}\n`,
  ].join("\n");
}

const PLUGIN_INTRO = `[The guide](../guides/kubernetes/plugin.md) explains how to install it. The exit code is 0 for success, 1 for an [error](errors.md#plugin), and 2 for an invalid command line. \`chaos run\` has [its own](../guides/testing/report.md#what-the-verdict-means), and \`chaos validate\` exits with 2 for an invalid experiment and 3 for an unreadable file.`;

export function pluginReference(): string {
  const ignore = (): void => undefined;
  const program = createPlugin({ ...createClusterAccess(ignore), out: ignore, err: ignore });
  const options = program.options.map(({ flags, description }) => [code(flags), description]);
  return [
    pageHead(program.name(), "operator/src/plugin/program.ts", PLUGIN_INTRO),
    `${table(["option of all commands", "meaning"], options)}\n`,
    "## Commands\n",
    ...leavesOf(program).map((command) => section(command)),
  ].join("\n");
}
