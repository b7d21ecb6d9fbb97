// What `npm run stress` found, as a table: each figure beside what it must be. Pure.

import { seconds } from "../benchmark.ts";
import type { BlockFigures } from "./blocks.ts";
import type { Members } from "./preflight.ts";

export interface StressReport {
  /** From `kubectl apply` to blocks, and until every member is ready. */
  readonly quorateMs: number;
  readonly readyMs: number;
  /** Under load. */
  readonly blocks: BlockFigures;
  readonly restarts: number;
  /** Working set of the largest pod, and of the mean one. */
  readonly mostMiB: number;
  readonly meanMiB: number;
  /** As many validators as the chain tolerates, killed in one moment. */
  readonly killed: number;
  /** Until the last of them signs again. */
  readonly backMs: number;
  /** From the kill until then. */
  readonly blocksMeanwhile: BlockFigures;
}

export interface Asked extends Members {
  readonly minutes: number;
  readonly txPerSec: number;
}

export interface Row {
  readonly figure: string;
  readonly value: string;
  /** Empty if the figure has no target. */
  readonly must: string;
  readonly holds: boolean;
}

const BLOCK_MS = 2_000;
/** A multiple of the interval that the genesis asks for. */
const MAX_LATE = 1.1;
const BACK_MS = 90_000;
const GAP_MS = 10_000;

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;

export function rowsOf(found: StressReport, { txPerSec }: Asked): readonly Row[] {
  const { blocks, blocksMeanwhile } = found;
  const within = (figure: string, valueMs: number, mostMs: number): Row => ({
    figure,
    value: seconds(valueMs),
    must: `≤ ${seconds(mostMs)}`,
    holds: valueMs <= mostMs,
  });
  const shown = (figure: string, value: string): Row => ({ figure, value, must: "", holds: true });
  return [
    shown("apply to Quorate", seconds(found.quorateMs)),
    shown("apply to all ready", seconds(found.readyMs)),
    within("mean time between blocks", blocks.meanMs, BLOCK_MS * MAX_LATE),
    shown("heights decided in their first round", percent(blocks.inFirstRound)),
    {
      figure: "payments final each second",
      value: blocks.txPerSec.toFixed(1),
      must: `≥ ${(0.95 * txPerSec).toFixed(1)}`,
      holds: blocks.txPerSec >= 0.95 * txPerSec,
    },
    {
      figure: "restarts",
      value: `${found.restarts}`,
      must: "0",
      holds: found.restarts === 0,
    },
    shown(
      "memory of a pod, mean and largest",
      `${Math.round(found.meanMiB)} and ${Math.round(found.mostMiB)} MiB`,
    ),
    within(`${found.killed} killed at once: all sign again`, found.backMs, BACK_MS),
    within("meanwhile, longest time without a block", blocksMeanwhile.longestMs, GAP_MS),
  ];
}

const verdictOf = (holds: boolean): string => (holds ? "holds" : "**fails**");

/** Markdown, and readable in a terminal. */
export function tableOf(rows: readonly Row[]): string {
  const cells = rows.map(({ figure, value, must, holds }) => [
    figure,
    value,
    must,
    must === "" ? "" : verdictOf(holds),
  ]);
  const all = [["figure", "measured", "must be", ""], ...cells];
  const widths = [0, 1, 2, 3].map((column) =>
    Math.max(...all.map((row) => row[column]?.length ?? 0)),
  );
  const line = (row: readonly string[]): string =>
    `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(" | ")} |`;
  const rule = `|${widths.map((width) => "-".repeat(width + 2)).join("|")}|`;
  const [head = [], ...rest] = all;
  return [line(head), rule, ...rest.map(line)].join("\n");
}

/** The conditions of the run. */
export const conditionsOf = (asked: Asked, { blocks }: StressReport): string =>
  `${asked.validators} validators, ${asked.fullNodes} full nodes; ${blocks.count} blocks in ${asked.minutes} minutes with ${asked.txPerSec} payments a second; interval p99 ${seconds(blocks.p99Ms)}, longest ${seconds(blocks.longestMs)}`;
