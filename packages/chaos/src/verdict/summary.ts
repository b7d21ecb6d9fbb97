// A report in plain text: its checks, its load and the proofs of its faults. The schemas accept the report.json of any
// version, because a cluster keeps the reports of earlier releases. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import * as z from "zod";
import { someOf } from "../plan/describe.ts";
import { Tested } from "../plan/tested.ts";
import { Period, Usage } from "./period.ts";
import { periodLines } from "./period-text.ts";
import { testedLines } from "./tested.ts";

const MAX_NAMES = 4;
/** More would push the verdict off the screen. */
const MAX_TERMINAL_FAULTS = 20;

const LoadCounts = z.object({
  offered: z.number(),
  final: z.number(),
  superseded: z.number().default(0),
  invalid: z.number().default(0),
  pending: z.number(),
  refused: z.number(),
  busy: z.number().default(0),
  unknown: z.number().optional(),
  withheld: z.number(),
  finalityMs: z.object({
    p50: z.number().nullable(),
    p99: z.number().nullable(),
    max: z.number().nullable(),
  }),
});
type LoadCounts = z.output<typeof LoadCounts>;

const Proof = z
  .object({
    kind: z.string(),
    fault: z.string().optional(),
    members: z.array(z.string()).readonly(),
    metric: z.string(),
    before: z.string(),
    during: z.string(),
    after: z.string(),
    hasBitten: z.boolean(),
    isCleared: z.boolean(),
    isHealed: z.boolean().default(true),
  })
  .readonly();
export type Proof = z.output<typeof Proof>;

const ProvedStep = z.object({
  name: z.string(),
  repetition: z.number(),
  injections: z.array(Proof).readonly(),
});
type ProvedStep = z.output<typeof ProvedStep>;

/** The part of a report that a summary needs. */
export const Summary = z.object({
  tested: Tested.optional(),
  load: LoadCounts.nullable(),
  usage: Usage.optional(),
  steps: z.array(ProvedStep).readonly(),
  periods: z.array(Period).readonly().optional(),
});
export type Summary = z.output<typeof Summary>;

/** Each offered payment is in exactly one of these. */
export const PAYMENT_OUTCOMES = {
  final: "in a block",
  superseded: "lost to a conflicting payment",
  invalid: "badly signed on purpose; in no block",
  pending: "accepted, but in no block at the end",
  refused: "valid, but accepted by no member",
  busy: "still waiting for a busy network",
  unknown: "may be in a block that could not be read",
  withheld: "not sent, for lack of a free coin",
} as const;

/** The outcomes with their counts, which add up to `offered`. */
export const outcomesOf = (load: LoadCounts) =>
  (Object.keys(PAYMENT_OUTCOMES) as (keyof typeof PAYMENT_OUTCOMES)[]).map((outcome) => ({
    outcome,
    count: load[outcome] ?? 0,
  }));

export function loadLines(load: LoadCounts | null): readonly string[] {
  if (load === null) return [];
  const parts = outcomesOf(load)
    .filter(({ outcome, count }) => outcome === "final" || count > 0)
    .map(({ outcome, count }) => `${count} ${outcome}`);
  const other = outcomesOf(load).reduce((rest, { count }) => rest - count, load.offered);
  // A report of an earlier release counts neither invalid nor superseded payments.
  if (other > 0) parts.push(`${other} invalid or superseded`);
  const { p50, p99, max } = load.finalityMs;
  const times = Object.entries({ p50, p99, max }).flatMap(([name, ms]) =>
    ms === null ? [] : [`${name} ${formatDuration(ms)}`],
  );
  return [
    `load: ${load.offered} offered = ${parts.join(" + ")}`,
    ...(times.length === 0
      ? []
      : [`finality of final payments, halts included: ${times.join(", ")}`]),
  ];
}

export const usageTexts = ({ cpuMsPerSecond, memoryBytes }: Usage) => ({
  cpu: `${Math.round(cpuMsPerSecond)}ms/s`,
  memory: `${Math.round(memoryBytes / 2 ** 20)}MiB`,
});

