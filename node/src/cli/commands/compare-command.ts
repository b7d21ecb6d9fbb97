// `time-cli chaos compare`: exits with the verdict on two builds. The implementation is imported lazily.

import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { VERDICT_CODES } from "@timecoin/runtime/daemon/cli-exit-codes";
import { printable } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import type { Command, Option } from "commander";
import {
  type Assignments,
  assignmentOption,
  readNetworkOptions,
  typedFlags,
} from "../../devnet/network-options.ts";
import { type CliIo, CommandEnd } from "../cli-io.ts";
import { show } from "./command-tools.ts";

const EXIT_CODES = {
  NotWorse: VERDICT_CODES.Passed,
  Worse: VERDICT_CODES.Failed,
  TooNoisy: VERDICT_CODES.Inconclusive,
} as const;

/** A throughput cannot fall by more than all of it. */
const MAX_TOLERANCE_PERCENT = 90;

interface Options {
  readonly baseline?: readonly string[];
  readonly candidate?: readonly string[];
  readonly candidateSet?: Assignments;
  readonly candidateParameter?: Assignments;
  readonly devnet?: true;
  readonly pairs: number;
  readonly tolerance: number;
  readonly seed?: number;
  readonly allowDifferences?: true;
  readonly out?: string;
}

const FOR_STORED = ["baseline", "candidate", "tolerance", "allowDifferences", "out"];

/** An option that would be ignored is refused. */
function whyMisused(file: string | undefined, command: Command): string | undefined {
  const { devnet, baseline = [], candidate = [], ...options } = command.opts<Options>();
  if (devnet === undefined) {
    if (file !== undefined)
      return "an experiment needs --devnet. Stored reports need no experiment";
    if (baseline.length === 0 || candidate.length === 0)
      return "stored reports need --baseline and --candidate";
    const forDevnet = Object.keys(options).filter((name) => !FOR_STORED.includes(name));
    const [unused] = typedFlags(command, forDevnet);
    return unused && `${unused} needs --devnet`;
  }
  if (file === undefined) return "--devnet needs an experiment, before --baseline and --candidate";
  if (baseline.length > 1 || candidate.length > 1)
    return "with --devnet, --baseline and --candidate each take one timed";
  const differences = ["baseline", "candidate", "candidateSet", "candidateParameter"];
  if (typedFlags(command, differences).length === 0)
    return "name what differs: --baseline, --candidate, --candidate-set or --candidate-parameter";
  return options.allowDifferences && "--allow-differences is for stored reports";
}

async function resultOf(io: CliIo, file: string | undefined, command: Command) {
  const { compareOnDevnets, compareStored } = await import("../../devnet/chaos/compare-builds.ts");
  const { baseline = [], candidate = [], seed, out, ...options } = command.opts<Options>();
  const shared = { ...io, out, tolerancePercent: options.tolerance };
  if (file === undefined) {
    const allowsDifferences = options.allowDifferences === true;
    return compareStored({ ...shared, paths: { baseline, candidate }, allowsDifferences });
  }
  return await compareOnDevnets({
    ...shared,
    file,
    seed,
    programs: { baseline: baseline[0], candidate: candidate[0] },
    network: readNetworkOptions(command),
    changes: { settings: options.candidateSet, parameters: options.candidateParameter },
    maxPairs: options.pairs,
    say: (line) => io.err(`==> ${printable(line)}\n`),
  });
}

async function compare(io: CliIo, file: string | undefined, command: Command): Promise<void> {
  const misuse = whyMisused(file, command);
  if (misuse !== undefined) throw new CodedError("CLI_USAGE", misuse);
  const { comparison, directory } = await resultOf(io, file, command).catch((error: unknown) => {
    if (error instanceof CodedError) throw error;
    // Exit code 1 is reserved for the verdict Worse.
    io.err(`unexpected failure: ${error instanceof Error ? error.stack : String(error)}\n`);
    throw new CommandEnd(EXIT_CODES.TooNoisy);
  });
  const { comparisonLines } = await import("@timecoin/chaos/compare/files/text");
  const lines = [
    ...comparisonLines(comparison),
    `report: ${directory}`,
    `open:   ${join(directory, "comparison.html")}`,
  ];
  const text = lines.map((line) => `${printable(line)}\n`).join("");
  show(io, command, { ...comparison, directory }, text);
  throw new CommandEnd(EXIT_CODES[comparison.verdict]);
}

/** The options that it shares with `chaos run` are the caller's. */
export function addCompareCommand(
  chaos: Command,
  io: CliIo,
  forDevnet: readonly Option[],
): Command {
  const paths =
    "with --devnet, its timed.js or its directory, by default this build; otherwise its report directories";
  const compareCommand = chaos
    .command("compare")
    .description(
      "compare two builds or settings; exit code 0 means not worse, 1 worse, 2 too noisy to tell",
    )
    .argument("[file]", "with --devnet: the experiment that both builds run")
    .option("--baseline <paths...>", `the build to compare with: ${paths}`)
    .option("--candidate <paths...>", `the build to judge: ${paths}`)
    .addOption(
      assignmentOption("--candidate-set <key=value>", "like --set, for the candidate only"),
    )
    .addOption(
      assignmentOption(
        "--candidate-parameter <name=value>",
        "like --parameter, for the candidate only",
      ),
    )
    .option("--devnet", "run the builds in alternating pairs, each time on a new devnet")
    .option("--pairs <count>", "most pairs of runs, 3 to 100", wholeNumber(3, 100), 12)
    .option(
      "--tolerance <percent>",
      `how much worse a figure may be, 1 to ${MAX_TOLERANCE_PERCENT}`,
      (text: string) => wholeNumber(1, MAX_TOLERANCE_PERCENT)(text.replace(/%\s*$/, "")),
      10,
    )
    .option(
      "--allow-differences",
      "compare stored reports although their settings or hardware differ",
    )
    .action((file: string | undefined, _options: Options, command: Command) =>
      compare(io, file, command),
    );
  for (const option of forDevnet) compareCommand.addOption(option);
  return compareCommand;
}
