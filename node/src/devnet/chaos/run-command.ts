// `time-cli chaos run`: runs an experiment file and writes the report directory. Imported lazily, to keep time-cli's
// startup fast.

import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { Application } from "@timecoin/chaos/application/application";
import { readExperiment, reportDirectory } from "@timecoin/chaos/experiment-file";
import { applicationWordsOf, commandLineOf } from "@timecoin/chaos/verdict/application";
import type { Report, RunName } from "@timecoin/chaos/verdict/report";
import { REPORT_FILES, reportFilesOf } from "@timecoin/chaos/verdict/report-files";
import type { ApplicationCommand } from "@timecoin/runtime/application-options";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import type { NetworkOptions } from "../network-options.ts";
import { timedProgramOf } from "../timed-program.ts";
import { buildArgument, networkArguments, pathArgument, programIn } from "./replay.ts";
import { removeDevnet, runOnDevnet } from "./run-on-devnet.ts";
import { findNewestRules, withSupportedRules } from "./supported-rules.ts";

export interface ChaosRunOptions extends NetworkOptions {
  readonly file: string;
  readonly sharesProcesses?: boolean | undefined;
  /** Overrides the experiment's seed. */
  readonly seed: number | undefined;
  /** The report directory; a new one under chaos-reports if absent. */
  readonly out: string | undefined;
  readonly application?: ApplicationCommand | undefined;
  readonly timedEntry: string;
  /** The user's path of a build that replaces `timedEntry`. */
  readonly timed?: string | undefined;
  /** The user's path of the build of an Upgrade step. */
  readonly upgradeTo?: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  readonly nowMs: () => number;
  readonly say: (line: string) => void;
}

export interface ChaosRunResult {
  readonly report: Report;
  readonly directory: string;
}

/** The command that repeats this run, in the form in which the user invoked the program. */
function replayOf(options: ChaosRunOptions, seed: number): string {
  const { file, env, timed, upgradeTo, sharesProcesses } = options;
  const builds = Object.entries({ timed, "upgrade-to": upgradeTo })
    .map(([flag, path]) => (path === undefined ? "" : ` --${flag} ${buildArgument(path)}`))
    .join("");
  const shared = sharesProcesses === true ? " --shared-processes" : "";
  return `${programIn(env)} chaos run ${pathArgument(file)} --devnet ${networkArguments(options)} --seed ${seed}${shared}${builds}`;
}

const DEVNET = "devnet";

/**
 * This run may end without a verdict, and an earlier Passed report must not be mistaken for its result. A report that
 * did not pass has a `devnet` directory beside it; it is kept, and the run is refused.
 */
function removePassedReport(directory: string): void {
  if (existsSync(join(directory, DEVNET))) return;
  for (const file of REPORT_FILES.map((name) => join(directory, name)).filter(existsSync))
    rmSync(file);
}

/** @throws CodedError for the file, the experiment or the devnet. A Failed verdict is not an error. */
export async function runChaos(options: ChaosRunOptions): Promise<ChaosRunResult> {
  const { timed, env, say } = options;
  if (options.out !== undefined) removePassedReport(options.out);
  const { name, spec: written } = await readExperiment(options.file, options.seed);
  const spec = { ...written, seed: options.seed ?? written.seed };
  const timedEntry =
    timed === undefined ? options.timedEntry : (await timedProgramOf(timed, env)).entry;
  const upgradeTo =
    options.upgradeTo === undefined ? undefined : await timedProgramOf(options.upgradeTo, env);
  const named = [timed === undefined ? undefined : timedEntry, upgradeTo?.entry];
  const { network, note } = withSupportedRules(options, await findNewestRules(named, env));
  if (note !== undefined) say(`note: ${note}`);
  const startedAt = new Date(options.nowMs()).toISOString();
  const directory = resolve(options.out ?? reportDirectory(name, startedAt));
  const devnet = join(directory, DEVNET);
  const replay = `${replayOf(options, spec.seed)} ${commandLineOf(applicationWordsOf(options.application))}`;
  const run: RunName = { name, seed: spec.seed, startedAt, replay: replay.trimEnd() };
  const signals = stopOnSignals();
  try {
    const application =
      options.application && new Application({ ...options.application, env, say, signals });
    const seen = await runOnDevnet({
      ...network,
      spec,
      directory: devnet,
      timedEntry,
      upgradeTo,
      application,
      signals,
    });
    const { report, files } = reportFilesOf(run, spec, seen, application?.facts);
    for (const file of REPORT_FILES) writeFileSync(join(directory, file), files[file]);
    // The logs are needed only after a failure.
    if (report.outcome === "Passed") removeDevnet(devnet);
    return { report, directory };
  } finally {
    signals.release();
  }
}
