/** The commands of `kubectl timecoin`, one row each. docs/reference/kubectl-timecoin.md is generated from them. */
import { inspect } from "node:util";
import { showScenarios } from "@timecoin/chaos/scenarios";
import { CodedError } from "@timecoin/protocol/types/errors";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import { addApplicationOptions, applicationCommandOf } from "@timecoin/runtime/application-options";
import { manualHelp } from "@timecoin/runtime/manual-help";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import { Command, CommanderError, Option } from "commander";
import manifest from "../../package.json" with { type: "json" };
import { MEMBER_LABEL, NETWORK_LABEL } from "../desired/labels.ts";
import { podName } from "../desired/names.ts";
import { backUp } from "./backup/backup.ts";
import { fence, hold, promote, restart, resume } from "./changes.ts";
import { exitCodeWithoutVerdict } from "./chaos-report.ts";
import { type ChaosRun, runChaos } from "./chaos-run.ts";
import { type ChaosValidation, validateChaos } from "./chaos-validate.ts";
import { completionsOf } from "./completion.ts";
import { addConsole } from "./console/console-command.ts";
import { addConsortium } from "./consortium/consortium-command.ts";
import { diagnose } from "./diagnose.ts";
import type { Dialog } from "./dialog.ts";
import { PluginError } from "./errors.ts";
import { fund } from "./fund.ts";
import { addIncidentCommands } from "./incident-commands.ts";
import { importKeys } from "./keys/import-keys.ts";
import { exportKey, showKeys } from "./keys/keys.ts";
import type { ClusterAccess, Target } from "./kubectl.ts";
import { operatorOf } from "./log-level.ts";
import { addLogLevel } from "./log-level-command.ts";
import type { Output } from "./output.ts";
import { type Proposal, showPlan } from "./preview.ts";
import type { RehearsalFlags } from "./rehearse/rehearsal-plan.ts";
import { rehearse } from "./rehearse/rehearse.ts";
import { rehearseCommandOf } from "./rehearse/rehearse-command.ts";
import { showStatus } from "./status.ts";
import { forCluster } from "./suggestions.ts";
import { showTop } from "./top.ts";
import { memberNamed, type View, viewOf } from "./view.ts";

export interface PluginIo {
  readonly connect: ClusterAccess["connect"];
  /** Without it, questions name only what the user has passed. */
  readonly resolve?: ClusterAccess["resolve"];
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Reads the answer to a question. Without it, the answer is no. */
  readonly readLine?: () => Promise<string>;
}

/** The options of all commands, and the member argument. */
interface CommandOptions extends Proposal, Target {
  readonly member: string | undefined;
  readonly json?: true;
  readonly lift?: true;
  readonly export?: string;
  /** A boolean flag for `keys`, and a file for `import`. */
  readonly nodeKey?: true | string;
  readonly validatorKey?: string;
  readonly out?: string;
  readonly tail?: string;
  readonly follow?: true;
  readonly previous?: true;
}

interface Row {
  readonly usage: string;
  readonly what: string;
  readonly options?: readonly Option[];
  readonly run: (
    view: View,
    given: CommandOptions,
    io: PluginIo,
  ) => Output | Promise<Output | undefined>;
}

