// The table of a report's periods, in the words that the terminal, JUnit and the page share. Pure.

import { formatForPeople } from "@timecoin/runtime/pure/print";
import { roughText } from "./drawing/axes.ts";
import type { Figures, Period } from "./period.ts";

export interface Column {
  readonly title: string;
  readonly textOf: (period: Period) => string;
}

const timeText = (durationMs: number | null | undefined): string =>
  durationMs === null || durationMs === undefined ? "-" : roughText(durationMs);

const quantileText = (figures: Figures, key: "p50" | "p99"): string =>
  `${figures.open === undefined || figures[key] === null ? "" : ">="}${timeText(figures[key])}`;

const DELAY: Column = { title: "delay", textOf: ({ delayMs }) => timeText(delayMs) };

const RATE: Column = { title: "offered/s", textOf: ({ ratePerSecond }) => String(ratePerSecond) };

const OF_PAYMENTS: readonly Column[] = [
  { title: "payments", textOf: ({ finalityMs }) => String(finalityMs.samples) },
  { title: "finality p50", textOf: ({ finalityMs }) => quantileText(finalityMs, "p50") },
  { title: "finality p99", textOf: ({ finalityMs }) => quantileText(finalityMs, "p99") },
  { title: "final/s", textOf: ({ paymentsPerSecond }) => String(paymentsPerSecond) },
];

const OF_BLOCKS: readonly Column[] = [
  { title: "blocks", textOf: ({ blocks }) => String(blocks ?? "-") },
  { title: "interval p50", textOf: ({ blockIntervalMs }) => quantileText(blockIntervalMs, "p50") },
  { title: "interval p99", textOf: ({ blockIntervalMs }) => quantileText(blockIntervalMs, "p99") },
];

/** Without the columns that would be empty. */
export const columnsOf = (periods: readonly Period[]): readonly Column[] => [
  ...(periods.some(({ delayMs }) => delayMs !== undefined) ? [DELAY] : []),
  ...(periods.some(({ ratePerSecond }) => ratePerSecond !== undefined) ? [RATE] : []),
  ...(periods.some(({ paymentsPerSecond }) => paymentsPerSecond !== null) ? OF_PAYMENTS : []),
  ...OF_BLOCKS,
];

/** One sentence for each result or figure that needs an explanation. */
export const periodNotes = (periods: readonly Period[]): readonly string[] =>
  periods.flatMap(({ name, mayHalt, finalityMs: { open, samples } }) => [
    ...(mayHalt
      ? [`${name} may halt the chain, so only its own limits apply to its figures.`]
      : []),
    ...(open === undefined
      ? []
      : [`${open} of the ${samples} payments of ${name} never became final.`]),
  ]);

/** Nothing for a stored report that has no periods. */
export function periodLines(periods: readonly Period[] = []): readonly string[] {
  if (periods.length === 0) return [];
  const columns = columnsOf(periods);
  const rows = periods.map((period) => ({
    step: period.name,
    result: period.result,
    ...Object.fromEntries(columns.map(({ title, textOf }) => [title, textOf(period)])),
  }));
  const notes = periodNotes(periods).map((note) => formatForPeople(`* ${note}`).trimEnd());
  return [...formatForPeople(rows).trimEnd().split("\n"), ...notes];
}
