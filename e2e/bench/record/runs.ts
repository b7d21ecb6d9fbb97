// The contents of the record: for each benchmark, the runs that took the latest value of one of its figures. Pure.

import { hash } from "node:crypto";
import type { Benchmark, Samples } from "../benchmark.ts";
import type { Point } from "../comparison/point.ts";
import type { Figure } from "../figure.ts";
import type { Conditions } from "./conditions.ts";

export type RecordedFigure = Pick<Figure, "name" | "value" | "target" | "isMet">;

export interface RecordedRun extends Conditions {
  readonly benchmark: string;
  /** `definitionOf` the benchmark at the time of the run. */
  readonly definition: string;
  /** False for a run of some sizes. */
  readonly isWhole: boolean;
  readonly samples?: Samples | undefined;
  readonly points?: readonly Point[] | undefined;
  readonly figures: readonly RecordedFigure[];
}

/** It changes with the benchmark's subject or target, and so shows that its figures are outdated. */
export const definitionOf = ({ what, target }: Pick<Benchmark, "what" | "target">): string =>
  hash("sha256", `${what}\n${target}`).slice(0, 8);

/** The versions that these runs measured, for a sentence: "version 0.2.0", or "versions 0.2.0 and 0.3.0". */
export function versionsOf(runs: readonly RecordedRun[]): string {
  const versions = [...new Set(runs.map(({ version }) => version))];
  versions.sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  return `version${versions.length === 1 ? "" : "s"} ${new Intl.ListFormat("en").format(versions)}`;
}

/** A whole run replaces all figures of its benchmark. A run of some sizes replaces only those that it measured. */
export function withRun(runs: readonly RecordedRun[], added: RecordedRun): readonly RecordedRun[] {
  const isKept = ({ name }: RecordedFigure): boolean =>
    !added.isWhole && !added.figures.some((one) => one.name === name);
  const kept = runs.map((run) =>
    run.benchmark === added.benchmark ? { ...run, figures: run.figures.filter(isKept) } : run,
  );
  return [...kept, added]
    .filter(({ figures }) => figures.length > 0)
    .toSorted((a, b) => a.benchmark.localeCompare(b.benchmark, "en"));
}

/** For each size, the points of the latest run that has some. */
export const pointsIn = (runs: readonly RecordedRun[]): readonly Point[] => {
  const bySize = runs.flatMap(({ points = [] }) => [
    ...Map.groupBy(points, (one) => one.validators),
  ]);
  return [...new Map(bySize).values()].flat();
};

/** JSON with a line for each figure and point, so that a review shows what a measurement changed. */
export function recordText(runs: readonly RecordedRun[]): string {
  const list = (key: string, rows: readonly object[]): string =>
    `,"${key}":[\n  ${rows.map((row) => JSON.stringify(row)).join(",\n  ")}]`;
  const texts = runs.map(({ figures, points, ...run }) => {
    const rows = figures.map(({ name, value, target, isMet }) => ({ name, value, target, isMet }));
    const curves = points === undefined ? "" : list("points", points);
    return `${JSON.stringify(run).slice(0, -1)}${curves}${list("figures", rows)}}`;
  });
  return `[\n${texts.join(",\n")}\n]\n`;
}