/** The headings of the help, with their commands. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  "Inspect a network:": ["status", "top", "logs", "log-level", "diagnose", "console"],
  "Change a network:": ["plan", "hold", "promote", "resume", "restart", "fence", "consortium"],
  "Back up and recover:": ["backup", "backups", "restore", "recover-quorum", "task", "approve"],
  "Manage keys:": [
    "keys",
    "import",
    "save-keys",
    "check-keys",
    "restore-keys",
    "reencrypt-keys",
    "rotate-key",
    "declare-lost",
  ],
  "Test a network:": ["fund", "chaos", "rehearse"],
};

const COMMANDS: readonly Row[] = [
  {
    usage: "status <network>",
    what: "show the members as a tree, the margin, and what the network is waiting for",
    run: showStatus,
  },
  {
    usage: "plan <network>",
    what: "show which members the spec, or a change to it, would stop, and in which order; changes nothing",
    options: [
      new Option("--tag <tag>", "with this image tag, or TAG@sha256:…").conflicts([
        "patch",
        "filename",
      ]),
      new Option("-p, --patch <json>", "with this merge patch").conflicts("filename"),
      new Option("-f, --filename <file>", "with the network in this file"),
    ],
    run: showPlan,
  },
  { usage: "hold <network>", what: "roll a new image out to its canaries only", run: hold },
  {
    usage: "promote <network>",
    what: "roll the spec's image out to all members, despite a hold or a failure",
    run: promote,
  },
  {
    usage: "resume <network>",
    what: "end the hold of upgrades, for this image and later ones; does not end a suspension",
    run: resume,
  },
  {
    usage: "restart <network> [member]",
    what: "restart one member or all, each once the chain can spare it",
    run: (view, { member }) => restart(view, member),
  },
  {
    usage: "fence <network> <member>",
    what: "stop a validator once the chain can spare it, and keep it stopped",
    options: [new Option("--lift", "let it run again")],
    run: (view, { member = "", lift }) => fence(view, member, lift === true),
  },
  {
    usage: "backup <network>",
    what: "back the chain up to the bucket of spec.backup now, and wait until the backup is verified",
    run: backUp,
  },
  {
    usage: "keys <network> [member]",
    what: "show the fingerprints of the members' keys",
    options: [
      new Option(
        "--export <file>",
        "write the member's private validator key to a new file of mode 0600",
      ),
      new Option("--node-key", "export its node key instead"),
    ],
    run: (view, { member, export: file, nodeKey }) =>
      file === undefined
        ? showKeys(view, member)
        : exportKey(view, member, { file, isNodeKey: nodeKey === true }),
  },
  {
    usage: "import <network> <member>",
    what: "create a validator's Secret from its key files; stop every other node with these keys first",
    options: [
      new Option("--validator-key <file>", "the key that signs votes").makeOptionMandatory(),
      new Option(
        "--node-key <file>",
        "the key that authenticates peer connections",
      ).makeOptionMandatory(),
    ],
    run: (view, { member = "", validatorKey = "", nodeKey }) =>
      importKeys(view, member, { validator: validatorKey, node: String(nodeKey) }),
  },
  {
    usage: "logs <network> [member]",
    what: "print the log of all members, of one, or of a signer such as val-0-signer",
    options: [
      new Option("--tail <lines>", "number of recent lines per member").default("20"),
      new Option("-f, --follow", "stream new lines"),
      new Option("--previous", "show the log of the previous container"),
    ],
    run: showLogs,
  },
  {
    usage: "diagnose <network>",
    what: "write objects, tasks, events, logs and each node's status to one file; reads no Secret",
    options: [new Option("--out <file>", "a new file; defaults to NETWORK-diagnosis.json")],
    run: (view, { out = `${view.network.name}-diagnosis.json`, ...target }, { connect }) =>
      diagnose(view, out, () =>
        operatorOf(connect, { ...target, namespace: view.network.namespace }),
      ),
  },
  {
    usage: "top <network>",
    what: "show CPU, memory, height, peers and transactions of each member",
    run: showTop,
  },
];

/** A node's log lines are already JSON, so --json only omits the pod name before each. */
async function showLogs(
  view: View,
  { member, tail, json, follow, previous }: CommandOptions,
): Promise<undefined> {
  const { name } = view.network;
  if (member !== undefined) memberNamed(view, member.replace(/-signer$/, ""));
  const pods =
    member === undefined
      ? [
          `--selector=${NETWORK_LABEL}=${name},${MEMBER_LABEL}`,
          `--prefix=${json !== true}`,
          "--max-log-requests=1000",
          "--ignore-errors",
        ]
      : [podName(name, member)];
  const how = [`--tail=${tail}`, `--follow=${follow === true}`, `--previous=${previous === true}`];
  await view.kubectl.show(["logs", ...pods, "--container=timed", ...how]);
}

