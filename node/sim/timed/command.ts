// `npm run sim -- --mode timed --table T`: measures production nodes on delayed links and busy processors. Prints one
// table as Markdown or as one JSON line. Exit code 0, or 2 for a wrong option.

import { Command } from "commander";
import {
  type Console,
  listOf,
  numberFrom,
  oneOf,
  parseOptions,
  wholeFrom,
} from "../command/tool-options.ts";
import { editWhileLoading } from "../planted/plant.ts";
import { edit } from "../planted/planted-bug.ts";
import type { ScalingOptions } from "./scaling.ts";
import type { TableOptions } from "./tables.ts";

const TABLES = ["scaling", "view-change", "round-zero"] as const;

interface Flags extends Pick<ScalingOptions, "cores" | "heights" | "seed"> {
  readonly table: (typeof TABLES)[number];
  readonly json: boolean;
  readonly nodes?: readonly number[];
  readonly delays?: readonly ScalingOptions["delayMs"][];
  readonly scale: number;
  readonly placement?: TableOptions["placement"];
  readonly votes: readonly ScalingOptions["votes"][];
  readonly warmUp: number;
  readonly interval: number;
  readonly megabits: number;
  readonly late: number;
  readonly unordered: boolean;
}

const parseDelay = (given: string) => (given === "regions" ? given : numberFrom(0)(given));
const parseCores = (given: string) => (given === "own" ? given : wholeFrom(1)(given));

const createCommand = (): Command =>
  new Command("npm run sim --")
    .description("Prints a table of timed runs (node/sim/timed/README.md).")
    .option("--mode <timed>", "may be left out", oneOf(["timed"]))
    .option("--table <name>", TABLES.join(", "), oneOf(TABLES), "scaling")
    .option("--json", "print one line of JSON", false)
    .option("--nodes <sizes>", "such as 4,10", listOf(wholeFrom(1)))
    .option("--delays <ms>", "such as 50,100; for scaling also regions", listOf(parseDelay))
    .optionsGroup("For view-change and round-zero:")
    .option("--scale <factor>", "of the number of runs", numberFrom(0.001), 1)
    .option("--placement <drawn|row>", "of the faulty validators", oneOf(["drawn", "row"]))
    .optionsGroup("For scaling:")
    .option("--votes <ways>", "mesh, leader or both", listOf(oneOf(["mesh", "leader"])), ["mesh"])
    .option("--cores <count|own>", "cores that the nodes share", parseCores, "own")
    .option("--heights <count>", "measured heights", wholeFrom(1), 10)
    .option("--warm-up <count>", "heights before those", wholeFrom(1), 3)
    .option("--interval <ms>", "between empty blocks", wholeFrom(1), 1_000)
    .option("--megabits <count>", "bandwidth per second", numberFrom(0.001), 1_000)
    .option("--late <share>", "of frames that are late", numberFrom(0), 0.01)
    .option("--unordered", "frames may overtake each other", false)
    .option("--seed <number>", "the seed", wholeFrom(0), 1)
    .action(({ table, delays }: Flags, command: Command) => {
      if (table !== "scaling" && delays?.includes("regions") === true)
        command.error("error: --delays regions is only for --table scaling");
    });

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
  const command = createCommand();
  const exitCode = parseOptions(command, args, out);
  if (exitCode !== undefined) return exitCode;
  const flags = command.opts<Flags>();
  if (flags.table === "scaling") await printScaling(listScalingRuns(flags), flags.json, out);
  else await printTable(flags, out);
  return 0;
}

async function printTable(flags: Flags, out: Console): Promise<void> {
  const options: TableOptions = {
    scale: flags.scale,
    sizes: flags.nodes,
    delaysMs: flags.delays?.filter((delay) => delay !== "regions"),
    placement: flags.placement,
    say: (line) => out.error(line),
  };
  const tables = await import("./tables.ts");
  if (flags.table === "view-change") {
    const viewChange = tables.viewChangeTable(options);
    out.log(flags.json ? JSON.stringify({ viewChange }) : tables.viewChangeMarkdown(viewChange));
  } else {
    const roundZero = tables.roundZeroTable(options);
    out.log(flags.json ? JSON.stringify({ roundZero }) : tables.roundZeroMarkdown(roundZero));
  }
}

async function printScaling(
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
function listScalingRuns(flags: Flags): readonly ScalingOptions[] {
  const { nodes: sizes = [4], delays = [50], votes, cores, heights, seed } = flags;
  const shared = {
    cores,
    heights,
    warmUpHeights: flags.warmUp,
    emptyBlockIntervalMs: flags.interval,
    megabitsPerSecond: flags.megabits,
    lateShare: flags.late,
    inOrder: !flags.unordered,
    seed,
  };
  return sizes.flatMap((nodes) =>
    votes.flatMap((way) => delays.map((delayMs) => ({ nodes, votes: way, delayMs, ...shared }))),
  );
}
