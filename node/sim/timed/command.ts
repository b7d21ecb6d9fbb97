// `npm run sim -- --mode timed --table T`: measures production nodes on delayed links and busy processors. Prints one
// table as Markdown or as one JSON line. Exit code 0, or 2 for a wrong option.

import { parseArgs } from "node:util";
import { type Console, wholeNumber } from "../command/tool-options.ts";
import { editWhileLoading } from "../planted/plant.ts";
import { edit } from "../planted/planted-bug.ts";
import type { ScalingOptions } from "./scaling.ts";
import type { TableOptions } from "./tables.ts";

const USAGE = `npm run sim -- --mode timed [--json] and one of
  --table view-change|round-zero [--scale S] [--nodes 4,10] [--delays 50,100] [--placement drawn|row]
  --table scaling [--nodes 4,16] [--delays 0,50,regions] [--votes mesh,leader] [--cores own|K]
    [--heights H] [--warm-up H] [--interval MS] [--megabits M] [--late SHARE] [--unordered]
    [--seed N]`;

const text = (value: string) => ({ type: "string", default: value }) as const;

const OPTIONS = {
  mode: text("timed"),
  table: text("scaling"),
  scale: text("1"),
  nodes: { type: "string" },
  delays: { type: "string" },
  placement: { type: "string" },
  votes: text("mesh"),
  cores: text("own"),
  heights: text("10"),
  "warm-up": text("3"),
  interval: text("1000"),
  megabits: text("1000"),
  late: text("0.01"),
  unordered: { type: "boolean", default: false },
  seed: text("1"),
  json: { type: "boolean", default: false },
} as const;

/** The protocol's limit on validators (types/limits.ts). */
const ADMITTED = 256;

/** Raises that bound for this process. It must come before any module of the product is loaded. */
export function admitValidators(most: number): void {
  const bound = (count: number) => `const MAX_VALIDATORS = ${count};`;
  editWhileLoading([edit("packages/protocol/src/types/limits.ts", bound(ADMITTED), bound(most))]);
}

export const asksForTable = (args: readonly string[]): boolean =>
  args.some((arg) => arg === "--table" || arg.startsWith("--table="));

/** Runs `npm run sim -- --mode timed <args>`. */
export async function timedCommand(args: readonly string[], out: Console): Promise<0 | 2> {
  if (args.includes("--help")) {
    out.log(`usage: ${USAGE}`);
    return 0;
  }
  let values: Values;
  let wanted: readonly ScalingOptions[];
  let cells: Omit<TableOptions, "say"> | undefined;
  try {
    values = parseArgs({ args: [...args], options: OPTIONS }).values;
    wanted = scalingOptions(values);
    if (!["scaling", "view-change", "round-zero"].includes(values.table)) {
      throw new RangeError("--table is scaling, view-change or round-zero");
    }
    if (values.table !== "scaling") cells = tableOptions(values);
  } catch (cause) {
    out.error(`error: ${(cause as Error).message}\nusage: ${USAGE}`);
    return 2;
  }
  if (cells === undefined) await scaling(wanted, values.json, out);
  else await table(values, { ...cells, say: (line) => out.error(line) }, out);
  return 0;
}

type Values = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>["values"];

function tableOptions({ scale, nodes, delays, placement }: Values): Omit<TableOptions, "say"> {
  if (placement !== undefined && placement !== "drawn" && placement !== "row")
    throw new RangeError("--placement: drawn or row");
  return {
    scale: number("scale", scale, 0.001),
    sizes: nodes?.split(",").map((size) => wholeNumber("nodes", size, 1)),
    delaysMs: delays?.split(",").map((given) => number("delays", given, 0)),
    placement,
  };
}

async function table(values: Values, options: TableOptions, out: Console): Promise<void> {
  const tables = await import("./tables.ts");
  if (values.table === "view-change") {
    const viewChange = tables.viewChangeTable(options);
    out.log(values.json ? JSON.stringify({ viewChange }) : tables.viewChangeMarkdown(viewChange));
  } else {
    const roundZero = tables.roundZeroTable(options);
    out.log(values.json ? JSON.stringify({ roundZero }) : tables.roundZeroMarkdown(roundZero));
  }
}

async function scaling(
  wanted: readonly ScalingOptions[],
  isJson: boolean,
  out: Console,
): Promise<void> {
  const most = Math.max(...wanted.map(({ nodes }) => nodes));
  if (most > ADMITTED) admitValidators(most);
  const { scalingMarkdown, scalingRow } = await import("./scaling.ts");
  const rows = wanted.map((options) => {
    const row = scalingRow(options);
    const { nodes, votes, delayMs, tookSeconds } = row;
    out.error(`${nodes} validators, ${votes}, ${delayMs}: took ${tookSeconds.toFixed(0)} s`);
    return row;
  });
  out.log(isJson ? JSON.stringify({ rows }) : scalingMarkdown(rows));
}

/** One set of options for each combination of size, vote relay and delay. */
function scalingOptions(values: Values): readonly ScalingOptions[] {
  const sizes = (values.nodes ?? "4").split(",").map((size) => wholeNumber("nodes", size, 1));
  const delays = (values.delays ?? "50")
    .split(",")
    .map((given) => (given === "regions" ? given : number("delays", given, 0)));
  const votes = values.votes.split(",").map((given) => {
    if (given !== "mesh" && given !== "leader") throw new RangeError("--votes: mesh or leader");
    return given;
  });
  const shared = {
    cores: values.cores === "own" ? ("own" as const) : wholeNumber("cores", values.cores, 1),
    heights: wholeNumber("heights", values.heights, 1),
    warmUpHeights: wholeNumber("warm-up", values["warm-up"], 1),
    emptyBlockIntervalMs: wholeNumber("interval", values.interval, 1),
    megabitsPerSecond: number("megabits", values.megabits, 0.001),
    lateShare: number("late", values.late, 0),
    inOrder: !values.unordered,
    seed: wholeNumber("seed", values.seed, 0),
  };
  return sizes.flatMap((nodes) =>
    votes.flatMap((way) => delays.map((delayMs) => ({ nodes, votes: way, delayMs, ...shared }))),
  );
}

function number(name: string, given: string, least: number): number {
  const value = Number(given);
  if (!Number.isFinite(value) || value < least) {
    throw new RangeError(`--${name} is a number from ${least}, not "${given}"`);
  }
  return value;
}