/** Messages may quote a container's output, which must not be able to control the terminal. */
const textOf = (lines: readonly string[]) =>
  lines.map((line) => `${line.replaceAll(/\p{Cc}/gu, " ")}\n`).join("");

function outputText({ value, lines, isManifest }: Output, given: CommandOptions): string {
  if (given.json) return textOf([JSON.stringify(value)]);
  return isManifest
    ? `${lines.join("\n")}\n`
    : textOf(lines.map((line) => forCluster(line, given)));
}

function dialogOf(io: PluginIo, program: Command): Dialog {
  const given = (): CommandOptions => program.opts();
  let lastProgress = "";
  return {
    progress(line) {
      if (line !== lastProgress) io.err(textOf([`==> ${forCluster(line, given())}`]));
      lastProgress = line;
    },
    show: (lines) => (given().json ? io.err : io.out)(textOf(lines)),
    async confirm(question, ofManifest) {
      const target = { ...given(), ...(ofManifest && { namespace: ofManifest }) };
      const { context, namespace } = (await io.resolve?.(target)) ?? target;
      const place = [context && `context ${context}`, namespace && `namespace ${namespace}`];
      if (place.some(Boolean)) io.err(textOf([`In ${place.filter(Boolean).join(", ")}:`]));
      io.err(`${question} Type yes to continue: `);
      return (await io.readLine?.())?.trim().toLowerCase() === "yes";
    },
  };
}

function errorText(error: unknown, given: CommandOptions): string {
  if (
    !(error instanceof PluginError || error instanceof CodedError || error instanceof RemoteError)
  )
    return `unexpected failure: ${inspect(error)}\n`;
  const { code, message, action } = error;
  const lines = [`error ${code}: ${message}`, `next: ${action}`];
  return outputText({ value: { error: { code, message, action } }, lines }, given);
}

/** Not in COMMANDS, because it takes a file instead of a network and has its own exit codes. */
function addChaosRun(chaos: Command, io: PluginIo, end: { exitCode: number }): void {
  const command = chaos
    .command("run <file>")
    .description(
      "run an experiment; Ctrl-C aborts it; the exit code is 0 for Passed, 1 for Failed, 2 for Inconclusive",
    )
    .option("--seed <number>", "override the experiment's seed", wholeNumber(0, 2 ** 32))
    .option(
      "--out <directory>",
      "directory for the report; defaults to a new one under chaos-reports",
    )
    .option("--replace", "delete a finished experiment of the same name, with its report");
  addVerdictAction(command, io, end, runChaos);
}

/** The action of a command that ends with the verdict of an experiment, and may run the user's application. */
function addVerdictAction(
  command: Command,
  io: PluginIo,
  end: { exitCode: number },
  work: (argument: string, run: ChaosRun) => Promise<Output & { exitCode: number }>,
): void {
  addApplicationOptions(command).option(
    "--base-port <port>",
    "first local port of your application's RPC URLs; defaults to free ports",
    wholeNumber(1, 64_000),
  );
  command.action(async (argument: string) => {
    const given = command.optsWithGlobals<CommandOptions>();
    const run = {
      ...given,
      kubectl: io.connect(given),
      kubectlIn: (namespace: string) =>
        io.connect({ ...given, namespace: given.namespace ?? namespace }),
      progress: (line: string) => io.err(textOf([`==> ${line}`])),
      application: applicationCommandOf(command),
    };
    try {
      const verdict = await work(argument, run);
      io.out(outputText(verdict, given));
      end.exitCode = verdict.exitCode;
    } catch (error) {
      io.err(errorText(error, given));
      end.exitCode = exitCodeWithoutVerdict(error);
    }
  });
}

