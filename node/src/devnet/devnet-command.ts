// `timed devnet` for commander: the options, this process's signals and output.

import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, Option } from "commander";
import { MAX_DEVNET_VALIDATORS } from "./devnet-plan.ts";
import { networkOptions, readNetworkOptions, typedFlags } from "./network-options.ts";
import type { FaultChannel } from "./requested-faults.ts";
import { FIRST_BLOCK_SECONDS, runDevnet } from "./run-devnet.ts";

interface CommandOptions {
  readonly dir?: string;
  readonly keep: boolean;
  readonly restart: boolean;
  readonly sharedProcesses: boolean;
  readonly console: boolean;
  readonly consolePort: number;
  readonly accounts: number;
  readonly amount: string;
  readonly firstBlockTimeout: number;
  readonly json: boolean;
  readonly stopWithStdin: boolean;
  readonly faults?: true;
}

const STOP_TIMEOUT_MS = 10_000;
const RESTART_AFTER_MS = 1_000;

/** Options that apply only when a devnet is created. */
const FOR_NEW = [
  "validators",
  "basePort",
  "accounts",
  "amount",
  "state",
  "blockInterval",
  "parameter",
  "logLevel",
];

/** Aborts when standard input ends, as a pipe does when the process at its other end is gone. */
function endOfInput(): AbortSignal {
  const ended = new AbortController();
  const end = (): void => ended.abort();
  process.stdin.on("end", end).on("error", end).resume();
  return ended.signal;
}

const printLine = (value: object): void => void process.stdout.write(`${JSON.stringify(value)}\n`);

/** Requests that arrive before the devnet runs are kept. */
function faultsOnStdin(): FaultChannel {
  const input = process.stdin.pipe(new PassThrough());
  // If its reader is gone, the nodes must still be stopped.
  process.stdout.on("error", () => undefined);
  return { readLines: (signal) => createInterface({ input, signal }), respond: printLine };
}

async function run(command: Command, timedEntry: string): Promise<void> {
  const options = command.opts<CommandOptions>();
  const signals = stopOnSignals();
  const { json, stopWithStdin } = options;
  const output = json ? process.stderr : process.stdout;
  // If its reader is gone, the nodes must still be stopped and the directory removed.
  output.on("error", () => undefined);
  try {
    await runDevnet({
      ...readNetworkOptions(command),
      directory: options.dir,
      keep: options.keep,
      restartAfterMs: options.restart ? RESTART_AFTER_MS : undefined,
      sharesProcesses: options.sharedProcesses,
      forNew: typedFlags(command, FOR_NEW),
      accounts: options.accounts,
      amount: options.amount,
      hasFaucet: true,
      consolePort: options.console ? options.consolePort : undefined,
      faults: options.faults && faultsOnStdin(),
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
        if (json) printLine(running);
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
  const devnet = program
    .command("devnet")
    .description("run a complete network on this machine until Ctrl-C");
  for (const option of networkOptions(MAX_DEVNET_VALIDATORS)) devnet.addOption(option);
  devnet
    .option("--dir <path>", "keep the devnet in this directory, or restart the one that is there")
    .option("--keep", "keep the temporary directory", false)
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
      "--first-block-timeout <seconds>",
      "maximum wait for the first block; the default counts for each 25 nodes",
      secondsOption(1, 3600),
      FIRST_BLOCK_SECONDS,
    )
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
    .addOption(
      new Option(
        "--faults",
        "cause the faults that standard input requests; implies --json and --stop-with-stdin",
      )
        .implies({ json: true, stopWithStdin: true })
        .conflicts(["restart", "sharedProcesses"]),
    )
    .action((_options: CommandOptions, command: Command) => run(command, timedEntry));
}
