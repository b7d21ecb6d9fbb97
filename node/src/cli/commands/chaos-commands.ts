// `time-cli chaos run`: runs an experiment, and exits with its verdict. The implementation is imported lazily.

import { CodedError } from "@timecoin/protocol/types/errors";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { VERDICT_CODES } from "@timecoin/sdk/node/cli-exit-codes";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { CommandEnd } from "../cli-io.ts";
import { show } from "./command-tools.ts";

const MAX_DEVNET_VALIDATORS = 100;
const MAX_SEED = 2 ** 32;

interface RunOptions {
  readonly validators: number;
  readonly seed?: number;
  readonly out?: string;
}

async function run(io: CliIo, file: string, command: Command): Promise<void> {
  const { runChaos } = await import("../../devnet/chaos/run-command.ts");
  const { validators, seed, out } = command.opts<RunOptions>();
  const say = (line: string): void => io.err(`==> ${line}\n`);
  const options = { ...io, file, validators, seed, out, say };
  const { report, directory } = await runChaos(options).catch((error: unknown) => {
    if (error instanceof CodedError) throw error;
    // Exit code 1 is reserved for a Failed verdict.
    io.err(`unexpected failure: ${error instanceof Error ? error.stack : String(error)}\n`);
    throw new CommandEnd(VERDICT_CODES.Inconclusive);
  });
  const { name, outcome, reasons, checks, replay } = report;
  const rows = checks.map(({ name: check, result, observed, limit }) => ({
    check,
    result,
    observed,
    allowed: limit,
  }));
  const text = [
    `${name}: ${outcome}\n`,
    ...reasons.map((reason) => `  ${reason}\n`),
    `\n${formatForPeople(rows)}\n`,
    `report: ${directory}\n`,
    `again:  ${replay}\n`,
  ].join("");
  const { experiment: _, series: __, ...short } = report;
  show(io, command, { ...short, directory }, text);
  throw new CommandEnd(VERDICT_CODES[outcome]);
}

export function addChaosCommands(program: Command, io: CliIo): void {
  const chaos = program.command("chaos").description("experiments with faults, and a verdict");
  chaos
    .command("run")
    .description("run an experiment; exit code 0 means Passed, 1 Failed, 2 Inconclusive")
    .argument(
      "<file>",
      "the experiment: YAML of a TimeCoinChaos object or of its spec, or a module that exports `experiment`",
    )
    .requiredOption("--devnet", "on a new network of processes on this machine")
    .option(
      "-n, --validators <count>",
      "number of validators",
      wholeNumber(1, MAX_DEVNET_VALIDATORS),
      4,
    )
    .option("--seed <number>", "overrides the experiment's seed", wholeNumber(0, MAX_SEED))
    .option("--out <directory>", "report directory; defaults to a new one under chaos-reports")
    .action((file: string, _options: RunOptions, command: Command) => run(io, file, command));
  chaos
    .command("job")
    .description("run a TimeCoinChaos object in a cluster; only the operator uses this")
    .argument("<folder>", "the files that the operator mounts")
    .action(async (folder: string) => {
      const { ClusterRunner } = await import("@timecoin/chaos/cluster/run-in-cluster");
      await new ClusterRunner(folder, (line) => io.err(`==> ${line}\n`)).serve();
    });
}
