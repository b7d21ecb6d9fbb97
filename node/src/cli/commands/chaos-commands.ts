// `time-cli chaos`: runs an experiment and exits with its verdict, or only checks it. The implementation is imported
// lazily.

import { join } from "node:path";
import type { Report } from "@timecoin/chaos/verdict/report";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { addApplicationOptions, applicationCommandOf } from "@timecoin/runtime/application-options";
import { VERDICT_CODES } from "@timecoin/runtime/daemon/cli-exit-codes";
import { printable } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, Option } from "commander";
import {
  networkOptions,
  readNetworkOptions,
  validatorsOption,
} from "../../devnet/network-options.ts";
import type { CliIo } from "../cli-io.ts";
import { CommandEnd } from "../cli-io.ts";
import { show } from "./command-tools.ts";
import { addCompareCommand } from "./compare-command.ts";

const MAX_DEVNET_VALIDATORS = 100;
const MAX_SEED = 2 ** 32;

interface RunOptions {
  readonly validators: number;
  readonly seed?: number;
  readonly out?: string;
  readonly timed?: string;
  readonly upgradeTo?: string;
  readonly sharedProcesses?: boolean;
}

/** A reason may quote Prometheus, which must not be able to control the terminal. */
const textOf = (lines: readonly string[]): string =>
  lines.map((line) => `${printable(line)}\n`).join("");

/** What `chaos run --json` prints. */
export function runOutputOf(report: Report, directory: string): object {
  const { experiment: _, series: __, ...short } = report;
  return { ...short, directory };
}

async function run(io: CliIo, file: string, command: Command): Promise<void> {
  const application = applicationCommandOf(command);
  const { runChaos } = await import("../../devnet/chaos/run-command.ts");
  const { seed, out, timed, upgradeTo } = command.opts<RunOptions>();
  const say = (line: string): void => io.err(`==> ${line}\n`);
  const options = {
    ...io,
    ...readNetworkOptions(command),
    file,
    seed,
    application,
    out,
    timed,
    upgradeTo,
    sharesProcesses: command.opts<RunOptions>().sharedProcesses,
    say,
  };
  const { report, directory } = await runChaos(options).catch((error: unknown) => {
    if (error instanceof CodedError) throw error;
    // Exit code 1 is reserved for a Failed verdict.
    io.err(`unexpected failure: ${error instanceof Error ? error.stack : String(error)}\n`);
    throw new CommandEnd(VERDICT_CODES.Inconclusive);
  });
  const { name, outcome, reasons, checks, replay } = report;
  const { checkLines, summaryLines } = await import("@timecoin/chaos/verdict/summary");
  const { applicationLines } = await import("@timecoin/chaos/verdict/application");
  const text = textOf([
    `${name}: ${outcome}`,
    ...reasons.map((reason) => `  ${reason}`),
    "",
    ...checkLines(checks),
    ...summaryLines(report),
    ...applicationLines(report.application),
    `report: ${directory}`,
    `open:   ${join(directory, "report.html")}`,
    `again:  ${replay}`,
  ]);
  show(io, command, runOutputOf(report, directory), text);
  throw new CommandEnd(VERDICT_CODES[outcome]);
}

async function validate(io: CliIo, file: string, command: Command): Promise<void> {
  const { readExperimentOrSchedule } = await import("@timecoin/chaos/experiment-file");
  const { previewLines, previewOf } = await import("@timecoin/chaos/plan/preview");
  const { checkSharedProcesses } = await import("@timecoin/chaos/plan/own-process");
  const { validators, seed, sharedProcesses } = command.opts<RunOptions>();
  const experiment = await readExperimentOrSchedule(file, seed);
  if (sharedProcesses === true) orThrow(checkSharedProcesses(experiment.spec), `${file}: `);
  const preview = orThrow(
    previewOf(experiment, { validators, seed, place: "Devnet" }),
    `${file}: `,
  );
  show(io, command, preview, textOf(previewLines(preview)));
}

const FILE_HELP =
  "the experiment: the name of a scenario, YAML of a TimeCoinChaos object or of its spec, or a module that exports `experiment`";

const sharedOption = (): Option =>
  new Option(
    "--shared-processes",
    "several validators in each process; refuses faults that need a process of their own",
  );

export function addChaosCommands(program: Command, io: CliIo): void {
  const chaos = program.command("chaos").description("experiments with faults, and a verdict");
  const runCommand = chaos
    .command("run")
    .description("run an experiment; exit code 0 means Passed, 1 Failed, 2 Inconclusive")
    .argument("<file>", FILE_HELP)
    .requiredOption("--devnet", "on a new network of processes on this machine")
    .option("--seed <number>", "overrides the experiment's seed", wholeNumber(0, MAX_SEED))
    .option("--out <directory>", "report directory; defaults to a new one under chaos-reports")
    .option(
      "--timed <path>",
      "the build to run instead of this one: its timed.js, or its directory",
    )
    .option("--upgrade-to <path>", "the build of the experiment's Upgrade step, given like --timed")
    .addOption(sharedOption().conflicts(["timed", "upgradeTo"]));
  for (const option of networkOptions(MAX_DEVNET_VALIDATORS)) runCommand.addOption(option);
  addApplicationOptions(runCommand).action((file: string) => run(io, file, runCommand));
  addCompareCommand(chaos, io, networkOptions(MAX_DEVNET_VALIDATORS))
    .option("--seed <number>", "overrides the experiment's seed", wholeNumber(0, MAX_SEED))
    .option("--out <directory>", "result directory; defaults to a new one under chaos-reports");
  chaos
    .command("validate")
    .description("check an experiment and print its plan; starts nothing, and needs no network")
    .argument("<file>", FILE_HELP)
    .addOption(validatorsOption(MAX_DEVNET_VALIDATORS))
    .option("--seed <number>", "overrides the experiment's seed", wholeNumber(0, MAX_SEED))
    .addOption(sharedOption())
    .action((file: string, _options: RunOptions, command: Command) => validate(io, file, command));
  chaos
    .command("scenarios")
    .description(
      "list the included experiments, which `run`, `compare` and `validate` take by name",
    )
    .argument("[name]", "print the YAML of this scenario")
    .action(async (name: string | undefined, _options: object, command: Command) => {
      const { value, lines } = (await import("@timecoin/chaos/scenarios")).showScenarios(name);
      show(io, command, value, textOf(lines));
    });
  chaos
    .command("job")
    .description("run a TimeCoinChaos object in a cluster; only the operator uses this")
    .argument("<folder>", "the files that the operator mounts")
    .action(async (folder: string) => {
      const { ClusterRunner } = await import("@timecoin/chaos/cluster/run-in-cluster");
      await new ClusterRunner(folder, (line) => io.err(`==> ${line}\n`)).serve();
    });
}
