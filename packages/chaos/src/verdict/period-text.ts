// The table of a report's periods, in the words that the terminal, JUnit and the page share. Pure.

import { formatForPeople } from "@timecoin/runtime/pure/print";
import { roughText } from "./drawing/axes.ts";
import type { Period } from "./period.ts";

export interface Column {
  readonly title: string;
  readonly textOf: (period: Period) => string;
}

const timeText = (durationMs: number | null | undefined): string =>
  durationMs === null || durationMs === undefined ? "-" : roughText(durationMs);

const DELAY: Column = { title: "delay", textOf: ({ delayMs }) => timeText(delayMs) };

const RATE: Column = { title: "offered/s", textOf: ({ ratePerSecond }) => String(ratePerSecond) };

const OF_PAYMENTS: readonly Column[] = [
  { title: "payments", textOf: ({ finalityMs }) => String(finalityMs.samples) },
  { title: "finality p50", textOf: ({ finalityMs }) => timeText(finalityMs.p50) },
  { title: "finality p99", textOf: ({ finalityMs }) => timeText(finalityMs.p99) },
  { title: "final/s", textOf: ({ paymentsPerSecond }) => String(paymentsPerSecond) },
];

const OF_BLOCKS: readonly Column[] = [
  { title: "blocks", textOf: ({ blockIntervalMs }) => String(blockIntervalMs.samples) },
  { title: "interval p50", textOf: ({ blockIntervalMs }) => timeText(blockIntervalMs.p50) },
  { title: "interval p99", textOf: ({ blockIntervalMs }) => timeText(blockIntervalMs.p99) },
];

/** Without the columns that would be empty. */
export const columnsOf = (periods: readonly Period[]): readonly Column[] => [
  ...(periods.some(({ delayMs }) => delayMs !== undefined) ? [DELAY] : []),
  ...(periods.some(({ ratePerSecond }) => ratePerSecond !== undefined) ? [RATE] : []),
  ...(periods.some(({ paymentsPerSecond }) => paymentsPerSecond !== null) ? OF_PAYMENTS : []),
  ...OF_BLOCKS,
];

/** One sentence for each period whose result needs an explanation. */
export const periodNotes = (periods: readonly Period[]): readonly string[] =>
  periods
    .filter(({ mayHalt }) => mayHalt)
    .map(({ name }) => `${name} may halt the chain, so only its own limits apply to its figures.`);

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
