/** The commands of `kubectl timecoin`, one row each. docs/reference/kubectl-timecoin.md is generated from them. */
import { inspect } from "node:util";
import { CodedError } from "@timecoin/protocol/types/errors";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { Command, CommanderError, Option } from "commander";
import { MEMBER_LABEL, NETWORK_LABEL } from "../desired/labels.ts";
import { podName } from "../desired/names.ts";
import { fence, hold, promote, restart, resume } from "./changes.ts";
import { exitCodeWithoutVerdict } from "./chaos-report.ts";
import { runChaos } from "./chaos-run.ts";
import { completionsOf } from "./completion.ts";
import { diagnose } from "./diagnose.ts";
import { PluginError } from "./errors.ts";
import { importKeys } from "./import-keys.ts";
import { exportKey, showKeys } from "./keys.ts";
import type { Kubectl, Target } from "./kubectl.ts";
import type { Output } from "./output.ts";
import { type Proposal, showPlan } from "./preview.ts";
import { showStatus } from "./status.ts";
import { showTop } from "./top.ts";
import { memberNamed, type View, viewOf } from "./view.ts";

export interface PluginIo {
  readonly connect: (target: Target) => Kubectl;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

/** The options of all commands, and the member where one is named. */
interface Given extends Proposal, Target {
  readonly member: string | undefined;
  readonly json?: true;
  readonly lift?: true;
  readonly export?: string;
  /** A switch of `keys`, and a file of `import`. */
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
  readonly run: (view: View, given: Given) => Output | Promise<Output | undefined>;
}

const COMMANDS: readonly Row[] = [
  {
    usage: "status <network>",
    what: "show the members as a tree, the margin, and what the network waits for",
    run: showStatus,
  },
  {
    usage: "plan <network>",
    what: "show which members the spec or a change of it would stop, and in which order; changes nothing",
    options: [
      new Option("--tag <tag>", "with this image tag").conflicts(["patch", "filename"]),
      new Option("-p, --patch <json>", "with this merge patch").conflicts("filename"),
      new Option("-f, --filename <file>", "with the network of this file"),
    ],
    run: showPlan,
  },
  { usage: "hold <network>", what: "let a new image go no further than its canaries", run: hold },
  {
    usage: "promote <network>",
    what: "give the image of the spec to all members, in spite of a hold or a failure",
    run: promote,
  },
  { usage: "resume <network>", what: "end the hold, for this image and later ones", run: resume },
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
    what: "make the Secret of a validator from its key files; stop every other node with these keys first",
    options: [
      new Option("--validator-key <file>", "the key that signs votes").makeOptionMandatory(),
      new Option("--node-key <file>", "the key of the peer links").makeOptionMandatory(),
    ],
    run: (view, { member = "", validatorKey = "", nodeKey }) =>
      importKeys(view, member, { validator: validatorKey, node: String(nodeKey) }),
  },
  {
    usage: "logs <network> [member]",
    what: "print the log of one member or of all",
    options: [
      new Option("--tail <lines>", "so many last lines of each").default("20"),
      new Option("-f, --follow", "go on printing"),
      new Option("--previous", "of the container before the last restart"),
    ],
    run: showLogs,
  },
  {
    usage: "diagnose <network>",
    what: "write objects, events, logs and each node's status to one file; reads no Secret",
    options: [new Option("--out <file>", "a new file; without it NETWORK-diagnosis.json")],
    run: (view, { out = `${view.network.name}-diagnosis.json` }) => diagnose(view, out),
  },
  {
    usage: "top <network>",
    what: "show CPU, memory, height, peers and transactions of each member",
    run: showTop,
  },
];

