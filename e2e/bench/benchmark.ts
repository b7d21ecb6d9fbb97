// A benchmark is a target and the code that measures it. To add one, write a file and add a row to all-benchmarks.ts.

export interface Measurement {
  /** The measured figure with its unit, as people read it. */
  readonly figure: string;
  readonly pass: boolean;
  /** Supporting detail: parts, counts, conditions. */
  readonly detail: string;
  /** The cells of the table behind it, by the table's name. */
  readonly tables?: Readonly<Record<string, readonly object[]>>;
}

/** Prints a line of what a benchmark does. */
export type Say = (line: string) => void;

/** The part of a long benchmark to run. A benchmark ignores what does not apply to it, and a part never passes. */
export interface Selection {
  readonly validators?: readonly number[] | undefined;
  readonly repeats?: number | undefined;
  /** One of `count` equal parts; `number` counts from 1. */
  readonly part?: { readonly number: number; readonly count: number } | undefined;
}

/** The target of a benchmark that only reports a figure. It passes if it runs to its end. */
export const NO_TARGET = "measured; the figure has no bound";

export interface Benchmark {
  readonly name: string;
  /** The figure that must hold, as people read it. */
  readonly target: string;
  readonly what: string;
  /** At a scale below 1, a benchmark may do only that share of its work. It then does not pass. */
  readonly measure: (say: Say, scale: number, selection?: Selection) => Promise<Measurement>;
}

export const seconds = (ms: number): string =>
  Number.isNaN(ms) ? "(not measured)" : `${(ms / 1_000).toFixed(ms < 10_000 ? 2 : 0)} s`;
