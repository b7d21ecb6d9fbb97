// What the nodes logged around a gap between two blocks, as a timeline of a few lines. Pure.

import { parseJson } from "@timecoin/sdk/client/http";
import { z } from "zod";
import type { Gap } from "./blocks.ts";

/** A block's time is that of its proposal, so the nodes commit the later block after the gap's end. */
const MARGIN_MS = 5_000;
const MAX_EVENTS = 25;

const Fields = z.object({
  time: z.string(),
  message: z.string(),
  height: z.int().optional(),
  round: z.int().optional(),
  reason: z.string().optional(),
});

export interface LogLine {
  readonly pod: string;
  readonly atMs: number;
  /** Equal for lines that report the same, such as "block committed (height 7, round 1)". */
  readonly event: string;
  readonly text: string;
}

/** Leaves out other output, such as the half line of a killed process. */
export const linesOf = (pod: string, log: string): LogLine[] =>
  log.split("\n").flatMap((text) => {
    const { data } = Fields.safeParse(parseJson(text));
    if (data === undefined) return [];
    const { time, message, height, round, reason } = data;
    const details = [`height ${height}`, `round ${round}`, reason].filter(Boolean).join(", ");
    const event = round === undefined ? message : `${message} (${details})`;
    return { pod, atMs: Date.parse(time), event, text };
  });

export const isAround = ({ fromMs, toMs }: Gap, { atMs }: LogLine): boolean =>
  atMs >= fromMs - MARGIN_MS && atMs <= toMs + MARGIN_MS;

/** The events that most nodes logged. Times count from the gap's start. @param lines in the order of time. */
export function summaryOf(gap: Gap, lines: readonly LogLine[]): string {
  const since = (atMs: number): string => ((atMs - gap.fromMs) / 1_000).toFixed(1);
  const events = [...Map.groupBy(lines, ({ event }) => event)].map(([event, same]) => ({
    event,
    firstMs: same[0]?.atMs ?? Number.NaN,
    lastMs: same.at(-1)?.atMs ?? Number.NaN,
    nodes: new Set(same.map(({ pod }) => pod)).size,
  }));
  const rows = events
    .toSorted((a, b) => b.nodes - a.nodes)
    .slice(0, MAX_EVENTS)
    .toSorted((a, b) => a.firstMs - b.firstMs)
    .map(
      (one) =>
        `  ${since(one.firstMs)} to ${since(one.lastMs)} s, nodes: ${one.nodes}, ${one.event}`,
    );
  return [`${since(gap.toMs)} s between blocks ${gap.height - 1} and ${gap.height}`, ...rows].join(
    "\n",
  );
}
