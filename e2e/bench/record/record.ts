// Reads and writes the one record of figures, docs/benchmarks/figures.json, and the pages that are generated from it.
// Only a run of one unchanged commit is written, and a write never loses the figures of another run.

import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readText } from "@timecoin/runtime/local-files";
import { withCacheLock } from "../../../tools/cluster/cache-lock.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { ToolingError } from "../../../tools/programs/coded-error.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import type { Benchmark, Measurement } from "../benchmark.ts";
import { comparisonChart } from "./chart.ts";
import { comparisonPage } from "./comparison-page.ts";
import { type Conditions, currentCommit, currentConditions } from "./conditions.ts";
import { figuresPage } from "./page.ts";
import { roadmapPage } from "./roadmap-page.ts";
import { definitionOf, pointsIn, type RecordedRun, recordText, withRun } from "./runs.ts";

const RECORD = "docs/benchmarks/figures.json";

/** The files that are generated from the record, by path. */
export const RECORD_PAGES: Readonly<Record<string, (runs: readonly RecordedRun[]) => string>> = {
  "docs/benchmarks/comparison.md": comparisonPage,
  "docs/benchmarks/comparison.svg": (runs) => comparisonChart(pointsIn(runs)),
  "docs/benchmarks/figures.md": (runs) => figuresPage(ALL_BENCHMARKS, runs),
  "docs/roadmap.md": roadmapPage,
};

/** Errors: BENCHMARK_RECORD. */
export function readRecord(root: string = fromRoot()): readonly RecordedRun[] {
  try {
    return JSON.parse(readText(join(root, RECORD))) as RecordedRun[];
  } catch (error) {
    const reason = (error as Error).message;
    throw new ToolingError({
      code: "BENCHMARK_RECORD",
      thing: "the record",
      place: RECORD,
      reason,
    });
  }
}

/** Call it before a run that is to be recorded. It reports at once what would prevent that. */
export async function prepareRecord(): Promise<Conditions> {
  readRecord();
  const conditions = await currentConditions();
  if (conditions.commit.endsWith("+"))
    console.error("The checkout has uncommitted changes, so this run will not be recorded.");
  return conditions;
}

export async function record(
  benchmark: Pick<Benchmark, "name" | "what" | "target">,
  run: Conditions & Pick<RecordedRun, "isWhole">,
  { figures, samples, points }: Measurement,
  root: string = fromRoot(),
): Promise<void> {
  if (figures.length === 0) return console.error("Not recorded: the run has no figures.");
  if (run.commit.endsWith("+") || run.commit !== currentCommit(root))
    return console.error("Not recorded: the code has uncommitted changes, or changed in the run.");
  const added = { benchmark: benchmark.name, definition: definitionOf(benchmark), ...run };
  const write = () => {
    const draft = join(root, `${RECORD}.new`);
    writeFileSync(
      draft,
      recordText(withRun(readRecord(root), { ...added, samples, points, figures })),
    );
    renameSync(draft, join(root, RECORD));
    for (const [path, render] of Object.entries(RECORD_PAGES))
      writeFileSync(join(root, path), render(readRecord(root)));
    return Promise.resolve();
  };
  await withCacheLock(new Progress(), write, "record.lock");
  console.error(`Recorded. Commit ${RECORD} and the pages that changed with it.`);
}
