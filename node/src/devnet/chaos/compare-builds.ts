// `time-cli chaos compare`: gets the runs of two builds, from new devnets or from stored reports, and writes the
// comparison's directory. Imported lazily, to keep time-cli's startup fast.

import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { type Comparison, comparisonOf } from "@timecoin/chaos/compare/comparison";
import { COMPARISON_FILES } from "@timecoin/chaos/compare/files/comparison-files";
import {
  FAILED_START,
  type Run,
  runDirectory,
  SIDES,
  type Side,
} from "@timecoin/chaos/compare/run";
import { runPairs } from "@timecoin/chaos/compare/run-pairs";
import { readStoredRuns } from "@timecoin/chaos/compare/stored-runs";
import { readExperiment, reportDirectory } from "@timecoin/chaos/experiment-file";
import type { RunName } from "@timecoin/chaos/verdict/report";
import { REPORT_FILES, reportFilesOf } from "@timecoin/chaos/verdict/report-files";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import type { NetworkOptions } from "../network-options.ts";
import { timedProgramOf } from "../timed-program.ts";
import {
  assignmentArguments,
  buildArgument,
  networkArguments,
  pathArgument,
  programIn,
} from "./replay.ts";
import {
  checkNetwork,
  type DevnetRunOptions,
  makeParents,
  removeDevnet,
  runOnDevnet,
} from "./run-on-devnet.ts";
import { findNewestRules, withSupportedRules } from "./supported-rules.ts";

interface CompareOptions {
  /** The comparison's directory; a new one under chaos-reports if absent. */
  readonly out?: string | undefined;
  readonly tolerancePercent: number;
  readonly nowMs: () => number;
}

export interface StoredOptions extends CompareOptions {
  readonly paths: Readonly<Record<Side, readonly string[]>>;
  readonly allowsDifferences: boolean;
}

export interface DevnetOptions
  extends CompareOptions,
    Pick<DevnetRunOptions, "timedEntry" | "env" | "randomBytes" | "say"> {
  readonly file: string;
  /** The user's paths of the two `timed`. `timedEntry` runs in place of one that is absent. */
  readonly programs: Readonly<Record<Side, string | undefined>>;
  readonly network: NetworkOptions;
  /** What the candidate has instead. */
  readonly changes: Pick<NetworkOptions, "settings" | "parameters">;
  readonly maxPairs: number;
  readonly seed?: number | undefined;
}

export interface CompareResult {
  readonly comparison: Comparison;
  readonly directory: string;
}

