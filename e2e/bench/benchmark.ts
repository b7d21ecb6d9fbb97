// A benchmark is a target and the code that measures it. README.md describes how to add one.

import type { Point } from "./comparison/point.ts";
import type { Figure } from "./figure.ts";

/** The values of single runs, by quantity. */
export type Samples = Readonly<Record<string, readonly number[]>>;

export interface Measurement {
  /** One of them counts the benchmark's subject, such as replaced pods, so that a run without it fails. */
  readonly figures: readonly Figure[];
  /** What a reader needs to follow up a missed target. It is printed, and not recorded. */
  readonly detail?: string;
  /** Recorded with the figures, so that `node e2e/bench/comparison.ts --append` can add runs to them. */
  readonly samples?: Samples;
  /** The points of its curves. They are recorded, and the chart is drawn from them. */
  readonly points?: readonly Point[];
  /** The cells of the table behind it, by the table's name. */
  readonly tables?: Readonly<Record<string, readonly object[]>>;
}

/** Prints a line of what a benchmark does. */
export type Say = (line: string) => void;

/** The part of a long benchmark to run. A benchmark ignores what does not apply to it. */
export interface Selection {
  readonly validators?: readonly number[] | undefined;
  readonly repeats?: number | undefined;
  /** A commit that replaces the baseline of perf.builds. */
  readonly beside?: string | undefined;
  /** The first seed of a search. */
  readonly seed?: number | undefined;
  /** One of `count` equal parts; `number` counts from 1. */
  readonly part?: { readonly number: number; readonly count: number } | undefined;
}

/** The items of one part, in their order. Together, the parts have each item once. */
export const selectPart = <T>(
  items: readonly T[],
  { number, count }: Selection["part"] = { number: 1, count: 1 },
): T[] => items.filter((_, index) => Math.floor((index * count) / items.length) === number - 1);

/** The target of a benchmark that only reports a figure. It passes if it runs to its end. */
export const NO_TARGET = "measured, without a bound";

export interface Benchmark {
  readonly name: string;
  /** The figure that must hold, as people read it. */
  readonly target: string;
  readonly what: string;
  /** At a scale below 1, a benchmark may do only that share of its work. */
  readonly measure: (say: Say, scale: number, selection?: Selection) => Promise<Measurement>;
}

export const seconds = (ms: number): string =>
  Number.isNaN(ms) ? "(not measured)" : `${(ms / 1_000).toFixed(ms < 10_000 ? 2 : 0)} s`;
