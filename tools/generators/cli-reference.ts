// docs/reference/cli.md and kubectl-timecoin.md: the commands of each program, from its command tree.

import { addBackupCommands } from "@timecoin/node/backup/backup-command";
import { addStateCommands } from "@timecoin/node/backup/state/state-command";
import { createProgram, DEFAULT_RPC_URL } from "@timecoin/node/cli/program";
import { addRunCommands } from "@timecoin/node/daemon/run-command";
import { addDevnetCommand } from "@timecoin/node/devnet/devnet-command";
import { addFaucetCommand } from "@timecoin/node/faucet/faucet-command";
import { addSignerCommand } from "@timecoin/node/signer/signer-command";
import { createClusterAccess } from "@timecoin/operator/plugin/kubectl";
import { createPlugin } from "@timecoin/operator/plugin/program";
import { EXIT_CODES } from "@timecoin/runtime/daemon/cli-exit-codes";
import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { Command, type Option } from "commander";
import { commandSections, leavesOf, type OptionGroups, optionEntry } from "./command-sections.ts";
import { entryList, pageHead, table } from "./markdown.ts";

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

A source with \`nonce\` and \`timeMs\` always gives the same genesis, so a source with a \`nonce\` must name its \`rulesVersion\`. Except on a Devnet, a source with a \`nonce\` or with rules version 1 or 2 must name its \`admissionKey\`.
`;

const BY_HAND = `## Running a validator by hand

Start from the example [node.yaml](../examples/node.yaml), and add \`keys.validatorKeyFile\`.

\`\`\`sh
timed init --config node.yaml   # once, when key and data directory are new
timed run --config node.yaml    # from then on, at every start
\`\`\`

\`timed init\` records that the key has signed nothing under this genesis. Run it in the step that creates the key, and never at each start. A full node does not need it, and neither does a validator that joins a running chain. [The signing rules](signing.md) explain why, and what to do if a validator started without it.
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

const INTRO = `\`time-cli\` creates keys and genesis files, sends payments, and queries a node. Private keys never leave the process, and key files are written with mode 0600. \`send --genesis FILE\` also pins the network.

The node's URL is \`-r, --rpc-url\`, or \`TIME_RPC_URL\`, or ${DEFAULT_RPC_URL}. For a node behind a login, see [proxies](../guides/applications/proxies.md#time-cli). With \`--json\`, a result is one line of JSON on standard output, and an error is \`{"error": {"code", "message", "action"}}\` on standard error. That stream also has warnings and progress, each as one line of JSON before any error.
`;

const ADMIN_INTRO = `These call the [admin API](admin.md). \`list-banned\` also works without the token, as do \`get-balance\` and \`list-unspent\` with an address, and \`log-level --devnet\` finds the tokens itself.
`;

/** These take each configuration key as an option, which config.md lists. */
const CONFIGURED = ["run", "init", "config"];
const OWN_OPTIONS = ["--config", "--init", "--signed-up-to"];

const OPTION_GROUPS: OptionGroups = {
  "Transaction options": [
    "--passphrase-file",
    "--fee",
    "--max-fee",
    "--genesis",
    "--trust-node",
    "--signer-identity",
    "--no-wait",
    "--timeout",
    "--preview",
    "--dry-run",
    "--sign-only",
  ],
  "Devnet options": [
    "--base-port",
    "--host",
    "--set",
    "--parameter",
    "--state",
    "--block-interval",
    "--block-budget",
    "--log-level",
    "--cors-origin",
  ],
  "Bucket options": [
    "--region",
    "--address-style",
    "--ca-file",
    "--credentials-dir",
    "--sts-endpoint",
    "--role-arn",
    "--web-identity-token-file",
    "--proxy",
    "--connect-timeout",
    "--sse",
    "--sse-kms-key-id",
    "--json",
    "--report-file",
  ],
  "Retention options": ["--keep", "--keep-for", "--discard-old-blocks", "--series"],
  "Restore options": ["--id", "--until-height", "--to-time", "--last-hash", "--signer"],
};

/** The daemon's own commands; node/src/timed.ts adds the same. */
function timedCommands(): readonly Command[] {
  const timed = new Command("timed");
  addRunCommands(timed);
  addBackupCommands(timed);
  addStateCommands(timed);
  addDevnetCommand(timed, "timed");
  addFaucetCommand(timed);
  addSignerCommand(timed);
  return leavesOf(timed);
}

const shownOptions = (command: Command): readonly Option[] =>
  command.parent?.name() === "timed" && CONFIGURED.includes(command.name())
    ? command.options.filter(({ long = "" }) => OWN_OPTIONS.includes(long))
    : command.options;

function groupOf({ options, parent }: Command): "rpc" | "admin" | "other" {
  const has = (flag: string): boolean => options.some(({ long }) => long === flag);
  if (has("--admin-url") && !has("--key")) return "admin";
  return options.length === 0 && parent?.parent === null ? "rpc" : "other";
}

export function cliReference(): string {
  const rowsOf = (codes: typeof EXIT_CODES | typeof DAEMON_EXITS) =>
    Object.values(codes).map(({ number, meaning }) => [String(number), meaning]);
  const program = createProgram(NO_IO, "");
  const [cli, timed] = [leavesOf(program), timedCommands()];
  const { rpc = [], admin = [], other = [] } = Object.groupBy(cli, groupOf);
  const { sectionOf, sharedOptions } = commandSections(
    [...cli, ...timed],
    OPTION_GROUPS,
    shownOptions,
  );
  return [
    pageHead("time-cli and timed", "node/src/cli/program.ts", INTRO),
    "## Options of all time-cli commands\n",
    entryList(program.options.map((option) => optionEntry("all", option))),
    "## Commands\n",
    ...other.map(sectionOf),
    "## RPC commands\n",
    ...rpc.map(sectionOf),
    "## Admin commands\n",
    ADMIN_INTRO,
    ...admin.map(sectionOf),
    "## Commands of timed\n",
    "`run`, `init` and `config` also take each key of the [configuration](config.md) as an option.\n",
    ...timed.map(sectionOf),
    sharedOptions,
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
  const commands = leavesOf(program);
  const { sectionOf, sharedOptions } = commandSections(commands, {
    "Options for keys in a bucket": [
      "--identity",
      "--genesis-hash",
      "--credentials-dir",
      "--node-id",
      "--manifest",
    ],
  });
  return [
    pageHead(program.name(), "operator/src/plugin/program.ts", PLUGIN_INTRO),
    "## Options of all commands\n",
    entryList(program.options.map((option) => optionEntry("all", option))),
    "## Commands\n",
    ...commands.map(sectionOf),
    sharedOptions,
  ].join("\n");
}
