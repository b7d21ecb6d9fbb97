// `timed devnet` for commander: the options, this process's signals and output.

import { randomBytes } from "node:crypto";
import { millisecondsOption, msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, Option } from "commander";
import { corsOriginOption } from "../faucet/cors-option.ts";
import { MAX_DEVNET_VALIDATORS } from "./devnet-plan.ts";
import { FIRST_BLOCK_SECONDS, runDevnet } from "./run-devnet.ts";

interface CommandOptions {
  readonly validators: number;
  readonly dir?: string;
  readonly keep: boolean;
  readonly basePort?: number;
  readonly restart: boolean;
  readonly sharedProcesses: boolean;
  readonly console: boolean;
  readonly consolePort: number;
  readonly accounts: number;
  readonly amount: string;
  readonly state?: string;
  readonly blockInterval?: number;
  readonly logLevel: "debug" | "info" | "warn" | "error";
  readonly firstBlockTimeout: number;
  readonly blockBudget?: number;
  readonly corsOrigin?: readonly string[];
  readonly json: boolean;
  readonly stopWithStdin: boolean;
}

const STOP_TIMEOUT_MS = 10_000;
const RESTART_AFTER_MS = 1_000;

/** Options that apply only when a devnet is created. */
const FOR_NEW: ReadonlySet<string> = new Set([
  "validators",
  "basePort",
  "accounts",
  "amount",
  "state",
  "blockInterval",
  "logLevel",
]);

/** Aborts when standard input ends, as a pipe does when the process at its other end is gone. */
function endOfInput(): AbortSignal {
  const ended = new AbortController();
  const end = (): void => ended.abort();
  process.stdin.on("end", end).on("error", end).resume();
  return ended.signal;
}

async function run(command: Command, timedEntry: string): Promise<void> {
  const options = command.opts<CommandOptions>();
  const signals = stopOnSignals();
  const { blockInterval, json, stopWithStdin } = options;
  const output = json ? process.stderr : process.stdout;
  // If its reader is gone, the nodes must still be stopped and the directory removed.
  output.on("error", () => undefined);
  try {
    await runDevnet({
      validators: options.validators,
      directory: options.dir,
      keep: options.keep,
      basePort: options.basePort,
      restartAfterMs: options.restart ? RESTART_AFTER_MS : undefined,
      sharesProcesses: options.sharedProcesses,
      forNew: command.options
        .filter((option) => FOR_NEW.has(option.attributeName()))
        .filter((option) => command.getOptionValueSource(option.attributeName()) === "cli")
        .map((option) => option.long ?? option.flags),
      accounts: options.accounts,
      amount: options.amount,
      state: options.state,
      hasFaucet: true,
      consolePort: options.console ? options.consolePort : undefined,
      corsOrigins: options.corsOrigin,
      blockBudgetMs: options.blockBudget,
      logLevel: options.logLevel,
      parameters: blockInterval === undefined ? {} : { emptyBlockIntervalMs: blockInterval },
      timedEntry,
      env: process.env,
      firstBlockTimeoutMs:
        command.getOptionValueSource("firstBlockTimeout") === "default"
          ? undefined
          : msOfSeconds(options.firstBlockTimeout),
      stopTimeoutMs: STOP_TIMEOUT_MS,
      randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
      out: (text) => output.write(text),
      onRunning: (_plan, _directory, running) => {
        if (json) process.stdout.write(`${JSON.stringify(running)}\n`);
      },
      stop: stopWithStdin ? AbortSignal.any([signals.stop, endOfInput()]) : signals.stop,
      stopNow: signals.now,
    });
  } finally {
    signals.release();
    if (stopWithStdin) process.stdin.destroy();
  }
}

/** Adds `devnet`; errors are CodedErrors for the caller to print. `timedEntry` is its own path. */
export function addDevnetCommand(program: Command, timedEntry: string): void {
  program
    .command("devnet")
    .description("run a complete network on this machine until Ctrl-C")
    .option(
      "-n, --validators <count>",
      `validators, 1 to ${MAX_DEVNET_VALIDATORS}`,
      wholeNumber(1, MAX_DEVNET_VALIDATORS),
      4,
    )
    .option("--dir <path>", "keep the devnet in this directory, or restart the one that is there")
    .option("--keep", "keep the temporary directory", false)
    .option("--base-port <port>", "first port of the range to use", wholeNumber(1, 64_000))
    .option("--restart", "restart a node that exits, instead of stopping the devnet", false)
    .option("--shared-processes", "run several validators in each process, to save memory", false)
    .option(
      "--console-port <port>",
      "port of the web console; 0 for any free one",
      wholeNumber(0, 65_535),
      0,
    )
    .option("--no-console", "serve no web console")
    .option("--accounts <count>", "funded accounts", wholeNumber(0, 1000), 3)
    .option("--amount <time>", "initial TIME of each account", "1000000")
    .option(
      "--state <directory>",
      "inherit the coins and rules that `timed state create` has written",
    )
    .option("--block-interval <ms>", "time between empty blocks", millisecondsOption(1, 3_600_000))
    .option(
      "--block-budget <ms>",
      "time for a block's transactions under load, for this run; more than 1000 gives larger blocks and later finality",
      millisecondsOption(1_000, 5_000),
    )
    .addOption(
      new Option("--log-level <level>", "log level of the nodes")
        .choices(["debug", "info", "warn", "error"])
        .default("info"),
    )
    .option(
      "--first-block-timeout <seconds>",
      "maximum wait for the first block; the default counts for each 25 nodes",
      secondsOption(1, 3600),
      FIRST_BLOCK_SECONDS,
    )
    .addOption(corsOriginOption("the nodes and the faucet"))
    .option(
      "--json",
      "print one line of JSON when the devnet runs, and all else on standard error",
      false,
    )
    .option(
      "--stop-with-stdin",
      "stop when standard input closes, as it does when the parent process ends",
      false,
    )
    .action((_options: CommandOptions, command: Command) => run(command, timedEntry));
}
