// Reads and writes the one record of figures, docs/benchmarks/figures.json, and the page that is generated from it.

import { readFileSync, writeFileSync } from "node:fs";
import { fromRoot } from "../../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import type { Measurement } from "../benchmark.ts";
import { figuresPage } from "./page.ts";
import { type RecordedRun, recordText, withRun } from "./runs.ts";

const RECORD_FILE = fromRoot("docs/benchmarks/figures.json");
const PAGE_FILE = fromRoot("docs/benchmarks/figures.md");

export const readRecord = (): readonly RecordedRun[] =>
  JSON.parse(readFileSync(RECORD_FILE, "utf8")) as RecordedRun[];

export const currentPage = (): string => figuresPage(ALL_BENCHMARKS, readRecord());

export function record(
  run: Omit<RecordedRun, "figures" | "samples">,
  { figures, samples }: Measurement,
): void {
  writeFileSync(RECORD_FILE, recordText(withRun(readRecord(), { ...run, samples, figures })));
  writeFileSync(PAGE_FILE, currentPage());
  if (run.commit.endsWith("+")) {
    console.error("The checkout has uncommitted changes, so the tests refuse this record.");
  }
}
