// The options of the simulator's command line.

import { availableParallelism } from "node:os";
import { testSeed } from "@timecoin/protocol/test/seed";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { Command, InvalidArgumentError, Option } from "commander";
import { drawFaults } from "../faults/draw.ts";
import type { FaultName, PlanChange } from "../faults/plan.ts";
import { FAULT_NAMES } from "../faults/weights.ts";
import { TWINS_VALIDATORS } from "../modes/twins-scenario.ts";
import { PLANTED_BUGS } from "../planted/planted-bugs.ts";
import { LEAST_NODES } from "../takeover/scene.ts";
import { DEFAULT_MODE, MIXED_SIZES, MODES, type RunRequest } from "./run-request.ts";
import { type Console, listOf, oneOf, parseOptions, wholeFrom } from "./tool-options.ts";

export interface CliOptions extends Omit<RunRequest, "nodes"> {
  /** The number of runs of each size, unless `seconds` is set. */
  readonly runs: number;
  readonly seconds: number | undefined;
  readonly sizes: readonly number[];
  readonly jobs: number;
  /** A coverage counter at zero is a failure. */
  readonly covers: boolean;
  readonly json: boolean;
  readonly trace: boolean;
  /** Run at the lowest priority. */
  readonly idle: boolean;
}

/** The options as commander names them. */
interface Flags extends Omit<CliOptions, "sizes" | "only" | "change"> {
  readonly nodes: readonly number[];
  readonly minutes?: number;
  readonly onlyFaults?: readonly FaultName[];
  readonly plan: PlanChange;
}

const FAULT_PLAN = ["twins", "members", "rules", "mode", "faulty", "plan", "onlyFaults", "without"];

/** The kinds of runs besides the usual one, each with the options that do not apply to it. */
const RUN_KINDS: readonly (readonly [flag: string, help: string, conflicts: string[]])[] = [
  [
    "--twins",
    "four validators, one of them twinned",
    ["mode", "faulty", "nodes", "heights", "signers"],
  ],
  ["--members", "validators join and leave", ["twins", "mode", "faulty", "nodes", "heights"]],
  ["--rules", "validators change the rules", ["twins", "members", "faulty"]],
  ["--fair", "long runs on uneven links", FAULT_PLAN],
  ["--pauses", "validators are down, frozen or late", [...FAULT_PLAN, "fair", "signers"]],
  ["--storage", "nodes prune, beside an archive", [...FAULT_PLAN, "fair", "pauses", "heights"]],
  [
    "--takeover",
    "a minority attacks the votes on members",
    [...FAULT_PLAN, "fair", "pauses", "storage", "signers", "heights"],
  ],
];

function createCommand(nowMs: number): Command {
  const parseJobs = (given: string): number =>
    given === "all" ? availableParallelism() : wholeFrom(1)(given);
  const command = new Command("npm run sim --")
    .description(
      "Runs simulations (node/sim/README.md). For tables of timed runs: --table scaling --help",
    )
    .option("--seed <N|commit|today>", "the first seed", (given) => parseSeed(given, nowMs), 1)
    .option("--nodes <sizes|mixed>", "sizes of the network, such as 4,7", parseSizes, [4])
    .option("--heights <count>", "how far a run goes", wholeFrom(1), 8)
    .option("--mode <mode>", MODES.join(", "), oneOf(MODES), DEFAULT_MODE)
    .option("--runs <count>", "runs of each size", wholeFrom(1), 1)
    .option("--seconds <count>", "run for this long instead", wholeFrom(1))
    .option("--minutes <count>", "run for this long instead", wholeFrom(1))
    .option("--jobs <count|all>", "parallel workers", parseJobs, 1)
    .option("--faulty <f|f+1>", "the number of culprits", oneOf(["f", "f+1"]), "f")
    .option("--only-faults <names|none>", "these faults in every run, and no other", parseFaults)
    .option("--without <names>", "leave these faults out", parseFaults, [])
    .option("--plan <json>", "parts of the fault plan, as a failing run prints them", parsePlan, {})
    .option("--signers", "add faulty signers", false)
    // main.ts has planted it already.
    .option("--plant <bug>", "plant a bug", oneOf(PLANTED_BUGS.map(({ name }) => name)))
    .option("--covers", "fail if a rare path is never taken", false)
    .option("--json", "print only one line of JSON", false)
    .option("--trace", "print what each node receives, logs and signs", false)
    .option("--idle", "run at the lowest priority", false);
  for (const [flag, help, conflicts] of RUN_KINDS)
    command.addOption(new Option(flag, help).default(false).conflicts(conflicts));
  return command.action(({ signers, mode, takeover, nodes }: Flags) => {
    if (signers === true && mode === "timed")
      command.error("error: --signers cannot be used with --mode timed");
    if (takeover === true && nodes.some((size) => size < LEAST_NODES))
      command.error(
        `error: --takeover needs a culprit: --nodes lists sizes from ${LEAST_NODES} on`,
      );
  });
}

/** Returns the exit code instead if it has printed the help or an error. */
export function readOptions(
  args: readonly string[],
  nowMs: number,
  out: Console,
): CliOptions | 0 | 2 {
  const command = createCommand(nowMs);
  const exitCode = parseOptions(command, args, out);
  if (exitCode !== undefined) return exitCode;
  const flags = command.opts<Flags>();
  const { nodes, minutes, onlyFaults, plan, ...rest } = flags;
  const hasOwnSize = flags.twins || flags.members;
  return {
    ...rest,
    seconds: minutes === undefined ? flags.seconds : minutes * 60,
    sizes: hasOwnSize ? [TWINS_VALIDATORS] : nodes,
    heights: hasOwnSize ? 1 : flags.heights,
    only: onlyFaults,
    change: plan,
  };
}

const parseSizes = (given: string): readonly number[] =>
  given === "mixed" ? [MIXED_SIZES] : listOf(wholeNumber(1, MAX_VALIDATORS))(given);

/** Allows ten million runs a day. */
const SEEDS_A_DAY = 10_000_000;
const DAY_MS = 86_400_000;

function parseSeed(given: string, nowMs: number): number {
  if (given === "commit") return testSeed();
  if (given === "today") return Math.floor(nowMs / DAY_MS) * SEEDS_A_DAY;
  return wholeFrom(0)(given);
}

const parseFaults = (given: string): readonly FaultName[] =>
  given === "" || given === "none" ? [] : listOf(oneOf(FAULT_NAMES))(given);

const kindOf = (value: unknown): string => (Array.isArray(value) ? "list" : typeof value);

function parsePlan(json: string): PlanChange {
  let change: unknown;
  try {
    change = JSON.parse(json);
  } catch {
    throw new InvalidArgumentError(
      "--plan is JSON: parts of a fault plan as a failing run prints them",
    );
  }
  if (typeof change !== "object" || change === null || Array.isArray(change)) {
    throw new InvalidArgumentError("--plan is a JSON object");
  }
  const drawn = new Map<string, unknown>(Object.entries(drawFaults({ seed: 0, nodes: 1 })));
  for (const [part, value] of Object.entries(change)) {
    if (!drawn.has(part)) {
      throw new InvalidArgumentError(
        `--plan has no "${part}", but: ${[...drawn.keys()].join(", ")}`,
      );
    }
    const kind = kindOf(drawn.get(part));
    if (kindOf(value) !== kind) throw new InvalidArgumentError(`--plan: "${part}" is a ${kind}`);
  }
  if ("rulesVersion" in change && ![1, 2, 3, 4].some((one) => one === change.rulesVersion))
    throw new InvalidArgumentError('--plan: "rulesVersion" is 1, 2, 3 or 4');
  return change;
}