function usageLines(usage: Usage | undefined): readonly string[] {
  if (usage === undefined) return [];
  const { cpu, memory } = usageTexts(usage);
  return [`usage of a member: CPU time ${cpu} on average, memory ${memory} at most`];
}

export function proofResultOf({ hasBitten, isCleared, isHealed }: Proof) {
  if (!hasBitten) return "no effect";
  if (!isCleared) return "did not end";
  return isHealed ? "proved" : "not healed";
}

/** A fault with several effects lists their measurements with semicolons. This returns one row for each. */
export function measurementsOf({ metric, before, during, after }: Proof) {
  const [metrics = [], ...readings] = [metric, before, during, after].map((text) =>
    text.split("; "),
  );
  if (readings.some(({ length }) => length !== metrics.length))
    return [{ metric, before, during, after }];
  return metrics.map((one, position) => {
    const [first = "", second = "", third = ""] = readings.map((parts) => parts[position]);
    return { metric: one, before: first, during: second, after: third };
  });
}

/** A step's name, with its repetition if it ran more than once. */
export const stepLabel = ({ name, repetition }: ProvedStep, all: readonly ProvedStep[]): string =>
  repetition > 1 || all.some((step) => step.name === name && step.repetition > 1)
    ? `${name} ${repetition}`
    : name;

/** At most `most` of all faults, in their order. Those that were proved give way first. */
export function shownFaults<Step extends ProvedStep>(steps: readonly Step[], most: number) {
  const all = steps.flatMap((step) => step.injections.map((proof) => ({ step, proof })));
  const rank = ({ proof }: (typeof all)[number]) => Number(proofResultOf(proof) === "proved");
  const kept = new Set(all.toSorted((a, b) => rank(a) - rank(b)).slice(0, most));
  return { shown: all.filter((one) => kept.has(one)), leftOut: all.length - kept.size };
}

export function faultLines(steps: readonly ProvedStep[], most: number): readonly string[] {
  const { shown, leftOut } = shownFaults(steps, most);
  const lines = shown.flatMap(({ step, proof }) => {
    const { kind, fault = kind, members } = proof;
    return [
      `step ${stepLabel(step, steps)}: ${fault} at ${someOf(members, MAX_NAMES)}: ${proofResultOf(proof)}`,
      ...measurementsOf(proof).map(
        ({ metric, before, during, after }) =>
          `  ${metric}: ${before} before, ${during} during, ${after} after`,
      ),
    ];
  });
  return leftOut === 0 ? lines : [...lines, `${leftOut} more faults are in report.json`];
}

/** The steps' figures, the faults, the load and what was tested, each followed by an empty line. */
export const summaryLines = ({ steps, periods, load, usage, tested }: Summary): readonly string[] =>
  [
    periodLines(periods),
    faultLines(steps, MAX_TERMINAL_FAULTS),
    [...loadLines(load), ...usageLines(usage)],
    testedLines(tested),
  ].flatMap((lines) => (lines.length === 0 ? [] : [...lines, ""]));

interface CheckRow {
  readonly name: string;
  readonly result: string;
  readonly observed: string;
  readonly limit: string;
  readonly baseline?: string | undefined;
  readonly note?: string | undefined;
}

/** The table of checks, then their notes, each followed by an empty line. */
export function checkLines(checks: readonly CheckRow[]): readonly string[] {
  if (checks.length === 0) return [];
  const hasBaseline = checks.some(({ baseline }) => baseline !== undefined);
  const rows = checks.map(({ name: check, result, observed, limit: allowed, baseline, note }) => ({
    check,
    result,
    observed: note === undefined ? observed : `${observed} *`,
    allowed,
    ...(hasBaseline ? { baseline: baseline ?? "" } : {}),
  }));
  const notes = checks.flatMap(({ name, note }) =>
    note === undefined ? [] : `* ${name}: ${note}`,
  );
  return [...formatForPeople(rows).split("\n"), ...(notes.length === 0 ? [] : [...notes, ""])];
}