/** The lines of a node are JSON already: --json only leaves out the name of the pod before each. */
async function showLogs(
  view: View,
  { member, tail, json, follow, previous }: Given,
): Promise<undefined> {
  const { name } = view.network;
  const pods =
    member === undefined
      ? [
          `--selector=${NETWORK_LABEL}=${name},${MEMBER_LABEL}`,
          `--prefix=${json !== true}`,
          "--max-log-requests=1000",
          "--ignore-errors",
        ]
      : [podName(name, memberNamed(view, member).name)];
  const how = [`--tail=${tail}`, `--follow=${follow === true}`, `--previous=${previous === true}`];
  await view.kubectl.show(["logs", ...pods, "--container=timed", ...how]);
}

/** Messages may quote what an image printed, and that must not steer the terminal. */
const textOf = (lines: readonly string[]) =>
  lines.map((line) => `${line.replaceAll(/\p{Cc}/gu, " ")}\n`).join("");

const outputText = ({ value, lines }: Output, { json }: Given) =>
  textOf(json ? [JSON.stringify(value)] : lines);

function errorText(error: unknown, given: Given): string {
  if (!(error instanceof PluginError || error instanceof CodedError))
    return `unexpected failure: ${inspect(error)}\n`;
  const { code, message, action } = error;
  const lines = [`error ${code}: ${message}`, `next: ${action}`];
  return outputText({ value: { error: { code, message, action } }, lines }, given);
}

/** No row of the table: it starts from a file, and has exit codes of its own. */
function addChaosRun(program: Command, io: PluginIo, end: { exitCode: number }): void {
  const command = program
    .command("chaos")
    .description("experiments with faults, and a verdict")
    .command("run <file>")
    .description(
      "run an experiment; Ctrl-C aborts it; the exit code is 0 where it is Passed, 1 where Failed, 2 where Inconclusive",
    )
    .option("--seed <number>", "instead of the experiment's own", wholeNumber(0, 2 ** 32))
    .option("--out <directory>", "for the report; a new one below chaos-reports if absent")
    .option("--replace", "delete a finished experiment of the same name, with its report");
  command.action(async (file: string) => {
    const given = command.optsWithGlobals<Given>();
    const say = (line: string) => io.err(textOf([`==> ${line}`]));
    try {
      const verdict = await runChaos(file, { ...given, kubectl: io.connect(given), say });
      io.out(outputText(verdict, given));
      end.exitCode = verdict.exitCode;
    } catch (error) {
      io.err(errorText(error, given));
      end.exitCode = exitCodeWithoutVerdict(error);
    }
  });
}

export function createPlugin(io: PluginIo, end = { exitCode: 0 }): Command {
  const program = new Command("kubectl timecoin")
    .description("look at TimeCoin networks, and ask their operator for changes")
    .option("-n, --namespace <name>", "as for kubectl")
    .option("--context <name>", "as for kubectl")
    .option("--kubeconfig <file>", "as for kubectl")
    .option("--json", "print the result, or the error, as one line of JSON")
    .configureOutput({ writeOut: io.out, writeErr: io.err })
    .configureHelp({ showGlobalOptions: true })
    .exitOverride();
  for (const { usage, what, options = [], run } of COMMANDS) {
    const command = program.command(usage).description(what);
    for (const option of options) command.addOption(option);
    command.action(async () => {
      const [network = "", member] = command.args;
      const given: Given = { ...command.optsWithGlobals(), member };
      const output = await run(await viewOf(io.connect(given), network), given);
      if (output === undefined) return;
      io.out(outputText(output, given));
    });
  }
  addChaosRun(program, io, end);
  return program;
}

/** Runs a command line; its exit code. */
export async function runPlugin(io: PluginIo, args: readonly string[]): Promise<number> {
  const end = { exitCode: 0 };
  const program = createPlugin(io, end);
  try {
    if (args[0] === "__complete") {
      const offered = await completionsOf(program, args.slice(1), io.connect);
      // The last line tells the shell whether to offer file names.
      io.out(textOf(offered === undefined ? [":0"] : [...offered, ":4"]));
    } else await program.parseAsync(args, { from: "user" });
    return end.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
    io.err(errorText(error, program.opts()));
    return 1;
  }
}
