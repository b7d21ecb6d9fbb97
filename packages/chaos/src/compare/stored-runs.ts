// Reads the stored reports of two builds, and refuses those that cannot be compared. A refusal names the file. A warning
// does not, because it becomes part of the comparison, which may be published.

import { copyFileSync, existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { experimentDifferences, setupDifferences } from "./differences.ts";
import {
  FAILED_START,
  parseRun,
  type Run,
  type Runs,
  runDirectory,
  SIDES,
  type Side,
} from "./run.ts";

const REPORT = "report.json";
const MAX_RUNS = 200;

const reportIn = (directory: string): string | undefined =>
  [REPORT, FAILED_START].map((name) => join(directory, name)).find(existsSync);

/** The reports at a path: a file, a report directory, or a directory of those. Undefined stands for a run without one. */
function reportsAt(path: string): readonly (string | undefined)[] {
  let inner: readonly string[];
  try {
    if (!statSync(path).isDirectory()) return [path];
    if (reportIn(path) !== undefined) return [reportIn(path)];
    inner = readdirSync(path)
      .map((name) => join(path, name))
      .filter((one) => statSync(one, { throwIfNoEntry: false })?.isDirectory());
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
  const files = inner.map(reportIn);
  if (files.some((file) => file !== undefined)) return files;
  throw new CodedError(
    "CHAOS_REPORT",
    `${path} has no ${REPORT}, and neither do the directories in it`,
  );
}

const wasStopped = ({ outcome, reasons }: Run): boolean =>
  outcome === "Inconclusive" && reasons.some((reason) => reason.startsWith("the run was stopped"));

function readSide(side: Side, paths: readonly string[]) {
  const found = paths.flatMap(reportsAt);
  if (found.length > MAX_RUNS)
    throw new CodedError("CLI_USAGE", `--${side} names more than ${MAX_RUNS} reports`);
  const all = found
    .filter((file) => file !== undefined)
    .map((file) => ({ file, run: orThrow(parseRun(readText(file)), `${file} `) }));
  const kept = all
    .filter(({ run }) => !wasStopped(run))
    .toSorted((a, b) => Date.parse(a.run.startedAt) - Date.parse(b.run.startedAt));
  if (kept.length === 0)
    throw new CodedError(
      "CHAOS_INCOMPARABLE",
      `every run of the ${side} was stopped before its end`,
    );
  const leftOut = found.length - kept.length;
  const warning = `${leftOut} of the ${side}'s ${found.length} runs are left out, because they were stopped or have no report`;
  return { kept, warnings: leftOut === 0 ? [] : [warning] };
}

/** A run that counts twice would hide the noise. */
function refuseRepeats(all: readonly { readonly file: string; readonly run: Run }[]): void {
  const byContent = Map.groupBy(all, ({ run }) => JSON.stringify(run));
  const [first, second] = [...byContent.values()].find(({ length }) => length > 1) ?? [];
  if (first === undefined || second === undefined) return;
  throw new CodedError(
    "CHAOS_INCOMPARABLE",
    `${first.file} and ${second.file} are of the same run`,
    { action: "Name each run once, and for only one of the two builds." },
  );
}

export interface StoredRuns {
  readonly runs: Runs;
  readonly warnings: readonly string[];
  /** Copies the runs' pages into the comparison's directory, so that its links work wherever it is published. */
  readonly copyPages: (directory: string) => void;
}

/** A run's page is copied only if it lies beside the report.json that was read. */
function withPages(side: Side, kept: readonly { readonly file: string; readonly run: Run }[]) {
  return kept.map(({ file, run }, index) => {
    const source = join(dirname(file), "report.html");
    const hasPage = basename(file) === REPORT && existsSync(source);
    const page = `runs/${runDirectory(side, index + 1)}.html`;
    return { source, run: hasPage ? { ...run, page } : run };
  });
}

/** @throws CodedError CLI_FILE, CLI_USAGE, CHAOS_REPORT or CHAOS_INCOMPARABLE. */
export function readStoredRuns(
  paths: Readonly<Record<Side, readonly string[]>>,
  allowsDifferences: boolean,
): StoredRuns {
  const sides = {
    baseline: readSide("baseline", paths.baseline),
    candidate: readSide("candidate", paths.candidate),
  };
  refuseRepeats(SIDES.flatMap((side) => sides[side].kept));
  const paged = (side: Side) => withPages(side, sides[side].kept);
  const runsOf = (side: Side): readonly Run[] => paged(side).map(({ run }) => run);
  const runs = { baseline: runsOf("baseline"), candidate: runsOf("candidate") };
  const [ofExperiments] = experimentDifferences(runs);
  if (ofExperiments !== undefined)
    throw new CodedError("CHAOS_INCOMPARABLE", ofExperiments, {
      action: "Run one experiment on both builds. Only its limits in slo may differ.",
    });
  const refused = allowsDifferences ? [] : setupDifferences(runs);
  if (refused.length > 0) throw new CodedError("CHAOS_INCOMPARABLE", refused.join("\n"));
  const copyPages = (directory: string): void => {
    for (const { source, run } of SIDES.flatMap(paged)) {
      if (run.page === undefined) continue;
      mkdirSync(dirname(join(directory, run.page)), { recursive: true });
      copyFileSync(source, join(directory, run.page));
    }
  };
  return { runs, warnings: SIDES.flatMap((side) => sides[side].warnings), copyPages };
}
