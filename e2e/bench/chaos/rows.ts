// What the chaos benchmarks share: a table whose rows must all hold, and sizes by the scale.

import type { Measurement } from "../benchmark.ts";

export interface Row {
  readonly name: string;
  /** What was measured, as people read it. */
  readonly seen: string;
  /** Empty if the row holds. */
  readonly misses: readonly string[];
}

/** The texts whose condition is false. */
export const missed = (conditions: Readonly<Record<string, boolean>>): readonly string[] =>
  Object.keys(conditions).filter((text) => conditions[text] === false);

/** Reports no figure if there is no sample. */
export const longestOf = (timesMs: readonly number[]): string =>
  timesMs.length === 0
    ? "not measured"
    : `${timesMs.length}, the longest ${Math.max(...timesMs)} ms`;

export function measurementOf(rows: readonly Row[], scale: number): Measurement {
  const held = rows.filter(({ misses }) => misses.length === 0).length;
  const lines = rows.map(({ name, seen, misses }) =>
    [`${name}: ${seen}`, ...misses.map((miss) => `MISSED ${miss}`)].join("; "),
  );
  return {
    figure: `${held} of ${rows.length} rows${scale < 1 ? `, in a small try at scale ${scale}` : ""}`,
    pass: scale === 1 && rows.length > 0 && held === rows.length,
    detail: lines.map((line) => `\n  ${line}`).join(""),
    tables: { rows },
  };
}

export const validatorsAt = (scale: number, full: number): number =>
  Math.max(4, Math.round(full * scale));

/** A duration of an experiment; never too short for some blocks. */
export const lengthAt = (scale: number, seconds: number): string =>
  `${Math.max(8, Math.round(seconds * scale))}s`;

/** The first ones, and one at least. */
export const shareOf = <T>(scale: number, all: readonly T[]): readonly T[] =>
  all.slice(0, Math.ceil(all.length * scale));
