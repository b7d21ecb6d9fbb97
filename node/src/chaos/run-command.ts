// `time-cli chaos run`: from the file of an experiment to the folder with its report. Loaded only when it is called:
// time-cli itself stays small.

import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { stopOnSignals } from "../devnet/stop-on-signals.ts";
import { removeDevnet, runOnDevnet } from "./devnet/run-on-devnet.ts";
import { readExperiment, reportDirectory } from "./experiment-file.ts";
import type { Report, RunName } from "./verdict/report.ts";
import { REPORT_FILES, reportFilesOf } from "./verdict/report-files.ts";

export interface ChaosRunOptions {
  readonly file: string;
  readonly validators: number;
  /** Instead of the experiment's own. */
  readonly seed: number | undefined;
  /** Folder of the report; a new one below chaos-reports if absent. */
  readonly out: string | undefined;
  readonly timedEntry: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  readonly nowMs: () => number;
  readonly say: (line: string) => void;
}

export interface ChaosRunResult {
  readonly report: Report;
  readonly directory: string;
}

/** The command that runs it again, as the user calls this program. */
function replayOf({ file, validators, env }: ChaosRunOptions, seed: number): string {
  const program = env.npm_lifecycle_event === "time-cli" ? "npm run -s time-cli --" : "time-cli";
  const path = relative(".", file);
  const argument = /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
  return `${program} chaos run ${argument} --devnet --validators ${validators} --seed ${seed}`;
}

const DEVNET = "devnet";

/**
 * This run may end without a verdict. Then nobody must take an earlier Passed for its result. A report that is not
 * Passed has a folder `devnet` beside it. It stays, and no run begins there.
 */
function removePassedReport(directory: string): void {
  if (existsSync(join(directory, DEVNET))) return;
  for (const file of REPORT_FILES.map((name) => join(directory, name)).filter(existsSync))
    rmSync(file);
}

/** @throws CodedError of the file, the experiment or the devnet; a verdict is never an error. */
export async function runChaos(options: ChaosRunOptions): Promise<ChaosRunResult> {
  const { validators, timedEntry, env, randomBytes, say } = options;
  if (options.out !== undefined) removePassedReport(options.out);
  const { name, spec: written } = await readExperiment(options.file, options.seed);
  const spec = { ...written, seed: options.seed ?? written.seed };
  const startedAt = new Date(options.nowMs()).toISOString();
  const directory = resolve(options.out ?? reportDirectory(name, startedAt));
  const devnet = join(directory, DEVNET);
  const run: RunName = { name, seed: spec.seed, startedAt, replay: replayOf(options, spec.seed) };
  const signals = stopOnSignals();
  try {
    const network = { spec, validators, directory: devnet, timedEntry, env, randomBytes };
    const seen = await runOnDevnet({ ...network, say, signals });
    const { report, files } = reportFilesOf(run, spec, seen);
    for (const file of REPORT_FILES) writeFileSync(join(directory, file), files[file]);
    // The logs are of use only where something went wrong.
    if (report.outcome === "Passed") removeDevnet(devnet);
    return { report, directory };
  } finally {
    signals.release();
  }
}
