// Reads an experiment file or a scenario, and names its report directory, for both time-cli and kubectl timecoin.

import { existsSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { type Experiment, experimentOf, parseExperiment } from "./plan/parse-experiment.ts";
import { readScenario } from "./scenarios.ts";

export { REPORT_FILES } from "./verdict/report-files.ts";
export type { Experiment };

/** Example: `chaos-reports/leader-crash-20261222T100000123Z`. Milliseconds keep concurrent runs apart. */
export function reportDirectory(name: string, startedAt: string): string {
  const time = startedAt.replaceAll(/[-:.]/g, "");
  return join("chaos-reports", `${name}-${time}`);
}

/** Reads an experiment that is to run now, which a schedule cannot. */
export async function readExperiment(file: string, seed: number | undefined): Promise<Experiment> {
  const experiment = await readExperimentOrSchedule(file, seed);
  if (experiment.spec.schedule === undefined) return experiment;
  const reason = "a schedule has no verdict to wait for. Use kubectl apply, or remove the schedule";
  throw new CodedError("CHAOS_EXPERIMENT", `${file}: ${reason}`);
}

/** A word without a folder or an extension names a scenario, unless a file has that name. A directory does not count. */
const namesScenario = (file: string): boolean =>
  /^[\w-]+$/.test(file) && (!existsSync(file) || statSync(file).isDirectory());

/** Reads a scenario, YAML, or a module that exports `experiment`: an object, or a function from the seed to an object. */
export async function readExperimentOrSchedule(
  file: string,
  seed: number | undefined,
): Promise<Experiment> {
  const name = basename(file).replace(/\.\w+$/, "");
  if (!/\.[cm]?[jt]s$/.test(file)) {
    const yaml = namesScenario(file) ? readScenario(file) : readText(file);
    return orThrow(parseExperiment(yaml, name), `${file}: `);
  }
  let value: unknown;
  try {
    const { experiment } = (await import(pathToFileURL(resolve(file)).href)) as {
      readonly experiment?: unknown;
    };
    value = typeof experiment === "function" ? await experiment(seed ?? 1) : experiment;
  } catch (cause) {
    throw new CodedError("CHAOS_EXPERIMENT", `${file}: ${reasonOf(cause)}`, { cause });
  }
  return orThrow(experimentOf(value, name), `${file}: `);
}
