// The --json output of `time-cli chaos`. Which fields a check or a step has, and whether there are halts, depends on
// what a run observes. So a real run gives only the top level, and a run on a virtual clock gives the rest.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { comparisonOf } from "@timecoin/chaos/compare/comparison";
import { runExperiment } from "@timecoin/chaos/experiment-run";
import { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { ChaosTwin } from "@timecoin/chaos/test/chaos-twin";
import { runsOf, testedOf } from "@timecoin/chaos/test/compared-runs";
import { reportFilesOf } from "@timecoin/chaos/verdict/report-files";
import { runOutputOf } from "@timecoin/node/cli/commands/chaos-commands";
import { start } from "./programs.ts";
import { type Entry, valueEntries } from "./shapes.ts";

const NAME = "json time-cli chaos run";

/** Half of the validators are killed, so the chain halts, and a check has a note about that. */
async function virtualRunEntries(): Promise<Entry[]> {
  const faults = [{ target: { count: 2 }, process: { action: "Kill" } }];
  const spec = ExperimentSpec.parse({
    allowQuorumLoss: true,
    load: { ratePerSecond: 1 },
    steps: [{ name: "halt", for: "20s", faults }],
  });
  const network = new ChaosTwin();
  const hooks = { stop: new AbortController().signal, say: (): void => undefined };
  const seen = await runExperiment({ spec, network, clock: network.clock, ...hooks });
  const run = { name: "halt", seed: 1, startedAt: "2026-01-01T00:00:00.000Z", replay: "again" };
  const { report } = reportFilesOf(run, spec, { ...seen, tested: testedOf("1") });
  const printed = JSON.stringify(runOutputOf(report, "report"));
  return [...valueEntries(NAME, JSON.parse(printed))];
}

/** Every run has these fields, whatever it observes. */
const topLevelEntries = (output: unknown): Entry[] =>
  [...valueEntries(NAME, output, 1)].filter(([name]) => !name.includes("[]"));

/** A real comparison takes minutes, and its figures depend on the machine. */
function comparisonEntries(): Entry[] {
  const options = { name: "trial", startedAt: "2026-01-01T00:00:00.000Z", tolerancePercent: 10 };
  const printed = {
    ...comparisonOf(
      runsOf(3, () => ({})),
      options,
    ),
    directory: "comparison",
  };
  return [...valueEntries("json time-cli chaos compare", JSON.parse(JSON.stringify(printed)))];
}

export async function takeExperiment(folder: string): Promise<Entry[]> {
  const steps = [
    { name: "rest", for: "1s", faults: [{ target: { count: 1 }, clock: { skew: "10ms" } }] },
  ];
  writeFileSync(
    join(folder, "rest.yaml"),
    JSON.stringify({ baseline: "1s", allowQuorumLoss: true, steps }),
  );
  const command = "time-cli --json chaos run rest.yaml --devnet --validators 1 --out report";
  const { stdout, stderr } = await start(folder, command.split(" "));
  if (stdout === "") throw new Error(`${command} printed no result: ${stderr}`);
  const plan = await start(folder, "time-cli --json chaos validate rest.yaml".split(" "));
  const nested = (await virtualRunEntries()).filter(([name]) => /\[\]|\..*\./.test(name));
  return [
    ...topLevelEntries(JSON.parse(stdout)),
    ...nested,
    ...comparisonEntries(),
    ...valueEntries("json time-cli chaos validate", JSON.parse(plan.stdout)),
  ];
}
