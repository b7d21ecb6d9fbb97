// `npm run chaos:nightly`: every scenario on a devnet, round after round, each round with the next seed. It runs until
// its time is over or Ctrl-C. The exit code is the worst verdict, as that of `time-cli chaos run`.

import { randomBytes } from "node:crypto";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Outcome } from "@timecoin/chaos/verdict/judge";
import { runChaos } from "@timecoin/node/devnet/chaos/run-command";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { Command } from "commander";

const here = (name: string): string => join(import.meta.dirname, name);

const command = new Command("chaos:nightly")
  .argument("[files...]", "experiments; all scenarios if absent")
  .option("--minutes <count>", "no run begins after this time", wholeNumber(1, 100_000))
  .option("--rounds <count>", "how often each is run at most", wholeNumber(1, 100_000))
  .option("--seed <number>", "of the first round; by the time if absent", wholeNumber(0, 2 ** 31))
  .option("--validators <count>", "of each devnet", wholeNumber(4, 100))
  .parse();
const {
  minutes = Infinity,
  rounds = Infinity,
  seed: firstSeed = Math.floor(Date.now() / 60_000),
  validators = 4,
} = command.opts<Record<string, number | undefined>>();
/** No validator can join a devnet. */
const written = readdirSync(import.meta.dirname).filter(
  (name) => name.endsWith(".yaml") && name !== "membership.yaml",
);
const files =
  command.args.length > 0 ? command.args : ["everything.ts", "random.ts", ...written].map(here);

/** Only the report of a run that was not Passed is kept. */
async function runOne(file: string, seed: number): Promise<Outcome> {
  const machine = {
    timedEntry: here("../../node/src/timed.ts"),
    env: process.env,
    randomBytes,
    nowMs: Date.now,
  };
  try {
    const { report, directory } = await runChaos({
      ...machine,
      file,
      seed,
      validators,
      out: undefined,
      say: () => undefined,
    });
    const { name, outcome, reasons, replay } = report;
    console.log(`${name}, seed ${seed}: ${outcome}`);
    if (outcome === "Passed") rmSync(directory, { recursive: true });
    else
      for (const line of [...reasons, `report: ${directory}`, `again: ${replay}`])
        console.log(`  ${line}`);
    return outcome;
  } catch (error) {
    console.log(`${file}, seed ${seed}: did not run: ${reasonOf(error)}`);
    // It would be the same in every round.
    files.splice(files.indexOf(file), 1);
    return "Inconclusive";
  }
}

const { stop } = stopOnSignals();
const isOver = (): boolean =>
  stop.aborted || files.length === 0 || performance.now() > minutes * 60_000;
const counts = { Passed: 0, Failed: 0, Inconclusive: 0 };
for (let round = 0; round < rounds && !isOver(); round++) {
  for (const file of files.slice()) {
    if (isOver()) break;
    const outcome = await runOne(file, firstSeed + round);
    // The run that Ctrl-C has interrupted does not count, unless it has failed.
    if (!stop.aborted || outcome === "Failed") counts[outcome]++;
  }
}
console.log(
  Object.entries(counts)
    .map(([outcome, count]) => `${count} ${outcome}`)
    .join(", "),
);
if (counts.Failed > 0) process.exitCode = 1;
else if (counts.Inconclusive > 0 || counts.Passed === 0) process.exitCode = 2;