function onDisk(directory: string, work: () => void): void {
  try {
    work();
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${directory}: ${reasonOf(cause)}`, { cause });
  }
}

/**
 * This comparison may end without a verdict, and an earlier one must not be mistaken for its result. Runs are never
 * deleted, because they took long.
 */
function clearOut(out: string | undefined, taken: readonly string[]): void {
  if (out === undefined) return;
  const found = taken.map((name) => join(out, name)).find(existsSync);
  if (found !== undefined)
    throw new CodedError("CLI_FILE_EXISTS", `${found} is of an earlier run. Choose another --out`);
  for (const name of Object.keys(COMPARISON_FILES))
    onDisk(out, () => rmSync(join(out, name), { force: true }));
}

function save(comparison: Comparison, directory: string): CompareResult {
  const files = Object.entries(COMPARISON_FILES).map(([name, textOf]) => ({
    name,
    text: textOf(comparison),
  }));
  onDisk(directory, () => {
    makeParents(directory);
    mkdirSync(directory, { recursive: true });
    for (const { name, text } of files) writeFileSync(join(directory, name), text);
  });
  return { comparison, directory };
}

/** It is not named after the experiment, because a stored report's name may be any text. */
const directoryOf = (out: string | undefined, startedAt: string): string =>
  resolve(out ?? reportDirectory("comparison", startedAt));

/** @throws CodedError for the reports or the directory. No verdict is an error. */
export function compareStored(options: StoredOptions): CompareResult {
  const { out, tolerancePercent } = options;
  clearOut(out, ["report.json"]);
  const { runs, warnings, copyPages } = readStoredRuns(options.paths, options.allowsDifferences);
  const startedAt = new Date(options.nowMs()).toISOString();
  const name = runs.candidate[0]?.name ?? "";
  const comparison = comparisonOf(runs, { name, startedAt, tolerancePercent, warnings });
  const result = save(comparison, directoryOf(out, startedAt));
  onDisk(result.directory, () => copyPages(result.directory));
  return result;
}

/** These say nothing about the build. */
const NOT_OF_THE_BUILD = /^(CLI_.*|PORT_IN_USE|CHAOS_(EXPERIMENT|TARGET|QUORUM|ALERTS))$/;

/** A build that does not start, or takes no payment, has no report. It counts as a run that failed, also among stored runs. */
function brokenRun(error: unknown, run: RunName, directory: string): Run {
  const isKnown = error instanceof CodedError || error instanceof RemoteError;
  if (!isKnown || NOT_OF_THE_BUILD.test(error.code)) throw error;
  const name = error.code === "DEVNET_NO_BLOCK" ? "NoCrash" : "RunCompleted";
  const reasons = [`${name}: ${error.message.replaceAll(directory + sep, "")}`];
  const checks = [{ name, result: "Fail" }];
  const broken: Run = { ...run, outcome: "Failed", reasons, checks, experiment: {}, periods: [] };
  onDisk(directory, () => {
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, FAILED_START), `${JSON.stringify(broken, null, 2)}\n`);
  });
  return broken;
}

/** Undefined if it was stopped. Such a run leaves nothing, because it proves nothing. */
async function runOnce(run: RunName, options: DevnetRunOptions): Promise<Run | undefined> {
  const { directory, spec, signals } = options;
  const devnet = join(directory, "devnet");
  try {
    const seen = await runOnDevnet({ ...options, directory: devnet });
    if (!seen.isStopped) {
      const { report, files } = reportFilesOf(run, spec, seen);
      for (const file of REPORT_FILES)
        onDisk(directory, () => writeFileSync(join(directory, file), files[file]));
      if (report.outcome === "Passed") removeDevnet(devnet);
      return { ...report, periods: report.periods ?? [] };
    }
  } catch (error) {
    if (!signals.stop.aborted) return brokenRun(error, run, directory);
  }
  removeDevnet(directory);
  return undefined;
}

/** In an image, they describe the image's own build. */
const WITHOUT_BUILD = { BUILD_VERSION: undefined, TIMED_BUILD_COMMIT: undefined };

const changed = (network: NetworkOptions, changes: DevnetOptions["changes"]): NetworkOptions => ({
  ...network,
  settings: { ...network.settings, ...changes.settings },
  parameters: { ...network.parameters, ...changes.parameters },
});

const buildArguments = (flag: string, path: string | undefined): readonly string[] =>
  path === undefined ? [] : [flag, buildArgument(path)];

/** The build and the devnet of each side. Wrong options are refused here, so that they never count against a build. */
async function prepareSides({ programs, network, changes, timedEntry, ...options }: DevnetOptions) {
  const named = { ...options.env, ...WITHOUT_BUILD };
  const buildOf = async (path: string | undefined) =>
    path === undefined
      ? { timedEntry, env: options.env }
      : { timedEntry: (await timedProgramOf(path, named)).entry, env: named };
  const builds = {
    baseline: await buildOf(programs.baseline),
    candidate: await buildOf(programs.candidate),
  };
  const rulesOf = (side: Side) =>
    findNewestRules([programs[side] && builds[side].timedEntry], named);
  const newest = [await rulesOf("baseline"), await rulesOf("candidate")] as const;
  const baseline = withSupportedRules(network, newest[0], Math.min(...newest));
  const candidate = withSupportedRules(changed(network, changes), newest[1], Math.min(...newest));
  const sides = {
    baseline: { ...baseline.network, ...builds.baseline },
    candidate: { ...candidate.network, ...builds.candidate },
  };
  for (const side of SIDES) checkNetwork(sides[side]);
  return { sides, warnings: candidate.note === undefined ? [] : [candidate.note] };
}

/** @throws CodedError for the file, the programs, the experiment or the directory. No verdict is an error. */
export async function compareOnDevnets(options: DevnetOptions): Promise<CompareResult> {
  const { file, programs, out, changes, maxPairs, tolerancePercent, randomBytes } = options;
  clearOut(out, ["report.json", ...SIDES]);
  const { name, spec: written } = await readExperiment(file, options.seed);
  const spec = { ...written, seed: options.seed ?? written.seed };
  const { sides, warnings } = await prepareSides(options);
  const now = (): string => new Date(options.nowMs()).toISOString();
  const startedAt = now();
  const directory = directoryOf(out, startedAt);
  const commandOf = (command: string, network: NetworkOptions, flags: readonly string[]): string =>
    [
      `${programIn(options.env)} chaos ${command} ${pathArgument(file)} --devnet`,
      `${networkArguments(network)} --seed ${spec.seed}`,
      ...flags,
    ].join(" ");
  const signals = stopOnSignals();
  const run = async (side: Side, pair: number): Promise<Run | undefined> => {
    if (signals.stop.aborted) return undefined;
    const say = (line: string): void => options.say(`pair ${pair}, ${side}: ${line}`);
    const replay = commandOf("run", sides[side], buildArguments("--timed", programs[side]));
    const own = join(directory, runDirectory(side, pair));
    const finished = await runOnce(
      { name, seed: spec.seed, startedAt: now(), replay },
      { ...sides[side], spec, say, signals, randomBytes, directory: own },
    );
    say([finished?.outcome ?? "stopped", ...(finished?.reasons.slice(0, 1) ?? [])].join(": "));
    return finished;
  };
  const replay = commandOf("compare", options.network, [
    ...SIDES.flatMap((side) => buildArguments(`--${side}`, programs[side])),
    ...assignmentArguments("--candidate-set", changes.settings),
    ...assignmentArguments("--candidate-parameter", changes.parameters),
    `--pairs ${maxPairs} --tolerance ${tolerancePercent}`,
  ]);
  try {
    return save(
      await runPairs({ name, startedAt, tolerancePercent, replay, warnings, maxPairs, run }),
      directory,
    );
  } finally {
    signals.release();
  }
}
