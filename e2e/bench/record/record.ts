// The one record of figures, docs/benchmarks/figures.json. It holds the latest value of each figure, one per line, so
// that a review shows what a measurement changed.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { fromRoot } from "../../tools/network/product-images.ts";
import type { Figure } from "../figure.ts";
import type { Conditions } from "./conditions.ts";

export interface RecordedFigure
  extends Conditions,
    Pick<Figure, "name" | "value" | "target" | "isMet"> {
  readonly benchmark: string;
}

const RECORD_FILE = fromRoot("docs/benchmarks/figures.json");

export const readRecord = (): readonly RecordedFigure[] =>
  existsSync(RECORD_FILE)
    ? (JSON.parse(readFileSync(RECORD_FILE, "utf8")) as RecordedFigure[])
    : [];

/** A whole run replaces all figures of its benchmark. A run of some sizes replaces only those that it measured. */
export function record(
  benchmark: string,
  figures: readonly Figure[],
  conditions: Conditions,
  isWhole: boolean,
): void {
  const names = new Set(figures.map(({ name }) => name));
  const kept = readRecord().filter(
    (old) => old.benchmark !== benchmark || !(isWhole || names.has(old.name)),
  );
  const added = figures.map(({ name, value, target, isMet }) => ({
    benchmark,
    name,
    value,
    target,
    isMet,
    ...conditions,
  }));
  const rows = [...kept, ...added].sort((a, b) => a.benchmark.localeCompare(b.benchmark, "en"));
  writeFileSync(
    RECORD_FILE,
    `[\n${rows.map((row) => `  ${JSON.stringify(row)}`).join(",\n")}\n]\n`,
  );
}
