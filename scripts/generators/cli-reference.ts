// docs/reference/cli.md and kubectl-timecoin.md: the commands of each program, from its command tree.

import { addDevnetCommand } from "@timecoin/node/devnet/devnet-command";
import { createProgram, DEFAULT_RPC_URL } from "@timecoin/node/internal/cli/program";
import { addRunCommands } from "@timecoin/node/internal/daemon/run-command";
import { kubectlOf } from "@timecoin/operator/internal/plugin/kubectl";
import { createPlugin } from "@timecoin/operator/internal/plugin/program";
import { EXIT_CODES } from "@timecoin/sdk/node/cli-exit-codes";
import { DAEMON_EXITS } from "@timecoin/sdk/node/daemon-exit-codes";
import { Command } from "commander";
import { code, pageHead, table } from "./markdown.ts";

const GENESIS = `## Typed values

An option or argument in seconds or milliseconds also takes a [duration](config.md#durations), such as \`1m30s\`. Whitespace around an address or a hash is ignored, and a hash may be in upper case or start with \`0x\`. If a list is truncated at its limit, a note is printed on standard error.

## Making a network by hand

Each member creates its keys and its entry, and sends only the entry, so whoever creates the network needs no private key. The proofs in an entry are valid only for this chain id.

\`\`\`sh
time-cli keys generate validator-key.json
time-cli keys generate node-key.json
time-cli genesis member --name eu-1 --chain-id demo-1 \\
  --validator-key validator-key.json --node-key node-key.json --out eu-1.json
time-cli genesis create --from genesis.yaml --out genesis.json
\`\`\`

\`\`\`yaml
# genesis.yaml; member paths are relative to this file
chainId: demo-1
profile: Testnet
members: [eu-1.json, eu-2.json, us-1.json, us-2.json]
parameters: {emptyBlockIntervalMs: 5s}   # or 5000
allocations:
- {address: TIME0…, amount: "1000000"}
\`\`\`
`;

const BY_HAND = `## Running a validator by hand

[Joining a network](../operations/joining-a-network.md#the-node) shows a \`node.yaml\`.

\`\`\`sh
timed init --config node.yaml   # once, when key and data directory are new
timed run --config node.yaml    # from then on, at every start
\`\`\`

\`timed init\` writes the sign state of a key that has signed nothing under this genesis. The node then maintains it, and it prevents double signing. A validator that finds no sign state assumes that it was lost, and [waits before it signs](signing.md). \`self.signState\` in its [status](status.md) is then \`lost\`.

- Never put \`timed init\` into a script that runs at each start: it would treat a lost sign state as a new one. Run it in the step that creates the key.
- If more than f validators of a new network were started without it, the first block is never decided. Stop each of them, run \`timed init --signed-up-to 0\`, and start it again.
- If more than f validators have lost their sign states, the chain halts. Restore the sign states only if they are the latest of these same nodes. Otherwise stop each validator and run \`timed init --signed-up-to H\`, where the key has certainly signed nothing above height H. Votes for undecided blocks count too: if H is too low, the key signs twice and is penalized.
- A full node signs nothing and needs no \`timed init\`. \`timed devnet\` and the operator run it for their own nodes.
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

The node's URL is \`-r, --rpc-url\`, or \`TIME_RPC_URL\`, or ${DEFAULT_RPC_URL}. With \`--json\`, a result is one line of JSON on standard output, and an error is \`{"error": {"code", "message", "action"}}\` on standard error.
`;

function usageOf(command: Command, parents: string): string {
  const args = command.registeredArguments.map((argument) =>
    argument.required ? `<${argument.name()}>` : `[${argument.name()}]`,
  );
  return [parents, command.name(), ...args].join(" ");
}

function sections(
  command: Command,
  parents: string,
  isShown: (long: string | undefined) => boolean = () => true,
): readonly string[] {
  const path = `${parents} ${command.name()}`;
  if (command.commands.length > 0) {
    return command.commands.flatMap((child) => sections(child, path, isShown));
  }
  const shown = command.options.filter(({ long }) => isShown(long));
  const options = shown.map(({ flags, description, defaultValue, mandatory }) => [
    code(flags),
    description,
    mandatory ? "**required**" : defaultOf(defaultValue as unknown),
  ]);
  const rows =
    options.length === 0 ? "" : `\n${table(["option", "meaning", "default"], options)}\n`;
  const alias = command.alias() === undefined ? "" : ` Also \`${command.alias()}\`.`;
  return [`### ${usageOf(command, parents)}\n\n${command.description()}.${alias}\n${rows}`];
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
  addDevnetCommand(timed, "timed");
  return timed.commands.flatMap((command) =>
    sections(
      command,
      "timed",
      (long) => !CONFIGURED.includes(command.name()) || OWN_OPTIONS.includes(long ?? ""),
    ),
  );
}

export function cliReference(): string {
  const program = createProgram(NO_IO, "");
  const rowsOf = (codes: typeof EXIT_CODES | typeof DAEMON_EXITS) =>
    Object.values(codes).map(({ number, meaning }) => [String(number), meaning]);
  return [
    pageHead("time-cli", "node/src/cli/program.ts", INTRO),
    "## Commands\n",
    ...program.commands.flatMap((command) => sections(command, "time-cli")),
    "## Commands of timed\n",
    "`run`, `init` and `config` also take each key of the [configuration](config.md) as an option.\n",
    ...timedSections(),
    GENESIS,
    BY_HAND,
    `## Exit codes\n\n${table(["code", "meaning"], rowsOf(EXIT_CODES))}\n`,
    `## Exit codes of timed\n\n${table(["code", "meaning"], rowsOf(DAEMON_EXITS))}\n`,
  ].join("\n");
}

const PLUGIN_INTRO = `[The guide](../operations/plugin.md) explains how to install it. The exit code is 0 for success, 1 for an [error](errors.md#plugin), and 2 for an invalid command line. \`chaos run\` has [its own](../chaos/faults.md#what-the-verdict-means).`;

export function pluginReference(): string {
  const program = createPlugin({ connect: kubectlOf, out: () => undefined, err: () => undefined });
  const options = program.options.map(({ flags, description }) => [code(flags), description]);
  return [
    pageHead(program.name(), "operator/src/plugin/program.ts", PLUGIN_INTRO),
    `${table(["option of all commands", "meaning"], options)}\n`,
    "## Commands\n",
    ...program.commands.flatMap((command) => sections(command, program.name())),
  ].join("\n");
}
