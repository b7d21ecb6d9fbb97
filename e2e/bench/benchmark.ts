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
  /** Recorded with the figures, so that `npm run bench -- --append` can add runs to them. */
  readonly samples?: Samples;
  /** The points of its curves. They are recorded, and the chart is drawn from them. */
  readonly points?: readonly Point[];
  /** The cells of the table behind it, by the table's name. */
  readonly tables?: Readonly<Record<string, readonly object[]>>;
}

/** A fault that was planted, and a figure that the benchmark's own code then took. It must miss its target. */
export interface Control {
  readonly fault: string;
  readonly figure: Figure;
}

/** The result of a small form: the benchmark's own code with the least work that reaches all of it, and a control. */
export interface SmallRun extends Measurement {
  readonly control: Control;
}

/** Prints a line of what a benchmark does. */
export type Say = (line: string) => void;

/** The part of a long benchmark to run. A benchmark ignores what does not apply to it. */
export interface Selection {
  /** The name that was typed. An alias may select a part. */
  readonly name?: string | undefined;
  readonly validators?: readonly number[] | undefined;
  readonly repeats?: number | undefined;
  /** One of `count` equal parts; `number` counts from 1. */
  readonly part?: { readonly number: number; readonly count: number } | undefined;
}

/** The target of a benchmark that only reports a figure. It passes if it runs to its end. */
export const NO_TARGET = "measured, without a bound";

export interface Benchmark {
  readonly name: string;
  /** The figure that must hold, as people read it. */
  readonly target: string;
  readonly what: string;
  /** At a scale below 1, a benchmark may do only that share of its work. */
  readonly measure: (say: Say, scale: number, selection?: Selection) => Promise<Measurement>;
  /** Proves that it still runs and can fail. small-form.ts judges the result. */
  readonly small: (say: Say) => Promise<SmallRun>;
  /** Other names that run it, or a part of it. They record nothing. */
  readonly aliases?: readonly string[];
  /** Searches of the same kind with more cases. Each runs by its own name, and records nothing. */
  readonly longForms?: readonly Benchmark[];
}

export const seconds = (ms: number): string =>
  Number.isNaN(ms) ? "(not measured)" : `${(ms / 1_000).toFixed(ms < 10_000 ? 2 : 0)} s`;
