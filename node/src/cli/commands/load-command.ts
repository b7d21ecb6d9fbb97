// `time-cli load`: sends payments at a constant rate. The implementation in @timecoin/chaos is imported lazily.

import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { amountOf, endpointOf, show } from "./command-tools.ts";

interface LoadOptions {
  readonly key: string;
  readonly rate: number;
  readonly seconds: number;
  readonly accounts: number;
  readonly conflicting: number;
  readonly invalid: number;
  readonly burst?: number;
  readonly burstEvery: number;
  readonly drain: number;
  readonly seed: number;
  readonly also: readonly string[];
  readonly allowMainnet: boolean;
  readonly maxFee?: string;
  readonly dryRun?: true;
  readonly recover?: true;
}

async function load(io: CliIo, options: LoadOptions, command: Command): Promise<void> {
  const first = endpointOf(io, command);
  const others = options.also.map((url) => endpointOf(io, command, url, "--also"));
  const { runLoad, stopOnSignals } = await import("@timecoin/chaos/load-command");
  const signals = stopOnSignals();
  try {
    const { shown, failure } = await runLoad({
      mode: options.recover ? "recover" : options.dryRun ? "dryRun" : "run",
      allowsMainnet: options.allowMainnet,
      maxFee: options.maxFee === undefined ? undefined : amountOf(options.maxFee),
      load: {
        ratePerSecond: options.rate,
        accounts: options.accounts,
        conflictingPermille: options.conflicting,
        invalidPermille: options.invalid,
        burst:
          options.burst === undefined
            ? undefined
            : { payments: options.burst, every: msOfSeconds(options.burstEvery) },
      },
      urls: [first, ...others],
      keyFile: options.key,
      durationMs: msOfSeconds(options.seconds),
      drainMs: msOfSeconds(options.drain),
      seed: options.seed,
      stop: signals.stop,
      now: signals.now,
      say: (line) => io.err(`==> ${line}\n`),
    });
    const { pending = 0, busy = 0 } = shown;
    if (pending > 0)
      io.err(`==> ${pending} were accepted but not final in time; --drain gives them longer\n`);
    if (busy > 0) io.err(`==> ${busy} were not accepted in time, because the network is busy\n`);
    show(io, command, shown);
    if (failure !== undefined) throw failure;
  } finally {
    signals.release();
  }
}

export function addLoadCommand(program: Command, io: CliIo): void {
  program
    .command("load")
    .description("send payments at a constant rate, and report how many became final and how fast")
    .requiredOption(
      "--key <file>",
      "key file of a funded account; it pays the fees, and gets the rest back",
    )
    .option("--rate <count>", "payments per second, at most 2000", wholeNumber(1, 2_000), 10)
    .option("--seconds <count>", "duration of the load", secondsOption(1, 86_400), 30)
    .option("--accounts <count>", "accounts that pay each other", wholeNumber(2, 1_000), 20)
    .option(
      "--conflicting <permille>",
      "payments sent with a second payment of the same coin",
      wholeNumber(0, 1_000),
      0,
    )
    .option("--invalid <permille>", "payments with an invalid signature", wholeNumber(0, 500), 0)
    .option("--burst <count>", "extra payments in each periodic burst", wholeNumber(1, 2_000))
    .option("--burst-every <seconds>", "interval between bursts", secondsOption(1, 3_600), 10)
    .option("--drain <seconds>", "final wait for pending payments", secondsOption(0, 3_600), 30)
    .option(
      "--seed <number>",
      "selects the accounts derived from the key; loads that run at once need different seeds",
      wholeNumber(0, 2 ** 32),
      1,
    )
    .option("--also <url...>", "RPC URLs of further nodes to send payments to", [])
    .option("--max-fee <amount>", "refuse a load whose fees could exceed this, in TIME")
    .option("--allow-mainnet", "run on Mainnet, where the fees are real coins", false)
    .option("--dry-run", "only print the cost")
    .addOption(
      new Option("--recover", "only return the coins that a killed run has left").conflicts(
        "dryRun",
      ),
    )
    .action((options: LoadOptions, command: Command) => load(io, options, command));
}