/** Calls no kubectl. Its errors have the exit codes of `chaos run`. */
function addChaosValidate(chaos: Command, io: PluginIo, end: { exitCode: number }): void {
  const command = chaos
    .command("validate <file>")
    .description("check an experiment and print its plan; needs no cluster")
    .option(
      "--validators <count>",
      "number of validators to plan for",
      wholeNumber(1, MAX_VALIDATORS),
      4,
    )
    .option("--seed <number>", "override the experiment's seed", wholeNumber(0, 2 ** 32));
  command.action(async (file: string) => {
    const given = command.optsWithGlobals<CommandOptions & ChaosValidation>();
    try {
      io.out(outputText(await validateChaos(file, given), given));
    } catch (error) {
      io.err(errorText(error, given));
      end.exitCode = exitCodeWithoutVerdict(error);
    }
  });
}

export function createPlugin(io: PluginIo, end = { exitCode: 0 }): Command {
  const program = new Command("kubectl timecoin")
    .description("inspect TimeCoin networks, and request changes from their operator")
    .option("-n, --namespace <name>", "as for kubectl")
    .option("--context <name>", "as for kubectl")
    .option("--kubeconfig <file>", "as for kubectl")
    .option("--json", "print the result, or the error, as one line of JSON")
    .version(
      manifest.version,
      "--version",
      "print the plugin's version, which should match the operator's",
    )
    .configureOutput({ writeOut: io.out, writeErr: io.err })
    .configureHelp({ showGlobalOptions: true })
    .addHelpText("after", manualHelp)
    .exitOverride();
  for (const { usage, what, options = [], run } of COMMANDS) {
    const command = program.command(usage).description(what);
    for (const option of options) command.addOption(option);
    command.action(async () => {
      const [network = "", member] = command.args;
      const given: CommandOptions = { ...command.optsWithGlobals(), member };
      const output = await run(await viewOf(io.connect(given), network), given, io);
      if (output === undefined) return;
      io.out(outputText(output, given));
    });
  }
  const print = (output: Output) => io.out(outputText(output, program.opts()));
  addIncidentCommands(program, { connect: io.connect, print, dialog: dialogOf(io, program) });
  program
    .command("fund <network> <address> [amount]")
    .description(
      "pay test coins from the network's faucet, and wait until they are final; the amount is in TIME",
    )
    .action(async (network: string, address: string, amount: string | undefined) =>
      print(await fund(io.connect(program.opts()), { network, address, amount })),
    );
  addConsole(program, { ...io, print });
  addLogLevel(program, { connect: io.connect, print });
  addConsortium(program, { connect: io.connect, print, dialog: dialogOf(io, program) });
  const chaos = program.command("chaos").description("run fault injection experiments");
  addChaosRun(chaos, io, end);
  addChaosValidate(chaos, io, end);
  chaos
    .command("scenarios [name]")
    .description(
      "list the experiments that `run` and `validate` take by name, or print one as YAML",
    )
    .action((name: string | undefined) => print({ ...showScenarios(name), isManifest: true }));
  const rehearsal = rehearseCommandOf(program);
  addVerdictAction(rehearsal, io, end, (network, run) =>
    rehearse(network, { ...rehearsal.opts<RehearsalFlags>(), ...run }),
  );
  for (const [heading, names] of Object.entries(GROUPS))
    for (const command of program.commands)
      if (names.includes(command.name())) command.helpGroup(heading);
  return program.commandsGroup("Other:").helpCommand(true);
}

/** Runs a command line and returns its exit code. */
export async function runPlugin(io: PluginIo, args: readonly string[]): Promise<number> {
  const end = { exitCode: 0 };
  const program = createPlugin(io, end);
  try {
    if (args[0] === "__complete") {
      const offered = await completionsOf(program, args.slice(1), io.connect);
      // The last line controls whether the shell offers file names.
      io.out(textOf(offered === undefined ? [":0"] : [...offered, ":4"]));
    } else await program.parseAsync(args, { from: "user" });
    return end.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
    io.err(errorText(error, program.opts()));
    return 1;
  }
}
